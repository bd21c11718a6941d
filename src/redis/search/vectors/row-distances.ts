/**
 * The candidates of a vector query: rows (numbers of document versions) in ascending order, each with its distance or a
 * lower bound on that distance.
 */
import type { RowList } from '../index/visible-rows.ts';
import { ROWS_PER_STEP, type Work } from '../work.ts';

export interface Distances {
  readonly rows: RowList;
  readonly distances: Float64Array;
}

/** Splits [0, length) into batches and calls `visit` for each, yielding between batches. */
export function* inSteps(length: number, visit: (from: number, to: number) => void): Work {
  for (let from = 0; from < length; from += ROWS_PER_STEP) {
    if (from > 0) yield;
    visit(from, Math.min(from + ROWS_PER_STEP, length));
  }
}

/** Keeps the rows whose distance passes the test, in place. */
export function* retain(
  { rows, distances }: Distances,
  isKept: (distance: number) => boolean,
): Work<Distances> {
  let length = 0;
  yield* inSteps(rows.length, (from, to) => {
    for (let at = from; at < to; at += 1) {
      const distance = distances[at] ?? 0;
      if (!isKept(distance)) continue;
      rows[length] = rows[at] ?? 0;
      distances[length++] = distance;
    }
  });
  return { rows: rows.subarray(0, length), distances: distances.subarray(0, length) };
}

/**
 * Keeps the `count` nearest rows. `last` is the distance of the farthest row to keep. Ties go to the older rows, and
 * NaN counts as infinite.
 */
export function* retainNearest(all: Distances, count: number, last: number): Work<Distances> {
  let ties = count;
  yield* inSteps(all.rows.length, (from, to) => {
    for (let at = from; at < to; at += 1) if ((all.distances[at] ?? 0) < last) ties -= 1;
  });
  return yield* retain(
    all,
    (distance) => distance < last || ((distance === last || last === Infinity) && ties-- > 0),
  );
}
