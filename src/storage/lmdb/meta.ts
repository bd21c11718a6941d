/**
 * Parses the two meta pages at the start of LMDB's file. The page with the higher transaction number is the current
 * one. The layouts in this folder follow `mdb.c` in our version of the `lmdb` package, on 64-bit little-endian
 * machines.
 *
 *      meta page   │ page header │ magic @24 │ version @28 │ free list @48 │ main tree @96 │ last page @144 │ transaction @152
 *      a tree      │ u32 page size │ u16 flags │ u16 depth │ branch pages │ leaf pages │ overflow pages │ records │ root
 */
import { BrokenStore } from '../../common/store/sealed.ts';

/** Reads a byte range of the file. Throws `BrokenStore` if the file is too short. */
export type ReadAt = (position: number, length: number) => Buffer;

export interface Tree {
  /** 0 if the tree is empty. */
  readonly depth: number;
  readonly root: number;
  readonly branchPages: number;
  readonly leafPages: number;
  readonly overflowPages: number;
  readonly records: number;
}

export interface Meta {
  readonly pageSize: number;
  readonly lastPage: number;
  readonly transaction: number;
  readonly free: Tree;
  /** The main tree, whose records are the other trees, by name. */
  readonly main: Tree;
}

export const META_PAGES = 2;
export const META_BYTES = 168;
export const TREE_BYTES = 48;
export const PAGE_SIZE_AT = 48;

export const EMPTY_TREE: Tree = {
  depth: 0,
  root: 0,
  branchPages: 0,
  leafPages: 0,
  overflowPages: 0,
  records: 0,
};

const MAGIC = 0xbeefc0de;
const VERSION = 2;
const IS_META = 0x08;
const PAGE_SIZES = [512, 1_024, 2_048, 4_096, 8_192, 16_384, 32_768, 65_536];

/** The deepest tree that LMDB's cursors can hold. */
const DEPTH_MAX = 32;

/**
 * LMDB stores the environment's flags in the free list's flags field. The mask selects the bits for key comparison and
 * encryption.
 */
const FREE_FLAGS = { mask: 0x207e, wanted: 0x08 };

export const damage = (what: string): BrokenStore => new BrokenStore(`data.mdb is damaged: ${what}`);

/** The result is not exact above 2^53, but such a value fails every bounds check anyway. */
export const u64At = (bytes: Buffer, at: number): number =>
  bytes.readUInt32LE(at) + bytes.readUInt32LE(at + 4) * 2 ** 32;

export const pagesOf = ({ branchPages, leafPages, overflowPages }: Tree): number =>
  branchPages + leafPages + overflowPages;

export const isMeta = (bytes: Buffer): boolean =>
  (bytes.readUInt16LE(18) & IS_META) !== 0 &&
  bytes.readUInt32LE(24) === MAGIC &&
  bytes.readUInt32LE(28) === VERSION;

/** @throws BrokenStore */
export function readMeta(read: ReadAt): Meta {
  const even = read(0, META_BYTES);
  const pageSize = even.readUInt32LE(PAGE_SIZE_AT);
  if (!isMeta(even) || !PAGE_SIZES.includes(pageSize)) throw damage('page 0 is not a meta page');
  const odd = read(pageSize, META_BYTES);
  if (!isMeta(odd) || odd.readUInt32LE(PAGE_SIZE_AT) !== pageSize) throw damage('page 1 is not a meta page');
  for (const bytes of [even, odd])
    if ((bytes.readUInt16LE(52) & FREE_FLAGS.mask) !== FREE_FLAGS.wanted) throw damage('its flags are wrong');
  const evenId = u64At(even, 152);
  const oddId = u64At(odd, 152);
  const isNew = evenId === 0 && oddId === 0;
  if (!isNew && (evenId % 2 !== 0 || Math.abs(evenId - oddId) !== 1))
    throw damage(`its last transactions are ${evenId} and ${oddId}`);
  const bytes = oddId > evenId ? odd : even;
  return {
    pageSize,
    lastPage: u64At(bytes, 144),
    transaction: u64At(bytes, 152),
    free: treeAt(bytes, 48),
    main: plainTreeAt(bytes, 96),
  };
}

/** Reads a tree whose keys must compare as plain bytes. */
export function plainTreeAt(bytes: Buffer, at: number): Tree {
  if (bytes.readUInt16LE(at + 4) !== 0) throw damage('a tree has wrong flags');
  return treeAt(bytes, at);
}

function treeAt(bytes: Buffer, at: number): Tree {
  const depth = bytes.readUInt16LE(at + 6);
  const hasRoot = bytes.readBigInt64LE(at + 40) !== -1n;
  if (depth > DEPTH_MAX || hasRoot !== depth > 0) throw damage(`a tree has the depth ${depth}`);
  return {
    depth,
    root: hasRoot ? u64At(bytes, at + 40) : 0,
    branchPages: u64At(bytes, at + 8),
    leafPages: u64At(bytes, at + 16),
    overflowPages: u64At(bytes, at + 24),
    records: u64At(bytes, at + 32),
  };
}
