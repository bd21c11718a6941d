/**
 * The rows in which a Bloom filter is stored, sorted by their keys:
 *
 *     0                                    the header (`header.ts`)
 *     1 │ u16 sub-filter │ u48 offset      a *block*: 512 bytes of that sub-filter's bits, or the rest of them
 *
 * An offset counts the bytes of all sub-filters in a row, as the iterators of BF.SCANDUMP do. A sub-filter's blocks
 * begin at its first byte. The lowest bit of a byte comes first.
 *
 * Invariant: a block of zeros has no row. So an empty filter takes no room, and equal filters have equal rows.
 */
import { readU48, writeU48 } from '../../../common/util/u48.ts';
import { roomFor } from '../../../common/util/short-copy.ts';
import type { Header } from './header.ts';

/** A block of this size has a B+ tree page to itself, so setting a bit rewrites no other block. */
export const BLOCK_BYTES = 512;

export const HEADER_KEY = Buffer.of(0);

const BLOCK_ROW = 1;
const BLOCK_KEY_BYTES = 9;

/** The bytes of one sub-filter among those of the whole filter. `to` is exclusive. */
export interface Extent {
  readonly index: number;
  readonly from: number;
  readonly to: number;
}

export function extentsOf({ subFilters }: Header): readonly Extent[] {
  let to = 0;
  return subFilters.map(({ bytes }, index) => ({ index, from: to, to: (to += bytes) }));
}

export const extentAt = (extents: readonly Extent[], offset: number): Extent | undefined =>
  extents.find(({ from, to }) => from <= offset && offset < to);

/** The offset of the block that has the byte at `offset`. */
export const blockStartOf = ({ from }: Extent, offset: number): number =>
  offset - ((offset - from) % BLOCK_BYTES);

export const blockLengthOf = ({ to }: Extent, start: number): number => Math.min(BLOCK_BYTES, to - start);

export function blockKeyOf({ index }: Extent, start: number): Buffer {
  const key = roomFor(BLOCK_KEY_BYTES);
  key[0] = BLOCK_ROW;
  writeU48(key, key.writeUInt16BE(index, 1), start);
  return key;
}

export const isBlockKey = (key: Buffer): boolean => key.length === BLOCK_KEY_BYTES && key[0] === BLOCK_ROW;

export const subFilterIn = (blockKey: Buffer): number => blockKey.readUInt16BE(1);

export const offsetIn = (blockKey: Buffer): number => readU48(blockKey, 3);

const ZEROS = Buffer.alloc(BLOCK_BYTES);

export const isBlank = (block: Buffer): boolean => block.compare(ZEROS, 0, block.length) === 0;
