/** What a process has in memory, as the system tells it. */
import { readFileSync } from 'node:fs';

/** In bytes: all of it, what is its own, pages of files, and the most that it has ever had. */
export function memoryOf(pid: number): {
  readonly all: number;
  readonly own: number;
  readonly pages: number;
  readonly peak: number;
} {
  const status = readFileSync(`/proc/${pid}/status`, 'latin1');
  const bytesOf = (field: string): number =>
    Number(new RegExp(`${field}:\\s+(\\d+)`).exec(status)?.[1]) * 1_024;
  return {
    all: bytesOf('VmRSS'),
    own: bytesOf('RssAnon'),
    pages: bytesOf('RssFile'),
    peak: bytesOf('VmHWM'),
  };
}
