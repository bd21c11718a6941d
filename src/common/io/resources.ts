/** Measures this process's memory use, memory limits, uptime and disk space. */
import { readFileSync, statfsSync } from 'node:fs';
import { totalmem } from 'node:os';

import type { Usage } from '../message/usage.ts';
import { type Space, spaceOf } from '../disk-space.ts';
import { kernelBootId } from './clock.ts';

/** Roughly the address space that Node.js itself reserves, including half a gigabyte for the code of each thread. */
const RESERVED_BYTES = 4.5 * 2 ** 30;
const MAP_BYTES_MIN = 256 << 20;

/** The machine's memory, or the limit of the container or of a control group above it, if that is lower. */
export const systemMemoryBytes = Math.min(
  totalmem(),
  hardLimitV1() ?? Math.min(process.constrainedMemory() || Infinity, inheritedLimitV2() ?? Infinity),
);

export const hasMemoryLimit = systemMemoryBytes < totalmem();

let limitBytes = systemMemoryBytes;

/** Lowers the limit to that of `--memory-limit`, unless the option is 0. Returns the limit. */
export function lowerMemoryLimit(optionBytes: number): number {
  limitBytes = Math.min(systemMemoryBytes, optionBytes || Infinity);
  return limitBytes;
}

/** Reads a file of /proc or /sys. Undefined if this is not Linux, or no file descriptor is left. */
function systemText(path: string): string | undefined {
  try {
    return readFileSync(path, 'latin1');
  } catch {
    return undefined;
  }
}

/**
 * The hard memory limit under cgroup v1. Node.js reports the soft limit there (Docker's `--memory-reservation`), but
 * exceeding that does not get a process killed.
 */
export function hardLimitV1(read = systemText): number | undefined {
  const group = /^\d+:(?:[^:]*,)?memory(?:,[^:]*)?:(.*)$/m.exec(read('/proc/self/cgroup') ?? '')?.[1];
  if (group === undefined) return undefined;
  // A container has its own group mounted as the root.
  const stat = read(`/sys/fs/cgroup/memory${group}/memory.stat`) ?? read('/sys/fs/cgroup/memory/memory.stat');
  return Number(/^hierarchical_memory_limit (\d+)$/m.exec(stat ?? '')?.[1]) || undefined;
}

/**
 * The lowest `memory.max` of this process's cgroup v2 and the groups above it, such as a slice of systemd. Node.js
 * reads only the process's own group.
 */
export function inheritedLimitV2(read = systemText): number | undefined {
  const group = /^0::(\/.*)$/m.exec(read('/proc/self/cgroup') ?? '')?.[1];
  if (group === undefined) return undefined;
  const names = group.split('/').filter((name) => name !== '');
  // A group outside the cgroup namespace begins with `..`, and none of the visible groups is above it.
  if (names.includes('..')) return undefined;
  const limits = [[], ...names.map((_, at) => names.slice(0, at + 1))]
    .map((path) => Number(read(['/sys/fs/cgroup', ...path, 'memory.max'].join('/'))))
    .filter((bytes) => bytes > 0);
  return limits.length === 0 ? undefined : Math.min(...limits);
}

/**
 * The maximum size of the store's memory map under `ulimit -v` or systemd's `LimitAS`; undefined without such a limit.
 * The map gets half of the available address space, since threads and large values need some too.
 */
export function mapBytesMax(): number | undefined {
  const limit = /^Max address space +(\d+)/m.exec(systemText('/proc/self/limits') ?? '')?.[1];
  if (limit === undefined) return undefined;
  return Math.max(MAP_BYTES_MIN, Math.floor((Number(limit) - RESERVED_BYTES) / 2 ** 21) * 2 ** 20);
}

/**
 * Whether a `malloc` of a few megabytes can fail. Usually it cannot, because Linux overcommits memory and kills a
 * process later (proc(5), `overcommit_memory`).
 */
export function mayRefuseMemory(): boolean {
  const limits = systemText('/proc/self/limits');
  const isLenient = /^[01]$/m.test(systemText('/proc/sys/vm/overcommit_memory') ?? '');
  return !isLenient || limits === undefined || /^Max (data size|address space) +\d/m.test(limits);
}

let lastResidentBytes = 0;

/** The resident set size. On Linux, reading it opens a file; if no descriptor is left, the last value is returned. */
export function residentBytes(): number {
  try {
    lastResidentBytes = process.memoryUsage.rss();
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException; // The error of a system call.
    if (code !== 'EMFILE' && code !== 'ENFILE') throw error;
  }
  return lastResidentBytes;
}

/** `status` is the text of `/proc/PID/status`. */
export function anonymousBytesIn(status: string): number | undefined {
  const [, anonymous] = /^RssAnon:\s*(\d+) kB$/m.exec(status) ?? [];
  const [, pageTables = 0] = /^VmPTE:\s*(\d+) kB$/m.exec(status) ?? [];
  return anonymous === undefined ? undefined : (Number(anonymous) + Number(pageTables)) * 1_024;
}

let lastAnonymousBytes: number | undefined;

/**
 * The memory that counts against the limit. Resident memory also includes the store's mapped pages, which Linux drops
 * when it needs room. It keeps their page tables, though, and charges them to the control group.
 */
export function anonymousBytes(): number {
  try {
    lastAnonymousBytes = anonymousBytesIn(readFileSync('/proc/self/status', 'latin1')) ?? lastAnonymousBytes;
  } catch {
    // Not Linux, or no descriptor is left.
  }
  return lastAnonymousBytes ?? residentBytes();
}

let kernelBoot: string | undefined;

/** The process's current resource usage. `dir` is its data directory, or undefined if it has none. */
export const resourcesOf = (
  dir: string | undefined,
): Pick<Usage, 'memoryBytes' | 'memoryLimitBytes' | 'uptimeMs' | 'kernelBoot' | 'disk'> => ({
  memoryBytes: anonymousBytes(),
  memoryLimitBytes: limitBytes,
  uptimeMs: Math.round(1_000 * process.uptime()),
  kernelBoot: (kernelBoot ??= kernelBootId()),
  disk: dir === undefined ? undefined : spaceAt(dir),
});

function spaceAt(dir: string): Space | undefined {
  try {
    const stats = statfsSync(dir);
    // File systems that make inodes as needed, such as Btrfs, report a total of 0.
    return { ...spaceOf(stats), ...(stats.files > 0 && { freeInodes: stats.ffree }) };
  } catch {
    // Omit the disk space. The code that writes to the directory will report the problem.
    return undefined;
  }
}
