/**
 * The view: which slaves are in the cluster, and which of them hold which partition, under which epoch.
 *
 * The coordination server writes it to its journal; slaves, the gateway and clients keep copies. It is a value: a
 * change makes a new one. The view says what *is*. What *should be* is decided by `coordination/placement`.
 *
 * Invariants
 *   1. A configuration of epoch 0 has no members: its partition has not been created yet.
 *   2. The members of a configuration are different slaves; `members[0]` is the owner.
 *   3. No configuration has a higher epoch than the view.
 */
import type { Epoch, Partition, SlaveId, StoreId } from './ids.ts';
import type { Replication } from './replication.ts';
import type { ScriptErrors } from './script-errors.ts';
import type { Sickness } from './message/health.ts';

/** A slave together with its store. A member is identified by both (protocol N3). */
export interface Member {
  readonly slave: SlaveId;
  readonly store: StoreId;
}

/** Identifies one start of a slave: a count kept in its store, and a random nonce (protocol I2). */
export interface Boot {
  readonly count: number;
  readonly nonce: string;
}

export interface Configuration {
  readonly epoch: Epoch;
  /** `members[0]` is the owner; the others hold replicas, in ring order. */
  readonly members: readonly Member[];
  /** The boot nonce that the owner had when it was made owner. After a restart it needs a new epoch (protocol F5). */
  readonly ownerNonce: string;
  /**
   * The epoch under which the partition was forfeited and started again, empty. Older data no longer counts (protocol
   * N5).
   */
  readonly since?: Epoch;
}

/**
 * More elections than a partition will ever have. Where members elect their owner, a forfeit raises the epoch to a
 * multiple of this.
 */
export const ELECTIONS_MAX = 2 ** 32;

/**
 * A forced quorum raises the epoch to a multiple of `step`, and at least to `first`, which no cluster reaches otherwise
 * (J13).
 */
const FORCED = { first: 2 ** 44, step: 2 ** 16, stepsMin: 16, secondsMax: 2 ** 32 - 2 ** 20 };

/**
 * The epoch after a forced quorum. It exceeds any epoch that the lost voters have used and, being derived from the
 * clock, those of an earlier forced quorum.
 */
export function forcedEpochAfter(last: number, wallMs: number): number {
  const { first, step, stepsMin, secondsMax } = FORCED;
  const seconds = Math.min(secondsMax, Math.floor(wallMs / 1_000));
  return Math.max(first, step * seconds, step * (Math.floor(last / step) + stepsMin));
}

/** When the quorum was last forced, in milliseconds since 1970; undefined if it never was. */
export const forcedAtOf = (epoch: number): number | undefined =>
  epoch < FORCED.first ? undefined : 1_000 * Math.floor(epoch / FORCED.step);

/** A number that changes whenever committed entries may have been lost: by a forfeit, or by a forced quorum. */
export const lossEpochOf = ({ epoch, since }: Configuration): number =>
  Math.max(since ?? 0, epoch - (epoch % (epoch < FORCED.first ? ELECTIONS_MAX : FORCED.step)));

/** The part of a configuration that every later one must repeat. */
export const historyOf = ({ since }: Configuration): Pick<Configuration, 'since'> =>
  since === undefined ? {} : { since };

export type Stage = 'joining' | 'alive' | 'suspect' | 'dead' | 'draining';

export interface SlaveRecord {
  readonly id: SlaveId;
  readonly store: StoreId;
  readonly boot: Boot;
  /** The address for clients. */
  readonly host: string;
  readonly port: number;
  /** The port for other slaves. */
  readonly peerPort: number;
  /** The port for reads from replicas. Undefined, as in journals from before this port existed: `port` is used. */
  readonly readPort?: number | undefined;
  readonly pid: number;
  /**
   * Slaves in the same zone may fail together. Undefined, as in journals from before there were zones: no zone is set.
   */
  readonly zone?: string | undefined;
  /**
   * The order in which slaves started or returned; later is higher. Used where every slave is a gateway. Undefined
   * counts as 0.
   */
  readonly arrival?: number | undefined;
  /** Undefined if unknown, as with earlier versions. */
  readonly durability?: 'fsync' | 'os' | 'memory' | undefined;
  readonly stage: Stage;
  /** Undefined if the slave's machine has no known problem. */
  readonly sick?: Sickness | undefined;
  /** An operator has forgotten this dead member. No fence waits for it, and it leaves the list when it holds nothing (F11). */
  readonly isGivenUp?: boolean | undefined;
  /** This slave was refused because it has writes that the cluster lacks (N6). Only an operator can forget it. */
  readonly hasOtherHistory?: boolean | undefined;
}

/**
 * Settings that all slaves of a cluster share. They are fixed when it is created, or sent to slaves when they register.
 */
export interface ClusterSettings {
  readonly partitions: number;
  /** How many slaves hold each key, the owner included. 0 means 'all', because `Infinity` cannot be encoded. */
  readonly replicas: number;
  readonly minCopies: number;
  /**
   * No partition goes on with fewer members (protocol F9). Until this minimum is in force, it is kept in
   * `membersMinDue`.
   */
  readonly membersMin?: number | undefined;
  readonly membersMinDue?: number | undefined;
  readonly tokens: number;
  readonly replication: Replication;
  readonly heartbeatMs: number;
  /** The failure timeout, by the name that it has on the wire and on disk. */
  readonly windowMs: number;
  readonly promiseMs: number;
  readonly requestTimeoutMs: number;
  /** How many databases clients can use. Left out by coordination servers from before there were several. */
  readonly databases?: number | undefined;
  /** The number of databases if it is above 256, which earlier versions do not accept in `databases`. */
  readonly manyDatabases?: number | undefined;
  /**
   * The processor time that a script or a transaction may use. By default it is derived from `busy-reply-threshold`.
   */
  readonly scriptTimeLimitMs?: number | undefined;
  /** Default: `undo`. */
  readonly scriptErrors?: ScriptErrors | undefined;
}

/**
 * Whether the cluster is in symmetric mode: three `piazza-server`s or more, with two replicas in force for every write (F9).
 * Each machine is slave, coordination server and gateway at once, so failures are judged by machine. On the wire and on disk,
 * only the presence of `membersMin` tells the mode.
 */
export const isSymmetric = ({ membersMin }: Pick<ClusterSettings, 'membersMin'>): boolean =>
  membersMin !== undefined;

/** How many members a partition needs to acknowledge a write. `replicasToWrite` is from CONFIG SET, and replaces `minCopies`. */
export const replicasMinOf = (
  { minCopies, membersMin = 1 }: ClusterSettings,
  replicasToWrite?: number,
): number => Math.max(replicasToWrite === undefined ? minCopies : replicasToWrite + 1, membersMin);

export interface View {
  readonly clusterId: string;
  /** The highest epoch that the journal has given out for anything in this view. */
  readonly epoch: Epoch;
  readonly settings: ClusterSettings;
  /** The feature version that all servers support (`feature-version.ts`). */
  readonly level?: number;
  readonly slaves: ReadonlyMap<SlaveId, SlaveRecord>;
  /** Indexed by partition. */
  readonly configurations: readonly Configuration[];
}

export const sameMember = (a: Member, b: Member): boolean => a.slave === b.slave && a.store === b.store;

export const hasMember = ({ members }: Configuration, wanted: Member): boolean =>
  members.some((member) => sameMember(member, wanted));

/** The owner; undefined if the partition has not been created yet. */
export const ownerOf = (view: View, partition: Partition): Member | undefined =>
  view.configurations[partition]?.members[0];

/** The view as it is sent: lists instead of maps. */
export interface WireView {
  readonly epoch: Epoch;
  readonly settings: ClusterSettings;
  readonly level?: number;
  readonly slaves: readonly SlaveRecord[];
  readonly configurations: readonly Configuration[];
}

/** The differences between a view and a newer one. */
export interface ViewChange {
  readonly epoch: Epoch;
  readonly level?: number;
  /** The only setting that can change while the leader stays the same. */
  readonly membersMin?: number | undefined;
  readonly slaves: readonly SlaveRecord[];
  readonly gone: readonly SlaveId[];
  readonly configurations: readonly {
    readonly partition: Partition;
    readonly configuration: Configuration;
  }[];
}

export const viewOf = (clusterId: string, view: WireView): View => ({
  ...view,
  clusterId,
  slaves: new Map(view.slaves.map((record) => [record.id, record])),
});

export const wireOf = ({ clusterId: _, ...view }: View): WireView => ({
  ...view,
  slaves: [...view.slaves.values()],
});

/** Whether the cluster's partitions have been assigned to slaves. */
export const isFounded = ({ configurations }: Pick<View, 'configurations'>): boolean =>
  configurations.some(({ epoch: number }) => number > 0);

/** Compares two views of one cluster. Unchanged parts must be the same object in both. */
export const changeBetween = (before: View, after: View): ViewChange => ({
  epoch: after.epoch,
  ...(after.level && { level: after.level }),
  ...(after.settings.membersMin && { membersMin: after.settings.membersMin }),
  slaves: [...after.slaves.values()].filter((record) => before.slaves.get(record.id) !== record),
  gone: [...before.slaves.keys()].filter((id) => !after.slaves.has(id)),
  configurations: after.configurations.flatMap((configuration, partition) =>
    before.configurations[partition] === configuration
      ? []
      : [{ partition: partition as Partition, configuration }],
  ),
});

export function changeView(view: View, change: ViewChange): View {
  const slaves = new Map(view.slaves);
  for (const record of change.slaves) slaves.set(record.id, record);
  for (const id of change.gone) slaves.delete(id);
  const configurations = [...view.configurations];
  for (const { partition, configuration } of change.configurations) configurations[partition] = configuration;
  const { epoch, level, membersMin = view.settings.membersMin } = change;
  const settings = membersMin === view.settings.membersMin ? view.settings : { ...view.settings, membersMin };
  return { ...view, epoch, settings, ...(level && { level }), slaves, configurations };
}
