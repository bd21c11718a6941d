/**
 * Models where Lua 5.1 would keep the keys of a table (its `ltable.c`), so that `#t` gives the same result. It stores
 * no values.
 *
 * If a table has gaps, `#t` depends on the size of its array part. Lua chooses that size when a new key finds no free
 * node in the hash part: the largest power of two of which more than half is used. A key that is set to nil keeps its
 * node, until another key with the same main position takes it. So the model tracks every node.
 *
 * Lua hashes table and function keys by their addresses, which the model cannot reproduce. With such keys, the array
 * size is plausible, but may differ from a given Lua run.
 */
import type { Meter } from '../../common/memory/meter.ts';
import { finalise } from '../../common/util/hash.ts';

/** The array part has at most 2^BITS_MAX slots. */
const BITS_MAX = 26;

const NO_NODE = -1;

/** Examining this many nodes or array slots costs one step of the script's meter. */
const LOOKS_A_STEP = 4;

/** ceil(log2(count)) */
const bitsOf = (count: number): number => 32 - Math.clz32(count - 1);

/** The size of an array or hash part that has grown to hold `count` keys. */
export const grownSizeOf = (count: number): number => (count === 0 ? 0 : 1 << bitsOf(count));

/** The size that a table constructor with `count` entries requests: Lua rounds it up to four significant bits. */
export function announcedSizeOf(count: number): number {
  let rest = count;
  let shift = 0;
  while (rest >= 16) {
    rest = (rest + 1) >> 1;
    shift = shift + 1;
  }
  return rest << shift;
}

/** A positive integer. The type is branded, so that a key for which `isIndex` is false can still be a `number`. */
type Index = number & { readonly isIndex: true };

export const isIndex = (key: unknown, max: number): key is Index =>
  typeof key === 'number' && key >= 1 && key <= max && Number.isInteger(key);

/** Computes `#t` for a table with gaps, by Lua's binary search. `has` returns whether a key has a non-nil value. */
export function borderOf(arraySize: number, has: (key: number) => boolean): number {
  let there = 0;
  let gone = arraySize;
  if (arraySize === 0 || has(arraySize)) {
    for ([there, gone] = [arraySize, arraySize + 1]; has(gone);) {
      there = gone;
      gone = gone * 2;
      if (gone >= 2 ** 31) return firstBorderOf(has);
    }
  }
  while (gone - there > 1) {
    const middle = Math.floor((there + gone) / 2);
    if (has(middle)) there = middle;
    else gone = middle;
  }
  return there;
}

function firstBorderOf(has: (key: number) => boolean): number {
  let there = 0;
  while (has(there + 1)) there += 1;
  return there;
}

const double = new Float64Array(1);
const halves = new Uint32Array(double.buffer);

function hashOfNumber(value: number): number {
  double[0] = value === 0 ? 0 : value;
  return ((halves[0] ?? 0) + (halves[1] ?? 0)) >>> 0;
}

/**
 * At most this many evenly spaced bytes of a string are hashed. Longer keys therefore hash differently than in Lua, and
 * the array size is then plausible, but may differ from Lua's.
 */
const HASHED_BYTES_MAX = 256;

const rotated = (bits: number, by: number): number => (bits << by) | (bits >>> (32 - by));

const scrambled = (block: number): number => Math.imul(rotated(Math.imul(block, 0xcc9e2d51), 15), 0x1b873593);

/** Murmur3 with the length as its seed, which is what Valkey's Lua uses. */
function hashOfText(text: string): number {
  const stride = Math.ceil(text.length / HASHED_BYTES_MAX);
  let hash = text.length;
  let block = 0;
  for (let count = 0; count * stride < text.length; count += 1) {
    block |= text.charCodeAt(count * stride) << (8 * (count % 4));
    if (count % 4 < 3) continue;
    hash = (Math.imul(rotated(hash ^ scrambled(block), 13), 5) + 0xe6546b64) | 0;
    block = 0;
  }
  return finalise(hash ^ scrambled(block) ^ text.length);
}

export class TableLayout {
  arraySize: number;
  readonly #has: (key: unknown) => boolean;
  /** For each hash node: its key (undefined if the node was never used), and the next node in its collision chain. */
  #keys: unknown[] = [];
  #next: number[] = [];
  /** All free nodes are below this index. */
  #free = 0;
  /** Whether any key has been set to nil since the last rehash. */
  #hasNil = false;
  /** Made-up addresses, which must not keep a removed key alive. */
  #addresses: WeakMap<object, number> | undefined;
  #addressCount = 0;

  constructor(arraySize: number, hashSize: number, has: (key: unknown) => boolean) {
    this.arraySize = arraySize;
    this.#has = has;
    this.#clear(hashSize);
  }

  /** Must be called before any assignment, even of nil, to a key that has no value. */
  add(key: unknown, meter: Meter): void {
    if (isIndex(key, this.arraySize) || this.#hasNode(key, meter)) return;
    while (!isIndex(key, this.arraySize) && !this.#place(key, meter)) this.#rehash(key, meter);
  }

  /** The key of each node. It may have been removed from the table. */
  get keys(): readonly unknown[] {
    return this.#keys;
  }

  /** Must be called after a key has been assigned nil. */
  noteNil(): void {
    this.#hasNil = true;
  }

  #isUsed(key: unknown): boolean {
    return key !== undefined && (!this.#hasNil || this.#has(key));
  }

  #clear(size: number): void {
    this.#hasNil = false;
    this.#keys = new Array<unknown>(size).fill(undefined);
    this.#next = new Array<number>(size).fill(NO_NODE);
    this.#free = size;
  }

  #mainPositionOf(key: unknown): number {
    const mask = this.#keys.length - 1;
    if (typeof key === 'number') return hashOfNumber(key) % (mask | 1);
    if (typeof key === 'string') return hashOfText(key) & mask;
    if (typeof key === 'boolean') return Number(key) & mask;
    const object = key as object; // Every other key of Lua is an object.
    const addresses = (this.#addresses ??= new WeakMap<object, number>());
    const address = addresses.get(object) ?? (this.#addressCount += 1) - 1;
    addresses.set(object, address);
    return address & mask;
  }

  #after(node: number, meter: Meter): number {
    meter.spend(1 / LOOKS_A_STEP);
    return this.#next[node] ?? NO_NODE;
  }

  #hasNode(key: unknown, meter: Meter): boolean {
    if (this.#keys.length === 0) return false;
    for (let node = this.#mainPositionOf(key); node !== NO_NODE; node = this.#after(node, meter))
      if (this.#keys[node] === key) return true;
    return false;
  }

  /** Inserts a key into the hash part. Returns false if no node is free. */
  #place(key: unknown, meter: Meter): boolean {
    const keys = this.#keys;
    const next = this.#next;
    if (keys.length === 0) return false;
    const main = this.#mainPositionOf(key);
    const other = keys[main];
    if (!this.#isUsed(other)) {
      keys[main] = key;
      return true;
    }
    while (this.#free > 0 && keys[this.#free - 1] !== undefined) this.#free -= 1;
    if (this.#free === 0) return false;
    const free = this.#free - 1;
    let before = this.#mainPositionOf(other);
    next[free] = this.#after(main, meter);
    if (before === main) {
      keys[free] = key;
      next[main] = free;
      return true;
    }
    // The colliding key is not in its own main position, so move it to the free node.
    while (next[before] !== main) before = this.#after(before, meter);
    next[before] = free;
    keys[free] = other;
    keys[main] = key;
    next[main] = NO_NODE;
    return true;
  }

  /** Chooses new sizes for both parts, to hold the keys that have a value and the key `added`. */
  #rehash(added: unknown, meter: Meter): void {
    // Integer keys are counted in buckets, by the smallest power of two that is not below them.
    const counts = new Array<number>(BITS_MAX + 1).fill(0);
    let total = 0;
    const count = (key: unknown): void => {
      total += 1;
      if (isIndex(key, 1 << BITS_MAX)) counts[bitsOf(key)] = (counts[bitsOf(key)] ?? 0) + 1;
    };
    const isThere = (key: unknown): boolean => {
      meter.spend(1 / LOOKS_A_STEP);
      return this.#has(key);
    };
    const hashed = this.#keys.filter((key) => {
      meter.spend(1 / LOOKS_A_STEP);
      return this.#isUsed(key);
    });
    const before = this.arraySize;
    for (let key = 1; key <= before; key += 1) if (isThere(key)) count(key);
    hashed.forEach(count);
    count(added);

    const { size, used } = arrayPartOf(counts);
    const moved: unknown[] = [];
    for (let key = size + 1; key <= before; key += 1) if (isThere(key)) moved.push(key);
    this.arraySize = size;
    this.#clear(grownSizeOf(total - used));
    for (const key of moved.concat(hashed.reverse())) {
      meter.spend(1);
      if (!isIndex(key, size)) this.#place(key, meter);
    }
  }
}

function arrayPartOf(counts: readonly number[]): { readonly size: number; readonly used: number } {
  let size = 0;
  let used = 0;
  let below = 0;
  for (const [bits, count] of counts.entries()) {
    below += count;
    if (count > 0 && below > (1 << bits) >> 1) {
      size = 1 << bits;
      used = below;
    }
  }
  return { size, used };
}
