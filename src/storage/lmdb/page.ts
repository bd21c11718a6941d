/**
 * A branch or leaf page of LMDB. Its contents are trusted only after `flaw` has found nothing wrong.
 *
 *      page       │ u64 number │ u64 transaction │ u16 │ u16 flags │ u16 lower │ u16 upper │ u16 offsets … ░░░ … nodes │
 *      node       │ u32 size of the value │ u16 flags │ u16 size of the key │ key │ value, or u64 page, transaction, pages
 *      in branch  │ u48 child │ u16 size of the key │ key                     (the first key does not count)
 *
 * Offsets count from the end of the header. Nodes have even lengths, and no gaps between them.
 */
import { damage, type Meta, META_PAGES, u64At } from './meta.ts';

export const HEADER_BYTES = 24;
const NODE_BYTES = 8;
const OVERFLOW_BYTES = 24;

const PAGE = { branch: 0x01, leaf: 0x02, overflow: 0x04 };
const NODE = { plain: 0, overflow: 0x01, tree: 0x02 };

/** What a tree holds. Only the keys of the free list are numbers. */
export type TreeKind = 'records' | 'trees' | 'free';

/** A reference to a page, with the height and key bounds that its parent implies. */
export interface PageRef {
  readonly number: number;
  /** 1 for a leaf. */
  readonly height: number;
  /** The page's keys are from `low` up to, but not including, `high`. */
  readonly low?: Buffer | undefined;
  readonly high?: Buffer | undefined;
}

/** The pages of a large value. */
export interface Overflow {
  readonly number: number;
  readonly pages: number;
}

export class LmdbPage {
  readonly bytes: Buffer;
  readonly ref: PageRef;
  readonly count: number;
  readonly #kind: TreeKind;

  constructor(bytes: Buffer, ref: PageRef, kind: TreeKind) {
    this.bytes = bytes;
    this.ref = ref;
    this.#kind = kind;
    this.count = Math.min(bytes.readUInt16LE(20), bytes.length - HEADER_BYTES) >> 1;
  }

  get isLeaf(): boolean {
    return this.ref.height === 1;
  }

  /** @throws BrokenStore */
  checked(meta: Meta): this {
    const flaw = this.flaw(meta);
    if (flaw !== undefined) throw damage(`page ${this.ref.number} ${flaw}`);
    return this;
  }

  flaw(meta: Meta): string | undefined {
    const { bytes, ref } = this;
    if (!isHeaderOf(bytes, ref.number, meta)) return 'has a wrong header';
    if (bytes.readUInt16LE(18) !== (this.isLeaf ? PAGE.leaf : PAGE.branch)) return 'is of the wrong kind';
    if (!this.#isPacked()) return 'has misplaced records';
    return this.#isInOrder() ? undefined : 'has keys that are out of order';
  }

  /** Whether this node is well-formed and within the page, even if other nodes are damaged. */
  isInside(index: number): boolean {
    return this.#lengthAt(index) > 0;
  }

  keyStart(index: number): number {
    return this.#nodeAt(index) + NODE_BYTES;
  }

  keyEnd(index: number): number {
    const node = this.#nodeAt(index);
    return node + NODE_BYTES + this.#u16(node + 6);
  }

  keyAt(index: number): Buffer {
    return this.bytes.subarray(this.keyStart(index), this.keyEnd(index));
  }

  valueBytesAt(index: number): number {
    return this.#u32(this.#nodeAt(index));
  }

  /** The overflow pages of a value. Undefined if the value is in this page, after its key. */
  overflowAt(index: number): Overflow | undefined {
    if (this.#u16(this.#nodeAt(index) + 4) !== NODE.overflow) return undefined;
    const at = this.keyEnd(index);
    return { number: u64At(this.bytes, at), pages: u64At(this.bytes, at + 16) };
  }

  childAt(index: number): PageRef {
    const { height, low, high } = this.ref;
    return {
      number: this.childNumberAt(index),
      height: height - 1,
      low: index === 0 ? low : this.keyAt(index),
      high: index + 1 === this.count ? high : this.keyAt(index + 1),
    };
  }

  childNumberAt(index: number): number {
    return this.bytes.readUIntLE(this.#nodeAt(index), 6);
  }

  /** In a leaf, the first record that is not below the key. In a branch, the child that would have the key. */
  indexFor(key: Buffer): number {
    let from = this.isLeaf ? 0 : 1;
    let to = this.count;
    while (from < to) {
      const middle = (from + to) >> 1;
      const order = this.compare(middle, key);
      if (order === 0) return middle;
      if (order < 0) from = middle + 1;
      else to = middle;
    }
    return this.isLeaf ? from : from - 1;
  }

  /** Negative if the key at `index` is less than the bytes of `other` between `from` and `to`. */
  compare(index: number, other: Buffer, from = 0, to = other.length): number {
    const { bytes } = this;
    const start = this.keyStart(index);
    const length = this.keyEnd(index) - start;
    if (this.#kind === 'free') return u64At(bytes, start) - u64At(other, from);
    for (let at = 0, end = Math.min(length, to - from); at < end; at += 1) {
      const difference = (bytes[start + at] ?? 0) - (other[from + at] ?? 0);
      if (difference !== 0) return difference;
    }
    return length - (to - from);
  }

  #u16(at: number): number {
    return (this.bytes[at] ?? 0) | ((this.bytes[at + 1] ?? 0) << 8);
  }

  #u32(at: number): number {
    return this.#u16(at) + this.#u16(at + 2) * 0x1_0000;
  }

  #nodeAt(index: number): number {
    return HEADER_BYTES + this.#u16(HEADER_BYTES + 2 * index);
  }

  /** The length of a node; 0 if it is malformed. */
  #lengthAt(index: number): number {
    const node = this.#nodeAt(index);
    if (node % 2 !== 0 || node + NODE_BYTES > this.bytes.length) return 0;
    const keyBytes = this.#u16(node + 6);
    const hasKey = this.isLeaf || index > 0;
    if (hasKey && (this.#kind === 'free' ? keyBytes !== 8 : keyBytes === 0)) return 0;
    const length = NODE_BYTES + keyBytes + (this.isLeaf ? this.#dataBytesOf(node) : 0);
    return node + length <= this.bytes.length ? length + (length & 1) : 0;
  }

  #dataBytesOf(node: number): number {
    const flags = this.#u16(node + 4);
    if (this.#kind !== 'trees' && flags === NODE.overflow) return OVERFLOW_BYTES;
    return flags === (this.#kind === 'trees' ? NODE.tree : NODE.plain) ? this.#u32(node) : Infinity;
  }

  /**
   * Whether the nodes fill their part of the page without gaps. This exposes a wrong number of records, or a wrong
   * size.
   */
  #isPacked(): boolean {
    const lower = this.#u16(20);
    const upper = this.#u16(22);
    if (lower !== 2 * this.count || lower === 0 || lower > upper) return false;
    let used = 0;
    let starts = this.bytes.length;
    let ends = HEADER_BYTES + upper;
    for (let index = 0; index < this.count; index += 1) {
      const node = this.#nodeAt(index);
      const length = this.#lengthAt(index);
      if (length === 0 || node < HEADER_BYTES + upper) return false;
      used += length;
      // Without gaps, each node starts where another ends, so the XORs of all starts and of all ends are equal.
      starts ^= node;
      ends ^= node + length;
    }
    return starts === ends && HEADER_BYTES + upper + used === this.bytes.length;
  }

  #isInOrder(): boolean {
    const { low, high } = this.ref;
    const first = this.isLeaf ? 0 : 1;
    const last = this.count - 1;
    if (first > last) return true;
    if (low !== undefined && this.compare(first, low) < 0) return false;
    if (high !== undefined && this.compare(last, high) >= 0) return false;
    for (let index = first; index < last; index += 1)
      if (this.compare(index, this.bytes, this.keyStart(index + 1), this.keyEnd(index + 1)) >= 0)
        return false;
    return true;
  }
}

/**
 * Checks the page number and transaction number. LMDB would treat a page with a future transaction number as dirty, and
 * write into the read-only map.
 */
const isHeaderOf = (bytes: Buffer, number: number, { transaction }: Meta): boolean =>
  u64At(bytes, 0) === number && u64At(bytes, 8) <= transaction;

/** @throws BrokenStore unless these pages can be in the file. */
export function checkPlace({ number, pages }: Overflow, { lastPage }: Meta): void {
  if (number < META_PAGES || pages < 1 || number + pages - 1 > lastPage)
    throw damage(`it refers to page ${number}, which it does not have`);
}

/** @throws BrokenStore unless `header` matches these overflow pages, and they are large enough for the value. */
export function checkOverflow(
  header: Buffer,
  { number, pages, valueBytes }: Overflow & { readonly valueBytes: number },
  meta: Meta,
): void {
  const isRight =
    isHeaderOf(header, number, meta) &&
    header.readUInt16LE(18) === PAGE.overflow &&
    header.readUInt32LE(20) === pages &&
    HEADER_BYTES + valueBytes <= pages * meta.pageSize;
  if (!isRight) throw damage(`page ${number} does not begin the value that refers to it`);
}
