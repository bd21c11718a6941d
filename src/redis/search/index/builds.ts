/**
 * Assigns the unbuilt indexes to table scans (passes). All indexes that wait share the next pass. It begins when the
 * running ones have ended or proved long, so that a small index does not wait for the end of a large one's build.
 */
import type { Key } from '../../../common/ids.ts';
import type { Entry } from '../../keyspace/entry.ts';
import { Pass } from './pass.ts';
import type { SearchIndex } from './search-index.ts';

/** Each pass reads the whole table, and slows down the others. */
const PASSES_MAX = 4;

export class Builds {
  readonly #scan: () => Iterable<readonly [Key, Entry]>;
  readonly #waiting = new Set<SearchIndex>();
  /** Oldest first. Each fills at least one index. */
  #passes: readonly Pass[] = [];
  #turns = 0;

  constructor(scan: () => Iterable<readonly [Key, Entry]>) {
    this.#scan = scan;
  }

  get isEmpty(): boolean {
    return this.#waiting.size === 0 && this.#passes.length === 0;
  }

  has(index: SearchIndex): boolean {
    return this.#waiting.has(index) || this.passOf(index) !== undefined;
  }

  add(index: SearchIndex): void {
    this.delete(index);
    this.#waiting.add(index);
  }

  delete(index: SearchIndex): void {
    this.#waiting.delete(index);
    this.passOf(index)?.filling.delete(index);
    this.#passes = this.#passes.filter(({ filling }) => filling.size > 0);
  }

  passOf(index: SearchIndex): Pass | undefined {
    return this.#passes.find(({ filling }) => filling.has(index));
  }

  /** The pass to work on: that of the index if it has one, or else the one whose turn it is. */
  nextPass(index?: SearchIndex): Pass | undefined {
    const passes = this.#passes;
    if (this.#waiting.size > 0 && passes.length < PASSES_MAX && passes.every(({ isLong }) => isLong)) {
      this.#passes = [...passes, new Pass(this.#scan(), this.#waiting)];
      this.#waiting.clear();
    }
    return (index && this.passOf(index)) ?? this.#passes[this.#turns % this.#passes.length];
  }

  endTurn(): void {
    this.#turns += 1;
  }

  /** Moves a pass to its next key. A scan that throws would appear finished afterwards, so its indexes wait again. */
  advance(pass: Pass): Key | undefined {
    try {
      return pass.advance();
    } catch (error) {
      for (const index of pass.filling) this.add(index);
      throw error;
    }
  }
}
