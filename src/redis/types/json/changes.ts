/**
 * Makes a change at each match of a path.
 *
 * All splices are computed before any is made. Only where matches lie within each other, or repeat, does one change depend on another.
 * Then the changes are made in rounds, and each round finds its matches again. A refusal in any round undoes the whole command.
 */
import { noteProgress } from '../../../common/progress.ts';
import { addAll, addTo } from '../../../common/util/add-to.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import type { WriteSet } from '../../keyspace/write-set.ts';
import { documentAt } from './document/document.ts';
import { childAt, depthOf, isArray, memberOf, nameOf, type Node } from './document/node.ts';
import { DOCUMENT_BYTES_MAX } from './document/record.ts';
import type { Splice } from './document/text.ts';
import { DOCUMENT_TOO_LARGE } from './errors.ts';
import type { Target } from './target.ts';
import { listed } from './text/joining.ts';

export interface Change<Result> {
  /** In their order, and within the match. */
  readonly splices: readonly Splice[];
  readonly result: Result;
}

/** Undefined: the match is of another kind than the command needs. */
export type Changer<Result> = (match: Node) => Change<Result> | undefined;

/** The names and indices that lead to a value. */
export type Location = readonly (Buffer | number)[];

/** Returns a result for each match. `first`: which of two nested matches is changed first. */
export function changeEach<Result>(
  target: Target,
  writeSet: WriteSet,
  changer: Changer<Result>,
  first: 'outer' | 'inner' = 'inner',
): readonly (Result | undefined)[] {
  const { document, matches } = target;
  if (areApart(matches)) return changeTogether(target, writeSet, changer);
  const results = new Array<Result | undefined>(matches.length).fill(undefined);
  for (const round of roundsOf(target, first)) {
    const current = documentAt(document.name, writeSet) ?? document;
    const found = round.flatMap(({ index, location }) => {
      target.budget.spend();
      const match = nodeAt(current.root, location);
      return match === undefined ? [] : [{ index, match }];
    });
    const again = { ...target, document: current, matches: found.map(({ match }) => match) };
    const ofRound = changeTogether(again, writeSet, changer);
    found.forEach(({ index }, place) => (results[index] = ofRound[place]));
  }
  return results;
}

function changeTogether<Result>(
  { document, matches, budget }: Target,
  writeSet: WriteSet,
  changer: Changer<Result>,
): readonly (Result | undefined)[] {
  const splices: Splice[] = [];
  let addedBytes = 0;
  const results = matches.map((match) => {
    budget.spend();
    const change = changer(match);
    if (change === undefined) return undefined;
    addAll(splices, change.splices);
    for (const { bytes } of change.splices) addedBytes += bytes.length;
    if (addedBytes > DOCUMENT_BYTES_MAX) throw DOCUMENT_TOO_LARGE;
    return change.result;
  });
  if (splices.length > 0) document.change(splices.sort(byOffset), writeSet);
  return results;
}

/** A path may match millions of values, in any order. */
function difference(one: number, other: number): number {
  noteProgress();
  return one - other;
}

export const byOffset = (one: Splice, other: Splice): number => difference(one.from, other.from);

const areApart = (matches: readonly Node[]): boolean => outermost(matches).length === matches.length;

/** In the order of the text, without repetitions, and without those that lie within another. */
export function outermost(matches: readonly Node[]): readonly Node[] {
  if (matches.length < 2) return matches;
  const kept: Node[] = [];
  for (const match of matches.toSorted((one, other) => difference(one.at, other.at)))
    if (match.at >= (kept.at(-1)?.end ?? 0)) kept.push(match);
  return kept;
}

interface Located {
  /** Among the matches. */
  readonly index: number;
  readonly location: Location;
}

/** Different values at one depth lie apart. So a round has one depth, and one occurrence of each value. */
function roundsOf({ matches, budget }: Target, first: 'outer' | 'inner'): readonly (readonly Located[])[] {
  const rounds = new Map<number, Located[]>();
  const occurrences = new Map<number, number>();
  matches.forEach((match, index) => {
    budget.spend();
    const occurrence = occurrences.get(match.at) ?? 0;
    occurrences.set(match.at, occurrence + 1);
    const depth = first === 'outer' ? depthOf(match) : -depthOf(match);
    addTo(rounds, depth * matches.length + occurrence, { index, location: locationOf(match) });
  });
  return [...rounds].sort(([one], [other]) => one - other).map(([, round]) => round);
}

export function locationOf(node: Node): Location {
  noteProgress();
  const location: (Buffer | number)[] = [];
  for (let child = node; child.parent !== undefined; child = child.parent)
    location.push(isArray(child.parent) ? child.index : nameOf(child));
  return location.reverse();
}

function nodeAt(root: Node, location: Location): Node | undefined {
  let node: Node | undefined = root;
  for (const key of location) {
    if (node === undefined) break;
    if (typeof key === 'number') node = isArray(node) ? childAt(node, key) : undefined;
    else node = memberOf(node, key);
  }
  return node;
}

export const replacement = ({ at, end }: Node, bytes: Buffer): Splice => ({ from: at, to: end, bytes });

export const insertion = (at: number, bytes: Buffer): Splice => ({ from: at, to: at, bytes });

/** Adds children, which have commas between them, at the end of a container. */
export const addition = ({ end }: Node, children: Buffer, hasOthers: boolean): Splice =>
  insertion(end - 1, hasOthers ? listed([EMPTY, children]) : children);

/** Removes the children from one to another, both included, with one of the commas around them. */
export function removalOfRun(first: Node, last: Node): Splice {
  if (first.index > 0) return { from: first.childAt - 1, to: last.end, bytes: EMPTY };
  const hasMore = last.end + 1 < (last.parent?.end ?? 0);
  return { from: first.childAt, to: hasMore ? last.end + 1 : last.end, bytes: EMPTY };
}

/** Removes children of any containers. They are in the order of the text, and lie apart. */
export function removals(children: readonly Node[]): readonly Splice[] {
  const splices: Splice[] = [];
  let first: Node | undefined;
  children.forEach((child, index) => {
    noteProgress();
    first ??= child;
    if (children[index + 1]?.childAt === child.end + 1) return;
    splices.push(removalOfRun(first, child));
    first = undefined;
  });
  return splices;
}
