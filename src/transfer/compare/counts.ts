/** Compares the key counts at a cut-over. Writers are stopped, but keys keep expiring at the source. */
import { counted } from '../../common/text/amounts.ts';

export interface Counts {
  readonly database: number;
  /** The source's key counts: `before` the target caught up, and `after` the target was counted. */
  readonly before: number;
  readonly after: number;
  readonly target: number;
  /** How many keys the target may lack, because they were skipped or have already expired there. */
  readonly missingMax: number;
  /** How many extra keys the target may count, because they have expired but are not deleted yet. */
  readonly surplusMax: number;
}

/** Describes the mismatch, or returns undefined if the counts agree. */
export function countDifference(counts: Counts): string | undefined {
  const { database, before, after, target, missingMax, surplusMax } = counts;
  if (target <= Math.max(before, after) + surplusMax && target >= Math.min(before, after) - missingMax)
    return undefined;
  return `database ${database} has ${counted(after, 'key', 'keys')} at the source, and ${target} at the target`;
}
