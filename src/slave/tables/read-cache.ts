/**
 * Caches recent reads as encoded GET replies, so that hot keys are not looked up, copied and encoded each time. Missing
 * keys are cached, too.
 *
 *     the key's hash ─► index: four places ─► ring:  … │ head │ key │ answer │ …
 *
 * Entries live in a ring buffer, where new entries overwrite the oldest. The ring starts small, and grows only if
 * evicted keys are requested again, since keys that are read just once would fill any size. Commands other than GET
 * extract the value from the cached reply. Only short strings and missing keys are cached, and no long or hidden keys;
 * other reads use `record-cache.ts`. The cache does not check whether this slave may serve a key. Databases have their
 * stored numbers here, so SWAPDB invalidates nothing.
 *
 * Invariant: an entry equals the result of `lookup`, so `tables.ts` invalidates each key that changes. A wipe or flush
 * gives the table a new tag, which invalidates all its entries.
 */
import { copyOfPart, putBytes, putText } from '../../common/util/short-copy.ts';
import { fnv1aOfBytes } from '../../common/util/hash.ts';
import { scaledToMemory } from '../../common/memory/limits.ts';
import { databaseOf, isHidden, type Key, nameOf, type Slot } from '../../common/ids.ts';
import { NEVER } from '../../redis/keyspace/time.ts';
import { isLongKey, SHORT_KEY_BYTES_MAX } from '../../common/limits.ts';
import { slotOf } from '../../common/slot.ts';
import type { OrderedStore } from '../../common/store/ordered-store.ts';
import type { StoredValue } from './record.ts';
import { RecordCache, SHORT_STRING_BYTES_MAX } from './record-cache.ts';
import type { Table } from './tables.ts';

/** The ring's maximum size. Memory is taken only as it is used. */
const RING_BYTES = 64 << 20;
const FIRST_BYTES = 4 << 20;

/** A full ring doubles if more than this fraction of its new entries are for keys that it had evicted. */
const RETURNED_SHARE_MAX = 1 / 8;

/** The largest reply: `$4096`, a line end, the value, and a line end. */
export const REPLY_BYTES_MAX = SHORT_STRING_BYTES_MAX + 9;

/** `table's tag u32 │ partition << 16 | slot u32 │ key bytes u32 │ answer bytes u32 │ expires at f64` */
const HEAD_BYTES = 24;

const ENTRY_BYTES_MAX = HEAD_BYTES + SHORT_KEY_BYTES_MAX + REPLY_BYTES_MAX;

/** Entries begin at multiples of this. */
const ALIGNMENT = 8;

/** The index has a bucket for this many bytes of the ring. */
const BUCKET_PER_BYTES = 512;

/**
 * The words per index slot ("place"): its entry's hash, lap and offset, plus padding so that a bucket is one cache
 * line.
 */
const PLACE_WORDS = 4;
const BUCKET_WORDS = 4 * PLACE_WORDS;

/** Up to this length, a loop is faster than a call of `copy`. */
const LOOP_BYTES_MAX = 32;

const LF = 0x0a;

export const NONE = -1;

export class ReadCache {
  readonly records: RecordCache;
  readonly #ring: Buffer;
  /** Views of the ring's memory, for the entries' headers. */
  readonly #words: Uint32Array;
  readonly #times: Float64Array;
  readonly #index: Int32Array;
  readonly #buckets: number;
  readonly #name = Buffer.alloc(SHORT_KEY_BYTES_MAX);
  /** The number of the current pass around the ring, starting at 1, and the offset of the next entry. */
  #lap = 1;
  #end = 0;
  #usableBytes: number;
  /** The entries added since the ring was last full, and how many of them were for evicted keys still in the index. */
  #made = 0;
  #returned = 0;

  /**
   * `bytes` must be a power of two, and larger than the largest entry. The record cache gets three quarters as much.
   */
  constructor(bytes = scaledToMemory(RING_BYTES)) {
    this.records = new RecordCache(bytes / 2);
    this.#ring = Buffer.alloc(bytes);
    this.#usableBytes = Math.min(bytes, FIRST_BYTES);
    const { buffer, byteOffset } = this.#ring;
    this.#words = new Uint32Array(buffer, byteOffset, bytes / 4);
    this.#times = new Float64Array(buffer, byteOffset, bytes / 8);
    this.#buckets = bytes / BUCKET_PER_BYTES;
    this.#index = new Int32Array(this.#buckets * BUCKET_WORDS);
  }

  /** The entry of the key that is between these offsets, or NONE. It is valid until the next entry is made. */
  find(bytes: Buffer, from: number, to: number, database: number): number {
    const hash = hashOf(bytes, from, to, database);
    const place = this.#placeOf(hash, bytes, from, to);
    return place === NONE ? NONE : (this.#index[place + 2] as number); // Every place has four words.
  }

  /** Whether the entry was cached for this table, rather than for an earlier table or another partition. */
  isOf(entry: number, { cacheTag, partition }: Table): boolean {
    return this.#words[entry / 4] === cacheTag && this.#homeOf(entry) >>> 16 === partition;
  }

  slotOf(entry: number): Slot {
    return (this.#homeOf(entry) & 0xffff) as Slot; // `keep` wrote a slot here.
  }

  /** The value's expiry time, or 0 for none. */
  expiryOf(entry: number): number {
    return this.#times[entry / 8 + 2] as number; // In bounds: every entry has a header.
  }

  /** Copies the reply to `at`, and returns where it ends. */
  copyReply(entry: number, target: Buffer, at: number): number {
    const from = entry + HEAD_BYTES + this.#keyBytes(entry);
    const length = this.#replyBytes(entry);
    if (length > LOOP_BYTES_MAX) this.#ring.copy(target, at, from, from + length);
    // Both indexes are in bounds.
    else
      for (let index = 0; index < length; index += 1) target[at + index] = this.#ring[from + index] as number;
    return at + length;
  }

  /** Whether the entry says that there is no such key. Then it has no reply. */
  isAbsent(entry: number): boolean {
    return this.#replyBytes(entry) === 0;
  }

  /** A cached `lookup`. */
  read(store: OrderedStore, table: Table, name: Key): StoredValue | undefined {
    if (!isRemembered(name)) return this.records.read(store, table, name);
    // Do not cache a key that was just written: it is likely to be written again.
    const held = table.memtables.get(name);
    if (held !== undefined) return held.stored;
    const length = putText(this.#name, 0, nameOf(name));
    const entry = this.find(this.#name, 0, length, databaseOf(name));
    if (entry !== NONE && this.isOf(entry, table)) return this.#storedIn(entry);
    const stored = this.records.read(store, table, name);
    this.keep(table, name, stored);
    return stored;
  }

  /** Caches a result of `lookup`, and returns the entry. Returns NONE if the value is too large, or not a string. */
  keep({ cacheTag, partition }: Table, name: Key, stored: StoredValue | undefined): number {
    if (stored !== undefined && (stored.isCollection || stored.value.length > SHORT_STRING_BYTES_MAX))
      return NONE;
    const entry = this.#room();
    const from = entry + HEAD_BYTES;
    const keyEnd = putText(this.#ring, from, nameOf(name));
    const at = stored === undefined ? keyEnd : this.#writeReply(stored.value, keyEnd);
    this.#words.set([cacheTag, (partition << 16) | slotOf(name), keyEnd - from, at - keyEnd], entry / 4);
    this.#times[entry / 8 + 2] = stored?.expiresAt ?? NEVER;
    this.#end = Math.ceil(at / ALIGNMENT) * ALIGNMENT;
    this.#note(entry, from, keyEnd, databaseOf(name));
    return entry;
  }

  #writeReply(value: Buffer, from: number): number {
    const ring = this.#ring;
    return putText(ring, putBytes(ring, putText(ring, from, `$${value.length}\r\n`), value), '\r\n');
  }

  /** Invalidates a key that is about to change. */
  forget(name: Key): void {
    if (!isRemembered(name)) return;
    this.forgetAt(this.#name, 0, putText(this.#name, 0, nameOf(name)), databaseOf(name));
  }

  /** Like `forget`, for a key given as a byte range. */
  forgetAt(bytes: Buffer, from: number, to: number, database: number): void {
    if (this.#lap === 1 && this.#end === 0) return;
    if (to - from > SHORT_KEY_BYTES_MAX) return;
    const hash = hashOf(bytes, from, to, database);
    const bucket = this.#bucketOf(hash);
    // Also clear index slots of evicted entries, so that the next read of this key does not count towards `#returned`:
    // a larger ring would have missed, too.
    for (let place = bucket; place < bucket + BUCKET_WORDS; place += PLACE_WORDS)
      if (this.#index[place] === hash) this.#index[place + 1] = 0;
  }

  /** The offset for the next entry. Grows or wraps the ring unless an entry of any size fits. */
  #room(): number {
    if (this.#end + ENTRY_BYTES_MAX <= this.#usableBytes) return this.#end;
    const isTooSmall = this.#returned > RETURNED_SHARE_MAX * this.#made;
    this.#made = this.#returned = 0;
    if (isTooSmall && this.#usableBytes < this.#ring.length) this.#usableBytes *= 2;
    else {
      this.#end = 0;
      this.#lap += 1;
    }
    return this.#end;
  }

  /** Adds an entry to the index, replacing its key's previous entry or else the oldest in its bucket. */
  #note(entry: number, from: number, to: number, database: number): void {
    const index = this.#index;
    const hash = hashOf(this.#ring, from, to, database);
    let chosen = this.#placeOf(hash, this.#ring, from, to);
    if (chosen === NONE) {
      const bucket = this.#bucketOf(hash);
      chosen = bucket;
      let isBack = false;
      for (let place = bucket; place < bucket + BUCKET_WORDS; place += PLACE_WORDS) {
        isBack ||= index[place] === hash && index[place + 1] !== 0;
        if (this.#ageOf(place) > this.#ageOf(chosen)) chosen = place;
      }
      if (isBack) this.#returned += 1;
    }
    this.#made += 1;
    index[chosen] = hash;
    index[chosen + 1] = this.#lap;
    index[chosen + 2] = entry;
  }

  /** The number of bytes written to the ring since this place's entry. */
  #ageOf(place: number): number {
    const lap = this.#index[place + 1] ?? 0;
    const entry = this.#index[place + 2] ?? 0;
    return (this.#lap - lap) * this.#ring.length + this.#end - entry;
  }

  #placeOf(hash: number, bytes: Buffer, from: number, to: number): number {
    const index = this.#index;
    const bucket = this.#bucketOf(hash);
    for (let place = bucket; place < bucket + BUCKET_WORDS; place += PLACE_WORDS) {
      if (index[place] === hash && this.#isThere(place) && this.#hasKey(place, bytes, from, to)) return place;
    }
    return NONE;
  }

  /**
   * Whether the entry that the index refers to at `place` has not been overwritten: it was written in the current pass
   * around the ring, or in the previous pass at an offset that the current pass has not reached yet.
   */
  #isThere(place: number): boolean {
    const lap = this.#index[place + 1];
    if (lap === this.#lap) return true;
    return lap === this.#lap - 1 && lap > 0 && (this.#index[place + 2] as number) >= this.#end; // Index in bounds.
  }

  #hasKey(place: number, bytes: Buffer, from: number, to: number): boolean {
    const entry = this.#index[place + 2] as number; // Index in bounds.
    if (this.#keyBytes(entry) !== to - from) return false;
    const ring = this.#ring;
    const shift = entry + HEAD_BYTES - from;
    for (let at = from; at < to; at += 1) if (ring[at + shift] !== bytes[at]) return false;
    return true;
  }

  #storedIn(entry: number): StoredValue | undefined {
    if (this.isAbsent(entry)) return undefined;
    const ring = this.#ring;
    const start = entry + HEAD_BYTES + this.#keyBytes(entry);
    let from = start + 3;
    while (ring[from - 1] !== LF) from += 1;
    const value = copyOfPart(ring, from, start + this.#replyBytes(entry) - 2);
    return { value, isCollection: false, expiresAt: this.expiryOf(entry) };
  }

  #homeOf(entry: number): number {
    return this.#words[entry / 4 + 1] as number; // In bounds: every entry has a header.
  }

  #keyBytes(entry: number): number {
    return this.#words[entry / 4 + 2] as number; // In bounds.
  }

  #replyBytes(entry: number): number {
    return this.#words[entry / 4 + 3] as number; // In bounds.
  }

  #bucketOf(hash: number): number {
    return ((hash ^ (hash >>> 15)) & (this.#buckets - 1)) * BUCKET_WORDS;
  }
}

const isRemembered = (name: Key): boolean => !isHidden(name) && !isLongKey(name);

/**
 * One name never has the same hash in two databases, because multiplying by an odd number maps 32-bit numbers one to
 * one. So an equal hash and an equal name prove the database, and entries need not store it.
 */
const hashOf = (bytes: Buffer, from: number, to: number, database: number): number =>
  fnv1aOfBytes(bytes, from, to) ^ Math.imul(database, 0x5bd1_e995);
