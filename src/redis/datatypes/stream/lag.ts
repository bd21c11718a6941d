/**
 * How many entries a group has read, and how many it has not (its lag). Entries are not numbered, so a figure is
 * unknown if entries were deleted in the range that it covers. Monitoring tools show these figures, so they are unknown
 * exactly when they are unknown in Redis.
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

/**
 * The position, with no more entries read than were added. Redis refuses a whole dump with another count. Whatever shows
 * a stored position passes it through here, since RESTORE and earlier releases store any count.
 */
export function plausible({ entriesAdded }: Summary, { lastId, entriesRead }: Position): Position {
  if (entriesRead < 0n) return { lastId, entriesRead: UNKNOWN };
  return { lastId, entriesRead: entriesRead > entriesAdded ? entriesAdded : entriesRead };
}

/** The number of entries that a group has not read, or undefined if that is unknown. */
export function lagOf(summary: Summary, { lastId, entriesRead }: Position): bigint | undefined {
  const { length, firstId, maxDeletedId } = summary;
  // Entries that were trimmed before the group has read them are no work that is left.
  if (length === 0 || (isBelow(lastId, firstId) && isBelow(maxDeletedId, firstId))) return BigInt(length);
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
    if (canCount) {
      entriesRead += BigInt(ids.length - index);
      return plausible(summary, { lastId: ids.at(-1) ?? id, entriesRead });
    }
    lastId = id;
    entriesRead = addedUpTo(summary, id);
  }
  return { lastId, entriesRead };
}
