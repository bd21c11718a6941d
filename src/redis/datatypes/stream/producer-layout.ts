/**
 * The rows in which a stream remembers the messages of idempotent producers, to detect duplicates. They sort directly
 * after the stream's head row (`layout.ts`).
 */
import { EMPTY } from '../../../common/util/empty.ts';
import { type Id, ID_BYTES } from './id.ts';
import { HEAD_KEY, keyOf, namesIn, ROW, type StreamRow } from './layout.ts';

/** The second byte of a row's key. */
export const PRODUCER_ROW = { settings: 1, message: 2, order: 3 } as const;

export const isProducerRow = (key: Buffer): boolean => key[0] === ROW.head && key.length > 1;

export const producerKey = (kind: number, ...names: readonly Buffer[]): Buffer =>
  Buffer.concat([HEAD_KEY, keyOf(kind, ...names)]);

export const SETTINGS_KEY = producerKey(PRODUCER_ROW.settings);

export interface ProducerSettings {
  /** How long a message is remembered, counted from the timestamp in its entry's id. */
  readonly seconds: number;
  /** The maximum number of remembered messages per producer. */
  readonly messagesMax: number;
  /** How many messages were ever remembered, and how many duplicates were detected. */
  readonly added: bigint;
  readonly duplicates: bigint;
}

/** The defaults and the bounds of Redis. */
export const FIRST_SETTINGS: ProducerSettings = { seconds: 100, messagesMax: 100, added: 0n, duplicates: 0n };
export const SECONDS_MAX = 86_400;
export const MESSAGES_MAX = 10_000;

export const areInBounds = ({ seconds, messagesMax }: ProducerSettings): boolean =>
  seconds >= 1 && seconds <= SECONDS_MAX && messagesMax >= 1 && messagesMax <= MESSAGES_MAX;

export const SETTINGS_BYTES = 24;

export function encodeSettings({ seconds, messagesMax, added, duplicates }: ProducerSettings): Buffer {
  const value = Buffer.alloc(SETTINGS_BYTES);
  value.writeUInt32BE(seconds, 0);
  value.writeUInt32BE(messagesMax, 4);
  value.writeBigUInt64BE(BigInt.asUintN(64, added), 8);
  value.writeBigUInt64BE(BigInt.asUintN(64, duplicates), 16);
  return value;
}

export const decodeSettings = (value: Buffer): ProducerSettings => ({
  seconds: value.readUInt32BE(0),
  messagesMax: value.readUInt32BE(4),
  added: value.readBigUInt64BE(8),
  duplicates: value.readBigUInt64BE(16),
});

/** Identifies a message. `name` is the idempotent id that its producer gave it. */
export interface MessageName {
  readonly producer: Buffer;
  readonly name: Buffer;
}

/** A remembered message, with the id of the entry that was added for it. */
export interface Remembered extends MessageName {
  readonly id: Id;
}

export const messageKey = ({ producer, name }: MessageName): Buffer =>
  producerKey(PRODUCER_ROW.message, producer, name);

export const orderKey = ({ producer, id, name }: Remembered): Buffer =>
  Buffer.concat([producerKey(PRODUCER_ROW.order, producer), id, name]);

/** Decodes a `message` row (key prefix 00 02), which maps a producer's message to the id of its stream entry. */
export function rememberedBy([key, id]: StreamRow): Remembered {
  const [producer = EMPTY, name = EMPTY] = namesIn(key.subarray(1), 2);
  return { producer, name, id };
}

/**
 * Decodes the key of an `order` row (key prefix 00 03). These rows list each producer's messages by entry id, oldest
 * first.
 */
export function rememberedAt(key: Buffer): Remembered {
  const [producer = EMPTY] = namesIn(key.subarray(1), 1);
  const from = producerKey(PRODUCER_ROW.order, producer).length;
  return { producer, id: key.subarray(from, from + ID_BYTES), name: key.subarray(from + ID_BYTES) };
}
