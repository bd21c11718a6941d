/**
 * A record in a table: `u32 checksum │ f64 expires at (0: never) │ value`. The time's sign bit, even on 0, marks a
 * collection (`redis/keyspace/record.ts`). The store's key holds only the start of a long key name; in that case `u16
 * length │ rest of the name` precedes the value (`log/store-layout.ts`).
 *
 * The checksum covers the key, too, so that a record under a wrong key is noticed. The pages of the store have no
 * checksums of their own (I5).
 */
import { checksum } from '../../common/util/checksum.ts';
import { EMPTY } from '../../common/util/empty.ts';
import type { Key } from '../../common/ids.ts';
import { putBytes, roomFor } from '../../common/util/short-copy.ts';
import type { StoredRecord } from '../../common/store/ordered-store.ts';
import { BrokenStore } from '../../common/store/sealed.ts';
import { checksumOfKey, isDataKey, isOfLongKey, keyOfData } from '../log/store-layout.ts';

export interface StoredValue {
  readonly value: Buffer;
  /** Whether the value is the record of a collection rather than a string. */
  readonly isCollection: boolean;
  /** The expiry time by the partition's clock, or 0 for none. */
  readonly expiresAt: number;
}

const HEAD_BYTES = 12;

export { HEAD_BYTES as RECORD_HEAD_BYTES };

/** Where the rest of a long key's name begins. */
const REST_AT = HEAD_BYTES + 2;

const SIGN = 0x80;

/** `rest` is the part of a long key's name that its store key omits. */
export function encodeRecord(storeKey: Buffer, stored: StoredValue, rest = EMPTY): Buffer {
  const value = rest.length === 0 ? stored.value : behind(rest, stored.value);
  const bytes = roomFor(HEAD_BYTES + value.length);
  putBytes(bytes, putRecordHead(bytes, 0, stored), value);
  return sealedRecord(storeKey, bytes);
}

/** Writes a record's header, except for the checksum. Returns the offset of the value. */
export function putRecordHead(bytes: Buffer, at: number, stored: Omit<StoredValue, 'value'>): number {
  bytes.writeDoubleBE(stored.isCollection ? -stored.expiresAt : stored.expiresAt, at + 4);
  return at + HEAD_BYTES;
}

/**
 * Adds the checksum to a header and value. This is done in place, unless the rest of a long key's name must go between
 * them.
 */
export function sealedRecord(storeKey: Buffer, bytes: Buffer, rest = EMPTY): Buffer {
  if (rest.length > 0) return encodeRecord(storeKey, storedFrom(bytes, HEAD_BYTES), rest);
  bytes.writeUInt32BE(checksum(bytes.subarray(4), checksumOfKey(storeKey)), 0);
  return bytes;
}

function behind(rest: Buffer, value: Buffer): Buffer {
  const length = Buffer.alloc(2);
  length.writeUInt16BE(rest.length);
  return Buffer.concat([length, rest, value]);
}

const valueStartIn = (storeKey: Buffer, bytes: Buffer): number =>
  isOfLongKey(storeKey) ? REST_AT + bytes.readUInt16BE(HEAD_BYTES) : HEAD_BYTES;

/** The key of a record. The checksum is not verified. */
export const keyOfRecord = ({ key, value }: StoredRecord): Key =>
  keyOfData(key, isOfLongKey(key) ? value.subarray(REST_AT, valueStartIn(key, value)) : EMPTY);

/** @throws BrokenStore when the checksum does not match. */
export function checkRecord(storeKey: Buffer, bytes: Buffer): void {
  if (isIntact(storeKey, bytes)) return;
  throw new BrokenStore(`the record ${storeKey.toString('hex', 0, SHOWN_BYTES)} does not match its checksum`);
}

/** The maximum bytes of a key that an error message shows. */
const SHOWN_BYTES = 64;

export const isIntact = (storeKey: Buffer, bytes: Buffer): boolean =>
  bytes.length >= HEAD_BYTES &&
  checksum(bytes.subarray(4), checksumOfKey(storeKey)) === bytes.readUInt32BE(0);

/** Like `isIntact`, for any record of the table store. Only data records are verified. */
export const isIntactRecord = ({ key, value }: StoredRecord): boolean =>
  !isDataKey(key) || isIntact(key, value);

/** @throws BrokenStore when the checksum does not match. */
export function decodeRecord(storeKey: Buffer, bytes: Buffer): StoredValue {
  checkRecord(storeKey, bytes);
  return valueIn(storeKey, bytes);
}

/** When a stored record expires, without decoding the rest. */
export const expiryOf = (record: Buffer): number => Math.abs(record.readDoubleBE(4));

/** The value of a stored record. It is not checked. */
export const valueIn = (storeKey: Buffer, bytes: Buffer): StoredValue =>
  storedFrom(bytes, valueStartIn(storeKey, bytes));

function storedFrom(bytes: Buffer, start: number): StoredValue {
  const isCollection = (bytes[4] as number) >= SIGN; // Every record has a header.
  return { value: bytes.subarray(start), isCollection, expiresAt: expiryOf(bytes) };
}

/** What a record contributes to its partition's digest. */
export const digestOf = (record: Buffer): number => record.readUInt32BE(0);
