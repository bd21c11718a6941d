/** Implements `Files` on a real disk. Each method is a thin wrapper around one or two system calls. */
import {
  closeSync,
  constants,
  fdatasync,
  fdatasyncSync,
  fstatSync,
  fsyncSync,
  ftruncateSync,
  mkdirSync,
  openSync,
  read,
  readdirSync,
  readSync,
  rmSync,
  statSync,
  write,
  writeSync,
  writevSync,
} from 'node:fs';
import { statfs } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';

import { spaceOf } from '../../common/disk-space.ts';
import { native } from '../../common/io/native.ts';
import { type Task, until } from '../../common/task.ts';
import { codeOf } from '../../common/util/thrown.ts';
import type { DirectFile, Files, OpenFile } from '../platform.ts';
import { awaited } from './promises.ts';

export const filesIn = (dir: string): Files => ({
  dir,
  names: () => readdirSync(dir),
  has: (name) => inodeOf(join(dir, name)) !== undefined,
  open: (name) => openFile(join(dir, name), constants.O_RDWR | constants.O_CREAT),
  remove: (name) => rmSync(join(dir, name), { force: true }),
  flushNames: () => syncDirectory(dir),
  freeBytes: () => awaited(async () => spaceOf(await statfs(dir)).freeBytes),
  alignedMemory,
});

const inodeOf = (path: string): number | undefined => statSync(path, { throwIfNoEntry: false })?.ino;

export function openFile(path: string, flags: number | string): OpenFile & { readonly fd: number } {
  const fd = openSync(path, flags, 0o600);
  return {
    fd,
    size: () => fstatSync(fd).size,
    isLost: () => inodeOf(path) !== fstatSync(fd).ino,
    read: (into, position) => called((done) => read(fd, into, 0, into.length, position, done)),
    readNow: (into, position) => readSync(fd, into, 0, into.length, position),
    write: (pieces, position) => writevSync(fd, pieces, position),
    truncate: (size) => ftruncateSync(fd, size),
    flush: () => called((done) => fdatasync(fd, (error) => done(error, undefined))),
    flushNow: () => fdatasyncSync(fd),
    openDirect: () => openDirect(`/proc/self/fd/${fd}`),
    close: () => closeSync(fd),
  };
}

function openDirect(path: string): DirectFile {
  const fd = openSync(path, constants.O_WRONLY | constants.O_DIRECT | constants.O_DSYNC);
  return {
    write: (memory, length, position) => called((done) => write(fd, memory, 0, length, position, done)),
    writeNow: (memory, length, position) => writeSync(fd, memory, 0, length, position),
    close: () => closeSync(fd),
  };
}

const called = <Result>(call: (done: (error: Error | null, result: Result) => void) => void): Task<Result> =>
  until((resolve, reject) => call((error, result) => (error === null ? resolve(result) : reject(error))));

function alignedMemory(length: number, blockBytes: number): Buffer | undefined {
  const koffi = native();
  if (koffi === undefined) return undefined;
  const bytes = Buffer.alloc(length + blockBytes);
  return bytes.subarray(blockBytes - Number(koffi.address(bytes) % BigInt(blockBytes)));
}

/** Creates a directory and its missing parents, and fsyncs the parent of each, so that they survive a power failure. */
export function makeDirectory(dir: string, mode = 0o777): void {
  const first = mkdirSync(dir, { recursive: true, mode });
  if (first === undefined) return;
  for (let made = resolve(dir); made.startsWith(resolve(first)); made = dirname(made))
    try {
      syncDirectory(dirname(made));
    } catch (error) {
      // A parent that is writable but not readable cannot be opened, and some file systems cannot flush a directory.
      if (codeOf(error) !== 'EACCES' && codeOf(error) !== 'EINVAL') throw error;
    }
}

/** Makes the names in a directory durable. Windows refuses the call (EPERM). */
export function syncDirectory(dir: string): void {
  if (process.platform === 'win32') return;
  const fd = openSync(dir, 'r');
  try {
    fsyncSync(fd);
  } finally {
    closeSync(fd);
  }
}
