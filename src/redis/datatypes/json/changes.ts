/**
 * Applies a change to each value that a JSON path matches.
 *
 * A change is a list of splices (edits of the document's text). Normally all splices are computed before any is
 * applied. If matches are nested or repeated, one change depends on another. The changes are then made in rounds, and
 * each round locates its matches again. An error in any round undoes the whole command.
 */
import { noteWork } from '../../../common/memory/drawing.ts';
import { takeWritten, SPLICE_BYTES } from './costs.ts';
import { addAll, addTo } from '../../../common/util/add-to.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import type { WriteSet } from '../../keyspace/write-set.ts';
import { documentAt } from './document/document.ts';
import { depthOf, type Node } from './document/node.ts';
import { DOCUMENT_BYTES_MAX } from './document/record.ts';
import type { Splice } from './document/text.ts';
import { DOCUMENT_TOO_LARGE } from './errors.ts';
import { locationsOf, nodesAt } from './locations.ts';
import type { Target } from './target.ts';
import { listed } from './text/joining.ts';

export interface Change<Result> {
  /** The splices must be sorted by offset, and lie within the match. */
  readonly splices: readonly Splice[];
  readonly result: Result;
}

export interface Changer<Result> {
  /** Whether a match is of the kind that the command changes. By default all matches are. */
  readonly takes?: (match: Node) => boolean;
  readonly change: (match: Node) => Change<Result>;
  /** Which of two nested matches is changed first. The default is the inner one. */
  readonly first?: 'outer';
}

/** Returns a result for each match: undefined for a match that `changer.takes` rejects. */
export function changeEach<Result>(
  target: Target,
  writeSet: WriteSet,
  changer: Changer<Result>,
): readonly (Result | undefined)[] {
  const { document, matches, meter } = target;
  const taken = matches.filter((match) => {
    noteWork();
    return changer.takes?.(match) !== false;
  });
  if (outermost(taken).length === taken.length) return changeTogether(target, writeSet, changer);
  const results = new Array<Result | undefined>(matches.length).fill(undefined);
  const locations = locationsOf(matches, meter);
  for (const round of roundsOf(target, changer)) {
    const current = documentAt(document.name, writeSet) ?? document;
    const found = nodesAt(
      current.root,
      round.flatMap((index) => locations[index] ?? []),
      meter,
    );
    const ofRound = changeTogether({ document: current, matches: found, meter }, writeSet, changer);
    round.forEach((index, place) => (results[index] = ofRound[place]));
  }
  return results;
}

function changeTogether<Result>(
  {
    document,
    matches,
    meter,
  }: Pick<Target, 'document' | 'meter'> & { matches: readonly (Node | undefined)[] },
  writeSet: WriteSet,
  changer: Changer<Result>,
): readonly (Result | undefined)[] {
  const splices: Splice[] = [];
  let addedBytes = 0;
  const results = matches.map((match) => {
    meter.spend();
    if (match === undefined || changer.takes?.(match) === false) return undefined;
    const change = changer.change(match);
    addAll(splices, change.splices);
    for (const { bytes } of change.splices) {
      addedBytes += bytes.length;
      meter.take(SPLICE_BYTES);
      takeWritten(meter, bytes.length);
    }
    if (addedBytes > DOCUMENT_BYTES_MAX) throw DOCUMENT_TOO_LARGE;
    return change.result;
  });
  if (splices.length > 0) document.change(splices.sort(byOffset), writeSet);
  return results;
}

/** A comparator that reports progress, because a path may match millions of values in any order. */
function difference(one: number, other: number): number {
  noteWork();
  return one - other;
}

export const byOffset = (one: Splice, other: Splice): number => difference(one.from, other.from);

/** The matches in text order, without duplicates and without matches that are nested in another match. */
export function outermost(matches: readonly Node[]): readonly Node[] {
  if (matches.length < 2) return matches;
  const kept: Node[] = [];
  for (const match of matches.toSorted((one, other) => difference(one.at, other.at))) {
    noteWork();
    if (match.at >= (kept.at(-1)?.end ?? 0)) kept.push(match);
  }
  return kept;
}

/**
 * The indices of the matches in each round. Different values at the same depth never overlap, so a round covers one
 * depth, and has each value at most once.
 */
function roundsOf(
  { matches, meter }: Target,
  { takes, first }: Changer<unknown>,
): readonly (readonly number[])[] {
  const rounds = new Map<number, number[]>();
  const occurrences = new Map<number, number>();
  matches.forEach((match, index) => {
    meter.spend();
    if (takes?.(match) === false) return;
    const occurrence = occurrences.get(match.at) ?? 0;
    occurrences.set(match.at, occurrence + 1);
    const depth = first === 'outer' ? depthOf(match) : -depthOf(match);
    addTo(rounds, depth * matches.length + occurrence, index);
  });
  return [...rounds].sort(([one], [other]) => one - other).map(([, round]) => round);
}

export const replacement = ({ at, end }: Node, bytes: Buffer): Splice => ({ from: at, to: end, bytes });

export const insertion = (at: number, bytes: Buffer): Splice => ({ from: at, to: at, bytes });

/** A splice that appends comma-separated children to an array or object. */
export const addition = ({ end }: Node, children: Buffer, hasOthers: boolean): Splice =>
  insertion(end - 1, hasOthers ? listed([EMPTY, children]) : children);

/** Removes the children from `first` to `last` inclusive, with one of the commas around them. */
export function removalOfRun(first: Node, last: Node): Splice {
  if (first.index > 0) return { from: first.childAt - 1, to: last.end, bytes: EMPTY };
  const hasMore = last.end + 1 < (last.parent?.end ?? 0);
  return { from: first.childAt, to: hasMore ? last.end + 1 : last.end, bytes: EMPTY };
}

/** Removes children, which may belong to different containers. They must be in text order, and must not overlap. */
export function removals(children: readonly Node[]): readonly Splice[] {
  const splices: Splice[] = [];
  let first: Node | undefined;
  children.forEach((child, index) => {
    noteWork();
    first ??= child;
    if (children[index + 1]?.childAt === child.end + 1) return;
    splices.push(removalOfRun(first, child));
    first = undefined;
  });
  return splices;
}
