/** A Bloom filter as commands read and change it, whether it is one record or on pages (`layout.ts`). */
import { fault } from '../../../common/fault.ts';
import { draw, noteWork } from '../../../common/memory/drawing.ts';
import { copyOfPart } from '../../../common/util/short-copy.ts';
import type { CollectionStorage } from '../../keyspace/collection-storage.ts';
import { CommandError, DAMAGED } from '../../keyspace/command-error.ts';
import { SortedRows } from '../sorted-rows.ts';
import { everyBit, hashOf, type ItemHash } from './hashing.ts';
import {
  decodeHeader,
  encodeHeader,
  hasOption,
  type Header,
  type SubFilter,
  withSubFilter,
} from './header.ts';
import {
  BLOCK_BYTES,
  blockKeyOf,
  blockLengthOf,
  blockStartOf,
  type Extent,
  extentsOf,
  HEADER_KEY,
  isBlank,
  offsetIn,
} from './layout.ts';
import { bloomType } from './type.ts';

/** What has become of an item. `full`: the filter does not scale. `too large`: it cannot scale any further. */
export type Addition = 'added' | 'known' | 'full' | 'too large';

/** The work that one command may do, which takes seconds. Testing a bit costs 1, and setting one rewrites a block. */
const WORK_MAX = 2 ** 24;
const SET_COST = 16;

const TOO_SLOW = new CommandError(
  fault(
    'LIMIT',
    'this Bloom filter has too many hash functions for so many items in one command: send fewer',
  ),
);

export class BloomFilter {
  static readonly type = bloomType;
  readonly #rows: SortedRows;
  #header: Header | undefined;
  #extents: readonly Extent[] | undefined;
  #workLeft = 0;

  constructor(storage: CollectionStorage) {
    this.#rows = new SortedRows(storage);
  }

  /** The number of rows. */
  get size(): number {
    return this.#rows.size;
  }

  get exists(): boolean {
    return this.size > 0;
  }

  /** The filter must exist. */
  get header(): Header {
    const stored = this.#header === undefined ? this.#rows.get(HEADER_KEY) : undefined;
    this.#header ??= stored && decodeHeader(stored);
    if (this.#header === undefined) throw DAMAGED;
    return this.#header;
  }

  get extents(): readonly Extent[] {
    return (this.#extents ??= extentsOf(this.header));
  }

  create(header: Header): void {
    this.#header = header;
    this.#rows.put(HEADER_KEY, encodeHeader(header));
  }

  hasEach(items: readonly Buffer[]): readonly boolean[] {
    this.#workLeft = WORK_MAX;
    return items.map((item) => this.#has(hashOf(item, this.header)));
  }

  /** Adds the items in order, and stops after the first that finds the filter full. */
  addAll(items: readonly Buffer[]): readonly Addition[] {
    const before = this.header;
    const additions: Addition[] = [];
    this.#workLeft = WORK_MAX;
    for (const item of items) {
      additions.push(this.#add(hashOf(item, before)));
      if (additions.at(-1) === 'full') break;
    }
    if (this.header !== before) this.#rows.put(HEADER_KEY, encodeHeader(this.header));
    return additions;
  }

  /** Reads bytes of one sub-filter. */
  read(extent: Extent, from: number, to: number): Buffer {
    draw(to - from);
    const bytes = Buffer.alloc(to - from);
    const rows = this.#rows;
    const span = {
      from: rows.placeOf(blockKeyOf(extent, blockStartOf(extent, from))),
      to: rows.placeOf(blockKeyOf(extent, to)),
    };
    for (const [key, block] of rows.slice(span)) {
      const at = offsetIn(key) - from;
      block.copy(bytes, Math.max(0, at), Math.max(0, -at));
    }
    return bytes;
  }

  /** Overwrites bytes of one sub-filter. */
  write(extent: Extent, from: number, bytes: Buffer): void {
    for (let start = blockStartOf(extent, from); start < from + bytes.length; start += BLOCK_BYTES) {
      noteWork();
      const key = blockKeyOf(extent, start);
      const stored = this.#rows.get(key);
      const block = writableBlock(stored, extent, start);
      bytes.copy(block, Math.max(0, from - start), Math.max(0, start - from));
      if (!isBlank(block)) this.#rows.put(key, block);
      else if (stored !== undefined) this.#rows.delete(key);
    }
  }

  #has(hash: ItemHash): boolean {
    const { subFilters } = this.header;
    // The newest sub-filter is the largest, and so the likeliest to have the item.
    const found = this.extents.findLast((extent) =>
      everyBit(hash, subFilters[extent.index] as SubFilter, (bit) => this.#isSet(extent, bit)),
    ); // Each extent has its sub-filter.
    return found !== undefined;
  }

  #add(hash: ItemHash): Addition {
    if (this.#has(hash)) return 'known';
    const refusal = this.#makeRoom();
    if (refusal !== undefined) return refusal;
    const { header } = this;
    const newest = newestOf(header);
    const extent = this.extents.at(-1) as Extent; // A header has a sub-filter.
    everyBit(hash, newest, (bit) => this.#set(extent, bit));
    this.#header = {
      ...header,
      subFilters: header.subFilters.with(-1, { ...newest, items: newest.items + 1 }),
    };
    return 'added';
  }

  #makeRoom(): Addition | undefined {
    const { header } = this;
    const { items, capacity, errorRate } = newestOf(header);
    if (items < capacity) return undefined;
    if (hasOption(header, 'nonScaling')) return 'full';
    const grown = withSubFilter(header, capacity * header.expansion, errorRate / 2);
    if (grown === undefined) return 'too large';
    this.#header = grown;
    this.#extents = undefined;
    return undefined;
  }

  #spend(work: number): void {
    noteWork();
    this.#workLeft -= work;
    if (this.#workLeft < 0) throw TOO_SLOW;
  }

  #isSet(extent: Extent, bit: number): boolean {
    this.#spend(1);
    const { start, at, mask } = placeOf(extent, bit);
    return ((this.#rows.get(blockKeyOf(extent, start))?.[at] ?? 0) & mask) > 0;
  }

  #set(extent: Extent, bit: number): true {
    this.#spend(SET_COST);
    const { start, at, mask } = placeOf(extent, bit);
    const key = blockKeyOf(extent, start);
    const stored = this.#rows.get(key);
    const byte = stored?.[at] ?? 0;
    if ((byte & mask) > 0) return true;
    const block = writableBlock(stored, extent, start);
    block[at] = byte | mask;
    this.#rows.put(key, block);
    return true;
  }
}

const newestOf = ({ subFilters }: Header): SubFilter => subFilters.at(-1) as SubFilter; // A header has a sub-filter.

/** The offset of a bit's block, the index of its byte there, and its value in that byte. */
function placeOf({ from }: Extent, bit: number): { start: number; at: number; mask: number } {
  const byte = Math.floor(bit / 8);
  const at = byte % BLOCK_BYTES;
  return { start: from + byte - at, at, mask: 1 << (bit % 8) };
}

const writableBlock = (stored: Buffer | undefined, extent: Extent, start: number): Buffer =>
  stored === undefined ? Buffer.alloc(blockLengthOf(extent, start)) : copyOfPart(stored, 0, stored.length);
