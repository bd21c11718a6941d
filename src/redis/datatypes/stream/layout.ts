/**
 * How a stream is stored: as one sorted map of key-value rows, in a single record or in B+ tree pages. A key's first
 * byte gives the kind of row: 00 for the stream's metadata and its idempotent producers, 01 for groups, 02 for
 * consumers, 03 for pending ids, 04 for the index of pending ids by consumer, and 05 for entries.
 *
 *     00                     → last id, as of the last removal │ highest deleted id │ u64 entries removed
 *     00 01                  → u32 seconds │ u32 messages (deduplication limits) │ u64 added │ u64 duplicates
 *     00 02 producer message → id
 *     00 03 producer id, and the bytes of the message → nothing
 *     01 group               → last delivered id │ i64 entries read (-1: unknown)
 *     02 group consumer      → f64 seen │ f64 active (-1: never)
 *     03 group id            → f64 delivery time │ i64 delivery count │ consumer
 *                              after XNACK: f64 -Infinity │ i64 delivery count │ f64 turn (queue position)
 *     04 group consumer id   → nothing
 *     04 group 00 02 turn id → nothing, after XNACK
 *     05 id                  → field, value … as the texts of a record
 *
 * In a name, a zero byte is escaped as `00 01`, and `00 00` ends the name, so rows sort by name. Times use the
 * partition's clock. Entries sort last, and adding an entry does not update row 00, so XADD writes only the pages on
 * the path to the last leaf.
 */
import { noteWork } from '../../../common/memory/drawing.ts';
import { roomFor } from '../../../common/util/short-copy.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { INTEGER_MAX } from '../../resp/parse/integer.ts';
import { bytesOfElement } from '../../keyspace/packed.ts';
import { putText, textAt } from '../../keyspace/record.ts';
import { type Id, ID_BYTES, ID_MIN } from './id.ts';

/** The first byte of a row's key. */
export const ROW = { head: 0, group: 1, consumer: 2, pending: 3, owned: 4, entry: 5 } as const;

/** A key and its value. */
export type StreamRow = readonly [key: Buffer, value: Buffer];

/** The maximum length of a group's or a consumer's name. Each pending id repeats both names. */
export const NAME_BYTES_MAX = 64 * 1_024;

export const HEAD_KEY = Buffer.of(ROW.head);
export const GROUPS = Buffer.of(ROW.group);
export const ENTRIES = Buffer.of(ROW.entry);

/** The key of the row with these names, or the common prefix of all rows with them. */
export function keyOf(kind: number, ...names: readonly Buffer[]): Buffer {
  const written = names.map((name) => `${name.toString('latin1').replaceAll('\0', '\0\x01')}\0\0`);
  return Buffer.from(String.fromCharCode(kind) + written.join(''), 'latin1');
}

/** Decodes the `count` names in a key. Returns fewer if the key is damaged. */
export function namesIn(key: Buffer, count: number): readonly Buffer[] {
  const written = key
    .toString('latin1', 1)
    .split('\0\0', count + 1)
    .slice(0, -1);
  return written.map((name) => Buffer.from(name.replaceAll('\0\x01', '\0'), 'latin1'));
}

export function withId(prefix: Buffer, id: Id): Buffer {
  const key = roomFor(prefix.length + ID_BYTES);
  key.set(prefix);
  key.set(id, prefix.length);
  return key;
}

export const idIn = (key: Buffer): Id => key.subarray(-ID_BYTES);

export interface StreamHeader {
  readonly lastId: Id;
  readonly maxDeletedId: Id;
  readonly removed: bigint;
}

export const FIRST_HEAD: StreamHeader = { lastId: ID_MIN, maxDeletedId: ID_MIN, removed: 0n };

const COUNT_BYTES = 8;
const TIME_BYTES = 8;

/** Counts wrap around, as in Redis. */
function countBytes(count: bigint): Buffer {
  const bytes = roomFor(COUNT_BYTES);
  bytes.writeBigInt64BE(BigInt.asIntN(64, count));
  return bytes;
}

function timeBytes(time: number): Buffer {
  const bytes = roomFor(TIME_BYTES);
  bytes.writeDoubleBE(time);
  return bytes;
}

export const HEAD_VALUE_BYTES = 2 * ID_BYTES + COUNT_BYTES;

export const encodeHead = ({ lastId, maxDeletedId, removed }: StreamHeader): Buffer =>
  Buffer.concat([lastId, maxDeletedId, countBytes(removed)]);

export const lastIdIn = (head: Buffer): Id => head.subarray(0, ID_BYTES);

export const decodeHead = (value: Buffer): StreamHeader => ({
  lastId: lastIdIn(value),
  maxDeletedId: value.subarray(ID_BYTES, 2 * ID_BYTES),
  removed: value.readBigUInt64BE(2 * ID_BYTES),
});

/** How far a group has read. */
export interface Position {
  readonly lastId: Id;
  readonly entriesRead: bigint;
}

export const UNKNOWN = -1n;

export const POSITION_BYTES = ID_BYTES + COUNT_BYTES;

export const encodePosition = ({ lastId, entriesRead }: Position): Buffer =>
  Buffer.concat([lastId, countBytes(entriesRead)]);

export const decodePosition = (value: Buffer): Position => ({
  lastId: value.subarray(0, ID_BYTES),
  entriesRead: value.readBigInt64BE(ID_BYTES),
});

/** When a consumer last tried to read or claim entries, and when it last received any. */
export interface Activity {
  readonly seenAt: number;
  readonly activeAt: number;
}

export const NEVER_ACTIVE = -1;

export const ACTIVITY_BYTES = 2 * TIME_BYTES;

export const encodeActivity = ({ seenAt, activeAt }: Activity): Buffer =>
  Buffer.concat([timeBytes(seenAt), timeBytes(activeAt)]);

export const decodeActivity = (value: Buffer): Activity => ({
  seenAt: value.readDoubleBE(0),
  activeAt: value.readDoubleBE(TIME_BYTES),
});

/** The latest delivery of a pending (unacknowledged) entry. */
export interface Delivery {
  readonly consumer: Buffer;
  readonly deliveredAt: number;
  readonly count: bigint;
  /** The entry's position in the queue of entries that XNACK has released, which are claimed in this order. */
  readonly turn?: number;
}

/** The delivery time after XNACK, which makes an entry idle for longer than any other. */
const NACKED_AT = -Infinity;

export const nackedDelivery = (count: bigint, turn: number): Delivery => ({
  consumer: EMPTY,
  deliveredAt: NACKED_AT,
  count,
  turn,
});

export const isTurn = (turn: unknown): turn is number => Number.isInteger(turn) && Number(turn) >= 0;

/** Increments a delivery count. The maximum, which `XNACK … FATAL` sets, stays unchanged. */
export const countedOnce = (count: bigint): bigint => (count < INTEGER_MAX ? count + 1n : count);

/** Replaces the consumer's name in the key of an unowned pending id. No real name has this encoding. */
const NO_CONSUMER = Buffer.of(0, 2);

/**
 * The key prefix, in the index by consumer (rows 04), of a group's pending ids that XNACK has left without a consumer.
 */
export const nackedPrefixOf = (group: Buffer): Buffer =>
  Buffer.concat([keyOf(ROW.owned, group), NO_CONSUMER]);

/** The key of a pending id in the index by consumer (rows 04). */
export function ownedKeyOf(group: Buffer, { consumer, turn }: Delivery, id: Id): Buffer {
  return turn === undefined
    ? withId(keyOf(ROW.owned, group, consumer), id)
    : Buffer.concat([nackedPrefixOf(group), timeBytes(turn), id]);
}

export const turnIn = (ownedKey: Buffer): number =>
  ownedKey.readDoubleBE(ownedKey.length - ID_BYTES - TIME_BYTES);

export interface Consumer extends Activity {
  readonly name: Buffer;
}

export interface Pending extends Delivery {
  readonly id: Id;
}

/** The length of an encoded delivery, without the consumer's name. */
export const DELIVERY_BYTES = TIME_BYTES + COUNT_BYTES;

export const encodeDelivery = ({ consumer, deliveredAt, count, turn }: Delivery): Buffer =>
  Buffer.concat([timeBytes(deliveredAt), countBytes(count), turn === undefined ? consumer : timeBytes(turn)]);

export const deliveredAtIn = (value: Buffer): number => value.readDoubleBE(0);

export const isNacked = (value: Buffer): boolean =>
  value.length === DELIVERY_BYTES + TIME_BYTES && deliveredAtIn(value) === NACKED_AT;

export const isDeliveredTo = (value: Buffer, consumer: Buffer): boolean =>
  value.length - DELIVERY_BYTES === consumer.length &&
  !isNacked(value) &&
  consumer.every((byte, at) => byte === value[DELIVERY_BYTES + at]);

export function decodeDelivery(value: Buffer): Delivery {
  const count = value.readBigInt64BE(TIME_BYTES);
  if (isNacked(value)) return nackedDelivery(count, value.readDoubleBE(DELIVERY_BYTES));
  return { consumer: value.subarray(DELIVERY_BYTES), deliveredAt: deliveredAtIn(value), count };
}

/** In `texts`, fields and values alternate. */
export function encodeFields(texts: readonly Buffer[]): Buffer {
  const value = roomFor(bytesOfElement(texts));
  let at = 0;
  for (const text of texts) at = putText(value, at, text);
  return value;
}

/** Returns an empty list if the encoded fields are damaged. */
export function decodeFields(value: Buffer): readonly Buffer[] {
  const texts: Buffer[] = [];
  for (const place = { at: 0 }; place.at < value.length;) {
    noteWork();
    const text = textAt(value, place);
    if (text === undefined) return [];
    texts.push(text);
  }
  return texts;
}
