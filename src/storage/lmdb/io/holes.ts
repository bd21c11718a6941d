/**
 * Gives unused pages of LMDB's file back to the disk, by turning them into holes (fallocate(2)). The file keeps its
 * length, since LMDB cannot shorten it, and a hole is filled again when LMDB reuses its page.
 */
import { statfsSync } from 'node:fs';

import { type Call, native } from '../../../common/io/native.ts';

/** A range of bytes. The end is exclusive. */
export interface Extent {
  readonly from: number;
  readonly to: number;
}

/** ext4, XFS, Btrfs, tmpfs and overlayfs. They have holes, and `st_blocks` tells how much of a file is no hole. */
const FILE_SYSTEMS = [0xef53, 0x58465342, 0x9123683e, 0x01021994, 0x794c7630];

/** `FALLOC_FL_KEEP_SIZE | FALLOC_FL_PUNCH_HOLE` */
const PUNCH_HOLE = 3;

/** The longest hole that one call makes, which takes about a millisecond. */
const HOLE_BYTES_MAX = 4 << 20;

export const takesHoles = (dir: string): boolean =>
  process.platform === 'linux' && FILE_SYSTEMS.includes(statfsSync(dir).type);

/** Sorts extents, and joins those that touch, up to the length of a hole. */
export function joinedExtents(extents: readonly Extent[]): readonly Extent[] {
  const joined: { from: number; to: number }[] = [];
  for (const { from, to } of extents.toSorted((one, other) => one.from - other.from)) {
    const last = joined.at(-1);
    if (last !== undefined && from <= last.to) last.to = Math.max(last.to, to);
    else if (from < to) joined.push({ from, to });
  }
  return joined.flatMap(({ from, to }) =>
    Array.from({ length: Math.ceil((to - from) / HOLE_BYTES_MAX) }, (_, index) => ({
      from: from + index * HOLE_BYTES_MAX,
      to: Math.min(to, from + (index + 1) * HOLE_BYTES_MAX),
    })),
  );
}

/** The extents without their first `bytes`. */
export function* extentsAfter(extents: readonly Extent[], bytes: number): IterableIterator<Extent> {
  let left = bytes;
  for (const { from, to } of extents) {
    if (from + left < to) yield { from: from + left, to };
    left = Math.max(0, left - (to - from));
  }
}

/**
 * Returns a function that makes a hole, or undefined if the directory's files can have none. The function returns
 * false if that fails. Nothing is lost then, since the pages are unused.
 */
export function holeMakerFor(dir: string): ((fd: number, extent: Extent) => boolean) | undefined {
  const koffi = native();
  if (koffi === undefined || !takesHoles(dir)) return undefined;
  const allocate = koffi.load('').func('int fallocate(int, int, int64_t, int64_t)') as Call; // As declared in C.
  return (fd, { from, to }) => allocate(fd, PUNCH_HOLE, from, to - from) === 0;
}
