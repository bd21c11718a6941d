/** Random elements of a collection, for HRANDFIELD, SRANDMEMBER, SPOP and ZRANDMEMBER. */
import { noteWork } from '../../common/memory/drawing.ts';
import { fault } from '../../common/fault.ts';
import { below, type Prng } from '../../common/util/prng.ts';
import { Failure } from '../../common/reply.ts';
import { notAnInteger } from '../resp/errors.ts';
import { INTEGER_MAX, INTEGER_MIN, integerOf } from '../resp/parse/integer.ts';
import { bytesOfItem, type Listable } from '../keyspace/reply-part.ts';
import { ResultBudget } from '../keyspace/result-budget.ts';
import type { Items } from '../keyspace/pages/items.ts';
import { CommandError } from '../keyspace/command-error.ts';

/** The maximum number of elements in a reply that allows repeats. Each element can be large. */
export const REPEATED_MAX = 1 << 20;

/** The error for a count that overflows 64 bits when it is doubled for WITHVALUES or WITHSCORES. */
export const outOfRange = new Failure('ERR value is out of range');
const outOfBounds = new Failure(`${outOfRange.text}, value must between ${-INTEGER_MAX} and ${INTEGER_MAX}`);
const TOO_MANY = new CommandError(fault('LIMIT', `an answer has at most ${REPEATED_MAX} random elements`));

/** Parses the count argument. A negative count asks for that many elements, with repeats allowed. */
export function wantedOf(argument: Buffer): number | Failure {
  const wanted = integerOf(argument);
  if (wanted === undefined) return notAnInteger;
  return wanted === INTEGER_MIN ? outOfBounds : Number(wanted);
}

export const fitsTwice = (wanted: number): boolean => Math.abs(wanted) < 2 ** 62;

/**
 * Chooses random elements. They keep their order, unless `wanted` is negative, which allows repeats.
 * @throws CommandError if they are too many for a reply.
 */
export function chosenFrom<T extends Listable>(
  elements: Items<T>,
  wanted: number,
  random: Prng,
): readonly T[] {
  const { length } = elements;
  if (length === 0) return [];
  if (wanted < -REPEATED_MAX) throw TOO_MANY;
  if (wanted >= length) return elements.slice();
  const budget = new ResultBudget(Math.abs(wanted));
  const elementAt = (place: number): T => {
    const element = elements.at(place) as T; // In bounds.
    budget.add(bytesOfItem(element));
    return element;
  };
  if (wanted < 0) return Array.from({ length: -wanted }, () => elementAt(below(random, length)));
  // Floyd's sampling algorithm, which makes all subsets equally likely: each step draws from a range that is one
  // longer, and takes the range's last index if the drawn one is already chosen.
  const places = new Set<number>();
  for (let last = length - wanted; last < length; last += 1) {
    noteWork();
    const place = below(random, last + 1);
    places.add(places.has(place) ? last : place);
  }
  return [...places].sort(inOrder).map(elementAt);
}

function inOrder(one: number, other: number): number {
  noteWork();
  return one - other;
}

/** One random element. `elements` must not be empty. */
export const oneOf = <T>(elements: Items<T>, random: Prng): T =>
  elements.at(below(random, elements.length)) as T; // In bounds.
