/** The state of `summary.ts`, which collects similar events of many partitions, and reports them as a single event. */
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
  /** The detail of the latest event: why a copy failed, or the epoch of a failover. Otherwise empty. */
  why: string;
  /** The previous owner of the first partition that was counted. */
  previousOwner?: SlaveId | undefined;
}

/** One uninterrupted series of partition copies to a slave. */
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
