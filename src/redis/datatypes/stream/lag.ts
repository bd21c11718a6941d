/**
 * How many entries a group has read, and how many it has not (its lag). Entries are not numbered, so a figure is
 * unknown if entries were deleted in the range that it covers. Monitoring tools show these figures, so they are unknown
 * exactly when they are unknown in Valkey.
 */
import { type Id, ID_MIN, isBelow } from './id.ts';
import { type Position, UNKNOWN } from './layout.ts';

/** The counts and boundary ids of a stream. */
export interface Summary {
  readonly length: number;
  /** 0-0 if the stream is empty. */
  readonly firstId: Id;
  readonly lastId: Id;
  readonly maxDeletedId: Id;
  readonly entriesAdded: bigint;
}

const hasGapFrom = ({ length, maxDeletedId }: Summary, id: Id): boolean =>
  length > 0 && !maxDeletedId.equals(ID_MIN) && !isBelow(maxDeletedId, id);

/** How many entries were ever added up to this id. Returns UNKNOWN except at the ends of the stream. */
export function addedUpTo(summary: Summary, id: Id): bigint {
  const { length, firstId, lastId, maxDeletedId, entriesAdded } = summary;
  if (entriesAdded === 0n) return 0n;
  if (isBelow(lastId, id)) return UNKNOWN;
  if (length === 0) return entriesAdded;
  if (!id.equals(ID_MIN) && isBelow(id, maxDeletedId)) return UNKNOWN;
  if (id.equals(lastId)) return entriesAdded;
  if (hasGapFrom(summary, firstId) || isBelow(firstId, id)) return UNKNOWN;
  return entriesAdded - BigInt(id.equals(firstId) ? length - 1 : length);
}

/** The number of entries that a group has not read, or undefined if that is unknown. */
export function lagOf(summary: Summary, { lastId, entriesRead }: Position): bigint | undefined {
  if (summary.entriesAdded === 0n) return 0n;
  if (entriesRead !== UNKNOWN && !hasGapFrom(summary, lastId)) return summary.entriesAdded - entriesRead;
  const read = addedUpTo(summary, lastId);
  return read === UNKNOWN ? undefined : summary.entriesAdded - read;
}

/** A group's position after it has read the next entries, which have these ids. */
export function advanced(summary: Summary, from: Position, ids: readonly Id[]): Position {
  let { lastId, entriesRead } = from;
  for (const [index, id] of ids.entries()) {
    const canCount =
      entriesRead !== UNKNOWN && !isBelow(lastId, summary.firstId) && !hasGapFrom(summary, lastId);
    if (canCount) return { lastId: ids.at(-1) ?? id, entriesRead: entriesRead + BigInt(ids.length - index) };
    lastId = id;
    entriesRead = addedUpTo(summary, id);
  }
  return { lastId, entriesRead };
}
