/**
 * An in-memory index of the tables' keys. For each key it stores a 96-bit hash, and the *head* of the value: its first
 * four bytes, which are the record's checksum. Reads from LMDB are checked against the index, so a damaged page can
 * neither hide a key nor resurrect one (I13). The background scrub would be too late: a write based on the wrong read
 * could already have spread to healthy replicas.
 *
 *      slot   │ hash │ hash │ hash, never 0 │ head of the value │        open addressing, with linear probing
 *
 * The hash is multilinear with random factors, so clients cannot make keys collide. The slots are divided into shards that
 * grow one by one, each in about a millisecond.
 */
import { STORE_KEY_BYTES_MAX } from '../../common/store/ordered-store.ts';

const LANES = 3;
const WORDS = 4;
const SLOT_BYTES = 4 * WORDS;
const SHARD_BITS = 8;
const SLOTS_MIN = 16;
const LOAD_MAX = 0.75;

/** The number of random bytes needed to seed the hash function. */
export const FACTOR_BYTES = 4 * LANES * STORE_KEY_BYTES_MAX;

interface Shard {
  slots: Int32Array;
  count: number;
}

/** The contents of an index as plain data, so that another thread can build them. */
export type Shards = (Shard | undefined)[];

/** The key between two positions in `bytes`, and the head of its value, which is undefined for a deleted key. */
interface KeyHead {
  readonly bytes: Buffer;
  readonly from: number;
  readonly to: number;
  readonly head: number | undefined;
}

/** How many bytes of each value the index keeps. */
export const HEAD_BYTES = 4;

/** The head of the value between `from` and `to`, as an integer. */
export function headOf(bytes: Buffer, from = 0, to = bytes.length): number {
  if (to - from >= HEAD_BYTES) return bytes.readInt32LE(from);
  return to === from ? 0 : bytes.readIntLE(from, to - from);
}

export class KeyIndex {
  readonly #factors: Int32Array;
  readonly #bytesMax: number;
  #shards: Shards | undefined;
  #bytes = SLOT_BYTES * SLOTS_MIN * 2 ** SHARD_BITS;
  /** The hash of the key that was last looked for. */
  readonly #hash = new Int32Array(LANES);

  /**
   * `random` has `FACTOR_BYTES` random bytes. An index that would outgrow `bytesMax` is dropped. `shards` must come
   * from an index with the same `random`.
   */
  constructor(random: Buffer, bytesMax: number, shards: Shards = []) {
    this.#factors = Int32Array.from({ length: FACTOR_BYTES / 4 }, (_, index) =>
      random.readInt32LE(4 * index),
    );
    this.#bytesMax = bytesMax;
    this.#shards = shards;
    for (const shard of shards)
      this.#bytes += shard === undefined ? 0 : shard.slots.byteLength - SLOT_BYTES * SLOTS_MIN;
    if (this.#bytes > bytesMax) this.drop();
  }

  get shards(): Shards | undefined {
    return this.#shards;
  }

  /** A dropped index knows no keys, and agrees with every read. */
  get isDropped(): boolean {
    return this.#shards === undefined;
  }

  drop(): void {
    this.#shards = undefined;
  }

  /** Whether the result of a read matches the index. `value` is undefined if the read has found nothing. */
  agrees(key: Buffer, value: Buffer | undefined): boolean {
    return this.agreesAt(key, value && headOf(value), 0, key.length);
  }

  /** Like `agrees`, for the key between `from` and `to`, and the head of its value. */
  agreesAt(bytes: Buffer, head: number | undefined, from: number, to: number): boolean {
    if (this.#shards === undefined) return true;
    const { slots } = this.#shardOf(bytes, from, to);
    const at = this.#placeIn(slots);
    return slots[at + 2] === 0 ? head === undefined : slots[at + 3] === head;
  }

  note({ bytes, head, from, to }: KeyHead): void {
    if (head === undefined) this.delete(bytes, from, to);
    else this.set(bytes, head, from, to);
  }

  /** Adds or updates the key between `from` and `to`. */
  set(bytes: Buffer, head: number, from = 0, to = bytes.length): void {
    if (this.#shards === undefined) return;
    const shard = this.#shardOf(bytes, from, to);
    const { slots } = shard;
    const at = this.#placeIn(slots);
    slots[at + 3] = head;
    if (slots[at + 2] !== 0) return;
    for (let lane = 0; lane < LANES; lane += 1) slots[at + lane] = this.#hash[lane] ?? 0;
    shard.count += 1;
    if (shard.count > (LOAD_MAX * slots.length) / WORDS) this.#grow(shard);
  }

  delete(bytes: Buffer, from = 0, to = bytes.length): void {
    if (this.#shards === undefined) return;
    const shard = this.#shardOf(bytes, from, to);
    const { slots } = shard;
    const mask = slots.length - 1;
    let gap = this.#placeIn(slots);
    if (slots[gap + 2] === 0) return;
    shard.count -= 1;
    // Later entries move into the gap if their probe sequence passes it.
    for (let at = (gap + WORDS) & mask; slots[at + 2] !== 0; at = (at + WORDS) & mask) {
      if (((at - homeOf(slots[at] ?? 0, mask)) & mask) < ((at - gap) & mask)) continue;
      copySlot(slots, at, slots, gap);
      gap = at;
    }
    slots[gap + 2] = 0;
  }

  #shardOf(bytes: Buffer, from: number, to: number): Shard {
    const factors = this.#factors;
    let a = 0;
    let b = 0;
    let c = 0;
    for (let at = from, factor = 0; at < to; at += 1, factor += LANES) {
      // Add 1, so that trailing zero bytes change the hash, too.
      const byte = (bytes[at] ?? 0) + 1;
      a = (a + Math.imul(byte, factors[factor] ?? 0)) | 0;
      b = (b + Math.imul(byte, factors[factor + 1] ?? 0)) | 0;
      c = (c + Math.imul(byte, factors[factor + 2] ?? 0)) | 0;
    }
    this.#hash[0] = mixed(a);
    this.#hash[1] = b;
    this.#hash[2] = c || 1;
    const shards = this.#shards ?? [];
    return (shards[mixed(b) >>> (32 - SHARD_BITS)] ??= {
      slots: new Int32Array(SLOTS_MIN * WORDS),
      count: 0,
    });
  }

  /** Where the key is, or the empty slot where it would be. */
  #placeIn(slots: Int32Array): number {
    const hash = this.#hash;
    const mask = slots.length - 1;
    let at = homeOf(hash[0] ?? 0, mask);
    while (
      slots[at + 2] !== 0 &&
      (slots[at] !== hash[0] || slots[at + 1] !== hash[1] || slots[at + 2] !== hash[2])
    )
      at = (at + WORDS) & mask;
    return at;
  }

  #grow(shard: Shard): void {
    const { slots: old } = shard;
    this.#bytes += (old.length / WORDS) * SLOT_BYTES;
    if (this.#bytes > this.#bytesMax) return this.drop();
    const slots = new Int32Array(2 * old.length);
    const mask = slots.length - 1;
    for (let from = 0; from < old.length; from += WORDS) {
      if (old[from + 2] === 0) continue;
      let at = homeOf(old[from] ?? 0, mask);
      while (slots[at + 2] !== 0) at = (at + WORDS) & mask;
      copySlot(old, from, slots, at);
    }
    shard.slots = slots;
  }
}

const homeOf = (hash: number, mask: number): number => Math.imul(hash, WORDS) & mask;

function copySlot(source: Int32Array, from: number, target: Int32Array, to: number): void {
  for (let word = 0; word < WORDS; word += 1) target[to + word] = source[from + word] ?? 0;
}

/** The finalizer of MurmurHash3. Without it, sequential keys would cluster. */
function mixed(hash: number): number {
  const once = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  const twice = Math.imul(once ^ (once >>> 13), 0xc2b2ae35);
  return twice ^ (twice >>> 16);
}
