/**
 * The candidates of a vector query: doc ids in ascending order, each with its distance or a
 * lower bound on that distance.
 */
import type { DocIdList } from '../index/visible-docs.ts';
import { DOCS_PER_STEP, type Work } from '../work.ts';

export interface Distances {
  readonly docIds: DocIdList;
  readonly distances: Float64Array;
}

/** Splits [0, length) into batches and calls `visit` for each, yielding between batches. */
export function* inSteps(length: number, visit: (from: number, to: number) => void): Work {
  for (let from = 0; from < length; from += DOCS_PER_STEP) {
    if (from > 0) yield;
    visit(from, Math.min(from + DOCS_PER_STEP, length));
  }
}

/** Keeps the docs whose distance passes the test, in place. */
export function* retain(
  { docIds, distances }: Distances,
  isKept: (distance: number) => boolean,
): Work<Distances> {
  let length = 0;
  yield* inSteps(docIds.length, (from, to) => {
    for (let at = from; at < to; at += 1) {
      const distance = distances[at] ?? 0;
      if (!isKept(distance)) continue;
      docIds[length] = docIds[at] ?? 0;
      distances[length++] = distance;
    }
  });
  return { docIds: docIds.subarray(0, length), distances: distances.subarray(0, length) };
}

/**
 * Keeps the `count` nearest docs. `last` is the distance of the farthest doc to keep. Ties go to the older docs, and
 * NaN counts as infinite.
 */
export function* retainNearest(all: Distances, count: number, last: number): Work<Distances> {
  let ties = count;
  yield* inSteps(all.docIds.length, (from, to) => {
    for (let at = from; at < to; at += 1) if ((all.distances[at] ?? 0) < last) ties -= 1;
  });
  return yield* retain(
    all,
    (distance) => distance < last || ((distance === last || last === Infinity) && ties-- > 0),
  );
}
