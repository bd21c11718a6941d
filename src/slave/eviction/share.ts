/**
 * A slave's share of `maxmemory`, and how much of it is used. A `MaxmemoryShare` exists only while `maxmemory` is set.
 *
 * The share is proportional to the number of partitions that the slave owns, and they all draw on it together. With a
 * limit per partition, many keys with the same hash tag would cause evictions in a nearly empty cluster. A partition
 * that is briefly unavailable still counts, or the share would shrink and keys of the other partitions would be
 * evicted.
 *
 * Invariant: `usedBytes` is the sum of the tallies (the running size totals of the partitions).
 */
import type { Key, Partition } from '../../common/ids.ts';
import type { Maxmemory } from '../../common/maxmemory.ts';
import type { View } from '../../common/view.ts';
import { mayHaveDiscarded } from '../replication/discarded-databases.ts';
import { noteBroken } from '../replication/table-damage.ts';
import type { Host, Replica } from '../replication/replica.ts';
import type { StoredValue } from '../tables/record.ts';
import { SizeTally } from './tally.ts';
import { Victims } from './victims.ts';

/** The size from which a write counts as large: making room for it by evicting small keys takes more than one step. */
const LARGE_WRITE_BYTES = 256 << 10;

export class MaxmemoryShare {
  readonly victims: Victims;
  /** The tallies of the partitions that this slave owns, in partition order. */
  tallies: ReadonlyMap<Partition, SizeTally> = new Map();
  maxmemory: Maxmemory;
  bytes = 0;
  usedBytes = 0;
  /**
   * The bytes still to evict after a change of the share, or after one large write. This backlog is evicted gradually:
   * a write waits only until its own size has been freed.
   */
  backlogSizeBytes = 0;
  readonly #host: Host;
  /** `usedBytes` before the current write, or Infinity between writes. */
  #usedBefore = Infinity;

  /** The eviction policy is fixed for the lifetime of a share. */
  constructor(maxmemory: Maxmemory, host: Host) {
    this.maxmemory = maxmemory;
    this.victims = new Victims(maxmemory.policy, host);
    this.#host = host;
  }

  get excessBytes(): number {
    return Math.max(0, this.usedBytes - this.bytes);
  }

  /**
   * Whether memory can be freed: by evicting keys, or by removing what is left of deleted collections and flushed
   * databases. Uncommitted changes count, too.
   */
  get canFree(): boolean {
    for (const tally of this.tallies.values())
      if (tally.abandoned.size > 0 || this.victims.countIn(tally) > 0 || mayHaveDiscarded(tally.replica))
        return true;
    return false;
  }

  beginWrite(): void {
    this.#usedBefore = this.usedBytes;
  }

  /** Raises the backlog to the excess that a large write has added. For several large writes, the maximum counts. */
  endWrite(): void {
    const added = Math.min(this.usedBytes - this.#usedBefore, this.excessBytes);
    if (added >= LARGE_WRITE_BYTES) this.backlogSizeBytes = Math.max(this.backlogSizeBytes, added);
    this.#usedBefore = Infinity;
  }

  /** Recomputes the share after a change of `maxmemory` or of partition ownership. */
  refresh({ configurations, settings }: View, replicas: readonly (Replica | undefined)[]): void {
    const { self } = this.#host;
    const owned = replicas.filter(
      (replica): replica is Replica =>
        replica !== undefined &&
        (replica.role.kind === 'owner' ||
          configurations[replica.partition]?.members[0]?.slave === self.slave),
    );
    const bytes = Math.ceil(this.maxmemory.bytes * (owned.length / settings.partitions));
    const isCounted = ({ partition }: Replica): boolean => this.tallies.get(partition)?.isCurrent === true;
    const isSame = bytes === this.bytes && owned.length === this.tallies.size && owned.every(isCounted);
    if (!isSame) this.#count(owned, bytes);
  }

  #count(owned: readonly Replica[], bytes: number): void {
    const tallies = owned.map((replica) => {
      const known = this.tallies.get(replica.partition);
      return known?.isCurrent === true ? known : new SizeTally(this.#host.tables, replica);
    });
    this.tallies = new Map(tallies.map((tally) => [tally.replica.partition, tally]));
    this.bytes = bytes;
    this.usedBytes = tallies.reduce((sum, tally) => sum + tally.bytes, 0);
    this.backlogSizeBytes = this.excessBytes;
  }

  noteFlush({ partition }: Replica): void {
    const tally = this.tallies.get(partition);
    if (tally?.isCurrent !== true) return;
    this.usedBytes -= tally.bytes;
    tally.noteFlush();
  }

  /** Counts a write that the owner is about to make. `stored` is undefined for a deletion. */
  note({ partition, table }: Replica, key: Key, stored: StoredValue | undefined): void {
    const tally = this.tallies.get(partition);
    // An outdated tally picks up the write when it is recounted.
    if (tally?.isCurrent !== true) return;
    const before = tally.bytes;
    try {
      tally.note(key, stored);
    } catch (error) {
      // The key's old record is corrupt. Let the write finish: it is already partly in its log entry, and only the
      // tally needed that record. A damaged slave refuses further writes, so its tally no longer matters.
      noteBroken(this.#host, table, error);
    }
    this.usedBytes += tally.bytes - before;
  }
}
