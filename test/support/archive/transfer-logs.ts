/**
 * The logs of a ring in which money moves between partitions, as a model writes them. Each partition has one account,
 * which is 0 at first. Steps of several attempts may share an entry, and some attempts abort.
 */
import { epoch, key, type Key, partition, type Partition } from '../../../src/common/ids.ts';
import { stamp } from '../../../src/common/time.ts';
import { below, type Prng } from '../../../src/common/util/prng.ts';
import { encoded } from '../../../src/common/wire/layout.ts';
import type { Effect } from '../../../src/redis/keyspace/entry.ts';
import {
  commitKeyOf,
  DECISION,
  decisionKeyOf,
  LOCK,
  lockKeyOf,
  PREPARED,
} from '../../../src/redis/keyspace/locks/records.ts';
import { encodeProposals, entryBytes } from '../../../src/slave/log/entry.ts';

export const ACCOUNT = key(Buffer.from('account'));

export interface Logged {
  /** The true time of the commit. */
  readonly time: number;
  readonly effects: readonly Effect[];
}

export const put = (name: Key, value: Buffer): Effect => ({
  kind: 'put',
  key: name,
  value,
  isCollection: false,
  expiresAt: 0,
});
export const deletion = (name: Key): Effect => ({ kind: 'delete', key: name });

export function lockOf(attempt: string, host: Partition, effects: readonly Effect[]): Effect {
  const prepared = encoded(PREPARED, { effects, planted: [], changes: [], messages: [] });
  return put(lockKeyOf(attempt), encoded(LOCK, { host, at: 0, ttlMs: 1_000, keys: [ACCOUNT], prepared }));
}

export function bytesOf(index: number, seq: number, { time, effects }: Logged): Buffer {
  const place = { partition: partition(index), epoch: epoch(1), previousEpoch: epoch(1), seq };
  return Buffer.concat(encodeProposals([{ ...place, stamp: stamp(time), effects }]).map(entryBytes));
}

export class TransferLogs {
  readonly logs: Logged[][];
  readonly #random: Prng;
  readonly #balances: number[];
  readonly #locked = new Set<Partition>();
  readonly #pending: Effect[][];
  #attempts: Generator<void>[] = [];

  constructor(random: Prng, partitions: number) {
    this.#random = random;
    this.logs = Array.from({ length: partitions }, () => []);
    this.#pending = this.logs.map(() => []);
    this.#balances = this.logs.map(() => 0);
  }

  /** Begins an attempt, lets some attempts take a step, and commits their entries. */
  tick(time: number): void {
    this.#attempts = [...this.#attempts, this.#attempt(`g.${time}`)].filter(
      (attempt) => below(this.#random, 3) === 0 || attempt.next().done !== true,
    );
    for (const [index, effects] of this.#pending.entries())
      if (effects.length > 0) this.logs[index]?.push({ time, effects: effects.splice(0) });
  }

  *#attempt(name: string): Generator<void> {
    const drawn = [0, 1, 2].map(() => partition(below(this.#random, this.logs.length)));
    const [host = partition(0), ...others] = new Set(drawn);
    const isOnCopies = below(this.#random, 2) === 0;
    const credits = new Map<Partition, Effect>();
    for (const other of others) {
      if (this.#locked.has(other)) break;
      this.#locked.add(other);
      const credit = this.#changed(other, 1);
      credits.set(other, credit);
      yield this.#write(other, lockOf(name, host, isOnCopies ? [] : [credit]));
    }
    const commits = credits.size === others.length && !this.#locked.has(host);
    const copies = Array.from(credits, ([at, credit]) => ({ partition: at, effects: [credit], changes: [] }));
    const decision = encoded(DECISION, { at: 0, others, replies: [], writes: isOnCopies ? copies : [] });
    if (commits)
      yield this.#write(host, this.#changed(host, -others.length), put(decisionKeyOf(name), decision));
    for (const [other, credit] of credits) {
      this.#locked.delete(other);
      if (commits) this.#write(other, credit, deletion(commitKeyOf(name)));
      yield this.#write(other, deletion(lockKeyOf(name)));
    }
    if (commits) this.#write(host, deletion(decisionKeyOf(name)));
  }

  #changed(at: Partition, by: number): Effect {
    return put(ACCOUNT, Buffer.from(`${(this.#balances[at] ?? 0) + by}`));
  }

  #write(at: Partition, ...effects: readonly Effect[]): void {
    this.#pending[at]?.push(...effects);
    for (const effect of effects)
      if (effect.kind === 'put' && effect.key === ACCOUNT) this.#balances[at] = Number(effect.value);
  }
}
