/**
 * What a script is charged for the parts of its text that may be of any length: names, lists and captured variables.
 * Lua 5.1 limits these instead, but stored functions that exceed its limits must keep compiling.
 *
 * The costs go to `Run.sizeMeter`, by code that closures, instructions and translations share.
 * The first few items of each list are covered by the fixed costs, so ordinary scripts are charged nothing more.
 */
import type { Variable } from '../syntax/tree.ts';
import type { Run } from '../values.ts';

const FREE_ITEMS_MAX = 8;

/** The items of a list that are charged one by one. */
export const chargedOf = (count: number): number => Math.max(0, count - FREE_ITEMS_MAX);

/** Giving values to this many names takes as long as a step. */
const NAMES_A_STEP = 16;

export const chargeNames = (run: Run, count: number): void => run.sizeMeter.spend(count / NAMES_A_STEP);

/** The memory of a value in an array, which V8 grows by half. */
export const SLOT_BYTES = 12;

/** The memory of a captured variable's box, and of a reference to it. */
export const BOX_BYTES = 40;

/** The memory of an assignment's target between its evaluation and the assignment. */
export const TARGET_BYTES = 128;

/** A smaller frame is not charged, because the limits on the depth of calls bound such frames together. */
export const FREE_FRAME_BYTES_MAX = 4_096;

/** The memory of a function's variables. Each has its own slot, even after its block has ended. */
export const bytesOfVariables = (variables: readonly Variable[]): number =>
  variables.reduce((sum, { isShared }) => sum + SLOT_BYTES + (isShared ? BOX_BYTES : 0), 0);
