/**
 * The view: which slaves are in the cluster, and which of them hold which partition, under which epoch.
 *
 * The coordination server writes the view to its metadata log (journal); slaves, gateways and clients keep copies. A
 * view is immutable, and describes the actual placement. The desired placement is decided by `coordination/placement`.
 *
 * A partition's "configuration" is its list of replicas ("members"), with a version number, the epoch.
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
import type { SlotRules } from './slot-rules.ts';

/** A replica's identity: the slave's name together with the id of its data directory (protocol N3). */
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
   * The epoch in which an operator reset the lost partition to empty (a "forfeit"). Data from earlier epochs is invalid
   * (protocol N5).
   */
  readonly since?: Epoch;
}

/**
 * More elections than a partition will ever have. With Raft, each election raises the epoch. So a reset of a lost
 * partition jumps to the next multiple of this number, above any epoch that its old members can have reached.
 */
export const ELECTIONS_MAX = 2 ** 32;

/**
 * After losing a majority of the journal's replicas, an operator can force the rest to continue (a "forced quorum").
 * The epoch then jumps to a multiple of `step` that is at least `first`. Epochs never get that high otherwise (J13).
 */
const FORCED = { first: 2 ** 44, step: 2 ** 16, stepsMin: 16, secondsMax: 2 ** 32 - 2 ** 20 };

/**
 * The epoch after a forced quorum. It exceeds any epoch that the lost replicas of the journal may have used. Because it
 * is derived from the clock, it also exceeds the epochs of any earlier forced quorum.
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

/** The fields that must be carried over to each later configuration of the partition. */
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
  /** The port for reads from replicas. If undefined, as in journals of earlier versions, `port` is used. */
  readonly readPort?: number | undefined;
  readonly pid: number;
  /** The slave's failure zone: slaves in the same zone may fail together. Undefined if no zone is set. */
  readonly zone?: string | undefined;
  /** The name of the slave's machine, if it is not `host`. Read it with `machineOf`. */
  readonly machine?: string | undefined;
  /**
   * The slave's rank in the order of starts and rejoins; later is higher, and undefined counts as 0. Used only if every
   * slave is also a gateway.
   */
  readonly arrival?: number | undefined;
  /** Undefined if unknown, as with earlier versions. */
  readonly durability?: 'fsync' | 'os' | 'memory' | undefined;
  readonly stage: Stage;
  /** Undefined if the slave's machine has no known problem. */
  readonly sick?: Sickness | undefined;
  /**
   * Set if an operator has removed this dead slave with `PIAZZA FORGET`. No failover waits for it, and it leaves the
   * view once it is no longer a member of any partition (F11).
   */
  readonly isGivenUp?: boolean | undefined;
  /** Set if the slave was refused for having writes that the cluster lacks (N6). Only an operator can remove it. */
  readonly hasOtherHistory?: boolean | undefined;
}

/**
 * Settings that all slaves of a cluster share. They are fixed when it is created, or sent to slaves when they register.
 */
export interface ClusterSettings {
  readonly partitions: number;
  /** The slot rules, if there are any. They are fixed when the cluster is created. */
  readonly together?: SlotRules | undefined;
  /** How many slaves hold each key, the owner included. 0 means 'all', because `Infinity` cannot be encoded. */
  readonly replicas: number;
  readonly minCopies: number;
  /**
   * The minimum number of members that symmetric mode requires. Until the minimum takes effect, its value is kept in
   * `membersMinDue`. The rule for writes is `membersMinOf`.
   */
  readonly membersMin?: number | undefined;
  readonly membersMinDue?: number | undefined;
  /** On how many machines a write must be, in any mode. Set once the cluster has had three machines (protocol F9). */
  readonly machinesMin?: number | undefined;
  /** Set if `replicas` follows the number of machines, because no operator has chosen it (protocol F12). */
  readonly followsMachines?: boolean | undefined;
  readonly tokens: number;
  readonly replication: Replication;
  readonly heartbeatMs: number;
  /** The failure timeout (`--failure-timeout`). The field's name is fixed by the wire and disk formats. */
  readonly windowMs: number;
  /** The lease duration (`--lease`). The field's name is fixed by the wire and disk formats. */
  readonly promiseMs: number;
  readonly requestTimeoutMs: number;
  /** How many databases clients can use. */
  readonly databases: number;
  /**
   * The processor time that a script or a transaction may use. By default it is derived from `busy-reply-threshold`.
   */
  readonly scriptTimeLimitMs?: number | undefined;
  /** Whether a failed script's writes are rolled back. */
  readonly scriptErrors: ScriptErrors;
}

/**
 * Whether the cluster is in symmetric mode: three or more `piazza-server`s, where every write requires two replicas
 * (F9). Each host is slave, coordination server and gateway at once, so a host is treated as failing as a whole.
 */
export const isSymmetric = ({ membersMin }: Pick<ClusterSettings, 'membersMin'>): boolean =>
  membersMin !== undefined;

/** How many members a partition needs to keep operating (protocol F9). */
export const membersMinOf = ({ membersMin = 1, machinesMin = 1 }: ClusterSettings): number =>
  Math.max(membersMin, machinesMin);

/** How many members a partition needs to acknowledge a write. `replicasToWrite` is from CONFIG SET, and replaces `minCopies`. */
export const replicasMinOf = (settings: ClusterSettings, replicasToWrite?: number): number =>
  Math.max(replicasToWrite === undefined ? settings.minCopies : replicasToWrite + 1, membersMinOf(settings));

export interface View {
  readonly clusterId: string;
  /** The highest epoch that the journal has given out for anything in this view. */
  readonly epoch: Epoch;
  readonly settings: ClusterSettings;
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
  readonly slaves: readonly SlaveRecord[];
  readonly configurations: readonly Configuration[];
}

/** The settings that follow the number of machines. */
export type Redundancy = Pick<ClusterSettings, 'replicas' | 'machinesMin'>;

/** The differences between a view and a newer one. */
export interface ViewChange {
  readonly epoch: Epoch;
  /** The only settings that can change while the leader stays the same. */
  readonly membersMin?: number | undefined;
  readonly redundancy?: Redundancy | undefined;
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

export function withSlotRules(settings: ClusterSettings, together: SlotRules | undefined): ClusterSettings {
  const { together: _, ...others } = settings;
  return together === undefined ? others : { ...others, together };
}

const redundancyChangeOf = (
  before: Redundancy,
  { replicas, machinesMin }: Redundancy,
): Pick<ViewChange, 'redundancy'> =>
  replicas === before.replicas && machinesMin === before.machinesMin
    ? {}
    : { redundancy: { replicas, machinesMin } };

export const settingsChangeBetween = (
  before: View,
  after: View,
): Pick<ViewChange, 'membersMin' | 'redundancy'> => ({
  ...redundancyChangeOf(before.settings, after.settings),
  ...(after.settings.membersMin && { membersMin: after.settings.membersMin }),
});

/** Compares two views of one cluster. Unchanged parts must be the same object in both. */
export const changeBetween = (before: View, after: View): ViewChange => ({
  epoch: after.epoch,
  ...settingsChangeBetween(before, after),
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
  const { epoch, membersMin = view.settings.membersMin } = change;
  const raised = membersMin === view.settings.membersMin ? view.settings : { ...view.settings, membersMin };
  const settings = change.redundancy ? { ...raised, machinesMin: undefined, ...change.redundancy } : raised;
  return { ...view, epoch, settings, slaves, configurations };
}
