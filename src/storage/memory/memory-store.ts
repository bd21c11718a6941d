/**
 * The store in memory, for the simulator and for `--storage memory`.
 *
 *      commit ──► pending ──completeNext()──► map, then done()
 *                    └──────crash(n)────────► the first n became durable without being reported, the rest is lost
 *
 * Nothing becomes durable by itself: the owner of the store decides when, in place of a disk. A crash returns a new
 * store with what was durable, and the old one must not be used again. There are no timers and promises. The caller
 * must limit the number of pending commits.
 *
 * Invariants
 *   1. Reads see exactly the completed commits.
 *   2. Commits are completed in the order in which they were made.
 */
import { invariant, unreachable } from '../../common/invariant.ts';
import type { Change, RangeLimit, StoredRecord } from '../../common/store/ordered-store.ts';
import { Deque } from '../../common/util/deque.ts';
import { checkBounds, checkedChanges, takeRecords } from '../checks.ts';
import type { SalvagedRange, StoreSnapshot, TableChange, TableStore } from '../table-store.ts';
import { SortedMap } from '../../common/util/sorted-map.ts';
import { MemorySnapshot } from './memory-snapshot.ts';

export interface MemoryStore extends TableStore {
  /** The number of commits that are not durable yet. */
  readonly pending: number;
  /** The number of durable records. */
  readonly size: number;
  /** Makes the oldest pending commit durable and visible, and calls its `done`. There must be one. */
  completeNext(): void;
  /**
   * Simulates a power failure, and returns a store with what was durable. A disk may have written more than it
   * reported, so the first `unsaid` pending commits survive, although their `done` was never called. With `isTorn`,
   * half of a range that the next commit deletes is gone, as in a store that deletes ranges in steps.
   */
  crash(unsaid?: number, isTorn?: boolean): MemoryStore;
}

interface Pending {
  readonly changes: readonly Change[];
  readonly done: () => void;
}

const nothing = (): undefined => undefined;

/** `onCommit` is called each time a commit is queued. */
export const createMemoryStore = (onCommit: () => void = nothing): MemoryStore =>
  new TreeStore(new SortedMap(), onCommit);

class TreeStore implements MemoryStore {
  // A store in memory has no threads, and never waits for a disk.
  readonly isDroppingCommits = false;
  readonly runsJobs = false;
  readonly jobProgress = undefined;
  readonly isLarge = false;
  readonly deferredCheck = undefined;
  readonly bytes = 0;
  readonly isCold = false;
  readonly lacksIndex = false;
  readonly startJobs = (): boolean => false;
  readonly prefetch = nothing;
  readonly prefetchRange = nothing;
  readonly prefetchScan = nothing;
  readonly longSnapshot = nothing;
  readonly #onCommit: () => void;
  readonly #records: SortedMap<Buffer>;
  readonly #pending = new Deque<Pending>();
  readonly #snapshots = new Set<MemorySnapshot>();
  #dead = false;

  constructor(records: SortedMap<Buffer>, onCommit: () => void) {
    this.#onCommit = onCommit;
    this.#records = records;
  }

  get pending(): number {
    return this.#pending.length;
  }

  get size(): number {
    return this.#records.size;
  }

  get(key: Buffer): Buffer | undefined {
    this.#checkAlive();
    return this.#records.get(key.toString('latin1'));
  }

  has(key: Buffer): boolean {
    return this.get(key) !== undefined;
  }

  range(from: Buffer, to: Buffer, limit: RangeLimit): readonly StoredRecord[] {
    this.#checkAlive();
    checkBounds(from, to);
    return takeRecords(this.#records.entries(from.toString('latin1'), to.toString('latin1')), limit);
  }

  checkedRange(from: Buffer, to: Buffer, limit: RangeLimit): readonly StoredRecord[] {
    return this.range(from, to, limit);
  }

  salvageRange(from: Buffer, to: Buffer, limit: RangeLimit): SalvagedRange {
    return { records: this.range(from, to, limit), isComplete: true };
  }

  snapshot(): StoreSnapshot {
    this.#checkAlive();
    const snapshot = new MemorySnapshot(this.#records, () => this.#snapshots.delete(snapshot));
    this.#snapshots.add(snapshot);
    return snapshot;
  }

  commit(changes: readonly TableChange[], done: () => void): void {
    this.#checkAlive();
    this.#pending.push({ changes: checkedChanges(changes).map(copyOf), done });
    this.#onCommit();
  }

  completeNext(): void {
    this.#checkAlive();
    const next = this.#pending.shift();
    invariant(next !== undefined, 'a commit that is completed was handed in');
    this.#apply(next.changes);
    next.done();
  }

  crash(unsaid = 0, isTorn = false): MemoryStore {
    this.#checkAlive();
    invariant(
      unsaid >= 0 && unsaid <= this.pending,
      () => `${unsaid} of ${this.pending} pending commits cannot survive`,
    );
    for (let count = 0; count < unsaid; count += 1) this.#apply(this.#pending.shift()?.changes ?? []);
    if (isTorn) this.#tear(this.#pending.at(0)?.changes ?? []);
    this.#dead = true;
    this.#pending.clear();
    return new TreeStore(this.#records, this.#onCommit);
  }

  #tear(changes: readonly Change[]): void {
    const range = changes.find(({ kind }) => kind === 'delete-range');
    if (range?.kind !== 'delete-range') return;
    const names = [...this.#records.entries(range.from.toString('latin1'), range.to.toString('latin1'))];
    for (const [name] of names.slice(0, names.length >> 1)) this.#records.delete(name);
  }

  #checkAlive(): void {
    invariant(!this.#dead, 'a store that crashed is not used again');
  }

  /** Saves a key's old value in all open snapshots, before the key changes. */
  #keep(name: string, value: Buffer | undefined): void {
    for (const snapshot of this.#snapshots) snapshot.keep(name, value);
  }

  #apply(changes: readonly Change[]): void {
    for (const change of changes) {
      if (change.kind !== 'delete-range' && this.#snapshots.size > 0) {
        const name = change.key.toString('latin1');
        this.#keep(name, this.#records.get(name));
      }
      switch (change.kind) {
        case 'put':
          this.#records.set(change.key.toString('latin1'), change.value);
          break;
        case 'delete':
          this.#records.delete(change.key.toString('latin1'));
          break;
        case 'delete-range':
          this.#records.deleteRange(
            change.from.toString('latin1'),
            change.to.toString('latin1'),
            (name, value) => this.#keep(name, value),
          );
          break;
        default:
          unreachable(change);
      }
    }
  }
}

function copyOf(change: Change): Change {
  switch (change.kind) {
    case 'put':
      return { kind: 'put', key: Buffer.from(change.key), value: Buffer.from(change.value) };
    case 'delete':
      return { kind: 'delete', key: Buffer.from(change.key) };
    case 'delete-range':
      return { kind: 'delete-range', from: Buffer.from(change.from), to: Buffer.from(change.to) };
    default:
      return unreachable(change);
  }
}
