/** The state of `summary.ts`: events that are counted together and not reported yet. */
import type { SlaveId } from '../../common/ids.ts';
import type { Instant } from '../../common/time.ts';

export type SumKind = 'fenced' | 'promoted' | 'handed-over' | 'not-copied';

export interface Sum {
  readonly kind: SumKind;
  readonly since: Instant;
  lastAt: Instant;
  partitions: number;
  /** The slaves concerned, with the number of partitions for each. */
  readonly bySlave: Map<SlaveId, number>;
  /** The newest reason, if there is one. */
  why: string;
  /** The owner that the first partition had before. */
  previousOwner?: SlaveId | undefined;
}

/** What has been copied to one learner, from its first grow until no more follow. */
export interface Copying {
  readonly since: Instant;
  lastAt: Instant;
  partitions: number;
}

export interface Sums {
  readonly sums: Map<SumKind, Sum>;
  readonly copying: Map<SlaveId, Copying>;
}

export const noSums = (): Sums => ({ sums: new Map(), copying: new Map() });
