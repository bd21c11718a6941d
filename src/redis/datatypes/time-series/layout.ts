/**
 * The rows in which a time series is stored, sorted by their keys:
 *
 *     0                    the head: settings │ name, value … of its labels
 *     1                    the key of its source, if it is the destination of a compaction rule
 *     2                    its compaction rules (`rules/rule.ts`), if it has any
 *     3 │ u64 timestamp    a sample: f64 value
 *
 *     settings:   u64 retention │ u32 chunk size │ u8 is compressed │ u8 duplicate policy │ u64, f64 limits of IGNORE
 *
 * Numbers are big-endian, and labels are texts (`keyspace/record.ts`). Chunk size and compression apply only to dumps.
 */
import { noteWork } from '../../../common/memory/drawing.ts';
import { roomFor } from '../../../common/util/short-copy.ts';
import { putText, textAt, textBytes } from '../../keyspace/record.ts';
import type { SortedRow } from '../sorted-rows.ts';

export interface Sample {
  readonly timestamp: bigint;
  readonly value: number;
}

/** In the order of the numbers with which they are stored and dumped. Old dumps have `none`, which acts as `block`. */
export const POLICIES = ['none', 'block', 'last', 'first', 'min', 'max', 'sum'] as const;

export type Policy = (typeof POLICIES)[number];

export interface Settings {
  /** How far a sample may be behind the last one. 0 means any distance. */
  readonly retention: bigint;
  readonly chunkBytes: number;
  readonly isCompressed: boolean;
  readonly policy: Policy;
  /** With the policy `last`, a sample this close to the last one, in both time and value, is ignored. */
  readonly ignoredTime: bigint;
  readonly ignoredValue: number;
}

export type Label = readonly [name: Buffer, value: Buffer];

export const ROW = { head: 0, source: 1, rules: 2, sample: 3 } as const;

export const HEAD_KEY = Buffer.of(ROW.head);
export const SOURCE_KEY = Buffer.of(ROW.source);
export const RULES_KEY = Buffer.of(ROW.rules);

export const SETTINGS_BYTES = 30;

/** The limit for a series' encoded labels, which every write of a small series copies, and every query reads. */
export const LABELS_BYTES_MAX = 64 << 10;

export const CHUNK_BYTES_MAX = 1 << 20;

export function encodeHead(settings: Settings, labels: Buffer): Buffer {
  const bytes = roomFor(SETTINGS_BYTES + labels.length);
  bytes.writeBigInt64BE(settings.retention, 0);
  bytes.writeUInt32BE(settings.chunkBytes, 8);
  bytes[12] = Number(settings.isCompressed);
  bytes[13] = POLICIES.indexOf(settings.policy);
  bytes.writeBigInt64BE(settings.ignoredTime, 14);
  labels.copy(bytes, bytes.writeDoubleBE(settings.ignoredValue, 22));
  return bytes;
}

export const settingsIn = (head: Buffer): Settings => ({
  retention: head.readBigInt64BE(0),
  chunkBytes: head.readUInt32BE(8),
  isCompressed: head[12] === 1,
  policy: POLICIES[head.readUInt8(13)] ?? 'none',
  ignoredTime: head.readBigInt64BE(14),
  ignoredValue: head.readDoubleBE(22),
});

/** The labels, still encoded. */
export const labelsIn = (head: Buffer): Buffer => head.subarray(SETTINGS_BYTES);

export function isHead(head: Buffer): boolean {
  if (head.length < SETTINGS_BYTES || head.length > SETTINGS_BYTES + LABELS_BYTES_MAX) return false;
  const settings = settingsIn(head);
  const { retention, chunkBytes, ignoredTime, ignoredValue } = settings;
  const areInRange = retention >= 0n && ignoredTime >= 0n && ignoredValue >= 0;
  if (!areInRange || chunkBytes === 0 || chunkBytes > CHUNK_BYTES_MAX) return false;
  return encodeHead(settings, encodePairs(decodePairs(labelsIn(head)))).equals(head);
}

/** Encodes pairs of texts, such as labels. */
export function encodePairs(pairs: readonly Label[]): Buffer {
  const bytes = roomFor(pairs.reduce((sum, [name, value]) => sum + textBytes(name) + textBytes(value), 0));
  let at = 0;
  for (const [name, value] of pairs) at = putText(bytes, putText(bytes, at, name), value);
  return bytes;
}

/** Stops at bytes that are no whole pair. */
export function decodePairs(bytes: Buffer): readonly Label[] {
  const pairs: Label[] = [];
  for (const place = { at: 0 }; place.at < bytes.length;) {
    noteWork();
    const name = textAt(bytes, place);
    const value = name && textAt(bytes, place);
    if (name === undefined || value === undefined) break;
    pairs.push([name, value]);
  }
  return pairs;
}

const SAMPLE_KEY_BYTES = 9;
const VALUE_BYTES = 8;

/** `timestamp` may be up to 2^64 - 1, so that a range can end after the highest one. */
export function sampleKeyOf(timestamp: bigint): Buffer {
  const key = roomFor(SAMPLE_KEY_BYTES);
  key[0] = ROW.sample;
  key.writeBigUInt64BE(timestamp, 1);
  return key;
}

export function sampleRowOf({ timestamp, value }: Sample): SortedRow {
  const bytes = roomFor(VALUE_BYTES);
  // NaN has many bit patterns, and equal series must have equal rows.
  bytes.writeDoubleBE(Number.isNaN(value) ? NaN : value);
  return [sampleKeyOf(timestamp), bytes];
}

export const isSampleRow = ([key, value]: SortedRow): boolean =>
  key.length === SAMPLE_KEY_BYTES &&
  key[0] === ROW.sample &&
  key.readInt8(1) >= 0 &&
  value.length === VALUE_BYTES;

export const sampleIn = ([key, value]: SortedRow): Sample => ({
  timestamp: key.readBigUInt64BE(1),
  value: value.readDoubleBE(),
});
