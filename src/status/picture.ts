/**
 * What the dashboard is told about a cluster: first a whole picture of it, and then only what changes.
 *
 *     GET /live        event: picture ── event: change ── event: change ── …
 *     GET /recording   the same messages of the last minutes, as a list
 *
 * The laboratory's simulated cluster sends its page the same messages. All times are in milliseconds since 1970.
 *
 * There can be thousands of partitions, so each is a short text:
 *
 *     0 s1,s2               open, s1 is the owner, s2 has a replica, and that is as it should be
 *     2 s1,s2 s1,s3 s3      unavailable; s1 and s3 should hold it, and it is being copied to s3
 */
import type { Condition } from './diagnosis/finding.ts';
import type { ClusterEvent, ClusterState } from '../common/message/admin.ts';

export interface Picture {
  readonly at: number;
  readonly settings: PictureSettings;
  readonly head: Head;
  readonly slaves: readonly PictureSlave[];
  /** A text for each partition. */
  readonly rows: readonly string[];
  /** The newest events, oldest first. */
  readonly events: readonly ClusterEvent[];
}

export interface PictureSettings {
  readonly partitions: number;
  /** 0: a replica on every slave. */
  readonly replicas: number;
  readonly replication: string;
  readonly heartbeatMs: number;
  readonly windowMs: number;
  readonly promiseMs: number;
  /** Where slaves register. */
  readonly peerPort?: number;
  readonly databases?: number | undefined;
}

export interface Head {
  readonly epoch: number;
  readonly state: ClusterState;
  /** Slaves are registering, and no partition can be given out before that. */
  readonly isStarting: boolean;
  /** Copied to new members since this healing began. */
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
  readonly isLowOnSpace?: true;
  /** When a slave that has returned becomes the owner of its partitions again. */
  readonly backAt?: number;
}

/** Whatever is left out has not changed. */
export interface PictureChange {
  readonly at: number;
  readonly head?: Head;
  /** New slaves, and those with a change. */
  readonly slaves?: readonly PictureSlave[];
  readonly gone?: readonly string[];
  readonly rows?: readonly (readonly [partition: number, row: string])[];
  readonly events?: readonly ClusterEvent[];
  /** Sent when a heartbeat window has closed: how many heartbeats arrived, for each slave whose count has changed. */
  readonly heard?: Readonly<Record<string, number>>;
  readonly traffic?: Traffic;
}

/** Figures over the last few seconds. An absent figure is not known. */
export interface Trend {
  /** Error replies per second, without those that clients expect, such as MOVED. */
  readonly errors?: number | undefined;
  /** Evicted keys per second. */
  readonly evictions?: number | undefined;
  /** The memory of the process that uses most. */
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
  /** Who leads and keeps the journal, and what must not be lost now, in words. */
  readonly journal?: string;
}

/** A message of the recording. */
export type Moment = ({ readonly kind: 'picture' } & Picture) | ({ readonly kind: 'change' } & PictureChange);

/** In place of a number of heartbeats: the slave is dead or gone, and is not listened for. */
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
