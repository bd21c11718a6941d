/**
 * Building blocks for reading values. A type's `Encodings` pair each of its type numbers in a dump with a reader.
 *
 * The encodings of the types that Piazza stores are in `rdb.ts` of each type's folder. The encodings of other types,
 * which are only skipped, are in this folder.
 */
import type { Arrivals, Reading } from '../arrivals.ts';
import { damaged } from '../dump-error.ts';
import type { Unpack } from '../packed/unpack.ts';
import { readLength, readString, shortStrings } from '../strings.ts';
import type { Items } from './items.ts';

export type Read = (bytes: Arrivals, items: Items) => Reading<void>;

export type Skip = (bytes: Arrivals) => Reading<void>;

export type Encodings<Way = Read> = readonly (readonly [number, Way])[];

type Way<Into extends readonly unknown[]> = (bytes: Arrivals, ...into: Into) => Reading<void>;

/**
 * Reads a count, then calls `readOne` that often. Each call takes at least a byte, so even a corrupt count stops at the
 * end of the dump.
 */
export const many = <Into extends readonly unknown[]>(readOne: Way<Into>): Way<Into> =>
  function* readAll(bytes, ...into) {
    for (let left = yield* readLength(bytes); left > 0; left -= 1) yield* readOne(bytes, ...into);
  };

/** Runs several readers in sequence. */
export const row = <Into extends readonly unknown[]>(...parts: readonly Way<Into>[]): Way<Into> =>
  function* readRow(bytes, ...into) {
    for (const part of parts) yield* part(bytes, ...into);
  };

/** Skips a number that we do not need. */
export function* skipLength(bytes: Arrivals): Reading<void> {
  yield* readLength(bytes);
}

/** Skips a fixed number of bytes. */
export const fixed =
  (count: number): Skip =>
  (bytes) =>
    bytes.skip(count);

export function* text(bytes: Arrivals, items: Items): Reading<void> {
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
  (items: Items) =>
  (item: Buffer): void =>
    items.add(item);
