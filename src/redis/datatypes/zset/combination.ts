/**
 * The union, the intersection and the difference of sorted sets.
 *
 * Scores are aggregated from the smallest set to the largest, as in Redis: the sum of doubles depends on their order.
 */
import { DistinctMembers } from '../distinct.ts';
import { ResultBudget } from '../../keyspace/result-budget.ts';
import type { Items } from '../../keyspace/pages/items.ts';
import { inOrder } from './ordering.ts';
import type { Scored } from './sorted-set.ts';

/** An input: a sorted set, or a plain set whose members all have the score 1. */
export interface Operand {
  readonly size: number;
  readonly members: Pick<Items<Scored>, 'every'>;
  scoreOf(member: Buffer): number | undefined;
}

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
  sources.toSorted((a, b) => a.set.size - b.set.size);

export const union: Combine = (sources, aggregate) => {
  const distinct = new DistinctMembers(sources.map(({ set }) => set));
  const scores: number[] = [];
  for (const { set, weight } of bySize(sources))
    set.members.every(({ member, score }) => {
      const place = distinct.add(member);
      const known = scores[place];
      const weighted = numberOf(weight * score);
      scores[place] = known === undefined ? weighted : aggregate(known, weighted);
      return true;
    });
  return inOrder(distinct.members, scores);
};

/**
 * Passes each member of a result to `goesOn`, until that returns false. Iterates over one set, and looks its members up
 * in the others.
 */
type Search = (
  sources: readonly WeightedSet[],
  aggregate: Aggregate,
  goesOn: (found: Scored) => boolean,
) => void;

export const eachInAll: Search = (sources, aggregate, goesOn) => {
  const [smallest, ...others] = bySize(sources);
  smallest?.set.members.every(({ member, score: first }) => {
    let total = numberOf(smallest.weight * first);
    for (const { set, weight } of others) {
      const score = set.scoreOf(member);
      if (score === undefined) return true;
      total = aggregate(total, weight * score);
    }
    return goesOn({ member, score: total });
  });
};

const eachOnlyInFirst: Search = ([first, ...others], _, goesOn) =>
  first?.set.members.every(
    (found) => others.some(({ set }) => set.scoreOf(found.member) !== undefined) || goesOn(found),
  );

const gathering =
  (search: Search): Combine =>
  (sources, aggregate) => {
    const members: Buffer[] = [];
    const scores: number[] = [];
    const gathered = new ResultBudget();
    search(sources, aggregate, ({ member, score }) => {
      gathered.add(member.length, 1);
      members.push(member);
      scores.push(score);
      return true;
    });
    return inOrder(members, scores);
  };

export const intersection = gathering(eachInAll);

/** The members of the first set that are in no other set. */
export const difference = gathering(eachOnlyInFirst);
