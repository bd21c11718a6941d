/**
 * Ranges of a sorted set, whose bounds are ranks, scores (`5`, `(5`) or members (`[a`, `(a`, `-`, `+`).
 *
 * Each bound resolves to a position between two members. `(` makes a bound exclusive.
 */
import { Failure } from '../../../common/reply.ts';
import { endOf } from '../../resp/parse/double.ts';
import { notAnInteger } from '../../resp/errors.ts';
import { integerOf } from '../../resp/parse/integer.ts';
import { boundsOf, type Items } from '../../keyspace/pages/items.ts';
import { countOf, type Scored, type SortedSet } from './sorted-set.ts';

export type By = 'rank' | 'score' | 'member';

/**
 * A range that has not been read yet, so it can be removed, counted, or read in parts. It is valid until the sorted set
 * changes.
 */
export interface Stretch {
  readonly items: Items<Scored>;
  /** Whether the order is descending. `from` and `to` then count from the highest member. */
  readonly isReversed: boolean;
  readonly from: number;
  /** The exclusive end, which is never below `from`. */
  readonly to: number;
}

export type Range = (set: SortedSet) => Stretch;

/** Resolves a range to its start and end positions. For an empty range, `to` may be less than `from`. */
type Places = (set: SortedSet) => readonly [from: number, to: number];

const notAFloat = new Failure('ERR min or max is not a float');
const notAMember = new Failure('ERR min or max not valid string range item');

const OPEN = 0x28;
const CLOSED = 0x5b;
const MINUS = 0x2d;
const PLUS = 0x2b;

/** Parses a range. With `isReversed`, `first` is the upper bound, and ranks count from the highest member. */
export function rangeOf(by: By, first: Buffer, last: Buffer, isReversed = false): Range | Failure {
  const places = by === 'rank' ? ranksOf(first, last) : endsOf(by, first, last, isReversed);
  if (places instanceof Failure) return places;
  return (set) => {
    const [from, to] = places(set);
    return { items: set.members, isReversed, from, to: Math.max(from, to) };
  };
}

/** Parses a range of ranks. Negative ranks count from the other end. */
function ranksOf(first: Buffer, last: Buffer): Places | Failure {
  const from = integerOf(first);
  const to = integerOf(last);
  if (from === undefined || to === undefined) return notAnInteger;
  // `last` is inclusive. For -1, the range runs to the end of the set, which is written as undefined.
  return ({ size }) => boundsOf(size, Number(from), Number(to) + 1 || undefined);
}

function endsOf(by: 'score' | 'member', first: Buffer, last: Buffer, isReversed: boolean): Places | Failure {
  const [low, high] = isReversed ? [last, first] : [first, last];
  const endIn = by === 'score' ? scoreEnd : memberEnd;
  const lower = endIn(low, true);
  const upper = endIn(high, false);
  if (lower === undefined || upper === undefined) return by === 'score' ? notAFloat : notAMember;
  return (set) => {
    const from = lower(set);
    const to = upper(set);
    return isReversed ? [set.size - to, set.size - from] : [from, to];
  };
}

/** One end of a range, as the number of members below it. */
type End = (set: SortedSet) => number;

function scoreEnd(end: Buffer, isFirst: boolean): End | undefined {
  const isOpen = end[0] === OPEN;
  const digits = isOpen ? end.subarray(1) : end;
  const bound = digits.length === 0 ? undefined : endOf(digits);
  if (bound === undefined) return undefined;
  return (set) => set.countBelow(bound, isOpen === isFirst);
}

function memberEnd(end: Buffer, isFirst: boolean): End | undefined {
  const [sign, ...more] = end.subarray(0, 2);
  if (sign === MINUS || sign === PLUS)
    return (more[0] ?? 0) === 0 ? ({ size }) => (sign === PLUS ? size : 0) : undefined;
  if (sign !== OPEN && sign !== CLOSED) return undefined;
  const bound = end.subarray(1);
  const isIncluded = (sign === OPEN) === isFirst;
  const isBelow = (order: number): boolean => order < 0 || (isIncluded && order === 0);
  return ({ members }) => countOf(members, ({ member }) => isBelow(Buffer.compare(member, bound)));
}
