/** Decodes log entries from a slave's reply or from an archived object. */
import { decodeItems, type Entry } from '../slave/log/entry.ts';
import { ArchiveError } from './error.ts';
import type { Frame, Track } from './objects.ts';

/** @throws ArchiveError unless the bytes consist entirely of valid entries. */
export function entriesIn(bytes: Buffer): readonly Entry[] {
  const items = decodeItems(bytes);
  const entries = items?.flatMap((item) => (item.kind === 'entry' ? item.entry : []));
  if (entries === undefined || entries.length !== items?.length)
    throw new ArchiveError('log entries are damaged, or of a later version of Piazza');
  return entries;
}

/** @throws ArchiveError unless the entry directly follows the given position in the partition's log (A1). */
export function checkNext(
  entry: Entry,
  partition: number,
  { epoch, seq }: Pick<Track, 'epoch' | 'seq'>,
): void {
  if (entry.partition === partition && entry.seq === seq + 1 && entry.previousEpoch === epoch) return;
  throw new ArchiveError(
    `entry ${entry.epoch}.${entry.seq} does not continue the log of partition ${partition} after ${epoch}.${seq}`,
  );
}

/** Yields each frame (a run of one partition's entries) with its slice of the payload. */
export function* framesIn<Sized extends Pick<Frame, 'bytes'>>(
  frames: readonly Sized[],
  payload: Buffer,
): Generator<readonly [Sized, Buffer]> {
  if (frames.reduce((sum, { bytes }) => sum + bytes, 0) !== payload.length)
    throw new ArchiveError('log entries are not as long as their head says');
  let at = 0;
  for (const frame of frames) yield [frame, payload.subarray(at, (at += frame.bytes))];
}
