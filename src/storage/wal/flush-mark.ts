/**
 * A flush mark records how far the write-ahead log is known to be durable. Without it, a damaged or missing tail would
 * look like a harmless torn write (I10).
 *
 *      f64 number of the segment │ f64 sequence of the commit
 *
 * A mark is written only after its flush, so it may lag, but is never ahead. It is stored in a separate file
 * (`mark-file.ts`), and in the first commit after the flush. In a commit it is encoded as the deletion of an empty
 * range, which changes no record.
 */
import { generationIn, intactCommitsBehind, type StoredCommit } from '../../common/store/commit-record.ts';
import type { Change } from '../../common/store/ordered-store.ts';
import { EMPTY } from '../../common/util/empty.ts';
import { roomFor } from '../../common/util/short-copy.ts';

export interface FlushMark {
  readonly number: number;
  readonly sequence: number;
}

export const FLUSH_MARK_BYTES = 16;

const TAG = Buffer.from('flushed');

export function putFlushMark(bytes: Buffer, at: number, { number, sequence }: FlushMark): void {
  bytes.writeDoubleBE(number, at);
  bytes.writeDoubleBE(sequence, at + 8);
}

export const flushMarkAt = (bytes: Buffer, at: number): FlushMark => ({
  number: bytes.readDoubleBE(at),
  sequence: bytes.readDoubleBE(at + 8),
});

export function changeOfFlushMark(mark: FlushMark): Change {
  const from = roomFor(TAG.length + FLUSH_MARK_BYTES);
  putFlushMark(from, TAG.copy(from), mark);
  return { kind: 'delete-range', from, to: EMPTY };
}

/** The marks in all intact commits from `position` on, skipping any damaged bytes between them. */
export const flushMarksBehind = (bytes: Buffer, position: number): readonly FlushMark[] =>
  flushMarksIn(intactCommitsBehind(bytes, position, generationIn(bytes)));

export const flushMarksIn = (commits: readonly StoredCommit[]): readonly FlushMark[] =>
  commits.flatMap(({ changes: [first] }) =>
    first?.kind === 'delete-range' && isFlushMark(first.from, first.to)
      ? [flushMarkAt(first.from, TAG.length)]
      : [],
  );

const isFlushMark = (from: Buffer, to: Buffer): boolean =>
  to.length === 0 &&
  from.length === TAG.length + FLUSH_MARK_BYTES &&
  TAG.equals(from.subarray(0, TAG.length));

/**
 * Whether a log that ends at `end` lacks commits that `mark` says were durable. Sequence numbers are compared only
 * within one WAL segment, because they restart in a migration. If the log ends in a later segment than the mark, no
 * check is needed here: that segment's header states which earlier commits must exist.
 */
export const endsBefore = (end: FlushMark, mark: FlushMark): boolean =>
  end.number === mark.number ? end.sequence < mark.sequence : end.number < mark.number;
