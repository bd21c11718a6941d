/**
 * The view: which slaves are in the cluster, and which of them hold which partition, under which epoch.
 *
 * The coordination server writes the view to its metadata log; slaves, gateways and clients keep copies. A view is
 * immutable, and describes the actual placement. The desired placement is decided by `coordination/placement`.
 *
 * A partition's "configuration" is its list of replicas ("members"), with a version number, the epoch.
 *
 * Invariants
 *   1. A configuration of epoch 0 has no members: its partition has not been created yet.
 *   2. The members of a configuration are different slaves; `members[0]` is the owner.
 *   3. No configuration has a higher epoch than the view.
 */
import type { Epoch, Partition, SlaveId } from './ids.ts';
import { traits } from './replication.ts';
import type { SlotRules } from './slot-rules.ts';
import type {
  ClusterSettings,
  Configuration,
  Member,
  Redundancy,
  SlaveRecord,
  ViewChange,
  WireView,
} from './message/view-shapes.ts';

export type {
  Boot,
  ClusterSettings,
  Configuration,
  Member,
  Redundancy,
  SlaveRecord,
  Stage,
  ViewChange,
  WireView,
} from './message/view-shapes.ts';

/**
 * More elections than a partition will ever have. With Raft, each election raises the epoch. So a reset of a lost
 * partition jumps to the next multiple of this number, above any epoch that its old members can have reached.
 */
export const ELECTIONS_MAX = 2 ** 32;

/**
 * After losing a majority of the metadata log's replicas, an operator can force the rest to continue (a "forced
 * quorum"). The epoch then jumps to a multiple of `step` that is at least `first`. Epochs never get that high otherwise
 * (J13).
 */
const FORCED = { first: 2 ** 44, step: 2 ** 16, stepsMin: 16, secondsMax: 2 ** 32 - 2 ** 20 };

/**
 * The epoch after a forced quorum. It exceeds any epoch that the lost replicas of the metadata log may have used.
 * Because it is derived from the clock, it also exceeds the epochs of any earlier forced quorum.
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

/**
 * Whether the cluster is in symmetric mode: three or more `piazza-server`s, where every write requires two replicas
 * (F9). Each host is slave, coordination server and gateway at once, so a host is treated as failing as a whole.
 */
export const isSymmetric = ({ membersMin }: Pick<ClusterSettings, 'membersMin'>): boolean =>
  membersMin !== undefined;

/**
 * Whether a slave's `port` belongs to a gateway that shows a ring to its clients. `isBesideCoordination`: the slave is
 * part of a `piazza-server`, whose gateway is one Redis if there is one partition.
 */
export const hasRingGateway = (
  { partitions, replication }: ClusterSettings,
  isBesideCoordination: boolean,
): boolean => (isBesideCoordination ? partitions > 1 : traits[replication].isServedAnywhere);

/** The port of the slave that cluster clients are told, in the topology and in redirects. */
export const masterPortOf = ({ announcedPort, nodePort, port }: SlaveRecord): number =>
  announcedPort ?? nodePort ?? port;

/** How many members a partition needs to keep operating (protocol F9). */
export const membersMinOf = ({ membersMin = 1, machinesMin = 1 }: ClusterSettings): number =>
  Math.max(membersMin, machinesMin);

/** How many members a partition needs to acknowledge a write. `replicasToWrite` is from CONFIG SET, and replaces `minCopies`. */
export const replicasMinOf = (settings: ClusterSettings, replicasToWrite?: number): number =>
  Math.max(replicasToWrite === undefined ? settings.minCopies : replicasToWrite + 1, membersMinOf(settings));

export interface View {
  readonly clusterId: string;
  /** The highest epoch that the metadata log has given out for anything in this view. */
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
