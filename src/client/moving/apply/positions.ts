/**
 * A position is a place in what one source has sent, as one number that only grows: first through the dump, then through the stream.
 *
 *     0 ── records of the dump, and commands within each ── STREAM_START ── replication offsets ──►
 *
 * A partition's mark is a position: all that ends at or before it was applied there. Positions do not depend on which keys are skipped,
 * on the number of partitions, or on the pieces in which the spool is read.
 */

/** No record takes more commands: it has at most `ELEMENTS_MAX` elements. */
export const COMMANDS_PER_RECORD_MAX = 2 ** 19;

/** It leaves room for four thousand million records, and for six petabytes of stream. */
const STREAM_START = 2 ** 51;

/** Behind a command of a record. Both are counted from 0. */
export const positionInDump = (record: number, command: number): number =>
  record * COMMANDS_PER_RECORD_MAX + command + 1;

/** Behind the byte with this replication offset. */
export const positionInStream = (offset: number): number => STREAM_START + offset;

/** Undefined while it is in the dump. */
export const offsetAt = (position: number): number | undefined =>
  position < STREAM_START ? undefined : position - STREAM_START;

/** A place between two commands of the stream, and outside of MULTI. */
export interface ResumePoint {
  /** As the source counts: that of the last byte before this place. */
  readonly offset: number;
  /** The one that is selected there. */
  readonly database: number;
}
