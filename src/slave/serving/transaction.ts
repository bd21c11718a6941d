/**
 * A transaction as one write: each command is evaluated on top of those before it, and all their effects make one log
 * entry. So every follower has either the whole transaction or nothing of it.
 *
 * A watched key is unchanged if it still holds the same value. (In Redis it is also changed if somebody writes the same
 * value again.)
 */
import type { Data } from '../../redis/keyspace/data.ts';
import type { Queued } from '../../redis/session/transactions/transaction.ts';
import { databaseOf, type Key } from '../../common/ids.ts';
import { noteProgress } from '../../common/progress.ts';
import { Failure, NO_LIST, type Reply } from '../../common/reply.ts';
import type { WriteSet, Entry, Write } from '../../redis/keyspace/write-set.ts';
import { Refusal, TOO_SLOW } from '../../redis/keyspace/refusal.ts';
import { runPart } from '../../redis/commands/part.ts';
import { repliesTo } from '../../redis/commands/reply-size.ts';

/** A key, and the fingerprint of what it held. */
export interface Watched {
  readonly key: Key;
  readonly fingerprint: string;
}

/** Returns different texts for different entries, and one of its own if there is no entry. */
export type Fingerprint = (entry: Entry | undefined) => string;

/** SWAPDB changes a key that is in either database, even if both have the same value. */
export function fingerprintIn(data: Data, key: Key, fingerprintOf: Fingerprint): string {
  const entry = data.entry(key);
  const fingerprint = fingerprintOf(entry);
  const stored = data.databaseMap.stored(databaseOf(key));
  return entry === undefined || stored === databaseOf(key) ? fingerprint : `${stored} ${fingerprint}`;
}

/**
 * `watched` undefined: this slave does not remember what was watched, for example after a failover. Then nothing is
 * done.
 */
export const transactionOf =
  (commands: readonly Queued[], watched: readonly Watched[] | undefined, fingerprintOf: Fingerprint): Write =>
  (_, writeSet) => {
    const isLate = writeSet.timer();
    const isAsItWas =
      watched?.every(({ key, fingerprint }) => fingerprintIn(writeSet, key, fingerprintOf) === fingerprint) ??
      false;
    return isAsItWas ? repliesTo(commands, (command) => runInTime(writeSet, command, isLate)) : NO_LIST;
  };

/** All its commands together have the time of one script (L4). */
function runInTime(writeSet: WriteSet, command: Queued, isLate: () => boolean): Reply {
  noteProgress();
  const reply = runPart(writeSet, command);
  if (isLate()) throw TOO_SLOW;
  // Redis would have done it, and those behind it rely on that: DEL must not go on when LRANGE has shown nothing.
  if (reply instanceof Failure && reply.text.startsWith('LIMIT ')) throw new Refusal(reply);
  return reply;
}

/**
 * The most keys that the watches of one connection, or of a gateway's link, remember: ten times what one client may
 * watch. Beyond that the oldest watches are forgotten, and a transaction that relies on one of them does nothing.
 */
const KEYS_MAX = 100_000;

/** A long key counts as one more for each KiB. */
const countOf = (watched: readonly Watched[]): number =>
  watched.reduce((sum, { key }) => sum + 1 + (key.length >> 10), 0);

export class Watches {
  readonly #kept = new Map<number, readonly Watched[]>();
  #keys = 0;

  /** A number that is in use keeps what it stands for until it is taken. */
  keep(number: number, watched: readonly Watched[]): void {
    if (this.#kept.has(number)) return;
    this.#kept.set(number, watched);
    this.#keys += countOf(watched);
    for (const oldest of this.#kept.keys()) {
      if (this.#keys <= KEYS_MAX) return;
      this.#forget(oldest);
    }
  }

  #forget(number: number): void {
    this.#keys -= countOf(this.#kept.get(number) ?? []);
    this.#kept.delete(number);
  }

  /** Returns what was watched under these numbers, and forgets it. Undefined: one of them is unknown. */
  take(numbers: readonly number[]): readonly Watched[] | undefined {
    const found = numbers.map((number) => this.#kept.get(number));
    for (const number of numbers) this.#forget(number);
    return found.includes(undefined) ? undefined : found.flatMap((watched) => watched ?? []);
  }
}
