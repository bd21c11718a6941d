/**
 * A "roll" lists the partitions, with their epochs, for which one slave requests leases from a peer. Each slave keeps
 * its own roll and the peer's roll for every link (`renewal.ts`).
 */
import type { Epoch, Partition, SlaveId } from '../../common/ids.ts';
import type { Instant } from '../../common/time.ts';
import type { RenewItem } from '../peers/messages.ts';

/** A lease that this slave requests for one partition. */
export interface WantedLease {
  readonly partition: Partition;
  /** 0 if the lease is no longer wanted. */
  epoch: Epoch;
  lead: number;
  changedAt: Instant;
  /** The time of the last renewal at which this lease was still wanted. */
  meantAt: Instant;
}

/** The leases that this slave requests from a peer. */
export interface WantedLeases {
  /** The send time of the newest renewal that the peer has answered, or -1 if there is none. */
  answeredAt: Instant;
  readonly byPartition: Map<Partition, WantedLease>;
}

/** The leases that a peer requests from this slave. */
export interface RequestedLeases {
  /** When the last renewal was sent, by the peer's clock. */
  sentAt: number;
  readonly byPartition: Map<Partition, RenewItem>;
}

/** The rolls of all links. */
export interface Rolls {
  readonly ours: Map<SlaveId, WantedLeases>;
  readonly theirs: Map<SlaveId, RequestedLeases>;
}

export const newRolls = (): Rolls => ({ ours: new Map(), theirs: new Map() });
