/** The memory, the uptime and the disk of this process, as it reports them. */
import { readFileSync, statfsSync } from 'node:fs';
import { totalmem } from 'node:os';

import type { Usage } from '../message/usage.ts';
import { type Space, spaceOf } from '../disk-space.ts';

/** All of the machine, or what its container has. V8 sizes the heap of each thread by the same figure. */
export const memoryLimitBytes = Math.min(totalmem(), process.constrainedMemory() || Infinity);

export const hasMemoryLimit = memoryLimitBytes < totalmem();

/** Undefined if this is not Linux, or no descriptor is left. */
function procText(path: string): string | undefined {
  try {
    return readFileSync(`/proc/${path}`, 'latin1');
  } catch {
    return undefined;
  }
}

/** By `ulimit -v`, or systemd's `LimitAS`. */
export const hasAddressLimit = (): boolean => /^Max address space +\d/m.test(procText('self/limits') ?? '');

/** Whether `malloc` can fail for a few megabytes. Linux usually grants them, and kills a process later (proc(5), `overcommit_memory`). */
export function mayRefuseMemory(): boolean {
  const limits = procText('self/limits');
  const isLenient = /^[01]$/m.test(procText('sys/vm/overcommit_memory') ?? '');
  return !isLenient || limits === undefined || /^Max (data size|address space) +\d/m.test(limits);
}

let lastResidentBytes = 0;

/** On Linux this opens a file. While the process has no descriptor left, the last figure stands. */
export function residentBytes(): number {
  try {
    lastResidentBytes = process.memoryUsage.rss();
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException; // It is that of a system call.
    if (code !== 'EMFILE' && code !== 'ENFILE') throw error;
  }
  return lastResidentBytes;
}

let lastAnonymousBytes: number | undefined;

/** What counts against the limit. Resident memory also has the mapped pages of the store, which Linux drops when it needs room. */
function anonymousBytes(): number {
  try {
    const [, kibibytes] = /^RssAnon:\s*(\d+) kB$/m.exec(readFileSync('/proc/self/status', 'latin1')) ?? [];
    if (kibibytes !== undefined) lastAnonymousBytes = Number(kibibytes) * 1_024;
  } catch {
    // Not Linux, or no descriptor is left.
  }
  return lastAnonymousBytes ?? residentBytes();
}

/** `dir`: undefined if it keeps nothing on disk. */
export const resourcesOf = (
  dir: string | undefined,
): Pick<Usage, 'memoryBytes' | 'memoryLimitBytes' | 'uptimeMs' | 'disk'> => ({
  memoryBytes: anonymousBytes(),
  memoryLimitBytes,
  uptimeMs: Math.round(1_000 * process.uptime()),
  disk: dir === undefined ? undefined : spaceAt(dir),
});

function spaceAt(dir: string): Space | undefined {
  try {
    return spaceOf(statfsSync(dir));
  } catch {
    // The figure is left out. Whoever writes to the directory reports what is wrong with it.
    return undefined;
  }
}
