/**
 * Keeps checkpoints small enough for a disk with little room. A checkpoint may copy a page for each key, however short
 * the key is, and also if it is deleted. One that does not fit would wait for ever, since only checkpoints free pages.
 * So writes wait until the keys before them are stored, and a write with too many keys of its own is refused.
 */
import type { Host, Replica } from '../replication/replica.ts';
import type { State } from '../state.ts';

const PAGE_BYTES = 4_096;

/** The share of the room for one checkpoint. The pages that the one before it has freed cannot be reused yet. */
const ROOM_SHARE = 1 / 2;

/** This many keys are never refused, and wait only behind another write. */
const KEYS_MIN = 64;

const pageBytesOf = (host: Host, keys: number): number => Math.min(host.tables.bytes, keys * PAGE_BYTES);

/** Whether a write's pages can never be stored. If it cannot wait, the keys before it count too. */
export const exceedsPages = (host: Host, keys: number, canWait = host.roomBytes > 0): boolean =>
  keys > KEYS_MIN && pageBytesOf(host, canWait ? keys : host.unstoredKeys + keys) > host.freeBytes;

/** Whether the write is to wait for a checkpoint. Unless it must, it does not for keys that take little of the room. */
const needsCheckpoint = (host: Host, keys: number): boolean =>
  host.unstoredKeys >= KEYS_MIN &&
  (exceedsPages(host, keys, false) ||
    (pageBytesOf(host, host.unstoredKeys) > (ROOM_SHARE / 2) * host.roomBytes &&
      pageBytesOf(host, host.unstoredKeys + keys) > ROOM_SHARE * host.roomBytes));

/**
 * Counts the keys that a round writes in one partition, unless they do not fit. A round holds keys, so it cannot wait: it
 * only brings the checkpoint forward.
 */
export function takesPagesAtOnce(host: Host, keys: number): 'yes' | 'later' | 'never' {
  if (host.roomBytes === Infinity) return 'yes';
  if (exceedsPages(host, keys)) return 'never';
  const fits = !exceedsPages(host, keys, false);
  if (!fits || (host.roomBytes > 0 && needsCheckpoint(host, keys))) host.isShortOfPages = true;
  if (fits) host.unstoredKeys += keys;
  return fits ? 'yes' : 'later';
}

/**
 * Counts a write's keys, unless it must wait. Without any room it does not, since reads would queue up behind it. While
 * one write waits, all do, or small ones could keep a large one waiting for ever.
 */
export function takesPages(host: Host, keys: number): boolean {
  if (host.roomBytes === Infinity || keys === 0) return true;
  const mustWait = host.roomBytes > 0 && (host.isShortOfPages || needsCheckpoint(host, keys));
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
