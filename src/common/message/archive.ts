/**
 * The messages between `piazza-archive` and the servers, as JSON. A gateway accepts all of these commands.
 *
 *     PIAZZA ARCHIVE VIEW                  → ArchiveView
 *     PIAZZA ARCHIVE READ slave Question   → [Answer, bytes of its entries, name, their first piece]
 *     PIAZZA ARCHIVE MORE slave name from  → the next piece
 *     PIAZZA ARCHIVE REPORT ArchiveReport  → OK, from the leader
 *     PIAZZA ARCHIVE FORGET                → OK: the cluster expects no more reports
 */
import { SLOTS } from '../ids.ts';
import { featureVersionOf } from '../feature-version.ts';
import type { View } from '../view.ts';
import { flag, integer, list, number, optional, record, text } from '../wire/shape.ts';
import { decoderOf } from './json.ts';

export interface ArchiveView {
  readonly cluster: string;
  /** The feature version. */
  readonly level: number;
  readonly slaves: readonly { readonly id: string; readonly isDead: boolean }[];
  /** The members of each partition, the owner first. */
  readonly members: readonly (readonly string[])[];
}

export interface LogPosition {
  readonly partition: number;
  readonly epoch: number;
  readonly seq: number;
}

/** A request to a slave. It has one of `log`, `part` and `keep`. */
export interface Question {
  readonly cluster: string;
  /** Asks for the committed entries after these positions, up to about `bytes` in total. */
  readonly log?: { readonly after: readonly LogPosition[]; readonly bytes: number } | undefined;
  /** Asks the owner for records as of position `from` or later. `after` is the previous part's `next`. */
  readonly part?: { readonly from: LogPosition; readonly after?: string | undefined } | undefined;
  /** Says up to where the archiver has stored the logs. */
  readonly keep?: readonly LogPosition[] | undefined;
}

export interface Checksum {
  readonly seq: number;
  readonly count: number;
  readonly digest: number;
}

/** The head of a partition's log, which only an owner with valid leases can report (A2). */
export interface LogHead {
  /** `epoch` and `seq` are the position of the last committed entry. */
  readonly epoch: number;
  readonly seq: number;
  /** The epoch of the partition's last forfeit or forced quorum, or 0. */
  readonly since: number;
  /** How far the partition's clock is ahead of the wall clock. */
  readonly aheadMs: number;
  /** The checksum of the partition's last checkpoint. */
  readonly checksum?: Checksum | undefined;
}

export interface LogAnswer {
  readonly partition: number;
  /** Whether the position is in this slave's log. */
  readonly isFound: boolean;
  /** Whether the slave has committed entries beyond those in the answer. */
  readonly hasMore: boolean;
  /** The size of this partition's entries. They follow those of the previous `LogAnswer`. */
  readonly bytes: number;
  /** The partition's clock. */
  readonly clock: number;
  readonly head?: LogHead | undefined;
}

/**
 * A part of a partition's records. The records are sent as one log entry, with the position at which they were read.
 */
export interface PartAnswer {
  /** Left out after the last part. */
  readonly next?: string | undefined;
  /** How long the archiver should wait before it asks for another part. */
  readonly restMs: number;
}

export interface Answer {
  /** The slave's wall clock. */
  readonly wall: number;
  readonly log?: readonly LogAnswer[] | undefined;
  /** Omitted if this slave cannot supply the part now. */
  readonly part?: PartAnswer | undefined;
}

/** Times that cannot be restored. All times are in milliseconds since 1970. */
export interface ArchiveGap {
  readonly from: number;
  /** Left out until a new base backup is complete. */
  readonly to?: number | undefined;
}

export interface ArchiveReport {
  /** The id of the archived cluster, since another cluster may have taken over its address. */
  readonly cluster?: string | undefined;
  /** The latest time that can be restored; 0 until the first base backup is complete. 0 with an open gap: all is lost. */
  readonly upTo: number;
  /** The latest gap. */
  readonly gap?: ArchiveGap | undefined;
  /** All that is wrong with the bucket, in one line. */
  readonly trouble?: string | undefined;
}

export const TROUBLE_LENGTH_MAX = 500;

export interface ArchiveStatus extends Omit<ArchiveReport, 'cluster'> {
  /** When an archiver has last reported. After a change of leader, both times may be a minute too old at first. */
  readonly reportedAt: number;
}

export const archiveViewOf = (view: View): ArchiveView => ({
  cluster: view.clusterId,
  level: featureVersionOf(view),
  slaves: Array.from(view.slaves.values(), ({ id, stage }) => ({ id, isDead: stage === 'dead' })),
  members: view.configurations.map(({ members }) => members.map(({ slave }) => slave)),
});

export const aliveIn = ({ slaves }: ArchiveView): readonly string[] =>
  slaves.flatMap(({ id, isDead }) => (isDead ? [] : id));

const NAME_MAX = 256;
/** The longest cursor, which is a key of the store in base64. */
const CURSOR_MAX = 4_096;

const whole = integer(0, Number.MAX_SAFE_INTEGER);
const time = number(0, Number.MAX_SAFE_INTEGER);
const name = text(NAME_MAX);
const cursor = optional(text(CURSOR_MAX));
const partition = integer(0, SLOTS - 1);
const position = record<LogPosition>({ partition, epoch: whole, seq: whole });
const positions = list(position, SLOTS);

export const checksumShape = record<Checksum>({ seq: whole, count: whole, digest: whole });

const head = record<LogHead>({
  epoch: whole,
  seq: whole,
  since: whole,
  aheadMs: whole,
  checksum: optional(checksumShape),
});
const logAnswer = record<LogAnswer>({
  partition,
  isFound: flag,
  hasMore: flag,
  bytes: whole,
  clock: time,
  head: optional(head),
});
/** The last time that a `Date` can show with a year of four digits. */
const instant = integer(0, 253_402_300_799_999);
const gap = optional(record<ArchiveGap>({ from: instant, to: optional(instant) }));

const trouble = optional(text(TROUBLE_LENGTH_MAX));

export const archiveStatusShape = record<ArchiveStatus>({ upTo: instant, gap, trouble, reportedAt: instant });

const decodeReport = decoderOf(
  record<ArchiveReport>({ cluster: optional(name), upTo: instant, gap, trouble }),
);

export const decodeArchiveReport = (json: string): ArchiveReport | undefined => {
  const found = decodeReport(json);
  if (found === undefined) return undefined;
  const { cluster, upTo } = found;
  const said = found.trouble === undefined ? {} : { trouble: found.trouble.replaceAll(/\p{C}/gu, ' ') };
  return { cluster, upTo, gap: found.gap && { from: found.gap.from, to: found.gap.to }, ...said };
};

export const decodeArchiveView = decoderOf(
  record<ArchiveView>({
    cluster: name,
    level: whole,
    slaves: list(record<ArchiveView['slaves'][number]>({ id: name, isDead: flag }), SLOTS),
    members: list(list(name, SLOTS), SLOTS),
  }),
);

export const decodeQuestion = decoderOf(
  record<Question>({
    cluster: name,
    log: optional(record<NonNullable<Question['log']>>({ after: positions, bytes: whole })),
    part: optional(record<NonNullable<Question['part']>>({ from: position, after: cursor })),
    keep: optional(positions),
  }),
);

export const decodeAnswer = decoderOf(
  record<Answer>({
    wall: time,
    log: optional(list(logAnswer, SLOTS)),
    part: optional(record<PartAnswer>({ next: cursor, restMs: whole })),
  }),
);
