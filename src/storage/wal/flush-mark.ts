/**
 * A flush mark says up to where a log was on disk. Without it, a damaged or missing end looks like a torn write (I10).
 *
 *      f64 number of the segment │ f64 sequence of the commit
 *
 * It is written only after the flush, so it may be behind the truth, but never ahead. It stands in a file of its own
 * (`mark-file.ts`), and in the first commit after the flush. There it is the deletion of an empty range, which earlier
 * versions pass over.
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

/** The marks in the intact commits of a file from this position on, whatever lies between them. */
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
 * Whether a log that ends here lacks something. Sequences count only within a segment: they begin anew when a directory
 * comes back from an earlier version, and a later segment says itself what it needs of earlier ones.
 */
export const endsBefore = (end: FlushMark, mark: FlushMark): boolean =>
  end.number === mark.number ? end.sequence < mark.sequence : end.number < mark.number;
