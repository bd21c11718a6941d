/** Majorities: how many members they need, and what that many of them have in common. */

export const majorityOf = (members: number): number => Math.floor(members / 2) + 1;

/** The `place`-th highest value, counting from 1. At least `place` values reach it. */
export function nthHighest(values: readonly number[], place: number): number {
  return [...values].sort((a, b) => b - a)[place - 1] ?? -Infinity;
}
