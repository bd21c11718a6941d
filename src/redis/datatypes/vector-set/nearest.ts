/** Finds the members that are nearest to a query, by comparing it with every member. So the result is exact. */
import { viewOf } from '../../../common/util/short-copy.ts';
import { noteWork } from '../../../common/memory/drawing.ts';
import type { PackedElements } from '../../keyspace/packed.ts';
import { ResultBudget } from '../../keyspace/result-budget.ts';
import { distanceFrom } from './distances.ts';
import { vectorBytesOf } from './layout.ts';
import type { VectorSet } from './vector-set.ts';

export interface Search {
  /** A vector in the stored form. */
  readonly query: Buffer;
  readonly count: number;
  readonly distanceMax: number;
  /** Whether the attributes between these offsets pass the filter. A member without attributes passes no filter. */
  readonly passes: ((bytes: Buffer, from: number, to: number) => boolean) | undefined;
}

export interface Neighbour {
  readonly name: Buffer;
  readonly distance: number;
}

interface Candidate {
  /** The member's position in the set. */
  readonly place: number;
  readonly distance: number;
}

/** Keeps the best candidates. They are cut back whenever they have doubled, which costs as little as a heap. */
class BestCandidates {
  /** A later member must be nearer than this to be among the best. */
  threshold = Infinity;
  readonly #count: number;
  readonly #kept: Candidate[] = [];

  constructor(count: number) {
    this.#count = count;
  }

  add(candidate: Candidate): void {
    noteWork();
    if (this.#kept.push(candidate) >= 2 * this.#count)
      this.threshold = this.best().at(-1)?.distance ?? Infinity;
  }

  /** The sort is stable, so members at the same distance stay in the order of their names. */
  best(): readonly Candidate[] {
    this.#kept.sort((one, other) => {
      noteWork();
      return one.distance - other.distance;
    });
    this.#kept.splice(this.#count);
    return this.#kept;
  }
}

/**
 * Returns the nearest member first. The set must exist.
 * @throws CommandError if the members are too many for a reply.
 */
export function nearestIn(
  set: VectorSet,
  { query, count, distanceMax, passes }: Search,
): readonly Neighbour[] {
  const { header, members, names } = set;
  const distanceAt = distanceFrom(header, query);
  const vectorBytes = vectorBytesOf(header);
  const budget = new ResultBudget();
  const candidates = new BestCandidates(count);
  const isWanted = (page: PackedElements, from: number, to: number): boolean =>
    passes === undefined || (from < to && passes(page.bytes, from, to));
  members.visit({ from: 0, to: members.size }, (page, from, to, before) => {
    const view = viewOf(page.bytes);
    for (let place = from; place < to; place += 1) {
      const at = page.valueStartAt(place);
      const distance = distanceAt(view, at);
      if (distance >= candidates.threshold || distance > distanceMax) continue;
      if (isWanted(page, at + vectorBytes, page.startOf(place + 1)))
        candidates.add({ place: before + place, distance });
    }
    return true;
  });
  return candidates.best().map(({ place, distance }) => {
    const name = names.at(place) as Buffer; // In bounds.
    budget.add(name.length, 1);
    return { name, distance };
  });
}
