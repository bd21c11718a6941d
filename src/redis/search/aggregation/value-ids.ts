/**
 * Assigns ids to distinct values, from 0, in order of first appearance. A `Map` is fastest, but it is slow for long
 * strings, and blocks the thread when it rehashes many entries. So the `Map` holds a limited number of short values,
 * and a `Dictionary` holds the rest.
 */
import { type Pacer, OPERATION_BYTES } from '../expressions/pacer.ts';
import { isArray, singleOf, type Value, weightOf } from '../expressions/value.ts';
import type { MemoryAccount } from '../../../common/memory/account.ts';
import { Column } from '../structures/column.ts';
import { Dictionary } from '../structures/dictionary.ts';
import type { Resources } from './stage.ts';

const MAP_SIZE_MAX = 1 << 17;
const MAPPED_WEIGHT_MAX = 1024;
const ENTRY_BYTES = 64;
const EMPTY_DICTIONARY_BYTES = 2048;

/** The cost of a dictionary lookup, in the unit of the query's pacer (bytes processed). */
const SEARCH_BYTES = 32 * OPERATION_BYTES;

/** `idOfPair` loses no precision while both ids are below this limit. */
const PAIRED_MAX = 2 ** 25;

export class ValueIds {
  size = 0;
  readonly #memory: MemoryAccount;
  readonly #pacer: Pacer;
  readonly #map = new Map<Value, number>();
  #rest: { readonly texts: Dictionary; readonly ids: Column<Uint32Array> } | undefined;

  constructor({ memory, pacer }: Resources) {
    this.#memory = memory;
    this.#pacer = pacer;
  }

  idOf(value: Value): number {
    const single = singleOf(value);
    const weight = weightOf(single);
    this.#pacer.spend(weight);
    if (weight > MAPPED_WEIGHT_MAX || isArray(single)) return this.#search(single);
    const known = this.#map.get(single);
    if (known !== undefined) return known;
    if (this.#map.size === MAP_SIZE_MAX) return this.#search(single);
    this.#memory.take(ENTRY_BYTES + weight);
    this.#map.set(single, this.size);
    return this.size++;
  }

  /**
   * The id of a pair of ids. Cantor's pairing function turns two small ids into one small integer, the fastest kind of
   * `Map` key.
   */
  idOfPair(a: number, b: number): number {
    return this.idOf(a < PAIRED_MAX && b < PAIRED_MAX ? ((a + b) * (a + b + 1)) / 2 + b : [a, b]);
  }

  #search(value: Value): number {
    const memory = this.#memory;
    this.#pacer.spend(SEARCH_BYTES);
    if (this.#rest === undefined) memory.take(EMPTY_DICTIONARY_BYTES);
    const { texts, ids } = (this.#rest ??= {
      texts: new Dictionary(memory),
      ids: new Column<Uint32Array>(Uint32Array, memory),
    });
    const place = texts.add(identityOf(value));
    if (place === ids.length) ids.push(this.size++);
    return ids.at(place);
  }
}

/** Serializes a value, so that two values give the same string only if they are equal. */
function identityOf(value: Value): string {
  const single = singleOf(value);
  if (typeof single === 'string') return `${single.length}:${single}`;
  if (typeof single === 'number') return `${single};`;
  return isArray(single) ? `[${single.map(identityOf).join('')}]` : '_';
}
