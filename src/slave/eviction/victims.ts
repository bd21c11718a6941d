/**
 * Chooses the next key to evict. As in Redis, the policy is applied to a sample, not to all keys.
 *
 *     a walk over the partitions in turn ─► samples ─► a pool of the worst candidates ─► one victim for eight sampled keys
 *
 * Invariant: a victim is visible to clients and evictable under the policy, taking uncommitted writes into account.
 */
import type { Key } from '../../common/ids.ts';
import type { Policy } from '../../common/maxmemory.ts';
import { noteProgress } from '../../common/progress.ts';
import { KeyMap } from '../../common/util/key-map.ts';
import { below } from '../../common/util/prng.ts';
import { lockOn } from '../replication/locks.ts';
import type { Host } from '../replication/replica.ts';
import { prefetchRecord, type Table } from '../tables/tables.ts';
import { allKeysOf, expiringKeysOf, type Sampled, type Walk } from './samples.ts';
import type { SizeTally } from './tally.ts';

const SAMPLED_A_VICTIM = 8;
const SAMPLED_AT_ONCE = 256;
const POOL_MAX = 1_024;

/** If fewer than one key in `RARE` has an expiry, candidates are found through the expiry index. */
const RARE = 16;

/** The cost of waiting for the disk, in reads of records in memory. */
const DISK_COST = 2_048;

export interface Victim {
  readonly tally: SizeTally;
  readonly key: Key;
  /** The lowest rank is evicted first. */
  readonly rank: number;
}

/** How much more work a step may do, counted in records that are read. */
export interface Budget {
  left: number;
}

export class Victims {
  readonly #policy: Policy;
  readonly #isVolatile: boolean;
  readonly #host: Host;
  /** The candidates, with the next victim last. */
  readonly #pool: Victim[] = [];
  readonly #pooled = new KeyMap<Victim>();
  /** The number of victims that may be taken before sampling again. */
  #due = 0;
  #walk: { readonly tally: SizeTally; readonly table: Table; readonly samples: Walk } | undefined;
  #walkedLast = -1;

  constructor(policy: Policy, host: Host) {
    this.#policy = policy;
    this.#isVolatile = policy.startsWith('volatile-');
    this.#host = host;
  }

  /** The number of keys in a partition that the policy may evict. */
  countIn({ keys, expiring }: SizeTally): number {
    if (this.#policy === 'noeviction') return 0;
    return this.#isVolatile ? expiring : keys;
  }

  /** The next victim, or undefined if this step finds none. `tallies` covers the writable partitions, in order. */
  next(tallies: ReadonlySet<SizeTally>, budget: Budget): Victim | undefined {
    for (let hasSampled = false; budget.left > 0; budget.left -= 1) {
      if (this.#due === 0 || this.#pool.length === 0) {
        // Give up if sampling has found nothing. That happens when uncommitted writes have deleted all committed keys.
        if (hasSampled && this.#pool.length === 0 && this.#walk === undefined) return undefined;
        this.#sample(tallies, budget);
        hasSampled = true;
      }
      const victim = this.#pool.pop();
      if (victim === undefined) continue;
      this.#pooled.delete(victim.key);
      if (!tallies.has(victim.tally)) continue;
      if (this.#isOnDisk(victim)) budget.left -= DISK_COST;
      if (!this.#isStillFit(victim)) continue;
      this.#due -= 1;
      return victim;
    }
    return undefined;
  }

  #isOnDisk({ tally, key }: Victim): boolean {
    const { tables } = this.#host;
    return tables.isCold && prefetchRecord(tables, tally.replica.table, key) !== undefined;
  }

  #isStillFit({ tally, key, rank }: Victim): boolean {
    if (lockOn(tally.replica, key) !== undefined) return false;
    const expiresAt = tally.find(key)?.expiresAt;
    if (expiresAt === undefined || (this.#isVolatile && expiresAt === 0)) return false;
    return this.#policy.endsWith('-random') || this.#rankOf(tally, { key, expiresAt }) <= rank;
  }

  #rankOf({ replica: { role } }: SizeTally, { key, expiresAt }: Sampled): number {
    if (this.#policy === 'volatile-ttl') return expiresAt;
    if (this.#policy.endsWith('-random')) return below(this.#host.random, 1 << 30);
    return (role.kind === 'owner' ? role.uses?.rankOf(key, this.#host.now) : undefined) ?? 0;
  }

  /** Continues the walk to refill the pool, for at most one round of the partitions. */
  #sample(tallies: ReadonlySet<SizeTally>, budget: Budget): void {
    const worthwhile = [...tallies].filter((tally) => this.countIn(tally) > 0);
    this.#endOutdatedWalk(tallies);
    let sampled = 0;
    for (let walks = worthwhile.length; sampled < SAMPLED_AT_ONCE && budget.left > 0;) {
      noteProgress();
      if (this.#walk === undefined && (walks -= 1) >= 0) this.#walkNext(worthwhile);
      if (this.#walk === undefined) break;
      const { done, value: sample } = this.#walk.samples.next();
      if (done === true) this.#walk = undefined;
      else {
        sampled += this.#consider(this.#walk.tally, sample.keys);
        budget.left -= sample.cost + (this.#host.tables.isCold ? DISK_COST : 0);
      }
    }
    this.#pool.sort((a, b) => b.rank - a.rank);
    for (const { key } of this.#pool.splice(0, this.#pool.length - POOL_MAX)) this.#pooled.delete(key);
    this.#due = Math.max(1, Math.floor(Math.min(sampled, 2 * SAMPLED_AT_ONCE) / SAMPLED_A_VICTIM));
  }

  #endOutdatedWalk(tallies: ReadonlySet<SizeTally>): void {
    if (this.#walk === undefined) return;
    const { tally, table } = this.#walk;
    if (!tallies.has(tally) || tally.replica.table !== table) this.#walk = undefined;
  }

  #walkNext(tallies: readonly SizeTally[]): void {
    const tally = tallies.find(({ replica }) => replica.partition > this.#walkedLast) ?? tallies[0];
    if (tally === undefined) return;
    const { partition, table } = tally.replica;
    const walk = this.countIn(tally) * RARE < tally.keys ? expiringKeysOf : allKeysOf;
    this.#walk = { tally, table, samples: walk(this.#host.tables, table) };
    this.#walkedLast = partition;
  }

  /** Adds the keys that the policy may evict to the pool, and returns their number. */
  #consider(tally: SizeTally, keys: readonly Sampled[]): number {
    const { prepared } = tally.replica;
    const isDeleted = (key: Key): boolean => prepared.has(key) && prepared.get(key)?.stored === undefined;
    const allowed = keys.filter(
      ({ key, expiresAt }) => (expiresAt > 0 || !this.#isVolatile) && !isDeleted(key),
    );
    for (const sampled of allowed) {
      const { key } = sampled;
      if (this.#pooled.has(key)) continue;
      const victim = { tally, key, rank: this.#rankOf(tally, sampled) };
      this.#pooled.set(key, victim);
      this.#pool.push(victim);
    }
    return allowed.length;
  }
}
