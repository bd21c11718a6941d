/**
 * How large a file system is, and how much of it is free, from what `statfs` says.
 *
 * The counts are in units of `frsize`. `bsize` is only the best size for a transfer. The two mostly agree, but on a
 * directory that Docker Desktop shares, `bsize` is 256 times as large. Node reports `frsize` since 24.16 and 26.1.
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

const RESERVE_SHARE = 0.01;
const RESERVE_BYTES_MIN = 128 * 2 ** 20;
const RESERVE_BYTES_MAX = 2 ** 30;

/** The free space below which a slave refuses writes (`slave/io/disk-space.ts`). */
export const reserveOf = (diskBytes: number): number =>
  Math.min(RESERVE_BYTES_MAX, Math.max(RESERVE_BYTES_MIN, Math.floor(diskBytes * RESERVE_SHARE)));
