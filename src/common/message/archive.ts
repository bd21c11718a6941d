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
import type { View } from '../view.ts';
import {
  flag,
  integer,
  list,
  number,
  optional,
  record,
  type RecordOf,
  text,
  type TypeOf,
} from '../wire/shape.ts';
import { decoderOf } from './json.ts';

export const TROUBLE_LENGTH_MAX = 500;

const NAME_MAX = 256;
/** The maximum length of a base backup's cursor, which is a storage key in base64. */
const CURSOR_MAX = 4_096;

const whole = integer(0, Number.MAX_SAFE_INTEGER);
const time = number(0, Number.MAX_SAFE_INTEGER);
const name = text(NAME_MAX);
const cursor = optional(text(CURSOR_MAX));
const partition = integer(0, SLOTS - 1);

const position = record({ partition, epoch: whole, seq: whole });
export type LogPosition = TypeOf<typeof position>;

const positions = list(position, SLOTS);

export const checksumShape = record({ seq: whole, count: whole, digest: whole });
export type Checksum = TypeOf<typeof checksumShape>;

/** The head of a partition's log, which only an owner with valid leases can report (A2). */
const head = record({
  /** `epoch` and `seq` are the position of the last committed entry. */
  epoch: whole,
  seq: whole,
  /** The epoch in which an operator last reset the partition (a forfeit) or forced a quorum; 0 if neither happened. */
  since: whole,
  /** How far the partition's clock is ahead of the wall clock. */
  aheadMs: whole,
  /** The checksum of the partition's last checkpoint. */
  checksum: optional(checksumShape),
});
export type LogHead = TypeOf<typeof head>;

const logReply = record({
  partition,
  /** Whether the position is in this slave's log. */
  isFound: flag,
  /** Whether the slave has committed entries beyond those in the reply. */
  hasMore: flag,
  /** The size of this partition's entries. They follow those of the previous `LogReply`. */
  bytes: whole,
  /** The partition's clock. */
  clock: time,
  head: optional(head),
});
export type LogReply = TypeOf<typeof logReply>;

/** The last time that a `Date` can show with a year of four digits. */
const instant = integer(0, 253_402_300_799_999);

/** A time range to which the cluster cannot be restored. All times are in milliseconds since 1970. */
const gap = record({
  from: instant,
  /** The end of the gap. Omitted until a new base backup is complete. */
  to: optional(instant),
});
export type ArchiveGap = TypeOf<typeof gap>;

const progress = {
  /**
   * The latest time that can be restored, or 0 until the first base backup is complete. 0 together with an open gap
   * means that the whole archive is lost.
   */
  upTo: instant,
  /** The latest gap. */
  gap: optional(gap),
  /** A one-line description of the current problems with the storage bucket. */
  trouble: optional(text(TROUBLE_LENGTH_MAX)),
};
export type ArchiveProgress = RecordOf<typeof progress>;

export const archiveStatusShape = record({
  ...progress,
  /** When an archiver last reported. Just after a leader change, this time and `upTo` may be up to a minute stale. */
  reportedAt: instant,
});
export type ArchiveStatus = TypeOf<typeof archiveStatusShape>;

const report = record({
  /** The id of the archived cluster, since another cluster may have taken over its address. */
  cluster: name,
  ...progress,
});
export type ArchiveReport = TypeOf<typeof report>;

const decodeReport = decoderOf(report);

export const decodeArchiveReport = (json: string): ArchiveReport | undefined => {
  const found = decodeReport(json);
  if (found === undefined) return undefined;
  const { cluster, upTo } = found;
  const said = found.trouble === undefined ? {} : { trouble: found.trouble.replaceAll(/\p{C}/gu, ' ') };
  return { cluster, upTo, gap: found.gap && { from: found.gap.from, to: found.gap.to }, ...said };
};

const archiveView = record({
  cluster: name,
  slaves: list(record({ id: name, isDead: flag }), SLOTS),
  /** The members of each partition, the owner first. */
  members: list(list(name, SLOTS), SLOTS),
});
export type ArchiveView = TypeOf<typeof archiveView>;

export const decodeArchiveView = decoderOf(archiveView);

export const archiveViewOf = (view: View): ArchiveView => ({
  cluster: view.clusterId,
  slaves: Array.from(view.slaves.values(), ({ id, stage }) => ({ id, isDead: stage === 'dead' })),
  members: view.configurations.map(({ members }) => members.map(({ slave }) => slave)),
});

export const aliveIn = ({ slaves }: ArchiveView): readonly string[] =>
  slaves.flatMap(({ id, isDead }) => (isDead ? [] : id));

/** A request to a slave. It has one of `log`, `part` and `keep`. */
const question = record({
  cluster: name,
  /** Asks for the committed entries after these positions, up to about `bytes` in total. */
  log: optional(record({ after: positions, bytes: whole })),
  /**
   * Asks the owner for a part of a base backup, read at log position `from` or later. `after` is the cursor (`next`)
   * from the previous part.
   */
  part: optional(record({ from: position, after: cursor })),
  /** Tells the slave how far each log has been archived. The slave should retain the entries after these positions. */
  keep: optional(positions),
});
export type Question = TypeOf<typeof question>;

export const decodeQuestion = decoderOf(question);

/**
 * A part of a partition's records. The records are sent as one log entry, with the position at which they were read.
 */
const partReply = record({
  /** The cursor for the next part. Omitted in the last part. */
  next: cursor,
  /** How long the archiver should wait before it asks for another part. */
  restMs: whole,
});

const archiveReply = record({
  /** The slave's wall clock. */
  wall: time,
  log: optional(list(logReply, SLOTS)),
  /** Omitted if this slave cannot supply the part now. */
  part: optional(partReply),
});
export type ArchiveReply = TypeOf<typeof archiveReply>;

export const decodeArchiveReply = decoderOf(archiveReply);
