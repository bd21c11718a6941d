/** Random elements of a collection, for HRANDFIELD, SRANDMEMBER, SPOP and ZRANDMEMBER. */
import { fault } from '../../common/fault.ts';
import { below, type Prng } from '../../common/util/prng.ts';
import { noteProgress } from '../../common/progress.ts';
import { Failure } from '../../common/reply.ts';
import { notAnInteger } from '../commands/errors.ts';
import { INTEGER_MAX, INTEGER_MIN, integerOf } from '../commands/parse/integer.ts';
import { bytesOfItem, type Listable } from './answer-part.ts';
import { Gathering } from './gathering.ts';
import type { Items } from '../keyspace/pages/items.ts';
import { Refusal } from '../keyspace/refusal.ts';

/** An answer has at most so many. Each can be a large one. */
const REPEATED_MAX = 1 << 20;

/** For a count that does not fit twice into 64 bits, where each element brings its value or score. */
export const outOfRange = new Failure('ERR value is out of range');
const outOfBounds = new Failure(`${outOfRange.text}, value must between ${-INTEGER_MAX} and ${INTEGER_MAX}`);
const TOO_MANY = new Refusal(fault('LIMIT', `an answer has at most ${REPEATED_MAX} random elements`));

/** How many a client wants. Below 0: so many, and each may come again. */
export function wantedOf(argument: Buffer): number | Failure {
  const wanted = integerOf(argument);
  if (wanted === undefined) return notAnInteger;
  return wanted === INTEGER_MIN ? outOfBounds : Number(wanted);
}

export const fitsTwice = (wanted: number): boolean => Math.abs(wanted) < 2 ** 62;

/**
 * The elements keep their order, unless they may come again.
 * @throws Refusal if no answer could hold so many.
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
  const gathering = new Gathering(Math.abs(wanted));
  const elementAt = (place: number): T => {
    const element = elements.at(place) as T; // In bounds.
    gathering.add(bytesOfItem(element));
    return element;
  };
  if (wanted < 0) return Array.from({ length: -wanted }, () => elementAt(below(random, length)));
  // Each step chooses among one more, and takes the last one if it comes upon a chosen one. So all choices are equally likely.
  const places = new Set<number>();
  for (let last = length - wanted; last < length; last += 1) {
    noteProgress();
    const place = below(random, last + 1);
    places.add(places.has(place) ? last : place);
  }
  return [...places].sort(inOrder).map(elementAt);
}

function inOrder(one: number, other: number): number {
  noteProgress();
  return one - other;
}

/** There must be one. */
export const oneOf = <T>(elements: Items<T>, random: Prng): T =>
  elements.at(below(random, elements.length)) as T; // In bounds.
