/**
 * Computes a digest of a value: a few checksums that do not depend on the value's encoding, or on how it is ordered and
 * split when read.
 *
 * Expired data counts as absent, because Piazza does not remove it while a migration from Redis runs. A stream's digest
 * omits what Redis does not always replicate: consumers without pending ids, how often and when ids were delivered, and
 * the counts of added and read entries.
 */
import { keyBytes } from '../../common/ids.ts';
import { checksum } from '../../common/util/checksum.ts';
import { EMPTY } from '../../common/util/empty.ts';
import { finalise, hash32 } from '../../common/util/hash.ts';
import { CommandError } from '../../redis/keyspace/command-error.ts';
import { NEVER } from '../../redis/keyspace/time.ts';
import { checkHead, mergeInto } from '../../redis/datatypes/hyperloglog/encoding.ts';
import { REGISTERS } from '../../redis/datatypes/hyperloglog/registers.ts';
import { rowsOf } from '../../redis/datatypes/sorted-rows.ts';
import {
  decodeDelivery,
  decodePosition,
  HEAD_KEY,
  lastIdIn,
  ROW,
} from '../../redis/datatypes/stream/layout.ts';
import { RULES_KEY, SOURCE_KEY } from '../../redis/datatypes/time-series/layout.ts';
import { seriesType } from '../../redis/datatypes/time-series/type.ts';
import { type Part, unpacked } from '../parts.ts';
import type { SeriesLink } from '../remote/series-links.ts';
import { documentHashOf } from './document-hash.ts';

/**
 * Up to this many field expiry times are kept, to be compared with a tolerance. If there are more, they must match
 * exactly.
 */
const KEPT_TIMES_MAX = 128;

const SUM_MODULUS = 2 ** 48;

const HYPERLOGLOG = Buffer.from('HYLL');

export class Digest {
  /** The name that TYPE returns. Undefined until something is added. */
  type: string | undefined;
  /** The number of elements, or of bytes in a string. */
  size = 0;
  elements = 0;
  /** Checksums of a stream's last id, its groups' positions, and their pending ids. */
  lastId = 0;
  groups = 0;
  pending = 0;
  /** A checksum of the compaction rules that lead to and from a time series. */
  links = 0;
  /**
   * The expiry times of a hash's fields: a checksum of all, and while they are few, a map from field checksum to time.
   */
  times = 0;
  keptTimes: Map<number, number> | undefined;
  readonly expiresAtMs: number | undefined;
  readonly #nowMs: number;
  #timed = 0;

  constructor(expiresAtMs: number | undefined, nowMs: number) {
    this.expiresAtMs = expiresAtMs;
    this.#nowMs = nowMs;
  }

  /** Whether the key exists and has not expired. */
  get isThere(): boolean {
    return this.type !== undefined && (this.expiresAtMs ?? Infinity) > this.#nowMs;
  }

  addPayload(payload: Buffer): void {
    const value = unpacked(payload);
    if (value.kind === 'parts') for (const part of value.parts) this.addPart(part);
    else if (value.kind === 'unknown') [this.type, this.elements] = [value.what, checksum(payload)];
    else this.addChunk(registersOf(value.value) ?? value.value);
  }

  /** Adds the next chunk of a string. */
  addChunk(chunk: Buffer): void {
    this.type = 'string';
    this.size += chunk.length;
    if (chunk.length > 0) this.elements = checksum(chunk, this.elements);
  }

  /** Adds a part of a collection. A list's parts must come in order. */
  addPart(part: Part): void {
    const { type, texts } = part;
    if (type.name === 'stream') return this.#addRows(part);
    if (type.asText !== undefined) return this.#addDocument(type.name, type.asText.textOf(texts));
    this.#addElements(type === seriesType ? withoutLinks(part) : part);
  }

  addLinks(links: readonly SeriesLink[]): void {
    for (const { other, terms = '' } of links)
      this.links = sum(this.links, folded(hash32(terms), keyBytes(other)));
  }

  #addElements({ type, texts, scores }: Part): void {
    const { width } = type.layout;
    for (let at = 0; at < texts.length; at += width) {
      const name = texts[at] ?? EMPTY;
      const score = scores[at / width];
      if (type.hasTimes === true && !this.#addTime(name, score ?? NEVER)) continue;
      const seed = type.name === 'list' ? this.size : type.name === 'zset' ? hash32(`${score}`) : 0;
      const hash = folded(seed, name);
      this.#addElement(width === 1 ? hash : folded(hash, texts[at + 1] ?? EMPTY));
      this.type = type.name;
    }
  }

  #addDocument(type: string, text: Buffer): void {
    this.type = type;
    this.#addElement(documentHashOf(text));
  }

  #addElement(hash: number): void {
    this.elements = sum(this.elements, hash);
    this.size += 1;
  }

  /** Adds a field's expiry time. Returns false if the field has expired. */
  #addTime(field: Buffer, time: number): boolean {
    if (time === NEVER) return true;
    if (time <= this.#nowMs) return false;
    const hash = folded(0, field);
    this.times = sum(this.times, finalise(hash ^ hash32(`${time}`)));
    this.#timed += 1;
    this.keptTimes =
      this.#timed > KEPT_TIMES_MAX
        ? undefined
        : (this.keptTimes ?? new Map<number, number>()).set(hash, time);
    return true;
  }

  #addRows(part: Part): void {
    this.type = 'stream';
    for (const [row, value] of rowsOf(part)) {
      const hash = folded(0, row);
      if (row[0] === ROW.entry) this.#addElement(folded(hash, value));
      else if (row.equals(HEAD_KEY)) this.lastId = folded(0, lastIdIn(value));
      else if (row[0] === ROW.group)
        this.groups = sum(this.groups, folded(hash, decodePosition(value).lastId));
      else if (row[0] === ROW.pending)
        this.pending = sum(this.pending, folded(hash, decodeDelivery(value).consumer));
    }
  }
}

/** A part of a time series without its source and its rules, which DUMP omits in Redis. `addLinks` takes them. */
const withoutLinks = (part: Part): Part => ({
  ...part,
  texts: rowsOf(part).flatMap((row) => (row[0].equals(SOURCE_KEY) || row[0].equals(RULES_KEY) ? [] : row)),
});

/**
 * Mixes `text` into `hash`. Plain CRCs are not enough: their sum often stays the same when two elements swap their
 * values.
 */
const folded = (hash: number, text: Buffer): number =>
  finalise(finalise(hash + text.length + 1) ^ checksum(text));

const sum = (before: number, hash: number): number => (before + hash + 1) % SUM_MODULUS;

/**
 * A HyperLogLog's registers, or undefined for any other string. Equal HyperLogLogs can differ in their encoding and
 * cached count.
 */
function registersOf(value: Buffer): Buffer | undefined {
  if (!value.subarray(0, HYPERLOGLOG.length).equals(HYPERLOGLOG)) return undefined;
  try {
    checkHead(value);
    return Buffer.from(mergeInto(new Uint8Array(REGISTERS), value));
  } catch (error) {
    if (error instanceof CommandError) return undefined;
    throw error;
  }
}
