/**
 * The SORTBY step of FT.AGGREGATE. Whenever the sorter has buffered about twice the requested number of results, it
 * sorts them and drops the worse half.
 */
import { noteWork } from '../../../common/memory/drawing.ts';
import { invariant } from '../../../common/invariant.ts';
import { compareSortKeys } from '../expressions/value.ts';
import { sortedPlaces } from '../results/sorting.ts';
import type { Work } from '../work.ts';
import type { Resources, Result, ResultSource } from './stage.ts';

/** The minimum number of surplus results that makes an intermediate sort worthwhile. */
const SURPLUS_MIN = 64;

export interface SortCriterion {
  readonly slot: number;
  /** -1 for a descending order. */
  readonly sign: number;
}

export class Sorter {
  readonly #orders: readonly SortCriterion[];
  readonly #count: number;
  readonly #resources: Resources;
  #results: (Result | undefined)[] = [];
  #weight = 0;
  /** The worst result that the latest sort has kept. */
  #bound: Result | undefined;

  constructor(orders: readonly SortCriterion[], count: number, resources: Resources) {
    this.#orders = orders;
    this.#count = count;
    this.#resources = resources;
  }

  add(result: Result): Work | undefined {
    if (this.#bound !== undefined && this.#compare(result, this.#bound) >= 0) return undefined;
    const weight = this.#weigh(result);
    this.#resources.memory.take(weight);
    this.#weight += weight;
    return this.#results.push(result) < 2 * this.#count + SURPLUS_MIN ? undefined : this.#sort();
  }

  *finish(): Work<ResultSource> {
    yield* this.#sort();
    return { length: this.#results.length, resultAt: (place) => this.#remove(place) };
  }

  *#sort(): Work {
    const { memory, pacer } = this.#resources;
    const places = yield* sortedPlaces(
      this.#results.length,
      this.#count,
      (a, b) => this.#compare(this.#at(a), this.#at(b)),
      memory,
    );
    const kept: Result[] = [];
    let weight = 0;
    for (const place of places) {
      kept.push(this.#at(place));
      weight += this.#weigh(this.#at(place));
      if (pacer.settle()) yield;
    }
    memory.release(places.byteLength + this.#weight - weight);
    this.#results = kept;
    this.#weight = weight;
    this.#bound = kept.at(-1);
  }

  /** Ties are broken by doc id, in the direction of the last sort key. */
  #compare(a: Result, b: Result): number {
    noteWork();
    let lastSign = 0;
    for (const { slot, sign } of this.#orders) {
      const order = compareSortKeys(a.values[slot], b.values[slot], sign);
      if (order !== 0) return order;
      lastSign = sign;
    }
    if (lastSign === 0) return b.score - a.score;
    const { compareDocs } = this.#resources;
    return (
      lastSign *
      (compareDocs === undefined || a.docId === b.docId ? a.docId - b.docId : compareDocs(a.docId, b.docId))
    );
  }

  #remove(place: number): Result {
    const result = this.#at(place);
    this.#results[place] = undefined;
    this.#resources.memory.release(result.weight);
    return result;
  }

  #weigh({ weight }: Result): number {
    this.#resources.pacer.spendTime(weight);
    return weight;
  }

  #at(place: number): Result {
    const result = this.#results[place];
    invariant(result !== undefined, 'a sorted result leaves once');
    return result;
  }
}
