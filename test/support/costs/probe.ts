/**
 * Counts what a server's main thread allocates and writes to its WAL. It is loaded before the server (`counts.ts`), and answers
 * each connection to its Unix socket with the sums so far.
 */
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { isMainThread } from 'node:worker_threads';

import { watchHeap } from './heap.ts';

export interface Probed {
  /** Bytes on the JavaScript heap. */
  allocated: number;
  /** Bytes written to segments of the WAL, with the padding of direct writes. */
  logged: number;
  flushes: number;
}

const sums: Probed = { allocated: 0, logged: 0, flushes: 0 };

/** By descriptor: the open segments, and whether each write to it is a flush. */
const segments = new Map<number, boolean>();

/** Calls `note` with the arguments of each call of this function of `node:fs`, and with its result. */
function watch(name: string, note: (args: readonly unknown[], result: unknown) => void): void {
  const original = fs[name];
  fs[name] = Object.assign((...args: unknown[]): unknown => {
    const result = original(...args);
    note(args, result);
    return result;
  }, original);
}

function noteWrite(fd: number, bytes: number): void {
  if (!segments.has(fd)) return;
  sums.logged += bytes;
  if (segments.get(fd) === true) sums.flushes += 1;
}

function watchWal(): void {
  watch('openSync', ([, flags], fd) => {
    if (/\/log\.\d+$/.test(fs.readlinkSync(`/proc/self/fd/${fd}`)))
      segments.set(fd, (Number(flags) & fs.constants.O_DSYNC) !== 0);
  });
  watch('closeSync', ([fd]) => segments.delete(fd));
  watch('write', ([fd, , , length]) => noteWrite(fd, length));
  for (const name of ['writeSync', 'writevSync']) watch(name, ([fd], bytes) => noteWrite(fd, bytes));
  for (const name of ['fdatasync', 'fdatasyncSync'])
    watch(name, ([fd]) => (sums.flushes += Number(segments.has(fd))));
  syncBuiltinESMExports();
}

if (isMainThread) {
  watchWal();
  const allocated = watchHeap();
  createServer((socket) => socket.end(JSON.stringify({ ...sums, allocated: allocated() })))
    .listen(join(process.env['COST_PROBE_FOLDER'], `${process.pid}`))
    .unref();
}
