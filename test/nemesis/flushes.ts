/**
 * Flushes that take long or hang, also while a server starts. `slow-flush.c` is preloaded for that: strace would slow every other
 * call of the server, too.
 */
import { renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { toolOutput } from '../support/processes/tools.ts';

/** Longer than any run. */
export const HANGS_MS = 1_000_000_000;

const libraryIn = (dir: string): string => join(dir, 'slow-flush.so');

const fileOf = (dir: string, id: string): string => join(dir, `flush-of-${id}`);

export async function prepareFlushes(dir: string): Promise<void> {
  const source = join(import.meta.dirname, 'slow-flush.c');
  await toolOutput('cc', ['-shared', '-fPIC', '-O1', '-o', libraryIn(dir), source]);
}

/** The variables of a server whose flushes can be delayed. */
export const delayableFlushes = (dir: string, id: string): NodeJS.ProcessEnv => ({
  LD_PRELOAD: libraryIn(dir),
  SLOW_FLUSH_FILE: fileOf(dir, id),
});

/** Returns the undo. */
export function delayFlushes(dir: string, id: string, ms: number): () => void {
  const file = fileOf(dir, id);
  const say = (delayMs: number): void => {
    writeFileSync(`${file}.new`, `${delayMs}`);
    renameSync(`${file}.new`, file);
  };
  say(ms);
  return () => say(0);
}
