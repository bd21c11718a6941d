/**
 * The planner's input, and the steps that it returns. A *fence* starts a partition's new epoch, to remove members or
 * change the owner. A *grow* copies the partition to a new replica, the *learner*, and then makes that a member.
 */
import type { Epoch, Partition, SlaveId } from '../../common/ids.ts';
import type { MembersRequest } from '../../common/message/control.ts';
import type { Member, View } from '../../common/view.ts';
import type { Placement } from '../placement/placement.ts';
import { severityIn } from '../health/severity.ts';

/** A planned step, which is committed before any slave is told of it (N1). */
export type Intention =
  | {
      readonly kind: 'fence';
      readonly epoch: Epoch;
      /**
       * Every slave that may be a member: the members in the metadata log, and learners of grows whose outcome is not
       * known.
       */
      readonly ask: readonly Member[];
      readonly want: readonly SlaveId[];
      readonly without: readonly SlaveId[];
    }
  | {
      readonly kind: 'grow';
      readonly epoch: Epoch;
      readonly members: readonly Member[];
      readonly learner: Member;
      readonly learnerNonce: string;
    };

export type Step =
  /** Assigns the first members of a new, empty partition. */
  | { readonly kind: 'found'; readonly partition: Partition; readonly members: readonly Member[] }
  | {
      readonly kind: 'fence';
      readonly partition: Partition;
      readonly ask: readonly Member[];
      readonly want: readonly SlaveId[];
      readonly without: readonly SlaveId[];
      /** `heal`: the partition cannot go on without this fence. `balance`: it can wait. */
      readonly urgency: 'heal' | 'balance';
    }
  | {
      readonly kind: 'grow';
      readonly partition: Partition;
      readonly members: readonly Member[];
      readonly learner: Member;
      readonly urgency: 'heal' | 'balance';
    }
  /** Cancels a grow that is no longer needed. If the learner is a member already, the owner reports that instead. */
  | { readonly kind: 'drop-grow'; readonly partition: Partition; readonly epoch: Epoch }
  /** With `raft`: a request to the owner to change the partition's members or owner. */
  | {
      readonly kind: 'wish';
      readonly partition: Partition;
      readonly owner: SlaveId;
      readonly membersRequest: MembersRequest;
      readonly urgency: 'heal' | 'balance';
    }
  /** No member with all data is alive. These slaves could bring the data back. */
  | { readonly kind: 'lost'; readonly partition: Partition; readonly slaves: readonly SlaveId[] };

export interface Situation {
  readonly view: View;
  /** Slaves that are not dead. */
  readonly alive: ReadonlySet<SlaveId>;
  readonly target: Placement;
  readonly intentions: ReadonlyMap<Partition, Intention>;
  /** Partitions whose intention is being carried out. Other intentions are from before the last restart. */
  readonly underWay: ReadonlySet<Partition>;
  /**
   * Broken links between slaves. Maps the slave that must leave their shared partitions to the peers that it cannot
   * reach.
   */
  readonly cut: ReadonlyMap<SlaveId, ReadonlySet<SlaveId>>;
  /** Members that cannot be brought in sync, or may have lost unflushed writes in a reboot (`--durability os`, I4). */
  readonly unfit: ReadonlyMap<Partition, ReadonlySet<SlaveId>>;
  /** Partitions whose last fence found no member with all data. They are not fenced again for a while. */
  readonly resting: ReadonlySet<Partition>;
  /** Partitions that their owner has begun to serve. Only those can be copied. */
  readonly serving: ReadonlySet<Partition>;
  /** Slaves that cannot be learners: their disk is too full, or they are otherwise sick (`learners.ts`). */
  readonly full: ReadonlySet<SlaveId>;
  /** Sick slaves that slow down the others (`health/avoidance.ts`). */
  readonly avoided: ReadonlySet<SlaveId>;
  /** `min-replicas-to-write`, once CONFIG SET has given it. */
  readonly replicasToWrite?: number | undefined;
}

export function memberOf({ view, alive }: Situation, slave: SlaveId): Member | undefined {
  const record = view.slaves.get(slave);
  return record !== undefined && alive.has(slave) ? { slave, store: record.store } : undefined;
}

/** Whether a member is alive with the same store. A slave with a new store does not count as that member (N3). */
export const isLive = ({ view, alive }: Situation, { slave, store }: Member): boolean =>
  alive.has(slave) && view.slaves.get(slave)?.store === store;

export function mayLearn({ cut, full }: Situation, slave: SlaveId, members: readonly Member[]): boolean {
  const isCut = members.some(
    (member) => cut.get(slave)?.has(member.slave) === true || cut.get(member.slave)?.has(slave) === true,
  );
  return !isCut && !full.has(slave);
}

/** A better owner: the member that comes first in the target placement, if it is healthier than the owner (U4). */
export function sounderOf(
  { view, target }: Situation,
  members: readonly Member[],
  partition: Partition,
): SlaveId | undefined {
  const [owner] = members;
  const severity = owner === undefined ? 0 : severityIn(view, owner.slave);
  const first =
    severity === 0 ? undefined : target[partition]?.find((one) => members.some(({ slave }) => slave === one));
  return first !== undefined && severityIn(view, first) < severity ? first : undefined;
}
