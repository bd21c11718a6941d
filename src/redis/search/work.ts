/**
 * Work that can be paused. A query is a generator that yields after about a tenth of a millisecond, and whoever runs it decides
 * there whether other clients are served first. The same code therefore runs in slices, and at once in a transaction.
 */
import { noteProgress } from '../../common/progress.ts';

export type Work<Result = void> = Generator<undefined, Result, undefined>;

/** The number of rows between two yields, for loops that take a few nanoseconds per row. */
export const ROWS_PER_STEP = 4096;

/** Runs the work until it ends or `isLate` says so. At least one step is taken. */
export function advance<Result>(
  work: Work<Result>,
  isLate: () => boolean,
): IteratorResult<undefined, Result> {
  while (true) {
    noteProgress();
    const step = work.next();
    if (step.done === true || isLate()) return step;
  }
}
