/**
 * A hash table, with linear probing, from keys to a time and a counter of one byte. It allocates only when it grows.
 *
 *     a slot:   i32 hash (0: empty) │ i24 second hash │ u8 counter │ f64 time
 *
 * A key is identified only by 56 bits of hashes, so that its length costs nothing. A write takes two calls,
 * which hash the key once: `select` finds the key's slot and remembers its hashes, and `putSelected` stores them.
 *
 * Invariant: no key that was dropped for lack of room has a later time than `droppedAt`.
 */
import { type Key, prefixCodeOf } from '../../common/ids.ts';
import { noteProgress } from '../../common/progress.ts';
import { finalise } from '../../common/util/hash.ts';
import type { Part } from '../../common/util/short-copy.ts';

export const ABSENT = -1;

const SLOT_BYTES = 16;
const SLOTS_MIN = 64;
const LOAD_MAX = 0.75;
const COUNTER = 0xff;

/** A full table samples this many keys, and drops the oldest. */
const CANDIDATES = 16;

/** The batch size of `putLater`. Slots are seldom in the processor's cache, and it can fetch several at once. */
const BATCH_MAX = 32;

const FNV_PRIME = 0x0100_0193;
const OTHER_PRIME = 0x5bd1_e995;

export class UseTable {
  droppedAt = -Infinity;
  #words = new Int32Array(4 * SLOTS_MIN);
  /** A second view of the memory of `#words`. */
  #times = new Float64Array(this.#words.buffer);
  #mask = SLOTS_MIN - 1;
  #size = 0;
  /** The two hashes of the selected key. */
  #hash = 1;
  #check = 0;
  /** For each `putLater` that waits: its two hashes, its time and its counter. */
  readonly #batch = new Float64Array(4 * BATCH_MAX);
  #waiting = 0;
  readonly #seed: number;
  readonly #mayGrow: (bytes: number) => boolean;

  /**
   * Clients must not know `seed`, or they could choose colliding keys. `mayGrow` says whether the table may grow by
   * `bytes`.
   */
  constructor(seed: number, mayGrow: (bytes: number) => boolean) {
    this.#seed = seed | 0;
    this.#mayGrow = mayGrow;
  }

  get bytes(): number {
    return (this.#mask + 1) * SLOT_BYTES;
  }

  /** Selects a key, and returns its slot or `ABSENT`. */
  select(key: Key): number {
    this.#putWaiting();
    let first = this.#seed;
    let second = ~first;
    for (let at = 0; at < key.length; at += 1) {
      const unit = key.charCodeAt(at);
      first = Math.imul(first ^ unit, FNV_PRIME);
      second = Math.imul(second ^ (second >>> 15) ^ unit, OTHER_PRIME);
    }
    this.#selectHashes(first, second);
    return this.#find();
  }

  /** Like `select`, for a key whose name is given as a byte range. */
  selectBytes(name: Part, database: number): number {
    this.#putWaiting();
    this.#hashBytes(name, database);
    return this.#find();
  }

  /** Stores a key's time and counter in a batch, by the next look-up at the latest. */
  putLater(name: Part, database: number, time: number, counter: number): void {
    this.#hashBytes(name, database);
    const at = 4 * this.#waiting;
    this.#batch[at] = this.#hash;
    this.#batch[at + 1] = this.#check;
    this.#batch[at + 2] = time;
    this.#batch[at + 3] = counter;
    if ((this.#waiting += 1) === BATCH_MAX) this.#putWaiting();
  }

  timeAt(slot: number): number {
    return this.#times[2 * slot + 1] ?? 0;
  }

  counterAt(slot: number): number {
    return (this.#words[4 * slot + 1] ?? 0) & COUNTER;
  }

  /** Stores the time and counter of the selected key. `found` is the result of `select`. */
  putSelected(found: number, time: number, counter: number): void {
    const slot = found === ABSENT ? this.#newSlot() : found;
    this.#words[4 * slot] = this.#hash;
    this.#words[4 * slot + 1] = this.#check | counter;
    this.#times[2 * slot + 1] = time;
  }

  /** Empties a slot, and shifts back the following keys that probing would otherwise miss. */
  remove(slot: number): void {
    const mask = this.#mask;
    let hole = slot;
    for (let next = (hole + 1) & mask; this.#hashAt(next) !== 0; next = (next + 1) & mask) {
      if (((next - this.#hashAt(next)) & mask) < ((next - hole) & mask)) continue;
      this.#copy(this.#words, next, hole);
      hole = next;
    }
    this.#words[4 * hole] = 0;
    this.#size -= 1;
  }

  #putWaiting(): void {
    const batch = this.#batch;
    const end = 4 * this.#waiting;
    // Prefetch the slots. No read depends on another, so they overlap.
    for (let at = 0; at < end; at += 4) this.#check ^= this.#hashAt((batch[at] ?? 0) & this.#mask);
    for (let at = 0; at < end; at += 4) {
      this.#hash = (batch[at] ?? 0) | 0;
      this.#check = (batch[at + 1] ?? 0) | 0;
      this.putSelected(this.#find(), batch[at + 2] ?? 0, batch[at + 3] ?? 0);
    }
    this.#waiting = 0;
  }

  /** Selects a key by its bytes, without looking it up. */
  #hashBytes({ bytes, from, to }: Part, database: number): void {
    let first = this.#seed;
    let second = ~first;
    if (database !== 0) {
      first = Math.imul(first ^ prefixCodeOf(database), FNV_PRIME);
      second = Math.imul(second ^ (second >>> 15) ^ prefixCodeOf(database), OTHER_PRIME);
    }
    for (let at = from; at < to; at += 1) {
      const unit = bytes[at] ?? 0;
      first = Math.imul(first ^ unit, FNV_PRIME);
      second = Math.imul(second ^ (second >>> 15) ^ unit, OTHER_PRIME);
    }
    this.#selectHashes(first, second);
  }

  #selectHashes(first: number, second: number): void {
    this.#hash = finalise(first) | 0 || 1;
    this.#check = finalise(second) & ~COUNTER;
  }

  #find(): number {
    const hash = this.#hash;
    const check = this.#check;
    for (let slot = hash & this.#mask; ; slot = (slot + 1) & this.#mask) {
      const there = this.#hashAt(slot);
      if (there === 0) return ABSENT;
      if (there === hash && ((this.#words[4 * slot + 1] ?? 0) & ~COUNTER) === check) return slot;
    }
  }

  #hashAt(slot: number): number {
    return this.#words[4 * slot] ?? 0;
  }

  #newSlot(): number {
    if (this.#size >= LOAD_MAX * (this.#mask + 1)) {
      if (this.#mayGrow(this.bytes)) this.#grow();
      else this.#dropOne();
    }
    this.#size += 1;
    return this.#emptyFrom(this.#hash);
  }

  #emptyFrom(hash: number): number {
    let slot = hash & this.#mask;
    while (this.#hashAt(slot) !== 0) slot = (slot + 1) & this.#mask;
    return slot;
  }

  #grow(): void {
    const before = this.#words;
    this.#words = new Int32Array(2 * before.length);
    this.#times = new Float64Array(this.#words.buffer);
    this.#mask = 2 * this.#mask + 1;
    for (let slot = 0; 4 * slot < before.length; slot += 1) {
      noteProgress();
      const hash = before[4 * slot] ?? 0;
      if (hash !== 0) this.#copy(before, slot, this.#emptyFrom(hash));
    }
  }

  #copy(words: Int32Array, from: number, to: number): void {
    for (let word = 0; word < 4; word += 1) this.#words[4 * to + word] = words[4 * from + word] ?? 0;
  }

  #dropOne(): void {
    let oldest = ABSENT;
    for (let slot = this.#hash & this.#mask, left = CANDIDATES; left > 0; slot = (slot + 1) & this.#mask) {
      if (this.#hashAt(slot) === 0) continue;
      if (oldest === ABSENT || this.timeAt(slot) < this.timeAt(oldest)) oldest = slot;
      left -= 1;
    }
    this.droppedAt = Math.max(this.droppedAt, this.timeAt(oldest));
    this.remove(oldest);
  }
}
