/**
 * The store for a slave's tables: an LMDB tree without a journal.
 *
 *      commit ─► waiting ─► one transaction for all that have arrived in the meantime ─► on disk ─► done
 *
 * Its data remains in the log until it is done here, so no client waits for it, and it need not be written twice. It is
 * on disk when it is done, whatever the durability of the log. After a power failure, tables must not be ahead of their
 * log, so the log is synced first.
 *
 * Large ranges are deleted in steps, so that they do not block the event loop. A commit that deletes a range is
 * therefore written separately, and a crash may leave it half done.
 */
import { Deque } from '../../util/deque.ts';
import { invariant } from '../../invariant.ts';
import { noteProgress } from '../../progress.ts';
import { checkBounds, checkChange, takeRecords } from '../checks.ts';
import type {
  Change,
  RangeLimit,
  SalvagedRange,
  StoredRecord,
  StoreSnapshot,
  TableStore,
} from '../ordered-store.ts';
import { keysInSteps, STEP_BYTES, STEP_ENTRIES } from './steps.ts';
import type { LmdbTree, LmdbView } from './lmdb-environment.ts';

interface Waiting {
  readonly changes: readonly Change[];
  readonly done: () => void;
  /** Whether a range is deleted in it. */
  readonly isAlone: boolean;
}

/** The store that this one is part of. If one fails, both do. */
export interface Keeper {
  /** Runs a read. If the store has failed, or this read fails, it throws the `StoreFailure`. */
  reading<Result>(read: () => Result): Result;
  failed(error: unknown): void;
  hasFailed(): boolean;
  /** Resolves when everything that the log's store has reported as done is on disk, even with the durability 'os'. */
  logOnDisk(): Promise<void>;
  /** Something has been written, so commits that wait for room can try again. */
  settled(): void;
}

export class LmdbTables implements TableStore {
  readonly #tree: LmdbTree;
  readonly #keeper: Keeper;
  readonly #waiting = new Deque<Waiting>();
  /** Those of open snapshots. */
  readonly #views = new Set<LmdbView>();
  #isWorking = false;

  constructor(tree: LmdbTree, keeper: Keeper) {
    this.#tree = tree;
    this.#keeper = keeper;
  }

  get isIdle(): boolean {
    return !this.#isWorking;
  }

  get(key: Buffer): Buffer | undefined {
    return this.#keeper.reading(() => this.#tree.get(key));
  }

  range(from: Buffer, to: Buffer, limit: RangeLimit): readonly StoredRecord[] {
    return this.#rangeOf(this.#tree, from, to, limit);
  }

  checkedRange(from: Buffer, to: Buffer, limit: RangeLimit): readonly StoredRecord[] {
    return this.range(from, to, limit);
  }

  salvageRange(from: Buffer, to: Buffer, limit: RangeLimit): SalvagedRange {
    return { records: this.range(from, to, limit), isComplete: true };
  }

  snapshot(): StoreSnapshot {
    const view = this.#keeper.reading(() => this.#tree.view());
    this.#views.add(view);
    const open = (): LmdbView => {
      invariant(this.#views.has(view), 'a snapshot that was closed is not read');
      return view;
    };
    return {
      get: (key) => {
        const read = open();
        return this.#keeper.reading(() => read.get(key));
      },
      range: (from, to, limit) => this.#rangeOf(open(), from, to, limit),
      close: () => {
        if (this.#views.delete(view)) view.close();
      },
    };
  }

  /** To be called before the environment is closed. */
  closeSnapshots(): void {
    for (const view of this.#views) view.close();
    this.#views.clear();
  }

  #rangeOf(
    entries: Pick<LmdbTree, 'entries'>,
    from: Buffer,
    to: Buffer,
    limit: RangeLimit,
  ): readonly StoredRecord[] {
    checkBounds(from, to);
    return this.#keeper.reading(() =>
      from.compare(to) >= 0 ? [] : takeRecords(entries.entries(from, to), limit),
    );
  }

  commit(changes: readonly Change[], done: () => void): void {
    if (this.#keeper.hasFailed()) return;
    changes.forEach(checkChange);
    this.#waiting.push({ changes, done, isAlone: changes.some(isRange) });
    if (this.#isWorking) return;
    this.#isWorking = true;
    // Written at the end of the turn, so that all commits of the turn share one transaction.
    setImmediate(() => {
      this.#work().catch((error: unknown) => {
        this.#keeper.failed(error);
      });
    });
  }

  async #work(): Promise<void> {
    for (let group = this.#take(); group.length > 0; group = this.#take()) {
      await this.#keeper.logOnDisk();
      const [first] = group;
      if (first?.isAlone === true) await this.#writeInSteps(first.changes);
      else await this.#tree.write((tree) => group.forEach(({ changes }) => apply(tree, changes)));
      for (const { done } of group) {
        if (this.#keeper.hasFailed()) return;
        done();
      }
      this.#keeper.settled();
    }
    this.#isWorking = false;
    this.#keeper.settled();
  }

  /** The oldest waiting commits, as many as fit into one transaction. */
  #take(): readonly Waiting[] {
    const group: Waiting[] = [];
    let size = { entries: 0, bytes: 0 };
    for (let next = this.#waiting.at(0); next !== undefined; next = this.#waiting.at(0)) {
      const isFull = size.entries >= STEP_ENTRIES || size.bytes >= STEP_BYTES;
      if (group.length > 0 && (next.isAlone || isFull)) break;
      this.#waiting.shift();
      group.push(next);
      if (next.isAlone) break;
      size = {
        entries: size.entries + next.changes.length,
        bytes: size.bytes + bytesOf(next.changes),
      };
    }
    return group;
  }

  async #writeInSteps(changes: readonly Change[]): Promise<void> {
    let from = 0;
    for (const [index, change] of changes.entries()) {
      if (change.kind !== 'delete-range') continue;
      await this.#writePart(changes.slice(from, index));
      await this.#clear(change.from, change.to);
      from = index + 1;
    }
    await this.#writePart(changes.slice(from));
  }

  async #writePart(changes: readonly Change[]): Promise<void> {
    if (changes.length === 0) return;
    await this.#tree.write((tree) => {
      apply(tree, changes);
    });
  }

  async #clear(from: Buffer, to: Buffer): Promise<void> {
    if (from.compare(to) >= 0) return;
    for (const keys of keysInSteps(this.#tree, from, to)) {
      await this.#tree.write((tree) => {
        for (const key of keys) tree.remove(key);
      });
    }
  }
}

const isRange = ({ kind }: Change): boolean => kind === 'delete-range';

const bytesOf = (changes: readonly Change[]): number =>
  changes.reduce(
    (sum, change) => sum + (change.kind === 'put' ? change.key.length + change.value.length : 0),
    0,
  );

function apply(tree: LmdbTree, changes: readonly Change[]): void {
  for (const change of changes) {
    noteProgress();
    if (change.kind === 'put') tree.put(change.key, change.value);
    else if (change.kind === 'delete') tree.remove(change.key);
  }
}
