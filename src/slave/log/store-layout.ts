/**
 * The key layout of a slave's two stores: one for the write-ahead log, and one for the tables, each of which holds a
 * partition's data. A key begins with a letter for its kind, followed by big-endian numbers.
 *
 *     in the store of the log
 *     i                                   identity of the store (written by `io/store-identity.ts`)
 *     c │ u16 partition                   the hard state: fence, configuration, learner
 *     m                                   how far the logs were committed (`commit-mark.ts`)
 *     l │ u64 index                       the log, one record for each turn
 *
 *     in the store of the tables
 *     t │ u16 table                       the table's sum: checkpointed log position, count, digest
 *     u │ u16 table                       in a large store, its other totals
 *     d │ u16 table │ u16 slot │ key  a record
 *     x │ u16 table │ f64 at │ key    an index of what expires
 *
 *     and for other databases than 0, by their codes (`database-codes.ts`), so that each is one range
 *     d │ u16 table │ u16 0x4000 + database │ u16 slot │ key
 *     y │ u16 table │ f64 at │ u16 database │ key
 *
 * A wipe or a flush replaces a partition's table with a new *generation*. A table's id is its partition, with its
 * generation in the top two bits (`tables/generations.ts`).
 *
 * A key of more than 1,024 bytes is stored as its first 993 bytes plus its SHA-256, which is one byte longer than any
 * short key. The rest of its name is in the record (`tables/record.ts`), and is also the value of its expiry index
 * entry.
 */
import { codeOf, databaseOfCode } from './database-codes.ts';
import { checksum } from '../../common/util/checksum.ts';
import { EMPTY } from '../../common/util/empty.ts';
import {
  type Brand,
  databaseOf,
  DATABASES_MAX,
  LOW_DATABASES,
  type Key,
  keyElsewhere,
  nameOf,
  type Partition,
  partition,
  type Slot,
  SLOTS,
} from '../../common/ids.ts';
import { sha256, SHA256_BYTES } from '../../common/util/sha256.ts';
import { putText, roomFor } from '../../common/util/short-copy.ts';
import { slotOf } from '../../common/slot.ts';
import type { StoredRecord } from '../../common/store/ordered-store.ts';
import { isLongKey, SHORT_KEY_BYTES_MAX } from '../../common/limits.ts';

export type TableId = Brand<number, 'TableId'>;

/** A partition has up to three tables: the one that a restart would recover, the current one, and one being deleted. */
const GENERATIONS = 3;

/** The id of a partition's first generation. Directories from earlier releases may have no other. */
export const firstIdOf = (index: Partition): TableId => index as number as TableId;

export const tableIdsOf = (index: Partition): readonly TableId[] =>
  Array.from({ length: GENERATIONS }, (_, generation) => (index + generation * SLOTS) as TableId);

const LETTER = {
  identity: 0x69,
  hardState: 0x63,
  commitMark: 0x6d,
  sum: 0x74,
  totals: 0x75,
  log: 0x6c,
  data: 0x64,
  expiry: 0x78,
  expiryElsewhere: 0x79,
} as const;

const EXPIRY_LETTERS = [LETTER.expiry, LETTER.expiryElsewhere] as const;

/** The first letter of all log keys. */
export const LOG_LETTER = String.fromCharCode(LETTER.log);

export const IDENTITY_KEY = Buffer.from([LETTER.identity]);

export const COMMIT_MARK_KEY = Buffer.from([LETTER.commitMark]);

/** The length of the letter, the partition and the slot in a record's key. The name follows them, in database 0. */
const DATA_PREFIX_BYTES = 5;

const EXPIRY_PREFIX_BYTES = 11;

/** What a database other than 0 adds to a key. */
const DATABASE_BYTES = 2;

/** The length of a long key name inside a store key, and how much of that is the name's prefix (before the hash). */
const LONG_NAME_BYTES = SHORT_KEY_BYTES_MAX + 1;
const BEGINNING_BYTES = LONG_NAME_BYTES - SHA256_BYTES;

/** The longest key of a record. */
export const DATA_KEY_BYTES_MAX = DATA_PREFIX_BYTES + DATABASE_BYTES + LONG_NAME_BYTES;

/** The key's name as it appears in a store key: a long name is truncated, and its hash appended. */
function storedNameOf(name: Key): string {
  const bare = nameOf(name);
  if (!isLongKey(name)) return bare;
  return bare.slice(0, BEGINNING_BYTES) + sha256(Buffer.from(bare, 'latin1')).toString('latin1');
}

/** The part of a long name that its store key omits. */
export const restOfName = (name: Key): Buffer =>
  isLongKey(name) ? Buffer.from(nameOf(name).slice(BEGINNING_BYTES), 'latin1') : EMPTY;

function partitionKey(letter: number, index: number): Buffer {
  const bytes = Buffer.alloc(3);
  bytes[0] = letter;
  bytes.writeUInt16BE(index, 1);
  return bytes;
}

export const hardStateKey = (index: Partition): Buffer => partitionKey(LETTER.hardState, index);

export const sumKey = (index: TableId): Buffer => partitionKey(LETTER.sum, index);

export const totalsKey = (index: TableId): Buffer => partitionKey(LETTER.totals, index);

export function dataKey(index: TableId, name: Key): Buffer {
  const database = databaseOf(name);
  if (database > 0) return keyBehind(databaseSpan(index, database).from, slotOf(name), name);
  const text = storedNameOf(name);
  const bytes = roomFor(DATA_PREFIX_BYTES + text.length);
  bytes[0] = LETTER.data;
  bytes.writeUInt16BE(index, 1);
  bytes.writeUInt16BE(slotOf(name), 3);
  putText(bytes, DATA_PREFIX_BYTES, text);
  return bytes;
}

export function expiryKey(index: TableId, at: number, name: Key): Buffer {
  const database = databaseOf(name);
  if (database > 0) return keyBehind(expiryPlace(LETTER.expiryElsewhere, index, at), codeOf(database), name);
  const text = storedNameOf(name);
  const bytes = roomFor(EXPIRY_PREFIX_BYTES + text.length);
  bytes[0] = LETTER.expiry;
  bytes.writeUInt16BE(index, 1);
  // Times of expiry are positive, and positive doubles sort as their bytes do.
  bytes.writeDoubleBE(at, 3);
  putText(bytes, EXPIRY_PREFIX_BYTES, text);
  return bytes;
}

function keyBehind(prefix: Buffer, number: number, name: Key): Buffer {
  const bare = storedNameOf(name);
  const bytes = Buffer.alloc(prefix.length + 2 + bare.length);
  bytes.set(prefix);
  bytes.writeUInt16BE(number, prefix.length);
  putText(bytes, prefix.length + 2, bare);
  return bytes;
}

function expiryPlace(letter: number, index: TableId, at: number): Buffer {
  const bytes = Buffer.alloc(EXPIRY_PREFIX_BYTES);
  bytes[0] = letter;
  bytes.writeUInt16BE(index, 1);
  bytes.writeDoubleBE(at, 3);
  return bytes;
}

export const instantOfExpiry = (bytes: Buffer): number => bytes.readDoubleBE(3);

/** The key that a record of the expiry index refers to. */
export const keyOfExpiry = ({ key: bytes, value: rest }: StoredRecord): Key =>
  bytes[0] === LETTER.expiry
    ? nameIn(bytes, EXPIRY_PREFIX_BYTES, rest)
    : keyElsewhere(
        databaseOfCode(bytes.readUInt16BE(EXPIRY_PREFIX_BYTES)),
        nameIn(bytes, EXPIRY_PREFIX_BYTES + DATABASE_BYTES, rest),
      );

export const isDataKey = (bytes: Buffer): boolean => bytes[0] === LETTER.data;

/** The database number in a record's store key. */
export const databaseOfData = (bytes: Buffer): number =>
  databaseOfCode(Math.max(0, bytes.readUInt16BE(3) - SLOTS));

const nameStartIn = (bytes: Buffer): number =>
  DATA_PREFIX_BYTES + (bytes.readUInt16BE(3) <= SLOTS ? 0 : DATABASE_BYTES);

/** Whether a result of `dataKey` holds a long (truncated and hashed) key name. */
export const isOfLongKey = (bytes: Buffer): boolean =>
  bytes.length > LONG_NAME_BYTES && bytes.length - nameStartIn(bytes) === LONG_NAME_BYTES;

/** Rebuilds a key from the output of `dataKey` and the rest of its name. */
export function keyOfData(bytes: Buffer, rest: Buffer): Key {
  const database = databaseOfData(bytes);
  const name = nameIn(bytes, nameStartIn(bytes), rest);
  return database === 0 ? name : keyElsewhere(database, name);
}

function nameIn(bytes: Buffer, from: number, rest: Buffer): Key {
  const whole = rest.length === 0 ? bytes : Buffer.concat([bytes.subarray(0, -SHA256_BYTES), rest]);
  return whole.toString('latin1', from) as Key; // Any bytes can be a key.
}

/** The key with its name in stored form (`storedNameOf`). A long key still counts as long. */
export const asStored = (name: Key): Key => keyOfData(dataKey(firstIdOf(partition(0)), name), EMPTY);

/**
 * Whether a possibly damaged store key may belong to the table's totals, or to a key that `isMeant` accepts (as its
 * record or expiry index entry). `isMeant` gets the key in its `asStored` form.
 */
export function mayBelongTo(bytes: Buffer, index: TableId, isMeant: (key: Key) => boolean): boolean {
  if (!isOfTable(bytes, index)) return false;
  if (bytes[0] === LETTER.sum || bytes[0] === LETTER.totals) return true;
  if (isDataKey(bytes)) return bytes.length >= DATA_PREFIX_BYTES && isMeant(keyOfData(bytes, EMPTY));
  const prefixBytes = EXPIRY_PREFIX_BYTES + (bytes[0] === LETTER.expiry ? 0 : DATABASE_BYTES);
  return bytes.length >= prefixBytes && isMeant(keyOfExpiry({ key: bytes, value: EMPTY }));
}

export function logKey(index: number): Buffer {
  const bytes = Buffer.alloc(9);
  bytes[0] = LETTER.log;
  bytes.writeBigUInt64BE(BigInt(index), 1);
  return bytes;
}

export const indexOfLog = (bytes: Buffer): number => Number(bytes.readBigUInt64BE(1));

export interface Span {
  readonly from: Buffer;
  readonly to: Buffer;
}

const letterSpan = (letter: number): Span => ({ from: Buffer.from([letter]), to: Buffer.from([letter + 1]) });

const partitionSpan = (letter: number, index: TableId): Span => ({
  from: partitionKey(letter, index),
  // The top two bits of an id hold a generation from 0 to 2, so `index + 1` always fits in 16 bits.
  to: partitionKey(letter, index + 1),
});

/** All databases of the partition. */
export const dataSpan = (index: TableId): Span => partitionSpan(LETTER.data, index);

export const databaseSpan = (index: TableId, database: number): Span => ({
  from: database === 0 ? partitionKey(LETTER.data, index) : placeIn(index, SLOTS + codeOf(database)),
  to: placeIn(index, SLOTS + codeOf(database) + 1),
});

/** The key ranges of client-visible databases. Internal records lie between the two ranges, and after them. */
export const visibleSpans = (index: TableId): readonly Span[] => [
  { from: databaseSpan(index, 0).from, to: databaseSpan(index, LOW_DATABASES - 1).to },
  { from: databaseSpan(index, LOW_DATABASES).from, to: databaseSpan(index, DATABASES_MAX - 1).to },
];

/** The keys of a slot in one database. */
export function slotSpan(index: TableId, slot: Slot, database: number): Span {
  const at = (number: number): Buffer =>
    database === 0 ? placeIn(index, number) : placeIn(index, SLOTS + codeOf(database), number);
  return { from: at(slot), to: at(slot + 1) };
}

/** A key prefix within a table's records, such as the beginning of a slot. */
function placeIn(index: TableId, ...numbers: readonly number[]): Buffer {
  const bytes = Buffer.alloc(2 * numbers.length);
  numbers.forEach((number, at) => bytes.writeUInt16BE(number, 2 * at));
  return Buffer.concat([partitionKey(LETTER.data, index), bytes]);
}

/** The spans of the expiry index, for database 0 and for the others. */
export const expirySpans = (index: TableId): readonly Span[] =>
  EXPIRY_LETTERS.map((letter) => partitionSpan(letter, index));

/** The parts of `expirySpans` that have expired by `now`. */
export const expiredSpans = (index: TableId, now: number): readonly Span[] =>
  EXPIRY_LETTERS.map((letter) => ({
    from: partitionKey(letter, index),
    to: expiryPlace(letter, index, now),
  }));

export const hardStateSpan = letterSpan(LETTER.hardState);

export const logSpan = letterSpan(LETTER.log);

export const partitionOfKey = (bytes: Buffer): Partition => partition(bytes.readUInt16BE(1));

export const partitionOfTable = (id: TableId): Partition => partition(id % SLOTS);

export const tableOfKey = (bytes: Buffer): TableId => bytes.readUInt16BE(1) as TableId;

export const isOfTable = (bytes: Buffer, id: TableId): boolean =>
  bytes.length >= 3 && tableOfKey(bytes) === id;

/** Rewrites a store key to refer to table `id`, another generation of the same partition. */
export function placeInTable(id: TableId, place: Buffer): Buffer {
  if (isOfTable(place, id)) return place;
  return Buffer.concat([partitionKey(place[0] ?? 0, id), place.subarray(3)]);
}

/** The checksum of a record's key without the generation, which differs among replicas. */
export function checksumOfKey(bytes: Buffer): number {
  const high = bytes[1] ?? 0;
  if (high < SLOTS >> 8) return checksum(bytes);
  return checksum(bytes.subarray(2), checksum(Buffer.of(bytes[0] ?? 0, high % (SLOTS >> 8))));
}
