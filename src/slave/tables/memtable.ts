/**
 * A memtable: maps each key to the location of its last effect in the log's buffers. It creates no object per key, so
 * the garbage collector has nothing to copy or mark.
 *
 *     hash of the key ─► index: hash │ row ─► row: name, value, database, kind ─► the log's bytes
 *
 * Rows are in insertion order, and are never removed. So no visible behaviour depends on the hash.
 */
import { DatabaseCounts } from '../../common/database-counts.ts';
import {
  databaseOf,
  DATABASES_MAX,
  type Key,
  keyElsewhere,
  nameStartOf,
  type Slot,
} from '../../common/ids.ts';
import { noteProgress } from '../../common/progress.ts';
import { slotOfBytes } from '../../common/slot.ts';
import { BrokenStore } from '../../common/store/sealed.ts';
import { EMPTY } from '../../common/util/empty.ts';
import type { Written } from '../log/entry.ts';
import type { StoredValue } from './record.ts';

/** The offsets of a row's 32-bit fields. Buffers are identified by their index in `#buffers`. */
const NAME_BUFFER = 0;
const NAME_FROM = 1;
const NAME_TO = 2;
const VALUE_BUFFER = 3;
const VALUE_FROM = 4;
const VALUE_TO = 5;
/** The database, and the kind in the lowest two bits. */
const ABOUT = 6;
const HASH = 7;
const ROW_WORDS = 8;

const STRING = 0;
const DELETED = 1;
const COLLECTION = 2;
const KIND_BITS = 3;

const ROWS_AT_FIRST = 8;

/** What a key costs in memory besides its bytes, roughly. */
const ROW_BYTES = 128;

export const NO_ROW = -1;

/** Marks a value as lost, because a partial update (patch) was applied to a stored value that is damaged. */
export const LOST = Buffer.alloc(0);

// eslint-disable-next-line eslint-js/no-restricted-syntax -- It is set once, before the first step.
let seed = 0;

/** Sets the secret hash seed, without which a client could choose colliding keys. Only the first call counts. */
export function seedMemtables(random: number): void {
  seed ||= random | 0;
}

/** Where the name and the value of a row are. */
export type RowRef = Omit<Written, 'key'>;

/** A snapshot of a memtable: its row count at the time, and the old versions of the rows replaced since. */
export interface Pin {
  readonly size: number;
  readonly replaced: Map<number, RowRef>;
}

/** Undefined if the key is deleted. @throws BrokenStore if its value is lost. */
export function storedIn({
  isDeleted,
  buffer,
  from,
  to,
  isCollection,
  expiresAt,
}: RowRef): StoredValue | undefined {
  return isDeleted ? undefined : { value: unlessLost(buffer).subarray(from, to), isCollection, expiresAt };
}

function unlessLost(bytes: Buffer): Buffer {
  if (bytes === LOST) throw new BrokenStore('a value is lost: it was modified on top of a damaged record');
  return bytes;
}

export class Memtable {
  size = 0;
  /** The memory that the keys and their latest values take. */
  bytes = 0;
  /** The rows of keys that clients never see. */
  readonly hidden: number[] = [];
  /** The net change in the key count from the first `counted` rows: in total, and per database other than 0. */
  added = 0;
  readonly addedElsewhere = new DatabaseCounts();
  counted = 0;
  /** The rows that have a time to live, and the sum of their expiry times, by database. */
  readonly expiring = new Map<number, { count: number; sum: number }>();
  /** Pairs of a hash and its row plus 1, with linear probing. At most half of them are in use. */
  #index = new Int32Array(4 * ROWS_AT_FIRST);
  #rows = new Int32Array(ROW_WORDS * ROWS_AT_FIRST);
  #expiries = new Float64Array(ROWS_AT_FIRST);
  readonly #buffers: Buffer[] = [];
  /** The index of the latest buffer that several rows may share. */
  #shared = 0;
  #pins: readonly Pin[] = [];

  pin(): Pin {
    const pin = { size: this.size, replaced: new Map<number, RowRef>() };
    this.#pins = [...this.#pins, pin];
    return pin;
  }

  unpin(pin: Pin): void {
    this.#pins = this.#pins.filter((other) => other !== pin);
  }

  /** Stores a write, and returns what the memtable held for its key before. */
  put(written: RowRef): 'nothing' | 'collection' | 'other' {
    const { database, nameBuffer, keyFrom, keyTo, isDeleted } = written;
    if (this.size === this.#expiries.length) this.#grow();
    const hash = hashOfBytes(database, nameBuffer, keyFrom, keyTo);
    const place = this.#placeOf(hash, written);
    const known = (this.#index[place + 1] as number) - 1;
    const row = known === NO_ROW ? this.#addRow(place, hash, written) : known;
    const before = this.#word(row, ABOUT) & KIND_BITS;
    if (row < this.counted && (before === DELETED) !== isDeleted)
      this.#noteAdded(database, isDeleted ? -1 : 1);
    if (known !== NO_ROW) this.#dropValue(row);
    this.#setValue(row, written);
    if (known === NO_ROW) return 'nothing';
    return before === COLLECTION ? 'collection' : 'other';
  }

  rowOf(key: Key): number {
    if (this.size === 0) return NO_ROW;
    const hash = hashOfKey(key);
    const index = this.#index;
    const mask = index.length - 1;
    for (let place = (hash << 1) & mask; ; place = (place + 2) & mask) {
      const row = (index[place + 1] as number) - 1;
      if (row === NO_ROW || (index[place] === hash && this.#isOfKey(row, key))) return row;
    }
  }

  /** Whether this memtable has the key of a row of `other`. */
  hasKeyOf(other: Memtable, row: number): boolean {
    return this.size > 0 && this.#index[this.#placeOf(other.#word(row, HASH), other.at(row)) + 1] !== 0;
  }

  at(row: number): RowRef {
    const kind = this.#word(row, ABOUT) & KIND_BITS;
    return {
      database: this.databaseAt(row),
      nameBuffer: this.#buffer(row, NAME_BUFFER),
      keyFrom: this.#word(row, NAME_FROM),
      keyTo: this.#word(row, NAME_TO),
      buffer: this.#buffer(row, VALUE_BUFFER),
      from: this.#word(row, VALUE_FROM),
      to: this.#word(row, VALUE_TO),
      isDeleted: kind === DELETED,
      isCollection: kind === COLLECTION,
      expiresAt: this.expiryAt(row),
    };
  }

  keyAt(row: number): Key {
    const bytes = this.#buffer(row, NAME_BUFFER);
    const name = bytes.toString('latin1', this.#word(row, NAME_FROM), this.#word(row, NAME_TO)) as Key;
    const database = this.databaseAt(row);
    return database === 0 ? name : keyElsewhere(database, name);
  }

  slotAt(row: number): Slot {
    return slotOfBytes(this.#buffer(row, NAME_BUFFER), this.#word(row, NAME_FROM), this.#word(row, NAME_TO));
  }

  databaseAt(row: number): number {
    return this.#word(row, ABOUT) >> 2;
  }

  isDeletedAt(row: number): boolean {
    return (this.#word(row, ABOUT) & KIND_BITS) === DELETED;
  }

  /** The row's expiry time, or 0 if it has none. */
  expiryAt(row: number): number {
    return this.#expiries[row] as number;
  }

  /** The row's value, or undefined if the key is deleted. @throws BrokenStore if the value is lost. */
  storedAt(row: number): StoredValue | undefined {
    const kind = this.#word(row, ABOUT) & KIND_BITS;
    if (kind === DELETED) return undefined;
    const bytes = unlessLost(this.#buffer(row, VALUE_BUFFER));
    const value = bytes.subarray(this.#word(row, VALUE_FROM), this.#word(row, VALUE_TO));
    return { value, isCollection: kind === COLLECTION, expiresAt: this.expiryAt(row) };
  }

  keysFrom(row: number, countMax: number): readonly Key[] {
    return Array.from({ length: Math.min(countMax, this.size - row) }, (_, at) => this.keyAt(row + at));
  }

  /** Counts up to `rows` more rows. `wasThere` says whether a key existed before this memtable, which never changes. */
  count(rows: number, wasThere: (key: Key) => boolean): void {
    for (const end = Math.min(this.size, this.counted + rows); this.counted < end; this.counted += 1) {
      noteProgress();
      const row = this.counted;
      const more = Number(!this.isDeletedAt(row)) - Number(wasThere(this.keyAt(row)));
      if (more !== 0) this.#noteAdded(this.databaseAt(row), more);
    }
  }

  #noteAdded(database: number, more: number): void {
    this.added += more;
    this.addedElsewhere.note(database, more, 0);
  }

  #addRow(place: number, hash: number, { database, nameBuffer, keyFrom, keyTo }: RowRef): number {
    const row = this.size;
    const at = row * ROW_WORDS;
    this.#index[place] = this.#rows[at + HASH] = hash;
    this.#index[place + 1] = this.size += 1;
    this.#rows[at + NAME_BUFFER] = this.#numberOf(nameBuffer);
    this.#rows[at + NAME_FROM] = keyFrom;
    this.#rows[at + NAME_TO] = keyTo;
    this.bytes += ROW_BYTES + keyTo - keyFrom;
    if (database >= DATABASES_MAX) this.hidden.push(row);
    return row;
  }

  #setValue(row: number, { database, buffer, from, to, isDeleted, isCollection, expiresAt }: RowRef): void {
    const rows = this.#rows;
    const at = row * ROW_WORDS;
    this.bytes += to - from - (this.#word(row, VALUE_TO) - this.#word(row, VALUE_FROM));
    rows[at + VALUE_BUFFER] = from === 0 ? this.#buffers.push(buffer) - 1 : this.#numberOf(buffer);
    rows[at + VALUE_FROM] = from;
    rows[at + VALUE_TO] = to;
    rows[at + ABOUT] = (database << 2) | (isDeleted ? DELETED : isCollection ? COLLECTION : STRING);
    const expiry = isDeleted ? 0 : expiresAt;
    if (expiry !== this.expiryAt(row)) this.#setExpiry(row, expiry);
  }

  #setExpiry(row: number, at: number): void {
    const database = this.databaseAt(row);
    const before = this.expiryAt(row);
    let totals = this.expiring.get(database);
    if (totals === undefined) this.expiring.set(database, (totals = { count: 0, sum: 0 }));
    totals.count += Number(at > 0) - Number(before > 0);
    totals.sum = totals.count === 0 ? 0 : totals.sum + (at - before);
    this.#expiries[row] = at;
  }

  #dropValue(row: number): void {
    for (const { size, replaced } of this.#pins)
      if (row < size && !replaced.has(row)) replaced.set(row, this.at(row));
    // A value at offset 0 has its own buffer outside the log. Release it, or a frequently patched key would accumulate
    // buffers.
    if (this.#word(row, VALUE_FROM) === 0) this.#buffers[this.#word(row, VALUE_BUFFER)] = EMPTY;
  }

  #numberOf(buffer: Buffer): number {
    const buffers = this.#buffers;
    if (buffers[this.#shared] !== buffer) this.#shared = buffers.push(buffer) - 1;
    return this.#shared;
  }

  #word(row: number, word: number): number {
    return this.#rows[row * ROW_WORDS + word] as number;
  }

  #buffer(row: number, word: number): Buffer {
    return this.#buffers[this.#word(row, word)] as Buffer;
  }

  /** Where the key is in the index, or where it belongs. */
  #placeOf(hash: number, written: RowRef): number {
    const index = this.#index;
    const mask = index.length - 1;
    for (let place = (hash << 1) & mask; ; place = (place + 2) & mask) {
      const row = (index[place + 1] as number) - 1;
      if (row === NO_ROW || (index[place] === hash && this.#hasSameKey(row, written))) return place;
    }
  }

  #hasSameKey(row: number, { database, nameBuffer, keyFrom, keyTo }: RowRef): boolean {
    const shift = this.#word(row, NAME_FROM) - keyFrom;
    if (this.databaseAt(row) !== database || this.#word(row, NAME_TO) - keyTo !== shift) return false;
    const own = this.#buffer(row, NAME_BUFFER);
    for (let at = keyFrom; at < keyTo; at += 1) if (own[at + shift] !== nameBuffer[at]) return false;
    return true;
  }

  #isOfKey(row: number, key: Key): boolean {
    const from = nameStartOf(key);
    const shift = this.#word(row, NAME_FROM) - from;
    if (this.databaseAt(row) !== databaseOf(key) || this.#word(row, NAME_TO) - key.length !== shift)
      return false;
    const own = this.#buffer(row, NAME_BUFFER);
    for (let at = from; at < key.length; at += 1) if (own[at + shift] !== key.charCodeAt(at)) return false;
    return true;
  }

  #grow(): void {
    const rows = this.#rows;
    const expiries = this.#expiries;
    (this.#rows = new Int32Array(2 * rows.length)).set(rows);
    (this.#expiries = new Float64Array(2 * expiries.length)).set(expiries);
    const index = (this.#index = new Int32Array(2 * this.#index.length));
    const mask = index.length - 1;
    for (let row = 0; row < this.size; row += 1) {
      const hash = this.#word(row, HASH);
      let place = (hash << 1) & mask;
      while (index[place + 1] !== 0) place = (place + 2) & mask;
      index[place] = hash;
      index[place + 1] = row + 1;
    }
  }
}

/** One round of Jenkins' one-at-a-time hash, which is seeded like V8's hash for `Map` keys. */
function mixed(hash: number, byte: number): number {
  const spread = Math.imul(hash + byte, 1_025);
  return spread ^ (spread >>> 6);
}

function finished(hash: number): number {
  const spread = Math.imul(hash, 9);
  return Math.imul(spread ^ (spread >>> 11), 32_769);
}

function hashOfBytes(database: number, bytes: Buffer, from: number, to: number): number {
  let hash = mixed(seed, database);
  for (let at = from; at < to; at += 1) hash = mixed(hash, bytes[at] as number);
  return finished(hash);
}

function hashOfKey(key: Key): number {
  let hash = mixed(seed, databaseOf(key));
  for (let at: number = nameStartOf(key); at < key.length; at += 1) hash = mixed(hash, key.charCodeAt(at));
  return finished(hash);
}
