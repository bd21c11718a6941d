/**
 * A collection that is too large for one record. Its key holds only this:
 *
 *     u8 type │ u8 form │ u32 elements │ u32 version │ u64 root │ sorted sets: u64 root of the ranks
 *
 * The type is that of `redis/types/collection.ts`, and so is the form, whose lowest bit is set here. The elements are on pages
 * (`tree.ts`), each as one or two texts:
 *
 *     list          value                                         in their order
 *     hash          u32 CRC-32 of the field and the field; value
 *     set           u32 CRC-32 of the member and the member
 *     sorted set    u32 CRC-32 of the member and the member; u64 score
 *     its ranks     u64 score and the member
 *
 * So the cursor of HSCAN and its relatives is a checksum, which any server understands, also after a failover. Each change makes
 * a new version: whoever watches the key, or reads it at a copy, need look at this record alone.
 */
import { checksum } from '../../../common/util/checksum.ts';
import {
  type Collection,
  type CollectionType,
  HEAD_BYTES,
  isOutgrown,
  putHead,
  typeOfCollection,
} from '../../types/collection.ts';
import { putBytes, putText, roomFor } from '../../../common/util/short-copy.ts';
import type { Entry } from '../entry.ts';
import type { Element } from '../packed.ts';
import type { Pages } from './open-pages.ts';
import { PAGE_ID_BYTES, type PageId } from './page.ts';
import { type Form, Tree } from './tree.ts';

const ON_PAGES = 1;

const SIZE_AT = HEAD_BYTES;
const VERSION_AT = SIZE_AT + 4;
const ROOTS_AT = VERSION_AT + 4;

const VERSIONS = 2 ** 32;

const FORMS: Readonly<Record<CollectionType, Form>> = {
  list: { width: 1, isSorted: false },
  set: { width: 1, isSorted: true },
  hash: { width: 2, isSorted: true },
  zset: { width: 2, isSorted: true },
};

const RANKS: Form = { width: 1, isSorted: true };

const CHECKSUM_BYTES = 4;

export const isLarge = (record: Buffer): boolean => ((record[1] ?? 0) & ON_PAGES) > 0;

/** How many elements it has. */
const sizeOfLarge = (record: Buffer): number => record.readUInt32BE(SIZE_AT);

export const isLargeEntry = ({ isCollection, value }: Entry): boolean => isCollection && isLarge(value);

/** Where the pages of what a key holds begin. */
export const rootsAt = (entry: Entry | undefined): readonly PageId[] =>
  entry !== undefined && isLargeEntry(entry) ? rootsOf(entry.value) : [];

export function rootsOf(record: Buffer): readonly PageId[] {
  const roots: PageId[] = [];
  for (let at = ROOTS_AT; at < record.length; at += PAGE_ID_BYTES)
    roots.push(record.toString('latin1', at, at + PAGE_ID_BYTES));
  return roots;
}

/** The first text of an element with this name. */
export function namedKey(name: Buffer): Buffer {
  const bytes = roomFor(CHECKSUM_BYTES + name.length);
  bytes.writeUInt32BE(checksum(name));
  putBytes(bytes, CHECKSUM_BYTES, name);
  return bytes;
}

export const nameIn = (key: Buffer): Buffer => key.subarray(CHECKSUM_BYTES);

export interface Large {
  readonly type: CollectionType;
  isOutgrown: boolean;
  readonly elements: Tree;
  /** Of a sorted set. */
  readonly ranks: Tree | undefined;
  readonly version: number;
}

/** @throws Refusal if it is damaged. */
export function largeIn(record: Buffer, pages: Pages): Large {
  const type = typeOfCollection(record) ?? 'list';
  const [root = '', ranksRoot] = rootsOf(record);
  const size = sizeOfLarge(record);
  const ranks = ranksRoot === undefined ? undefined : new Tree(pages, RANKS, ranksRoot, size);
  // The keys of other trees begin with a checksum, so their lows are short.
  ranks?.checkHeight();
  return {
    type,
    isOutgrown: isOutgrown(record),
    elements: new Tree(pages, FORMS[type], root, size),
    ranks,
    version: record.readUInt32BE(VERSION_AT),
  };
}

/** The tree that has the elements in the order in which they are shown. */
export const ranksOf = ({ elements, ranks }: Large): Tree => ranks ?? elements;

/** `elements`, and the ranks of a sorted set, must be in their order. */
export const newLarge = (
  { type, isOutgrown }: Pick<Collection, 'type' | 'isOutgrown'>,
  pages: Pages,
  { elements, ranks }: { readonly elements: Iterable<Element>; readonly ranks?: Iterable<Element> },
): Large => ({
  type,
  isOutgrown,
  elements: Tree.plant(pages, FORMS[type], elements),
  ranks: ranks && Tree.plant(pages, RANKS, ranks),
  version: 0,
});

export const treesOf = ({ elements, ranks }: Large): readonly Tree[] =>
  ranks === undefined ? [elements] : [elements, ranks];

/** Writes its pages, and returns what its key is to hold. */
export function save(large: Large): Buffer {
  const trees = treesOf(large);
  for (const tree of trees) tree.save();
  return recordOf(
    large,
    trees.map(({ root }) => root),
  );
}

/** What a key holds whose pages begin at these roots. */
export function recordOf({ type, isOutgrown, elements, version }: Large, roots: readonly PageId[]): Buffer {
  const record = roomFor(ROOTS_AT + PAGE_ID_BYTES * roots.length);
  putHead(record, type, isOutgrown);
  record[1] = (record[1] ?? 0) | ON_PAGES;
  record.writeUInt32BE(elements.size, SIZE_AT);
  record.writeUInt32BE((version + 1) % VERSIONS, VERSION_AT);
  for (const [index, root] of roots.entries()) putText(record, ROOTS_AT + PAGE_ID_BYTES * index, root);
  return record;
}
