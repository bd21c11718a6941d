/**
 * Building blocks for reading values. A type's `Encodings` pair each of its type numbers in a dump with a reader.
 *
 * The encodings of the types that Piazza stores are in `rdb.ts` of each type's folder. The encodings of other types,
 * which are only skipped, are in this folder.
 */
import type { DumpInput, Reading } from '../dump-input.ts';
import { damaged } from '../dump-error.ts';
import type { Unpack } from '../packed/unpack.ts';
import { readLength, readString, shortStrings } from '../strings.ts';
import type { ItemCollector } from './items.ts';

export type Read = (bytes: DumpInput, items: ItemCollector) => Reading<void>;

export type Skip = (bytes: DumpInput) => Reading<void>;

export type Encodings<EncodingReader = Read> = readonly (readonly [number, EncodingReader])[];

type EncodingReader<Into extends readonly unknown[]> = (bytes: DumpInput, ...into: Into) => Reading<void>;

/**
 * Reads a count, then calls `readOne` that often. Each call takes at least a byte, so even a corrupt count stops at the
 * end of the dump.
 */
export const many = <Into extends readonly unknown[]>(readOne: EncodingReader<Into>): EncodingReader<Into> =>
  function* readAll(bytes, ...into) {
    for (let left = yield* readLength(bytes); left > 0; left -= 1) yield* readOne(bytes, ...into);
  };

/** Runs several readers in sequence. */
export const row = <Into extends readonly unknown[]>(
  ...parts: readonly EncodingReader<Into>[]
): EncodingReader<Into> =>
  function* readRow(bytes, ...into) {
    for (const part of parts) yield* part(bytes, ...into);
  };

/** Skips a number that we do not need. */
export function* skipLength(bytes: DumpInput): Reading<void> {
  yield* readLength(bytes);
}

/** Skips a fixed number of bytes. */
export const fixed =
  (count: number): Skip =>
  (bytes) =>
    bytes.skip(count);

export function* text(bytes: DumpInput, items: ItemCollector): Reading<void> {
  const string = yield* readString(bytes, items.room);
  if (typeof string === 'number') items.giveUp();
  else items.add(string);
}

/** Reads an element count, and then `each` strings per element. */
export const texts = (each: number): Read =>
  function* readTexts(bytes, items) {
    let left = each * (yield* readLength(bytes));
    while (left > 0) {
      const { run, count } = shortStrings(bytes, Math.min(left, items.shortRoom));
      if (count > 0) items.addWritten(run, count);
      else yield* text(bytes, items);
      left -= Math.max(1, count);
    }
  };

/** Reads a string into which several items are packed. */
export const packed = (unpack: Unpack, add = addText): Read =>
  function* readPacked(bytes, items) {
    const string = yield* readString(bytes, items.packedRoom);
    if (typeof string === 'number') items.giveUp();
    else if (!unpack(string, add(items)))
      throw damaged(`is damaged: the items that end at byte ${bytes.place} are not packed as Redis does it`);
  };

const addText =
  (items: ItemCollector) =>
  (item: Buffer): void =>
    items.add(item);
