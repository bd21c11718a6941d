/**
 * Watches the free space on a directory's disk, and reports when it is low.
 *
 *     free  ──────╲                    ╱────    enough again: above 1.25 times the reserve
 *     reserve ─ ─ ─╲─ ─ ─ ─ ─ ─ ─ ─ ─ ╱─ ─ ─
 *                   ╲________________╱          low: below the reserve
 *
 * The unused pages of the store's file are reused, so they count as free. The WAL cannot use those pages, so
 * half the reserve must be free on the disk itself.
 *
 * While space is low, the slave answers NOSPACE and takes on no new replicas; that is decided elsewhere. The reserve
 * lets accepted writes finish: the WAL, and the transaction that writes pending data to the B-tree, need up to about
 * 100 MiB, and less on a small disk (`scaledToDisk`). File system errors are reported, too. Only one `statfs` call is in
 * flight at a time.
 */
import { statfs } from 'node:fs';

import { idleClock } from '../../common/io/clock.ts';
import type { Clock } from '../../common/runner.ts';
import { reserveOf, type FileSystemStats, spaceOf } from '../../common/disk-space.ts';

type Read = (dir: string, done: (error: Error | undefined, stats: FileSystemStats) => void) => void;

export interface DiskSpaceOptions {
  readonly dir: string;
  /** The unused space inside the store's file. */
  readonly reusableBytes?: () => number;
  /** How much the store's file may still grow, regardless of free disk space. */
  readonly growthBytes?: () => number;
  /** The data in memory that is waiting to be written to the store's file. */
  readonly heldBytes?: () => number;
  /**
   * Called after each check, with how many bytes of writes fit, and how many bytes of pages. Both are infinite if there
   * is plenty of space.
   */
  readonly onRoom?: (roomBytes: number, isLow: boolean, pageBytes: number) => void;
  /** Called after the first check, and then whenever `isLow` changes. It is called before `onRoom`. */
  readonly onChange: (isLow: boolean) => void;
  readonly onError: (error: Error) => void;
  /** Tests pass in their own clock and disk. */
  readonly clock?: Clock;
  readonly read?: Read;
}

const MIB = 1_048_576;

/** Hysteresis: space stops counting as low only at this multiple of the reserve, so that the state does not flap. */
const RECOVERED_SHARE = 1.25;

/** A limited address space has the reserve of a disk of this size. */
const MAP_BYTES = 1_024 * MIB;

/** The fraction of the reserve that must be free on the disk itself. */
const ON_DISK_SHARE = 0.5;

/** The fraction of the reserve that no admitted write may count on. It is left for deletes. */
const UNTOUCHED_SHARE = 0.25;

/** With room for this much, writes are not counted: it is more than the largest, and than a second's worth. */
const PLENTY_BYTES = 2_048 * MIB;

/** An upper bound on how fast a disk fills. The more space is left, the later the next check may be. */
const FILLED_PER_MS = 2 * MIB;
const LOOK_MS_MIN = 50;
/** The least interval while the free space falls. A small disk's reserve would not last for `LOOK_MS_MIN`. */
const FILLING_LOOK_MS_MIN = 5;
/** The check interval while space is low, or cannot be read. */
const LOW_LOOK_MS = 1_000;
const LOOK_MS_MAX = 30_000;

const readDisk: Read = (dir, done) => {
  statfs(dir, (error, stats) => done(error ?? undefined, stats));
};

export const isLowSpace = (freeBytes: number, reserveBytes: number, wasLow: boolean): boolean =>
  freeBytes < (wasLow ? reserveBytes * RECOVERED_SHARE : reserveBytes);

/** A write is stored twice: in the WAL, which needs the disk itself, and in the tables, which also reuse pages. */
function roomOf(space: Record<'diskBytes' | 'freeBytes', number>, reserveBytes: number): number {
  const untouched = UNTOUCHED_SHARE * reserveBytes;
  const bytes = Math.min(space.diskBytes - untouched, (space.freeBytes - untouched) / 2);
  return bytes >= PLENTY_BYTES ? Infinity : Math.max(0, bytes);
}

export function lowSpaceLine(dir: string, growthBytes = Infinity): string {
  const orLimit = growthBytes < Infinity ? ', or the address space (ulimit -v),' : '';
  return `the disk of ${dir}${orLimit} is nearly full: writes that need space are refused (NOSPACE)`;
}

/** Returns a function that ends the watch. */
export function watchDiskSpace(options: DiskSpaceOptions): () => void {
  const { dir, onChange, onError, clock = idleClock, read = readDisk } = options;
  const { reusableBytes = () => 0, heldBytes = () => 0, growthBytes = () => Infinity } = options;
  let wasLow: boolean | undefined;
  let lastFreeBytes = 0;
  let isStopped = false;
  let callOff = (): void => undefined;
  const look = (): void => {
    read(dir, (error, stats) => {
      if (isStopped) return;
      if (error) onError(error);
      callOff = clock.after(error ? LOW_LOOK_MS : judge(stats), look);
    });
  };
  /** Evaluates the free space, and returns the delay in ms until the next check. */
  const judge = (stats: FileSystemStats): number => {
    const { totalBytes, freeBytes: diskBytes } = spaceOf(stats);
    const pageBytes = Math.min(diskBytes, growthBytes()) + reusableBytes();
    const freeBytes = pageBytes - heldBytes();
    const reserveBytes = reserveOf(growthBytes() < diskBytes ? Math.min(totalBytes, MAP_BYTES) : totalBytes);
    const aboveFloor = diskBytes - reserveBytes * ON_DISK_SHARE;
    const isLow = aboveFloor < 0 || isLowSpace(freeBytes, reserveBytes, wasLow ?? false);
    if (isLow !== wasLow) onChange(isLow);
    wasLow = isLow;
    const roomBytes = roomOf({ diskBytes, freeBytes }, reserveBytes);
    options.onRoom?.(roomBytes, isLow, roomBytes === Infinity ? Infinity : pageBytes);
    const leastMs = freeBytes < lastFreeBytes ? FILLING_LOOK_MS_MIN : LOOK_MS_MIN;
    lastFreeBytes = freeBytes;
    if (isLow) return LOW_LOOK_MS;
    const spareBytes = Math.min(freeBytes - reserveBytes, aboveFloor);
    return Math.min(LOOK_MS_MAX, Math.max(leastMs, spareBytes / FILLED_PER_MS));
  };
  look();
  return () => {
    isStopped = true;
    callOff();
  };
}
