/**
 * A live migration (a move) receives an RDB dump from its source, and then the replication stream. A position is a
 * place in that input, as one number that only grows:
 *
 *     0 ── commands of the dump, as `slot-order.ts` gives them ── STREAM_START ── replication offsets ──►
 *
 * A partition's applied offset is a position: the partition has applied every command that ends at or before it.
 * Positions do not depend on how the input is chunked. Positions in the dump do depend on which keys are skipped, so
 * changing `--skip` restarts the move.
 */

/** The first position of the stream. Leaves room for six petabytes of stream. */
const STREAM_START = 2 ** 51;

/** The position after the byte with this replication offset. */
export const positionInStream = (offset: number): number => STREAM_START + offset;

/** The replication offset of a position, or undefined for a position in the dump. */
export const offsetAt = (position: number): number | undefined =>
  position < STREAM_START ? undefined : position - STREAM_START;

/** A place between two commands of the stream, and outside of MULTI. */
export interface ResumePoint {
  /** The source's replication offset of the last byte before this point. */
  readonly offset: number;
  /** The database that is selected at this point. */
  readonly database: number;
}
