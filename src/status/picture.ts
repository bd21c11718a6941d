/**
 * The messages that the dashboard receives: first a full snapshot of the cluster (a picture), and then only changes.
 *
 *     GET /live        event: picture ── event: change ── event: change ── …
 *     GET /recording   the same messages of the last minutes, as a list
 *
 * The simulated cluster on the laboratory page uses the same messages. All times are in milliseconds since 1970.
 *
 * There can be thousands of partitions, so each is encoded as a short row, `phase members [wanted [learner]]`. The
 * phase is an index into `PHASES`, where `open` means available for reads and writes:
 *
 *     0 s1,s2               open, s1 is the owner, s2 has a replica, and that is as it should be
 *     2 s1,s2 s1,s3 s3      unavailable; s1 and s3 should hold it, and it is being copied to s3
 */
import type { Condition } from './diagnosis/finding.ts';
import type { ClusterEvent, ClusterState } from '../common/message/admin.ts';
import type { Sharding } from '../common/slot.ts';

export interface ClusterSnapshot {
  readonly at: number;
  readonly settings: PictureSettings;
  readonly head: Head;
  readonly slaves: readonly PictureSlave[];
  /** The encoded row of each partition (see `rowText`). */
  readonly rows: readonly string[];
  /** The newest events, oldest first. */
  readonly events: readonly ClusterEvent[];
}

export interface PictureSettings extends Sharding {
  /** The number of replicas per partition; 0 means a replica on every slave. */
  readonly replicas: number;
  readonly replication: string;
  readonly heartbeatMs: number;
  readonly failureTimeoutMs: number;
  readonly leaseMs: number;
  /** Where slaves register. */
  readonly peerPort?: number;
  readonly databases?: number | undefined;
}

export interface Head {
  readonly epoch: number;
  readonly state: ClusterState;
  /** Whether the cluster is still waiting for slaves to register before it assigns the partitions. */
  readonly isStarting: boolean;
  /** The bytes copied to new replicas since the cluster began healing. */
  readonly copiedBytes: number;
  readonly bytesPerSecond: number;
}

export interface PictureSlave {
  readonly id: string;
  readonly state: string;
  /** The host:port for clients. */
  readonly address: string;
  readonly pid: number;
  readonly zone?: string;
  /** The numbers of keys that the slave holds as an owner, and as a follower. */
  readonly ownKeys: number;
  readonly previousKeys: number;
  /** How many partitions the slave owned when it counted its keys. Absent until it has counted them. */
  readonly countedPartitions?: number;
  readonly isLowOnSpace?: true;
  /** When a slave that has returned becomes the owner of its partitions again. */
  readonly backAt?: number;
}

/** An update to the picture. Absent fields have not changed. */
export interface PictureChange {
  readonly at: number;
  readonly head?: Head;
  /** New slaves, and those with a change. */
  readonly slaves?: readonly PictureSlave[];
  readonly gone?: readonly string[];
  readonly rows?: readonly (readonly [partition: number, row: string])[];
  readonly events?: readonly ClusterEvent[];
  /** The number of heartbeats in the last failure-timeout window, for each slave whose count has changed. */
  readonly heard?: Readonly<Record<string, number>>;
  readonly traffic?: Traffic;
}

/** Figures over the last few seconds. An absent figure is not known. */
export interface Trend {
  /** Error replies per second, without those that clients expect, such as MOVED. */
  readonly errors?: number | undefined;
  /** Evicted keys per second. */
  readonly evictions?: number | undefined;
  /** The highest memory use of any process. */
  readonly memoryMib?: number | undefined;
  /** The 99th percentile of the latency of the writes that owners have sampled. */
  readonly writeP99Ms?: number | undefined;
}

/** The traffic figures, which are sent when they have changed, at most once a second. */
export interface Traffic extends Trend {
  /** Commands per second, answered by all slaves together. Left out while there is no leader. */
  readonly commands?: number | undefined;
  /** The cluster's condition according to the diagnosis. The laboratory leaves it out. */
  readonly condition?: Condition | undefined;
  /** How long commands through the gateway took. Left out if there were none. */
  readonly latency?: { readonly medianMs: number; readonly p99Ms: number } | undefined;
  /** The mean time until a write was committed. It replaces `latency` where clients connect to slaves. */
  readonly writeMs?: number | undefined;
  /** A text that names the metadata log's leader and voters, and any voters whose loss would break the quorum. */
  readonly journal?: string;
}

/** A message of the recording. */
export type PictureUpdate =
  | ({ readonly kind: 'picture' } & ClusterSnapshot)
  | ({ readonly kind: 'change' } & PictureChange);

/** The heartbeat count of a dead or removed slave, from which no heartbeats are expected. */
export const NOT_EXPECTED = -1;

/**
 * `assumed`: open, as far as the coordination server knows; its owner has not reported since the server started.
 * `read-only`: the owner still answers reads. `new`: never given to any slave.
 */
export const PHASES = ['open', 'assumed', 'unavailable', 'read-only', 'lost', 'new'] as const;
export type Phase = (typeof PHASES)[number];

export interface Row {
  readonly phase: Phase;
  /** The slaves that hold the partition, its owner first. */
  readonly members: readonly string[];
  /** The slaves that should hold the partition. */
  readonly wanted: readonly string[];
  /** The slave that the partition is being copied to. */
  readonly learner?: string | undefined;
}

const NOBODY = '-';

export function rowText({ phase, members, wanted, learner }: Row): string {
  const held = namesText(members);
  const due = namesText(wanted);
  const isMore = learner !== undefined || held !== due;
  return [
    PHASES.indexOf(phase),
    held,
    ...(isMore ? [due] : []),
    ...(learner === undefined ? [] : [learner]),
  ].join(' ');
}

export function rowOf(text: string): Row {
  const [phase = '', held = NOBODY, due = held, learner] = text.split(' ');
  return { phase: PHASES[Number(phase)] ?? 'new', members: namesOf(held), wanted: namesOf(due), learner };
}

const namesText = (names: readonly string[]): string => (names.length === 0 ? NOBODY : names.join(','));

const namesOf = (text: string): readonly string[] => (text === NOBODY ? [] : text.split(','));
