/**
 * The union, the intersection and the difference of sorted sets.
 *
 * Scores are aggregated from the smallest set to the largest, as in Redis: the sum of doubles depends on their order.
 */
import { DistinctMembers } from '../distinct.ts';
import { ResultBudget } from '../../keyspace/result-budget.ts';
import { eachIn, eachOfFirst, lookupIn, memberAt, type Operand } from '../operand.ts';
import { inOrder } from './ordering.ts';
import type { Scored } from './sorted-set.ts';

export interface WeightedSet {
  readonly set: Operand;
  /** The factor for this set's scores. */
  readonly weight: number;
}

export type Aggregate = (total: number, score: number) => number;

/** Returns the members of the result, sorted. */
export type Combine = (sources: readonly WeightedSet[], aggregate: Aggregate) => readonly Scored[];

/** Turns NaN into 0. NaN results from infinity minus infinity, and from infinity times the weight 0. */
const numberOf = (score: number): number => (Number.isNaN(score) ? 0 : score);

export const sum: Aggregate = (total, score) => numberOf(total + score);
export const least: Aggregate = (total, score) => (score < total ? score : total);
export const greatest: Aggregate = (total, score) => (score > total ? score : total);

const bySize = (sources: readonly WeightedSet[]): readonly WeightedSet[] =>
  sources.toSorted((a, b) => a.set.members.size - b.set.members.size);

export const union: Combine = (sources, aggregate) => {
  const distinct = new DistinctMembers(sources.map(({ set }) => set));
  const scores: number[] = [];
  for (const { set, weight } of bySize(sources))
    eachIn(set, (_, page, place) => {
      const index = distinct.add(set, page, place);
      const known = scores[index];
      const weighted = numberOf(weight * set.scoreAt(page, place));
      scores[index] = known === undefined ? weighted : aggregate(known, weighted);
      return true;
    });
  return inOrder(distinct.members, scores);
};

class Gathered {
  readonly #members: Buffer[] = [];
  readonly #scores: number[] = [];
  readonly #budget = new ResultBudget();

  add(member: Buffer, score: number): true {
    this.#budget.add(member.length, 1);
    this.#members.push(member);
    this.#scores.push(score);
    return true;
  }

  sorted(): readonly Scored[] {
    return inOrder(this.#members, this.#scores);
  }
}

export const intersection: Combine = (sources, aggregate) => {
  const [smallest, ...others] = bySize(sources);
  if (smallest === undefined) return [];
  const lookups = others.map(({ set, weight }) => ({ scoreAt: lookupIn(set, smallest.set), weight }));
  const found = new Gathered();
  eachIn(smallest.set, (set, page, place) => {
    let total = numberOf(smallest.weight * set.scoreAt(page, place));
    for (const { scoreAt, weight } of lookups) {
      const score = scoreAt(page, place);
      if (score === undefined) return true;
      total = aggregate(total, numberOf(weight * score));
    }
    return found.add(memberAt(set, page, place), total);
  });
  return found.sorted();
};

/** The members of the first set that are in no other set. */
export const difference: Combine = (sources) => {
  const found = new Gathered();
  const sets = sources.map(({ set }) => set);
  eachOfFirst(sets, 'none', (set, page, place) =>
    found.add(memberAt(set, page, place), set.scoreAt(page, place)),
  );
  return found.sorted();
};
