/** The real environment of a transfer: the clocks, sockets, files and standard streams of this process. It draws no progress. */
import { setTimeout as pause } from 'node:timers/promises';

import { PiazzaClient } from '../client/client.ts';
import { repliesTo } from '../client/io/replies.ts';
import type { Sink, World } from './context.ts';
import { openSink } from './files/files.ts';

const out = (text: string | Buffer): Promise<void> =>
  new Promise((resolve) => {
    process.stdout.write(text, () => {
      resolve();
    });
  });

const standardOutput: Sink = {
  write: out,
  finish: () => Promise.resolve(),
  abandon: () => Promise.resolve(),
};

/** Ends early when the signal aborts. */
async function sleep(ms: number, signal: AbortSignal): Promise<void> {
  try {
    await pause(ms, undefined, { signal });
  } catch (error) {
    if (!signal.aborted) throw error;
  }
}

export const processWorld: World = {
  terminal: { err: false, columns: () => Infinity },
  out,
  complain: (line) => void process.stderr.write(`${line}\n`),
  err: (text) => void process.stderr.write(text),
  monotonicMs: () => performance.now(),
  wallMs: () => Date.now(),
  sleep,
  connect: (options) => PiazzaClient.connect(options),
  repliesTo,
  openSink: (path, isPrivate) => (path === '-' ? Promise.resolve(standardOutput) : openSink(path, isPrivate)),
};
