/**
 * The interface of one REDUCE clause of a GROUPBY. A reducer keeps the state of all groups, indexed by group number, so
 * that no object is allocated per group.
 */
import { searchLimit } from '../../errors.ts';
import type { Value } from '../../expressions/value.ts';
import type { Work } from '../../work.ts';

export interface Reducer {
  /** The slot of the property that is reduced. */
  readonly slot: number;
  /** Whether the elements of an array are added one by one. */
  readonly takesElements?: boolean;
  /**
   * Adds one input row to a group. `value` is the property being reduced, and `values` are all the row's properties.
   */
  add(group: number, value: Value | undefined, values: readonly (Value | undefined)[]): void;
  /** Runs between the last `add` and the first `resultOf`. */
  finish?(): Work;
  resultOf(group: number): Value;
}

/** V8 aborts the process if an array reaches about a hundred million elements, however much memory is free. */
const LIST_LENGTH_MAX = 2 ** 25;

export function checkListLength(length: number): void {
  if (length >= LIST_LENGTH_MAX)
    throw searchLimit(
      `GROUPBY supports at most ${LIST_LENGTH_MAX} groups, and at most that many values per group`,
    );
}
