/**
 * Builds a collection's record (its serialized form, `keyspace/record.ts`) while its items are read from an RDB dump. A
 * "text" is one string of the collection: an element, a member, a field or a value.
 *
 * There may be millions of items, and an object for each would fill the memory, and stall a slave for seconds. So they
 * are written straight into the record. A collection too large for one record is handed to `Parts` in several, each
 * with whole elements. Without `Parts`, it is dropped, and its remaining items are ignored.
 */
import { noteWork } from '../../../common/memory/drawing.ts';
import {
  HEAD_BYTES,
  lengthAt,
  putHead,
  putText,
  type RecordForm,
  textAt,
  textBytes,
} from '../../keyspace/record.ts';
import { ENCODING_LIMITS_PRESET, type EncodingLimits } from '../../keyspace/encoding-limits.ts';
import { withSpare } from '../../../common/limits.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { putBytes, roomFor } from '../../../common/util/short-copy.ts';
import { Templates } from '../templates.ts';
import { hasTwice } from './duplicates.ts';

const FIRST_BYTES = 256;

const NO_TEMPLATES = new Templates();

/**
 * How many times larger a collection can be in a packed encoding of Redis (listpack, intset, …) than as a record: an
 * intset may use 8 bytes for one digit.
 */
const PACKED_TIMES = 4;

/** The most room that a short text, which is copied unchanged from the dump, takes in a record. */
const SHORT_BYTES = 64;

/** Reasons why Piazza cannot store a value of a known type, although the dump itself is intact. */
export const FLAWS = [
  'invalid JSON document',
  'JSON document of more than 128 levels',
  'vector set with an unusual projection',
] as const;

export type Flaw = (typeof FLAWS)[number];

/** Receives, in parts, a collection that is too large for one record. */
export interface Parts {
  /** The maximum number of texts per part. */
  readonly textsMax: number;
  /** Receives each part except the last, or a string that says why the collection is invalid. */
  readonly take: (record: Buffer | string) => void;
}

export class ItemCollector {
  /** The maximum length of one text. Defaults to the record's size limit. */
  textBytesMax: number;
  /** The maximum number of texts, if the collection cannot be split into parts. */
  countMax = Infinity;
  encodingLimits = ENCODING_LIMITS_PRESET;
  /** The dump's hash templates: lists of field names that many hashes share. A RESTORE payload has none. */
  templates = NO_TEMPLATES;
  readonly #type: RecordForm;
  readonly #bytesMax: number;
  readonly #parts: Parts | undefined;
  #bytes = roomFor(FIRST_BYTES);
  #end = HEAD_BYTES;
  #isOver = false;
  #flaw: Flaw | undefined;
  #count = 0;
  /** The offset of the last element that `add` wrote, which is where its score or expiry time goes. */
  #last = HEAD_BYTES;
  #scored = 0;
  #skippedBytes = 0;
  #hasOddScore = false;

  /** `bytesMax` limits the record. With `parts`, a record of a single element may exceed it. */
  constructor(type: RecordForm, bytesMax: number, parts?: Parts) {
    this.#type = type;
    this.#bytesMax = this.textBytesMax = bytesMax;
    this.#parts = parts;
  }

  get count(): number {
    return this.#count;
  }

  /** Whether the collection was dropped, because it is too large or has a flaw. */
  get isOver(): boolean {
    return this.#isOver;
  }

  /** Why the collection was dropped, if not for its size. */
  get flaw(): Flaw | undefined {
    return this.#flaw;
  }

  /** How long the next text may be. */
  get room(): number {
    if (this.#isOver) return -1;
    return Math.min(this.textBytesMax, this.#parts === undefined ? this.#bytesMax - this.#end : Infinity);
  }

  /** The maximum number of short texts that the next `addWritten` may add. */
  get shortRoom(): number {
    if (this.#parts === undefined || this.#isOver) return Infinity;
    const room = Math.floor((this.#bytesMax - this.#end) / SHORT_BYTES);
    return Math.max(0, Math.min(room, this.#parts.textsMax - this.#count));
  }

  /** How long the next packed string may be. */
  get packedRoom(): number {
    return this.room * PACKED_TIMES;
  }

  /** Drops the collection. Without a `flaw`, the reason is its size. */
  giveUp(flaw?: Flaw): void {
    this.#flaw ??= flaw;
    this.#isOver = true;
    this.#bytes = EMPTY;
  }

  add(text: Buffer): void {
    noteWork();
    if (text.length > withSpare(this.textBytesMax) + SHORT_BYTES) return this.giveUp();
    const { fixedBytes, width } = this.#type.layout;
    const isFirst = this.#count % width === 0;
    const scoreBytes = isFirst ? fixedBytes : 0;
    this.#giveAway(scoreBytes + textBytes(text));
    const from = this.#end + scoreBytes;
    if (!this.#hasRoom(from + textBytes(text))) return;
    if (isFirst) this.#last = this.#end;
    this.#end = putText(this.#bytes, from, text);
    this.#count += 1;
  }

  /** Counts an item that is left out against the size limit, since a short dump may unpack to billions of them. */
  skip(bytes: number): void {
    this.#skippedBytes += bytes;
    if (this.#parts === undefined && this.#skippedBytes > this.#bytesMax) this.giveUp();
  }

  /** Adds texts without scores, and keeps them in one record even if that exceeds the size limit for a part. */
  addTogether(texts: readonly Buffer[]): void {
    this.#count += texts.length;
    if (!this.#hasRoom(texts.reduce((end, text) => end + textBytes(text), this.#end))) return;
    for (const text of texts) {
      noteWork();
      this.#end = putText(this.#bytes, this.#end, text);
    }
  }

  /** Adds several texts that are already encoded as in a record. Not for sorted sets. */
  addWritten(texts: Buffer, count: number): void {
    this.#count += count;
    if (this.#hasRoom(this.#end + texts.length)) this.#end += texts.copy(this.#bytes, this.#end);
  }

  /** Sets the score of the last member added, or the expiry time of the last field. */
  addScore(score: number): void {
    if (this.#isOver) return;
    this.#bytes.writeDoubleBE(score, this.#last);
    this.#scored += 1;
    this.#hasOddScore ||= Number.isNaN(score);
  }

  /** The record, or a string that says why the collection is invalid. Must not be called if `isOver`. */
  toRecord(): Buffer | string {
    const type = this.#type;
    const count = this.#count;
    const { layout } = type;
    if (count % layout.width > 0) return 'a field without a value';
    if (layout.fixedBytes > 0 && this.#scored < count / layout.width) return 'a member without a score';
    if (this.#hasOddScore) return type.hasTimes === true ? 'an invalid time' : 'a score that is not a number';
    putHead(this.#bytes, type, false);
    const record = this.#bytes.subarray(0, this.#end);
    if (type.isUnique && hasTwice(record, layout, count)) return 'the same item twice';
    if (hasOutgrown(record, type, count / layout.width, this.encodingLimits)) putHead(record, type, true);
    return type.inOrder?.(record) ?? record;
  }

  /** Hands the complete elements over as a part, if another text of `bytes` would not fit. */
  #giveAway(bytes: number): void {
    const parts = this.#parts;
    if (parts === undefined || this.#isOver) return;
    if (this.#end + bytes <= this.#bytesMax && this.#count < parts.textsMax) return;
    // A field whose value has not been read yet moves to the next part.
    const kept = this.#count % this.#type.layout.width;
    if (this.#count === kept) return;
    const rest = Buffer.from(this.#bytes.subarray(kept === 0 ? this.#end : this.#placeOfLast(), this.#end));
    this.#end -= rest.length;
    this.#count -= kept;
    parts.take(this.toRecord());
    this.#bytes = roomFor(FIRST_BYTES + rest.length);
    this.#end = HEAD_BYTES + rest.copy(this.#bytes, HEAD_BYTES);
    this.#count = kept;
    this.#scored = 0;
    this.#last = HEAD_BYTES;
  }

  /** The offset of the last field, whose value has not been added yet. */
  #placeOfLast(): number {
    if (this.#type.layout.fixedBytes > 0) return this.#last;
    const place = { at: HEAD_BYTES };
    for (let index = 1; index < this.#count; index += 1) {
      const length = lengthAt(this.#bytes, place) ?? 0;
      place.at += length;
    }
    return place.at;
  }

  /** Whether the record may grow to `end`. If so, the buffer is enlarged as needed. */
  #hasRoom(end: number): boolean {
    if ((end > this.#bytesMax || this.#count > this.countMax) && this.#parts === undefined) this.giveUp();
    if (this.#isOver || end <= this.#bytes.length) return !this.#isOver;
    const room = roomFor(Math.max(end, Math.min(this.#bytesMax, 2 * end)));
    putBytes(room, 0, this.#bytes.subarray(0, this.#end));
    this.#bytes = room;
    return true;
  }
}

/**
 * Whether the collection exceeds the limits of Redis's compact encoding. For a large collection the loop ends at the
 * first text, because `size` alone is over the limit.
 */
function hasOutgrown(
  record: Buffer,
  { layout, outgrows }: RecordForm,
  size: number,
  limits: EncodingLimits,
): boolean {
  if (outgrows === undefined) return false;
  const place = { at: HEAD_BYTES };
  for (let index = 0; place.at < record.length; index += 1) {
    if (index % layout.width === 0) place.at += layout.fixedBytes;
    if (outgrows(size, textAt(record, place) ?? EMPTY, limits)) return true;
  }
  return false;
}
