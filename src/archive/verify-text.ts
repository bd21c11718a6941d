/** The messages of `piazza-archive verify`: a result for each replay, and an overall verdict. */
import { counted } from '../common/text/amounts.ts';

interface Comparison {
  readonly partitions: number;
  /** How many partitions were compared with a digest of the cluster, and how many of these differed. */
  readonly compared: number;
  readonly differing: number;
}

/**
 * The result of one replay. Servers compute digests only periodically, so a short log may contain no digest to compare
 * with.
 */
export function comparisonText({ partitions, compared, differing }: Comparison): string {
  if (compared === 0)
    return 'every object is intact; the cluster took no digest in that time to compare with';
  return [
    `${compared} of ${counted(partitions, 'partition', 'partitions')} checked against the cluster's digests`,
    ...(differing > 0 ? [counted(differing, 'differs', 'differ')] : []),
    ...(compared < partitions ? ['the other partitions have no digest in that period'] : []),
  ].join('; ');
}

export const verdictText = (faults: number): string =>
  faults === 0 ? 'passed: no fault found' : `failed: ${counted(faults, 'fault', 'faults')} found`;
