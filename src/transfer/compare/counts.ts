/** Compares the numbers of keys at a cut-over. Writers stand still, but keys go on expiring at the source. */
import { counted } from '../../common/text/amounts.ts';

export interface Counts {
  readonly database: number;
  /** At the source, before the target has caught up, and after the target was counted. */
  readonly before: number;
  readonly after: number;
  readonly target: number;
  /** So many keys of the source may be missing at the target: those that are skipped, or that it has let expire itself. */
  readonly missingMax: number;
  /** So many more it may have: those that have expired unnoticed. */
  readonly surplusMax: number;
}

/** Undefined if they agree. */
export function countDifference(counts: Counts): string | undefined {
  const { database, before, after, target, missingMax, surplusMax } = counts;
  if (target <= Math.max(before, after) + surplusMax && target >= Math.min(before, after) - missingMax)
    return undefined;
  return `database ${database} has ${counted(after, 'key', 'keys')} at the source, and ${target} at the target`;
}
