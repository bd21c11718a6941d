/**
 * A map by keys that stays fast when they are long.
 *
 * V8 hashes a string of more than 16,383 characters by its length alone (`String::kMaxHashCalcLength`). So a `Map` compares such a
 * key with all others of its length, to the first difference. Here it is found by its checksum, and an object stands for it.
 */
import { checksum } from './checksum.ts';
import type { Key } from '../ids.ts';

const HASHED_LENGTH_MAX = 16_383;

interface Long {
  readonly key: Key;
}

const checksumOf = (key: Key): number => checksum(Buffer.from(key, 'latin1'));

/** It keeps the order in which keys were added, and may be changed during an iteration, like a `Map`. */
export class KeyMap<Value> {
  readonly #values = new Map<Key | Long, Value>();
  /** By checksum. */
  #long: Map<number, readonly Long[]> | undefined;

  /** In place of a `Set`. */
  static of(keys: readonly Key[]): KeyMap<true> {
    const map = new KeyMap<true>();
    for (const key of keys) map.set(key, true);
    return map;
  }

  get size(): number {
    return this.#values.size;
  }

  get(key: Key): Value | undefined {
    return this.#values.get(this.#known(key));
  }

  has(key: Key): boolean {
    return this.#values.has(this.#known(key));
  }

  set(key: Key, value: Value): void {
    this.#values.set(key.length > HASHED_LENGTH_MAX ? this.#entered(key) : key, value);
  }

  /** Returns whether the key was there. */
  delete(key: Key): boolean {
    const known = this.#known(key);
    if (typeof known !== 'string') this.#remove(known);
    return this.#values.delete(known);
  }

  values(): IterableIterator<Value> {
    return this.#values.values();
  }

  *keys(): IterableIterator<Key> {
    for (const [key] of this) yield key;
  }

  *[Symbol.iterator](): IterableIterator<readonly [Key, Value]> {
    for (const [known, value] of this.#values) yield [typeof known === 'string' ? known : known.key, value];
  }

  /** What stands for the key. A long one that is not there stands for itself, and is not found. */
  #known(key: Key): Key | Long {
    if (key.length <= HASHED_LENGTH_MAX) return key;
    return this.#long?.get(checksumOf(key))?.find((long) => long.key === key) ?? key;
  }

  #entered(key: Key): Long {
    const sum = checksumOf(key);
    const alike = this.#long?.get(sum) ?? [];
    const found = alike.find((long) => long.key === key);
    if (found !== undefined) return found;
    const long = { key };
    (this.#long ??= new Map()).set(sum, [...alike, long]);
    return long;
  }

  #remove(long: Long): void {
    const sum = checksumOf(long.key);
    const others = this.#long?.get(sum)?.filter((one) => one !== long) ?? [];
    if (others.length > 0) this.#long?.set(sum, others);
    else this.#long?.delete(sum);
  }
}
