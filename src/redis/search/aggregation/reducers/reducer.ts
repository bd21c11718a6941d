/** One REDUCE of a GROUPBY. A reducer keeps the state of all groups, by their numbers, so that a group needs no objects of its own. */
import { searchError } from '../../errors.ts';
import type { Value } from '../../expressions/value.ts';
import type { Work } from '../../work.ts';

export interface Reducer {
  /** The slot of the property that is reduced. */
  readonly slot: number;
  /** Whether the elements of an array are added one by one. */
  readonly takesElements?: boolean;
  /** `values` are all values of the result. */
  add(group: number, value: Value | undefined, values: readonly (Value | undefined)[]): void;
  /** Runs between the last `add` and the first `resultOf`. */
  finish?(): Work;
  resultOf(group: number): Value;
}

/** V8 ends the process for an array of some hundred million elements, however much memory there is. */
const LIST_LENGTH_MAX = 2 ** 25;

export function checkListLength(length: number): void {
  if (length >= LIST_LENGTH_MAX)
    throw searchError(`LIMIT GROUPBY keeps at most ${LIST_LENGTH_MAX} groups, and values of a group`);
}
