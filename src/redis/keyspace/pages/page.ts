/**
 * The binary layout of a B+ tree page in a large collection:
 *
 *     u8 0 │ text …                                          a leaf: elements of one or two texts each
 *     u8 height │ u64 id, u32 elements below it, text low …  an inner page: one branch per child
 *
 * A text is a length-prefixed string (`keyspace/record.ts`). `low` is a separator key: all keys under its branch are at
 * least `low`, and all keys under the previous branch are less. The `low` of the first branch is ignored.
 */
import { invariant } from '../../../common/invariant.ts';
import { putText } from '../../../common/util/short-copy.ts';
import { PackedElements } from '../packed.ts';
import type { Layout } from '../record.ts';

/** An eight-byte id, as a latin1 string. */
export type PageId = string;

export const PAGE_ID_BYTES = 8;

/** A page is split when it exceeds this size. */
export const PAGE_BYTES_MAX = 1_024;

/** A page this small is merged with its neighbour, if both fit on one page. */
export const PAGE_BYTES_MIN = PAGE_BYTES_MAX / 4;

/**
 * A page may have this many branches even if it is too large. Keys with a long common prefix have long separators, and
 * the tree would otherwise grow only in height.
 */
const BRANCHES_MIN = 8;

/** The minimum number of branches in each half of a split page, which keeps the height logarithmic. */
export const HALF_MIN = 2;

/**
 * Beyond this size, a page is split as soon as it has enough branches for two pages, because any change below a page
 * rewrites the whole page.
 */
const HUGE_BYTES = 256 * 1_024;

/** The height is stored in one byte. */
export const HEIGHT_MAX = 255;

export interface Page {
  readonly id: PageId;
  /** 0 for a leaf, which has elements. Higher pages have branches. */
  readonly height: number;
  items: PackedElements;
  /** Whether the page needs to be written (`open-pages.ts`). */
  isChanged: boolean;
  /** A cache of the child page last found at each position. Branches move, so a hit must be checked with `leadsTo`. */
  open: (Page | undefined)[] | undefined;
}

/** A parent's reference to a child page. */
export interface Branch {
  readonly id: PageId;
  readonly count: number;
  readonly low: Buffer;
}

const BRANCHES: Layout = { headBytes: 1, fixedBytes: PAGE_ID_BYTES + 4, width: 1 };
const NARROW: Layout = { headBytes: 1, fixedBytes: 0, width: 1 };
const WIDE: Layout = { headBytes: 1, fixedBytes: 0, width: 2 };

const layoutOf = (height: number, width: number): Layout =>
  height > 0 ? BRANCHES : width === 1 ? NARROW : WIDE;

export const heightOf = (bytes: Buffer): number => bytes[0] ?? 0;

/** `width`: how many texts an element has. */
export function emptyPage(id: PageId, height: number, width: number): Page {
  invariant(height <= HEIGHT_MAX, 'the height of a page fits into its byte');
  return {
    id,
    height,
    items: PackedElements.empty(Buffer.of(height), layoutOf(height, width)),
    isChanged: false,
    open: undefined,
  };
}

/** Returns undefined if the bytes are not a valid page. */
export function pageIn(id: PageId, bytes: Buffer, width: number): Page | undefined {
  const height = heightOf(bytes);
  const items = PackedElements.of(bytes, layoutOf(height, width));
  return items && { id, height, items, isChanged: false, open: undefined };
}

/** Whether `size` items with a total of `bytes` bytes are too much for one page. */
export function isOverfull(height: number, size: number, bytes: number): boolean {
  if (bytes <= PAGE_BYTES_MAX) return false;
  if (height === 0) return size > 1;
  return bytes > HUGE_BYTES ? size >= 2 * HALF_MIN : size > BRANCHES_MIN;
}

export const isSparse = ({ height, items }: Page): boolean =>
  items.length <= PAGE_BYTES_MIN || (height > 0 && items.size <= HALF_MIN);

export function idAt(branches: PackedElements, place: number): PageId {
  const { bytes } = branches;
  const at = branches.startOf(place);
  const byte = (index: number): number => bytes[at + index] ?? 0;
  // Five times as fast as `toString`.
  return String.fromCharCode(byte(0), byte(1), byte(2), byte(3), byte(4), byte(5), byte(6), byte(7));
}

/** Whether a branch points to the page `id`. This avoids creating a string, and hashing it for a map. */
export function leadsTo(branches: PackedElements, place: number, id: PageId): boolean {
  const { bytes } = branches;
  const at = branches.startOf(place);
  for (let index = 0; index < PAGE_ID_BYTES; index += 1)
    if (bytes[at + index] !== id.charCodeAt(index)) return false;
  return true;
}

/** How many elements are below this branch. */
export function countAt(branches: PackedElements, place: number): number {
  const { bytes } = branches;
  const at = branches.startOf(place) + PAGE_ID_BYTES;
  const low = ((bytes[at + 1] ?? 0) << 16) | ((bytes[at + 2] ?? 0) << 8) | (bytes[at + 3] ?? 0);
  return (bytes[at] ?? 0) * 2 ** 24 + low;
}

/** How many elements are below the branches before this one. */
export function countBefore(branches: PackedElements, place: number): number {
  let count = 0;
  for (let before = 0; before < place; before += 1) count += countAt(branches, before);
  return count;
}

export const countIn = ({ height, items }: Page): number =>
  height === 0 ? items.size : countBefore(items, items.size);

export function setCount(branches: PackedElements, place: number, count: number): void {
  branches.writable().writeUInt32BE(count, branches.startOf(place) + PAGE_ID_BYTES);
}

export function setId(branches: PackedElements, place: number, id: PageId): void {
  putText(branches.writable(), branches.startOf(place), id);
}

/** Inserts before the branch that is now at `place`. */
export function insertBranch(branches: PackedElements, place: number, { id, count, low }: Branch): void {
  branches.put(place, place, [low]);
  setId(branches, place, id);
  setCount(branches, place, count);
}

export function setLow(branches: PackedElements, place: number, low: Buffer): void {
  const branch = { id: idAt(branches, place), count: countAt(branches, place), low };
  branches.cut(place, place + 1);
  insertBranch(branches, place, branch);
}

/**
 * Parses a page as branches, whatever its height, and returns their page ids. Empty if it does not parse as branches.
 */
export function idsIn(bytes: Buffer): readonly PageId[] {
  const branches = PackedElements.of(bytes, BRANCHES);
  return branches ? Array.from({ length: branches.size }, (_, place) => idAt(branches, place)) : [];
}

/** The ids of a page's children, which are needed to remove it. */
export const idsBelow = (bytes: Buffer): readonly PageId[] => (heightOf(bytes) === 0 ? [] : idsIn(bytes));
