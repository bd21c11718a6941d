/**
 * Eviction: an owner keeps its data within its share of `maxmemory`.
 *
 *     a write ─► above the share? ─► abandoned pages go, then victims ─┬─► below it: the write is done
 *                                                                      ├─► more can go, but not in this step: it is parked
 *                                                                      └─► nothing can go: OOM, if it needs space
 *
 * *Victims* are the keys that the policy chooses to evict. *Abandoned pages* are the remains of large collections that
 * were deleted or evicted. These pages, and the remaining keys of flushed databases, are deleted before the next victim
 * is chosen, or live keys would be evicted in their place. A *parked* write waits for the next tick.
 *
 * An eviction is a deletion in the log like any other, so no replica chooses for itself, and no failover brings the key
 * back. Low disk space causes no eviction.
 *
 * Invariant: a write that needs space begins only while usage is within the share plus
 * `MaxmemoryShare.backlogSizeBytes`. The exception is the seal of a round that holds keys: it has made room before that.
 */
import { invariant } from '../../../common/invariant.ts';
import { noteProgress } from '../../../common/progress.ts';
import { evicted } from '../../../redis/commands/events.ts';
import { KEY_BYTES } from '../../../redis/keyspace/weight.ts';
import { WriteSet } from '../../../redis/keyspace/write-set.ts';
import { clearDiscarded } from '../writes/discarded.ts';
import { mayHaveDiscarded } from '../../replication/discarded-databases.ts';
import { isHeldBack } from '../../migration/sender.ts';
import { unlessBroken } from '../../replication/table-damage.ts';
import { isFull } from '../../replication/history.ts';
import { isAuthority, isOpen, type Replica } from '../../replication/replica.ts';
import { WriteBatch } from '../writes/write-batch.ts';
import type { State } from '../../state.ts';
import { usesOf } from '../reads/owners-uses.ts';
import { MaxmemoryShare } from '../../eviction/share.ts';
import { SizeTally } from '../../eviction/tally.ts';
import type { Budget, Victim } from '../../eviction/victims.ts';

/** The maximum number of records that one step reads for eviction, which takes a few milliseconds. */
const BUDGET = 16_384;

/** The cost of deleting a record, in record reads. */
const DELETION_COST = 4;

const DISCARDED_AT_ONCE = 256;

/**
 * This slave's current share of `maxmemory`. Undefined if there is no limit, or the slave is damaged and writes
 * nothing.
 */
export function currentShare(state: State): MaxmemoryShare | undefined {
  const { host, view, maxmemory } = state;
  if (maxmemory.bytes === 0 || view === undefined || host.damage !== undefined) {
    state.share = undefined;
    return undefined;
  }
  const share =
    state.share?.maxmemory.policy === maxmemory.policy ? state.share : new MaxmemoryShare(maxmemory, host);
  share.maxmemory = maxmemory;
  unlessBroken(host, undefined, () => share.refresh(view, state.replicas));
  state.share = share;
  return share;
}

/** Performs the evictions of one write batch. */
export class Eviction {
  readonly #state: State;
  readonly #share: MaxmemoryShare;
  readonly #batch: WriteBatch;
  readonly #budget: Budget = { left: BUDGET };
  #writable: ReadonlySet<SizeTally> | undefined;

  constructor(state: State, share: MaxmemoryShare, batch: WriteBatch) {
    this.#state = state;
    this.#share = share;
    this.#batch = batch;
  }

  /** Makes room for a write to this partition. If it returns `later`, the write must wait until the next tick. */
  makeRoom(replica: Replica): 'room' | 'later' | 'full' {
    this.#share.endWrite();
    const room = this.#roomFor(replica);
    this.#share.beginWrite();
    // Applications test their OOM handling with `maxmemory 1`, which Redis exceeds even when it is empty.
    return room === 'room' && this.#share.maxmemory.bytes < KEY_BYTES ? 'full' : room;
  }

  #roomFor(replica: Replica): 'room' | 'later' | 'full' {
    const share = this.#share;
    if (share.excessBytes === 0) return 'room';
    const toleratedBytes = share.maxmemory.policy === 'noeviction' ? 0 : share.backlogSizeBytes;
    this.freeDownTo(toleratedBytes);
    if (share.excessBytes > 0 && !share.canFree) return 'full';
    if (share.excessBytes <= toleratedBytes) return 'room';
    this.#state.evicting.add(replica);
    return 'later';
  }

  /** Frees memory until the excess is at most `excessBytes`, or this step can do no more. */
  freeDownTo(excessBytes: number): void {
    const { host } = this.#state;
    while (this.#share.excessBytes > excessBytes && this.#budget.left > 0 && host.damage === undefined) {
      noteProgress();
      const tallies = (this.#writable ??= this.#findWritable());
      if (this.#removeAbandoned(tallies)) continue;
      if (this.#removeDiscarded(tallies)) continue;
      const victim = this.#share.victims.next(tallies, this.#budget);
      if (victim === undefined) return;
      this.#evict(victim);
    }
  }

  #findWritable(): ReadonlySet<SizeTally> {
    const { host } = this.#state;
    // Count eviction as activity, so that the owner keeps renewing the leases that every write needs.
    this.#state.usedAt = host.now;
    const isWritable = ({ replica }: SizeTally): boolean =>
      isAuthority(replica, host.now) && !isHeldBack(replica) && !isFull(replica, host);
    return new Set([...this.#share.tallies.values()].filter(isWritable));
  }

  /** Returns whether there was a page to remove. */
  #removeAbandoned(tallies: ReadonlySet<SizeTally>): boolean {
    for (const { replica, abandoned } of tallies) {
      if (abandoned.size === 0) continue;
      const [note] = abandoned;
      invariant(note !== undefined, 'it has one');
      const pendingEntry = this.#batch.pendingEntry(replica);
      const writeSet = new WriteSet(pendingEntry.readView);
      this.#budget.left -= DELETION_COST * writeSet.removePage(note);
      this.#batch.add(pendingEntry, writeSet, []);
      this.#batch.endIfLarge(pendingEntry);
      return true;
    }
    return false;
  }

  /**
   * Deletes keys of databases that FLUSHDB has discarded, and returns whether there may be such keys. If the deletion
   * cannot continue at once, this step evicts nothing more.
   */
  #removeDiscarded(tallies: ReadonlySet<SizeTally>): boolean {
    const tally = this.#discardingAmong(tallies);
    if (tally === undefined) return false;
    const goesOn = clearDiscarded(this.#state, this.#batch, tally.replica, DISCARDED_AT_ONCE);
    this.#budget.left = goesOn ? this.#budget.left - DELETION_COST * DISCARDED_AT_ONCE : 0;
    return true;
  }

  #discardingAmong(tallies: ReadonlySet<SizeTally>): SizeTally | undefined {
    for (const tally of tallies) if (mayHaveDiscarded(tally.replica)) return tally;
    return undefined;
  }

  #evict({ tally, key }: Victim): void {
    const pendingEntry = this.#batch.pendingEntry(tally.replica);
    const writeSet = new WriteSet(pendingEntry.readView);
    // A victim that has already expired is deleted as expired, not as evicted.
    writeSet.delete(writeSet.databaseMap.nameFor(key));
    const changes = writeSet.effects.map(evicted);
    this.#batch.add(pendingEntry, writeSet, [], changes);
    this.#batch.endIfLarge(pendingEntry);
    this.#state.host.evictedKeys += changes.length;
    this.#budget.left -= DELETION_COST;
  }
}

/** Returns undefined if no memory limit applies. */
export function evictionFor(state: State, batch: WriteBatch): Eviction | undefined {
  const share = currentShare(state);
  return share && new Eviction(state, share, batch);
}

/** On each tick: evicts the excess, and lets the parked writes try again. */
export function evictSome(state: State): void {
  for (const replica of state.evicting) state.host.released.add(replica);
  state.evicting.clear();
  // Start tracking idle times now, even if no client sends anything.
  for (const replica of state.replicas) if (replica !== undefined) usesOf(state, replica, state.host.now);
  const share = currentShare(state);
  if (share === undefined || state.areClientsPaused) return;
  share.endWrite();
  const batch = new WriteBatch(state);
  unlessBroken(state.host, undefined, () => new Eviction(state, share, batch).freeDownTo(0));
  batch.propose();
  share.backlogSizeBytes = Math.min(share.backlogSizeBytes, share.excessBytes);
}

/** Whether the next tick has something to evict. */
export const isEvictionDue = ({ share, areClientsPaused }: State): boolean =>
  share !== undefined && !areClientsPaused && share.excessBytes > 0 && share.canFree;

/** Checks each partition's running size totals against a fresh count. For tests and the simulator. */
export function checkTallies({ share, host }: State): void {
  if (host.damage !== undefined) return;
  for (const tally of share?.tallies.values() ?? []) {
    if (!tally.isCurrent || !isOpen(tally.replica)) continue;
    const { bytes, keys, expiring } = new SizeTally(host.tables, tally.replica);
    invariant(
      bytes === tally.bytes && keys === tally.keys && expiring === tally.expiring,
      () => `partition ${tally.replica.partition} has ${bytes} bytes, and its tally says ${tally.bytes}`,
    );
  }
}
