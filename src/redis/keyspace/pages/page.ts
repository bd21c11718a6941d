/**
 * A page of a large collection, as bytes:
 *
 *     u8 0 │ text …                                          elements, each as many texts as the tree says
 *     u8 height │ u64 id, u32 elements below it, text low …  branches: other pages, which are this much lower
 *
 * Texts are written as in `keyspace/record.ts`. No key in a page lies below its `low`, and every key in the page before it does.
 * That of the first page says nothing.
 */
import { invariant } from '../../../common/invariant.ts';
import { putText } from '../../../common/util/short-copy.ts';
import { Packed } from '../packed.ts';
import type { Layout } from '../record.ts';

/** Eight characters, one for each byte. */
export type PageId = string;

export const PAGE_ID_BYTES = 8;

/** A larger page is divided. */
export const PAGE_BYTES_MAX = 1_024;

/** A smaller page is united with its neighbour, if both have room on one. */
export const PAGE_BYTES_MIN = PAGE_BYTES_MAX / 4;

/** Keys that begin alike have long lows. A page takes so many branches all the same, or the tree would grow in height alone. */
const BRANCHES_MIN = 8;

/** Each half of a divided page keeps so many branches. That keeps the height logarithmic. */
export const HALF_MIN = 2;

/** Every change below a page writes it. So beyond this size it is divided as soon as there are branches for two. */
const HUGE_BYTES = 256 * 1_024;

/** It has one byte. */
export const HEIGHT_MAX = 255;

export interface Page {
  readonly id: PageId;
  /** 0: it has elements, and otherwise branches. */
  readonly height: number;
  items: Packed;
  /** Whether it is to be written (`open-pages.ts`). */
  isChanged: boolean;
  /** Open pages that were last found at its places. Branches move, so each must be checked (`leadsTo`). */
  open: (Page | undefined)[] | undefined;
}

/** A page, as the one above it knows it. */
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
    items: Packed.empty(Buffer.of(height), layoutOf(height, width)),
    isChanged: false,
    open: undefined,
  };
}

/** Undefined if the bytes are no page. */
export function pageIn(id: PageId, bytes: Buffer, width: number): Page | undefined {
  const height = heightOf(bytes);
  const items = Packed.of(bytes, layoutOf(height, width));
  return items && { id, height, items, isChanged: false, open: undefined };
}

/** Whether so many items with so many bytes are too much for one page. */
export function isOverfull(height: number, size: number, bytes: number): boolean {
  if (bytes <= PAGE_BYTES_MAX) return false;
  if (height === 0) return size > 1;
  return bytes > HUGE_BYTES ? size >= 2 * HALF_MIN : size > BRANCHES_MIN;
}

export const isSparse = ({ height, items }: Page): boolean =>
  items.length <= PAGE_BYTES_MIN || (height > 0 && items.size <= HALF_MIN);

export function idAt(branches: Packed, place: number): PageId {
  const { bytes } = branches;
  const at = branches.startOf(place);
  const byte = (index: number): number => bytes[at + index] ?? 0;
  // A fifth of the time of `toString`.
  return String.fromCharCode(byte(0), byte(1), byte(2), byte(3), byte(4), byte(5), byte(6), byte(7));
}

/** Whether this branch has that id. It makes no string, which a map would have to hash. */
export function leadsTo(branches: Packed, place: number, id: PageId): boolean {
  const { bytes } = branches;
  const at = branches.startOf(place);
  for (let index = 0; index < PAGE_ID_BYTES; index += 1)
    if (bytes[at + index] !== id.charCodeAt(index)) return false;
  return true;
}

/** How many elements are below this branch. */
export function countAt(branches: Packed, place: number): number {
  const { bytes } = branches;
  const at = branches.startOf(place) + PAGE_ID_BYTES;
  const low = ((bytes[at + 1] ?? 0) << 16) | ((bytes[at + 2] ?? 0) << 8) | (bytes[at + 3] ?? 0);
  return (bytes[at] ?? 0) * 2 ** 24 + low;
}

/** How many elements are below the branches before this one. */
export function countBefore(branches: Packed, place: number): number {
  let count = 0;
  for (let before = 0; before < place; before += 1) count += countAt(branches, before);
  return count;
}

export const countIn = ({ height, items }: Page): number =>
  height === 0 ? items.size : countBefore(items, items.size);

export function setCount(branches: Packed, place: number, count: number): void {
  branches.writable().writeUInt32BE(count, branches.startOf(place) + PAGE_ID_BYTES);
}

export function setId(branches: Packed, place: number, id: PageId): void {
  putText(branches.writable(), branches.startOf(place), id);
}

/** Before the one that is at this place now. */
export function insertBranch(branches: Packed, place: number, { id, count, low }: Branch): void {
  branches.put(place, place, [low]);
  setId(branches, place, id);
  setCount(branches, place, count);
}

export function setLow(branches: Packed, place: number, low: Buffer): void {
  const branch = { id: idAt(branches, place), count: countAt(branches, place), low };
  branches.cut(place, place + 1);
  insertBranch(branches, place, branch);
}

/** What the branches of a page lead to, whatever its height says; nothing if they are none. */
export function idsIn(bytes: Buffer): readonly PageId[] {
  const branches = Packed.of(bytes, BRANCHES);
  return branches ? Array.from({ length: branches.size }, (_, place) => idAt(branches, place)) : [];
}

/** The pages below this one, for whoever removes it. */
export const idsBelow = (bytes: Buffer): readonly PageId[] => (heightOf(bytes) === 0 ? [] : idsIn(bytes));
