/**
 * Keeps checkpoints small enough for a disk with little room. A checkpoint may copy a page for each key, however short
 * the key is, and also if it is deleted. One that does not fit would wait for ever, since only checkpoints free pages.
 * So writes wait until the keys before them are stored.
 */
import type { Host, Replica } from '../replication/replica.ts';
import type { State } from '../state.ts';

const PAGE_BYTES = 4_096;

/** The share of the room for one checkpoint. The pages that the one before it has freed cannot be reused yet. */
const ROOM_SHARE = 1 / 2;

/** This many keys never wait. */
const KEYS_MIN = 64;

/** Counts a write's keys, unless it must wait. Without any room it does not, since reads would queue up behind it. */
export function takesPages(host: Host, keys: number): boolean {
  if (host.roomBytes === Infinity || keys === 0) return true;
  const bytes = Math.min(host.tables.bytes, (host.unstoredKeys + keys) * PAGE_BYTES);
  const mustWait = host.unstoredKeys >= KEYS_MIN && host.roomBytes > 0 && bytes > ROOM_SHARE * host.roomBytes;
  if (mustWait) host.isShortOfPages = true;
  else host.unstoredKeys += keys;
  return !mustWait;
}

/** To be called on each tick. Retries the writes that wait, and returns whether all tables need a checkpoint now. */
export function reviewPages({ host, parked }: State, replicas: readonly Replica[]): boolean {
  const { isShortOfPages } = host;
  host.isShortOfPages = false;
  if (host.roomBytes < Infinity)
    host.unstoredKeys = replicas.reduce(
      (sum, { table, waiting }) => sum + table.memtables.size + waiting.length,
      0,
    );
  if (isShortOfPages) for (const replica of parked.keys()) host.released.add(replica);
  return isShortOfPages;
}
