/** Quorum arithmetic: the size of a majority, and the highest value that a quorum has reached. */

export const majorityOf = (members: number): number => Math.floor(members / 2) + 1;

/** The `place`-th highest value, counting from 1. At least `place` values reach it. */
export function nthHighest(values: readonly number[], place: number): number {
  return [...values].sort((a, b) => b - a)[place - 1] ?? -Infinity;
}
