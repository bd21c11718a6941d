/**
 * The field expiry times of a large hash, kept in a separate index tree with two rows per expiring field:
 *
 *     00 key      → f64 time            `key` is the field's key in the main tree (`names.ts`)
 *     01 f64 key  → nothing             positive doubles sort as their bytes do
 *
 * So setting the first expiry time in a huge hash rewrites no fields, and a single lookup counts the expired fields.
 */
import { EMPTY } from '../../../common/util/empty.ts';
import { putBytes, roomFor } from '../../../common/util/short-copy.ts';
import type { Element, PackedElements } from '../packed.ts';
import { NEVER, TIME_BYTES, timeInRecord } from '../time.ts';
import { byName } from './names.ts';
import type { Tree } from './tree.ts';

const BY_NAME = 0;
const BY_TIME = 1;

/** When the fields of a hash expire. */
export interface Lifetime {
  /** When the first field expires; NEVER if none does. */
  readonly first: number;
  /** When the last field expires, and the hash with it; NEVER if any field has no expiry time. */
  readonly last: number;
}

function nameRow(key: Buffer): Buffer {
  const row = roomFor(1 + key.length);
  row[0] = BY_NAME;
  putBytes(row, 1, key);
  return row;
}

function timeRow(time: number, key: Buffer): Buffer {
  const row = roomFor(1 + TIME_BYTES + key.length);
  row[0] = BY_TIME;
  putBytes(row, row.writeDoubleBE(time, 1), key);
  return row;
}

function bytesOf(time: number): Buffer {
  const bytes = roomFor(TIME_BYTES);
  bytes.writeDoubleBE(time);
  return bytes;
}

/** The sorted index rows for the expiring fields of a hash that is stored as a single record. */
export function* timeRowsOf(record: PackedElements): Iterable<Element> {
  const later: Buffer[] = [];
  for (const [key = EMPTY, bytes = EMPTY] of byName(record, (at) => bytesOf(timeInRecord(record, at)))) {
    const time = bytes.readDoubleBE();
    if (time === NEVER) continue;
    yield [nameRow(key), bytes];
    later.push(timeRow(time, key));
  }
  for (const row of later.sort((one, other) => one.compare(other))) yield [row, EMPTY];
}

export class TimeIndex {
  readonly #rows: Tree;

  constructor(rows: Tree) {
    this.#rows = rows;
  }

  /** The number of fields that have an expiry time. */
  get size(): number {
    return this.#rows.size / 2;
  }

  timeOf(key: Buffer): number {
    return this.#rows.get(nameRow(key))?.readDoubleBE() ?? NEVER;
  }

  put(key: Buffer, time: number): void {
    const before = this.timeOf(key);
    if (before === time) return;
    if (before !== NEVER) this.#rows.delete(timeRow(before, key));
    if (time === NEVER) return void this.#rows.delete(nameRow(key));
    this.#rows.put([nameRow(key), bytesOf(time)]);
    this.#rows.put([timeRow(time, key), EMPTY]);
  }

  /** How many fields expire up to this time. Times are whole numbers. */
  countUpTo(time: number): number {
    return this.#rows.placeOf(timeRow(Math.floor(time) + 1, EMPTY)) - this.size;
  }

  /** The expiry time of the field at this position in the order of expiry. */
  timeAt(place: number): number {
    return this.#rows.at(this.size + place)?.[0]?.readDoubleBE(1) ?? NEVER;
  }

  /** The keys of the `count` fields that expire first. */
  earliest(count: number): readonly Buffer[] {
    const rows = this.#rows.slice(this.size, this.size + count);
    return rows.map(([row = EMPTY]) => row.subarray(1 + TIME_BYTES));
  }

  /**
   * The keys of up to `countMax` fields that have expired by `time`: the earliest field, and expired fields that follow
   * it in name order, and so share its pages. Returns undefined if expired fields are too sparse for this to pay off.
   */
  neighboursUpTo(time: number, countMax: number): readonly Buffer[] | undefined {
    const [first] = this.earliest(1);
    if (first === undefined || this.countUpTo(time) * FIELDS_PER_SEARCH <= this.size) return undefined;
    const keys: Buffer[] = [];
    const from = this.#rows.placeOf(nameRow(first));
    this.#rows.visit(
      { from, to: Math.min(this.size, from + countMax * FIELDS_PER_SEARCH) },
      (page, start, end) => {
        for (let place = start; place < end; place += 1)
          if (page.valueAt(place).readDoubleBE() <= time) keys.push(page.textAt(place).subarray(1));
        return keys.length < countMax;
      },
    );
    return keys.slice(0, countMax);
  }

  /** `fields`: the total number of fields in the hash. */
  lifetime(fields: number): Lifetime {
    const { size } = this;
    return { first: this.timeAt(0), last: size > 0 && size === fields ? this.timeAt(size - 1) : NEVER };
  }

  /** The positions in `elements` of the fields that have expired by `time`, in ascending order. */
  placesUpTo(time: number, elements: Tree): readonly number[] {
    const count = this.countUpTo(time);
    if (count * FIELDS_PER_SEARCH > elements.size) return this.#placesByWalk(time, elements);
    const places = this.earliest(count).map((key) => elements.placeOf(key));
    return places.sort((one, other) => one - other);
  }

  /** Finds the positions by walking both trees together, which have the names in the same order. */
  #placesByWalk(time: number, elements: Tree): readonly number[] {
    const places: number[] = [];
    let from = 0;
    elements.visit({ from: 0, to: elements.size }, (page, _, end, before) => {
      const to = this.#rows.placeOf(Buffer.concat([nameRow(page.textAt(end - 1)), ZERO]));
      let place = 0;
      for (const [row = EMPTY, bytes = EMPTY] of this.#rows.slice(from, to)) {
        if (bytes.readDoubleBE() > time) continue;
        place = page.placeOf(row.subarray(1), place);
        places.push(before + place);
      }
      from = to;
      return from < this.size;
    });
    return places;
  }
}

/** Looking up one field costs as much as scanning this many. */
const FIELDS_PER_SEARCH = 16;

/** Appending this byte to a key gives the next possible key. */
const ZERO = Buffer.of(0);
