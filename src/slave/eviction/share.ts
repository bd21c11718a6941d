/**
 * A slave's share of `maxmemory`, and how much of it is used. It exists only while there is a bound.
 *
 * The share is that of the partitions which the slave owns, and any of them may use it. With a share for each partition, one
 * `{tag}` would evict in an empty cluster. A partition that is closed for a moment still counts, or the others would pay for it.
 *
 * Invariant: `usedBytes` is the sum of the tallies.
 */
import type { Key, Partition } from '../../common/ids.ts';
import type { Maxmemory } from '../../common/maxmemory.ts';
import type { View } from '../../common/view.ts';
import { mayHaveDiscarded } from '../replication/discarded-databases.ts';
import { noteBroken } from '../replication/table-damage.ts';
import type { Host, Replica } from '../replication/replica.ts';
import type { StoredValue } from '../tables/record.ts';
import { Tally } from './tally.ts';
import { Victims } from './victims.ts';

/** To evict more in small keys takes longer than a step. */
const LARGE_WRITE_BYTES = 256 << 10;

export class Share {
  readonly victims: Victims;
  /** Of the partitions that it owns, in order. */
  tallies: ReadonlyMap<Partition, Tally> = new Map();
  maxmemory: Maxmemory;
  bytes = 0;
  usedBytes = 0;
  /**
   * What was too much when the share changed, or came with one large write, and is not evicted yet. That is done by and by: a
   * write waits only until there is room for itself.
   */
  backlogSizeBytes = 0;
  readonly #host: Host;
  /** What was used before the last write, until that has ended. */
  #usedBefore = Infinity;

  /** The policy is for life. */
  constructor(maxmemory: Maxmemory, host: Host) {
    this.maxmemory = maxmemory;
    this.victims = new Victims(maxmemory.policy, host);
    this.#host = host;
  }

  get excessBytes(): number {
    return Math.max(0, this.usedBytes - this.bytes);
  }

  /** Whether there are keys to evict, or pages to remove. Some may not be committed yet. */
  get canFree(): boolean {
    for (const tally of this.tallies.values())
      if (tally.abandoned.size > 0 || this.victims.countIn(tally) > 0 || mayHaveDiscarded(tally.replica))
        return true;
    return false;
  }

  beginWrite(): void {
    this.#usedBefore = this.usedBytes;
  }

  /** Large writes do not add up in the backlog, so it stays below the largest. */
  endWrite(): void {
    const added = Math.min(this.usedBytes - this.#usedBefore, this.excessBytes);
    if (added >= LARGE_WRITE_BYTES) this.backlogSizeBytes = Math.max(this.backlogSizeBytes, added);
    this.#usedBefore = Infinity;
  }

  /** Follows changes of the bound, and of who owns what. */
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
      return known?.isCurrent === true ? known : new Tally(this.#host.tables, replica);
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

  /** The owner is about to write this. `stored` undefined: the key is deleted. */
  note({ partition, table }: Replica, key: Key, stored: StoredValue | undefined): void {
    const tally = this.tallies.get(partition);
    // Otherwise the next count finds it.
    if (tally?.isCurrent !== true) return;
    const before = tally.bytes;
    try {
      tally.note(key, stored);
    } catch (error) {
      // The write is half in its entry, and does not depend on this record. A damaged slave needs no tally.
      noteBroken(this.#host, table, error);
    }
    this.usedBytes += tally.bytes - before;
  }
}
