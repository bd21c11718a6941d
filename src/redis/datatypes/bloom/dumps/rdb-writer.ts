/**
 * Writes a Bloom filter in RedisBloom's encoding 4 (`rdb-reader.ts`). The blank blocks of a sub-filter are compressed
 * if that makes it shorter, so the dump of an empty filter has about a ninetieth of its size.
 */
import { noteWork } from '../../../../common/memory/drawing.ts';
import { joined, totalLength } from '../../../../common/util/slices.ts';
import { DAMAGED } from '../../../keyspace/command-error.ts';
import { literalBytesOf, literalsOf, packedZerosOf } from '../../../rdb/lzf.ts';
import { exactLengthOf, lengthOf, type PartsWriter, type ValueHead } from '../../../rdb/plain.ts';
import { PACKED } from '../../../rdb/strings.ts';
import { MODULE_VALUE } from '../../../rdb/values/module.ts';
import {
  doublePart,
  END_PART,
  moduleWriterOf,
  STRING_TAG,
  unsignedPart,
} from '../../../rdb/values/module-writer.ts';
import { contentsOf, rowsOf } from '../../sorted-rows.ts';
import { decodeHeader, type Header, isTooLarge, type SubFilter, totalOf } from '../header.ts';
import { extentsOf, isBlockKey, offsetIn, subFilterIn } from '../layout.ts';
import { FILTER_ID } from './rdb-reader.ts';

/** Writes one sub-filter. All its blocks are measured, and then written, in order. */
class SubFilterWriter {
  readonly #subFilter: SubFilter;
  readonly #from: number;
  /** The offset after the last block that was measured, or, once the sub-filter is opened, written. */
  #end: number;
  #packedBytes = 0;

  constructor(subFilter: SubFilter, from: number) {
    this.#subFilter = subFilter;
    this.#from = this.#end = from;
  }

  measure(start: number, block: Buffer): void {
    this.#packedBytes +=
      totalLength(packedZerosOf(this.#skipTo(start, block.length))) + literalBytesOf(block);
  }

  open(): readonly Buffer[] {
    const { capacity, errorRate, hashes, bitsPerItem, bytes, power } = this.#subFilter;
    this.#packedBytes += totalLength(packedZerosOf(this.#skipTo(this.#from + bytes)));
    this.#end = this.#from;
    return [
      unsignedPart(capacity),
      doublePart(errorRate),
      unsignedPart(hashes),
      doublePart(bitsPerItem),
      unsignedPart(8 * bytes),
      unsignedPart(power),
      STRING_TAG,
      ...(this.#isPacked ? [Buffer.of(PACKED), lengthOf(this.#packedBytes)] : []),
      lengthOf(bytes),
    ];
  }

  write(start: number, block: Buffer): readonly Buffer[] {
    return [...this.#zerosOf(this.#skipTo(start, block.length)), this.#isPacked ? literalsOf(block) : block];
  }

  close(): readonly Buffer[] {
    const { bytes, items } = this.#subFilter;
    return [...this.#zerosOf(this.#skipTo(this.#from + bytes)), unsignedPart(items)];
  }

  get #isPacked(): boolean {
    return this.#packedBytes < this.#subFilter.bytes;
  }

  #zerosOf(count: number): readonly Buffer[] {
    if (count === 0) return [];
    return this.#isPacked ? packedZerosOf(count) : [Buffer.alloc(count)];
  }

  /** Moves past `length` bytes at `start`, and returns the number of zeros before them. */
  #skipTo(start: number, length = 0): number {
    noteWork();
    const zeros = start - this.#end;
    if (zeros < 0) throw DAMAGED;
    this.#end = start + length;
    return zeros;
  }
}

class FilterWriter implements PartsWriter {
  #header: Header | undefined;
  #writers: readonly SubFilterWriter[] = [];
  /** The index of the sub-filter that is being written. */
  #current = -1;

  measure(record: Buffer): void {
    for (const [key, value] of rowsOf(contentsOf(record)))
      if (isBlockKey(key)) this.#writerOf(key).measure(offsetIn(key), value);
      else this.#begin(decodeHeader(value));
  }

  head(): ValueHead {
    const header = this.#header;
    if (header === undefined) throw DAMAGED;
    const numbers = [totalOf(header, 'items'), header.subFilters.length, header.options, header.expansion];
    return { number: MODULE_VALUE, bytes: joined([exactLengthOf(FILTER_ID), ...numbers.map(unsignedPart)]) };
  }

  *elementsOf(record: Buffer): Iterable<Buffer> {
    for (const [key, block] of rowsOf(contentsOf(record))) {
      if (!isBlockKey(key)) continue;
      yield* this.#advanceTo(subFilterIn(key));
      yield* this.#writerOf(key).write(offsetIn(key), block);
    }
  }

  tail(): Buffer {
    return joined([...this.#advanceTo(this.#writers.length), END_PART]);
  }

  #begin(header: Header | undefined): void {
    if (header === undefined || isTooLarge(header)) throw DAMAGED;
    const extents = extentsOf(header);
    this.#header = header;
    this.#writers = header.subFilters.map(
      (one, index) => new SubFilterWriter(one, extents[index]?.from ?? 0),
    );
  }

  #writerOf(blockKey: Buffer): SubFilterWriter {
    const writer = this.#writers[subFilterIn(blockKey)];
    if (writer === undefined) throw DAMAGED;
    return writer;
  }

  *#advanceTo(index: number): Iterable<Buffer> {
    while (this.#current < index) {
      yield* this.#writers[this.#current]?.close() ?? [];
      this.#current += 1;
      yield* this.#writers[this.#current]?.open() ?? [];
    }
  }
}

export const filterWriter = moduleWriterOf(() => new FilterWriter());
