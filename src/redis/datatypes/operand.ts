/**
 * Sets and sorted sets as inputs of a union, an intersection or a difference. Members are compared where they lie on their
 * pages, and only those of the result become objects.
 */
import { noteWork } from '../../common/memory/drawing.ts';
import type { PackedElements } from '../keyspace/packed.ts';
import { Finger } from '../keyspace/pages/finger.ts';
import type { ItemAt, Visited } from '../keyspace/pages/items.ts';
import { nameAt } from '../keyspace/pages/names.ts';
import type { Tree } from '../keyspace/pages/tree.ts';

export interface Operand {
  readonly members: Visited;
  /** The tree of names, which has the pages of `members`. Undefined if they are one record. */
  readonly tree: Tree | undefined;
  /** Each member of a plain set has the score 1. */
  readonly scoreAt: ItemAt<number>;
  scoreOf(member: Buffer): number | undefined;
}

/** Gets a member of `source`, and returns whether to go on. */
export type Found = (source: Operand, page: PackedElements, place: number) => boolean;

export const memberAt = ({ tree }: Operand, page: PackedElements, place: number): Buffer =>
  tree === undefined ? page.textAt(place) : nameAt(page, place);

export function eachIn(source: Operand, goesOn: Found): void {
  source.members.visit({ from: 0, to: source.members.size }, (page, from, to) => {
    for (let place = from; place < to; place += 1) {
      noteWork();
      if (!goesOn(source, page, place)) return false;
    }
    return true;
  });
}

/** Finds the scores in `other` of the members of `source`. All trees of names have the same order. */
export function lookupIn(other: Operand, source: Operand): ItemAt<number | undefined> {
  noteWork();
  if (other.tree === undefined || source.tree === undefined)
    return (page, place) => other.scoreOf(memberAt(source, page, place));
  const finger = new Finger(other.tree);
  return (page, place) => (finger.find(page, place) ? other.scoreAt(finger.page, finger.place) : undefined);
}

/** Passes on the members of the first operand that are in all others, or in none of them. */
export function eachOfFirst(
  [first, ...others]: readonly Operand[],
  inOthers: 'all' | 'none',
  goesOn: Found,
): void {
  if (first === undefined) return;
  const lookups = others.map((other) => lookupIn(other, first));
  const isAbsent = inOthers === 'none';
  eachIn(first, (_, page, place) => {
    for (const lookup of lookups) if ((lookup(page, place) === undefined) !== isAbsent) return true;
    return goesOn(first, page, place);
  });
}

/** The number of members that are in all operands, up to `limit`. */
export function countInAll(operands: readonly Operand[], limit: number): number {
  let count = 0;
  eachOfFirst(bySize(operands), 'all', () => (count += 1) < limit);
  return count;
}

export const bySize = (operands: readonly Operand[]): readonly Operand[] =>
  operands.toSorted((one, other) => one.members.size - other.members.size);
