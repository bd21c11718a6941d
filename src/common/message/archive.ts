/**
 * The messages between `piazza-archive` and the servers, as JSON. A gateway accepts all of these commands.
 *
 * READ sends a `Question` to one slave. The log entries in its reply come in pieces: the reply has their total size, a
 * `name` for this reply, and the first piece. MORE fetches the piece at byte offset `from`.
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
  /**
   * Asks the owner for a part of a base backup, read at log position `from` or later. `after` is the cursor (`next`)
   * from the previous part.
   */
  readonly part?: { readonly from: LogPosition; readonly after?: string | undefined } | undefined;
  /** Tells the slave how far each log has been archived. The slave should retain the entries after these positions. */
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
  /** The epoch in which an operator last reset the partition (a forfeit) or forced a quorum; 0 if neither happened. */
  readonly since: number;
  /** How far the partition's clock is ahead of the wall clock. */
  readonly aheadMs: number;
  /** The checksum of the partition's last checkpoint. */
  readonly checksum?: Checksum | undefined;
}

export interface LogReply {
  readonly partition: number;
  /** Whether the position is in this slave's log. */
  readonly isFound: boolean;
  /** Whether the slave has committed entries beyond those in the reply. */
  readonly hasMore: boolean;
  /** The size of this partition's entries. They follow those of the previous `LogReply`. */
  readonly bytes: number;
  /** The partition's clock. */
  readonly clock: number;
  readonly head?: LogHead | undefined;
}

/**
 * A part of a partition's records. The records are sent as one log entry, with the position at which they were read.
 */
export interface PartReply {
  /** The cursor for the next part. Omitted in the last part. */
  readonly next?: string | undefined;
  /** How long the archiver should wait before it asks for another part. */
  readonly restMs: number;
}

export interface ArchiveReply {
  /** The slave's wall clock. */
  readonly wall: number;
  readonly log?: readonly LogReply[] | undefined;
  /** Omitted if this slave cannot supply the part now. */
  readonly part?: PartReply | undefined;
}

/** A time range to which the cluster cannot be restored. All times are in milliseconds since 1970. */
export interface ArchiveGap {
  readonly from: number;
  /** The end of the gap. Omitted until a new base backup is complete. */
  readonly to?: number | undefined;
}

export interface ArchiveReport {
  /** The id of the archived cluster, since another cluster may have taken over its address. */
  readonly cluster?: string | undefined;
  /**
   * The latest time that can be restored, or 0 until the first base backup is complete. 0 together with an open gap
   * means that the whole archive is lost.
   */
  readonly upTo: number;
  /** The latest gap. */
  readonly gap?: ArchiveGap | undefined;
  /** A one-line description of the current problems with the storage bucket. */
  readonly trouble?: string | undefined;
}

export const TROUBLE_LENGTH_MAX = 500;

export interface ArchiveStatus extends Omit<ArchiveReport, 'cluster'> {
  /** When an archiver last reported. Just after a leader change, this time and `upTo` may be up to a minute stale. */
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
/** The maximum length of a base backup's cursor, which is a storage key in base64. */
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
const logReply = record<LogReply>({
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

export const decodeArchiveReply = decoderOf(
  record<ArchiveReply>({
    wall: time,
    log: optional(list(logReply, SLOTS)),
    part: optional(record<PartReply>({ next: cursor, restMs: whole })),
  }),
);
