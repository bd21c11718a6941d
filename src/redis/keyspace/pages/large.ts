/**
 * A collection that is too large for one record, and so is stored on pages. Its key holds only this header:
 *
 *     u8 type │ u8 form │ u32 elements │ u32 version │ [times] │ u64 root │ [u64 root of the index]
 *
 *     times (if fields can expire):   u32 rows of the index │ f64 when the first field expires │ f64 when the hash does
 *
 * `type` and `form` (a byte of flags) are the same as in a small collection's record (`../record.ts`), but the lowest
 * bit of `form` is set. The elements are in a B+ tree (`tree.ts`), laid out as their type says. Some types have a
 * second tree, the index, for another order such as by expiry time. Each change increments the version, so WATCH and
 * reads at a replica need to check only this header.
 */
import { hasTimes, HEAD_BYTES, isOutgrown, isTable, markTable, putHead } from '../record.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { putText, roomFor } from '../../../common/util/short-copy.ts';
import type { Entry } from '../entry.ts';
import type { Trees, StoredType } from '../stored-type.ts';
import type { Visited } from './items.ts';
import type { Pages } from './open-pages.ts';
import { PAGE_ID_BYTES, type PageId } from './page.ts';
import { type Lifetime, TimeIndex } from './time-index.ts';
import { Tree } from './tree.ts';
import type { PackedElements } from '../packed.ts';
import { DAMAGED } from '../command-error.ts';

const ON_PAGES = 1;

const SIZE_AT = HEAD_BYTES;
const VERSION_AT = SIZE_AT + 4;
const ROOTS_AT = VERSION_AT + 4;

const ROWS_AT = ROOTS_AT;
const FIRST_AT = ROWS_AT + 4;
const LAST_AT = FIRST_AT + 8;
const TIMED_ROOTS_AT = LAST_AT + 8;

const VERSIONS = 2 ** 32;

export const isLarge = (record: Buffer): boolean => ((record[1] ?? 0) & ON_PAGES) > 0;

/** The number of elements of a large collection. */
export const sizeOfLarge = (record: Buffer): number => record.readUInt32BE(SIZE_AT);

/** The first and last field expiry time of a large hash. The record must be that of a hash with expiring fields. */
export const lifetimeOfLarge = (record: Buffer): Lifetime => ({
  first: record.readDoubleBE(FIRST_AT),
  last: record.readDoubleBE(LAST_AT),
});

export const isLargeEntry = ({ isCollection, value }: Entry): boolean => isCollection && isLarge(value);

/** The root pages of an entry; empty if it is not on pages. */
export const rootsAt = (entry: Entry | undefined): readonly PageId[] =>
  entry !== undefined && isLargeEntry(entry) ? rootsOf(entry.value) : [];

/** Whether two entries have the same root pages, or neither has pages. Not valid for hashes with expiry times. */
export function haveSameRoots(one: Entry | undefined, other: Entry | undefined): boolean {
  const first = one !== undefined && isLargeEntry(one) ? one.value : EMPTY;
  const second = other !== undefined && isLargeEntry(other) ? other.value : EMPTY;
  if (first.length !== second.length) return false;
  for (let at = ROOTS_AT; at < first.length; at += 1) if (first[at] !== second[at]) return false;
  return true;
}

export function rootsOf(record: Buffer): readonly PageId[] {
  const roots: PageId[] = [];
  for (let at = hasTimes(record) ? TIMED_ROOTS_AT : ROOTS_AT; at < record.length; at += PAGE_ID_BYTES)
    roots.push(record.toString('latin1', at, at + PAGE_ID_BYTES));
  return roots;
}

export interface Large extends Trees {
  readonly type: StoredType;
  isTable: boolean;
  version: number;
  /** The insertion number for the next new element, cached once it has been computed (`insertion-order.ts`). */
  nextArrival: number | undefined;
}

/** @throws CommandError if the collection is damaged, or its type is unknown. */
export function largeIn(type: StoredType | undefined, record: Buffer, pages: Pages): Large {
  if (type === undefined || (hasTimes(record) && type.hasTimes !== true)) throw DAMAGED;
  const form = type.pages;
  const [root = '', indexRoot] = rootsOf(record);
  const size = sizeOfLarge(record);
  const rows = hasTimes(record) ? record.readUInt32BE(ROWS_AT) : size;
  const index =
    form.index && indexRoot !== undefined ? new Tree(pages, form.index, indexRoot, rows) : undefined;
  // An earlier version let a tree's height overflow its byte (`open-pages.ts`). Only an index tree can be affected: in
  // other trees, keys begin with a checksum, so separators are short and the tree stays shallow.
  index?.checkHeight();
  return {
    type,
    isOutgrown: isOutgrown(record),
    isTable: isTable(record),
    elements: new Tree(pages, form.elements, root, size),
    index,
    version: record.readUInt32BE(VERSION_AT),
    nextArrival: undefined,
  };
}

/** The tree that provides the order in which clients see the elements. */
export const listedTreeOf = ({ type, elements, index }: Large): Tree =>
  type.pages.isListedByIndex ? (index ?? elements) : elements;

/** A collection's elements in the order in which clients see them. */
export const listedOf = (large: Large): Visited => large.type.pages.listedOf?.(large) ?? listedTreeOf(large);

/** The index of insertion order (`insertion-order.ts`). Only some hashes and sets have one. */
export const arrivalsOf = ({ type, index }: Large): Tree | undefined =>
  type.keepsArrivals === undefined ? undefined : index;

/** Converts a collection from a single record to B+ tree pages. Nothing is written until `save`. */
export function planted(type: StoredType, record: PackedElements, pages: Pages, hasIndex = true): Large {
  const { elements, index } = type.pages;
  return {
    type,
    isOutgrown: isOutgrown(record.bytes),
    isTable: isTable(record.bytes),
    elements: Tree.plant(pages, elements, elements.elementsOf(record)),
    index: hasIndex ? index && Tree.plant(pages, index, index.elementsOf(record)) : undefined,
    version: 0,
    nextArrival: undefined,
  };
}

export const treesOf = ({ elements, index }: Large): readonly Tree[] =>
  index === undefined ? [elements] : [elements, index];

/** Writes a collection's pages, and returns the value for its key. */
export function save(large: Large): Buffer {
  const trees = treesOf(large);
  for (const tree of trees) tree.save();
  return recordOf(
    large,
    trees.map(({ root }) => root),
  );
}

/** Encodes the value for a collection's key, with these root pages. */
export function recordOf(large: Large, roots: readonly PageId[]): Buffer {
  const { type, isOutgrown, elements, version } = large;
  const times = timesOf(large);
  const rootsFrom = times === undefined ? ROOTS_AT : TIMED_ROOTS_AT;
  const record = roomFor(rootsFrom + PAGE_ID_BYTES * roots.length);
  putHead(record, type, isOutgrown);
  if (large.isTable) markTable(record);
  record[1] = (record[1] ?? 0) | ON_PAGES;
  record.writeUInt32BE(elements.size, SIZE_AT);
  record.writeUInt32BE((version + 1) % VERSIONS, VERSION_AT);
  for (const [index, root] of roots.entries()) putText(record, rootsFrom + PAGE_ID_BYTES * index, root);
  if (times === undefined) return record;
  const { first, last } = times.lifetime(elements.size);
  record.writeUInt32BE(2 * times.size, ROWS_AT);
  record.writeDoubleBE(first, FIRST_AT);
  record.writeDoubleBE(last, LAST_AT);
  return record;
}

/** The index of expiry times. Only a hash with such times has one. */
export const timesOf = ({ type, index }: Large): TimeIndex | undefined =>
  type.hasTimes === true ? index && new TimeIndex(index) : undefined;
