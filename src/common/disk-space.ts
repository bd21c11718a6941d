/**
 * How large a file system is and how much of it is free, and the limits that follow from its size.
 *
 * A slave calls `limitDiskTo` once, before it opens its store. So state machines stay deterministic, and the simulation
 * has the full limits.
 */
import { scaledToSpareMemory } from './memory/limits.ts';

/**
 * What `statfs` says. The counts are in units of `frsize`. `bsize` is only the best size for a transfer. The two mostly
 * agree, but on a directory that Docker Desktop shares, `bsize` is 256 times as large. Node reports `frsize` since 24.16
 * and 26.1.
 */
export interface FileSystemStats {
  readonly blocks: number;
  readonly bavail: number;
  readonly bsize: number;
  /** Undefined with Node versions that do not report it. */
  readonly frsize?: number;
}

export interface Space {
  readonly totalBytes: number;
  /** The free space that is available to unprivileged users. */
  readonly freeBytes: number;
  /** How many more files the file system can hold. Omitted if it has no such limit, or the number was not queried. */
  readonly freeInodes?: number | undefined;
}

export const spaceOf = ({ blocks, bavail, bsize, frsize = bsize }: FileSystemStats): Space => ({
  totalBytes: blocks * frsize,
  freeBytes: bavail * frsize,
});

/** On a smaller disk, the reserve would not hold the writes that a server's clients may have under way. */
export const DISK_BYTES_MIN = 50 * 2 ** 20;

const RESERVE_SHARE = 0.01;
const RESERVE_SHARE_MAX = 1 / 8;
const RESERVE_BYTES_MIN = 128 * 2 ** 20;
const RESERVE_BYTES_MAX = 2 ** 30;

/** The free space below which a slave refuses writes (`slave/io/disk-space.ts`). */
export function reserveOf(diskBytes: number): number {
  const least = Math.min(RESERVE_BYTES_MIN, diskBytes * RESERVE_SHARE_MAX);
  return Math.floor(Math.min(RESERVE_BYTES_MAX, Math.max(least, diskBytes * RESERVE_SHARE)));
}

/** The disk that is needed for the full limits. It is under 2 GiB, since a file system takes a part of its volume. */
const ENOUGH_BYTES = 1.75 * 2 ** 30;
const DIVISOR_MAX = 64;

// eslint-disable-next-line eslint-js/no-restricted-syntax -- It is set once, before the first step.
let divisor = 1;

export function limitDiskTo(diskBytes: number): void {
  divisor = Math.min(DIVISOR_MAX, 2 ** Math.max(0, Math.ceil(Math.log2(ENOUGH_BYTES / diskBytes))));
}

/** Halves a limit with each halving of the disk below 2 GiB, so that the work that it allows fits into the reserve. */
export const scaledToDisk = (amount: number): number => amount / divisor;

/** Scales a limit on what waits in memory to be written, and so needs both memory and disk. */
export const scaledToMachine = (amount: number): number =>
  Math.min(scaledToSpareMemory(amount), scaledToDisk(amount));
