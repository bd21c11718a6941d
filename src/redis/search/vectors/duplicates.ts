/**
 * Keeps near-duplicates out of a graph. Vectors with nearly the same codes would only link to each other there, and most
 * of them could never be reached. So the graph gets one *original*, and a query that finds it also takes its duplicates.
 */
import { seek } from '../structures/doc-id-lists.ts';
import type { GridEncoder, IdRange } from './grid.ts';
import { ALIGNMENT } from './loops.ts';

/** Pairs of vector ids, in the order of the originals. */
export interface Duplicates {
  readonly originals: Uint32Array;
  readonly ids: Uint32Array;
}

export const duplicatesOf = ({ originals, ids }: Duplicates, original: number): Uint32Array =>
  ids.subarray(seek(originals, original, 0), seek(originals, original + 1, 0));

/** Candidates are found by their first codes, without these low bits. Near-duplicates mostly agree in the rest. */
const IGNORED_BITS = 5;

/** The greatest squared distance of duplicates, for each element. Rounding alone causes a third of it. */
const SQUARE_MAX = 0.5;

function hashOf(codes: Int8Array): number {
  let hash = 0;
  for (let at = 0; at < ALIGNMENT; at += 1)
    hash = Math.imul(hash ^ (((codes[at] ?? 0) + 16) >> IGNORED_BITS), 0x9e3779b1) ^ (hash >>> 15);
  return hash >> 2;
}

export class DuplicateFinder {
  readonly #encoder: GridEncoder;
  readonly #range: IdRange;
  /** By hash, the last original. */
  readonly #originals = new Map<number, number>();
  /** For each vector of the range, its original + 1 if it is a duplicate. */
  readonly #originalOf: Uint32Array;
  readonly #codes: Int8Array;

  /** `known` are the duplicates of the graph that is being extended. */
  constructor(encoder: GridEncoder, range: IdRange, known: Duplicates | undefined) {
    this.#encoder = encoder;
    this.#range = range;
    this.#originalOf = new Uint32Array(range.to - range.from);
    this.#codes = new Int8Array(encoder.width);
    known?.ids.forEach((id, at) => (this.#originalOf[id - range.from] = (known.originals[at] ?? 0) + 1));
  }

  /** Notes a vector of the graph that is being extended. */
  recall(id: number): void {
    const start = this.#codes.subarray(0, ALIGNMENT);
    if (this.#originalOf[id - this.#range.from] !== 0) return;
    this.#encoder.encode(id, start);
    this.#originals.set(hashOf(start), id);
  }

  /** Notes a new vector, and returns whether it is an original. */
  add(id: number, codes: Int8Array): boolean {
    const hash = hashOf(codes);
    const original = this.#originals.get(hash);
    const isDuplicate = original !== undefined && this.#isNear(original, codes);
    if (isDuplicate) this.#originalOf[id - this.#range.from] = original + 1;
    else this.#originals.set(hash, id);
    return !isDuplicate;
  }

  finish(): Duplicates {
    const { from, to } = this.#range;
    const pairs: number[] = [];
    this.#originalOf.forEach((original, at) => original > 0 && pairs.push((original - 1) * (to - from) + at));
    const sorted = Float64Array.from(pairs).sort();
    return {
      originals: new Uint32Array(sorted.map((pair) => pair / (to - from))),
      ids: new Uint32Array(sorted.map((pair) => from + (pair % (to - from)))),
    };
  }

  #isNear(original: number, codes: Int8Array): boolean {
    const known = this.#codes;
    // An outlier is in no graph, so nothing would lead to its duplicates.
    if (!this.#encoder.encode(original, known)) return false;
    let square = 0;
    for (let at = 0; at < codes.length; at += 1) square += ((known[at] ?? 0) - (codes[at] ?? 0)) ** 2;
    return square <= SQUARE_MAX * codes.length;
  }
}
