/**
 * Work that can be paused. A query is a generator that yields about every 0.1 ms, and at each yield the caller decides
 * whether to serve other clients first. So the same code can run in time slices or, in a transaction, without
 * interruption.
 */
import { noteWork } from '../../common/memory/drawing.ts';

export type Work<Result = void> = Generator<undefined, Result, undefined>;

/** The number of docs between two yields, for loops that take a few nanoseconds per doc. */
export const DOCS_PER_STEP = 4096;

/** The number of words, tags or numbers of one document that are indexed between two yields. */
export const VALUES_PER_STEP = 64;

/** Runs the work until it finishes or `isLate` returns true. Always advances the generator at least once. */
export function advance<Result>(
  work: Work<Result>,
  isLate: () => boolean,
): IteratorResult<undefined, Result> {
  while (true) {
    noteWork();
    const step = work.next();
    if (step.done === true || isLate()) return step;
  }
}

/** Runs the work without a pause. */
export const finish = <Result>(work: Work<Result>): Result => advance(work, () => false).value as Result; // It is done.
