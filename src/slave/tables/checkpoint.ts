/**
 * A checkpoint: the memtable of a table is frozen, and becomes one commit of the store. Its rows are first serialized
 * ("packed"), a few per state machine step, and then merged with the stored records.
 *
 *     frozen ─► its rows are packed, a slice in each step ─► merged (`merge.ts`) ─► committed ─► `finish`
 *
 * Writes continue meanwhile, into the next memtable. The merge runs in the store's thread, if there is one. A small
 * merge into a small store runs in the main thread, since it is cheap and cannot block long on the disk.
 *
 * Invariant: the commit advances the store from `table.checkpointed` to the position at the freeze, whatever is applied
 * later.
 */
import type { Key } from '../../common/ids.ts';
import { invariant } from '../../common/invariant.ts';
import { scaledToMachine } from '../../common/disk-space.ts';
import type { Change } from '../../common/store/ordered-store.ts';
import { BrokenStore } from '../../common/store/sealed.ts';
import { isLongKey, SHORT_KEY_BYTES_MAX } from '../../common/limits.ts';
import { type Limits, LIMITS } from '../limits.ts';
import { asStored, mayBelongTo } from '../log/store-layout.ts';
import { storeLongDedupEntries } from './long-dedup-entries.ts';
import { type Memtable, NO_ROW } from './memtable.ts';
import { buffersOf, BYTES_A_KEY, type Difference, memoryOf, Merge, type MergePlan } from './merge.ts';
import { pack, packedBytesOf } from './packed-rows.ts';
import type { TableScrub } from './table-scrub.ts';
import { sumsOf, type Table } from './tables.ts';
import type { Job, TableChange, TableStore } from '../../storage/table-store.ts';

/** What it costs to pack a key, as a share of merging it. */
const PACKING_COST = 1 / 4;

/**
 * Whether large checkpoints are cheap: they run in another thread, and the store is small enough to need little memory.
 */
export const takesManyKeys = ({ runsJobs, bytes }: TableStore, limits: Limits): boolean =>
  runsJobs && bytes <= scaledToMachine(limits.smallStoreBytes);

function isForThread(store: TableStore, { size, bytes }: Memtable, limits: Limits): boolean {
  const isSmall = size <= limits.inPlace.keys && bytes <= limits.inPlace.bytes;
  return !(isSmall && takesManyKeys(store, limits)) && store.startJobs();
}

export class Checkpoint {
  readonly table: Table;
  /** The changes to commit once the checkpoint is complete. */
  readonly changes: TableChange[] = [];
  /** Damage found in the store. If set, the checkpoint must not be committed. */
  damage: BrokenStore | undefined;
  /** Whether this is the table's first checkpoint, so that there is nothing to read from the store. */
  readonly isFirst: boolean;
  readonly #store: TableStore;
  readonly #limits: Limits;
  /**
   * The integrity scan in progress, whose running totals must be corrected for this checkpoint's changes. A scan that
   * begins later needs no correction, since it waits for the checkpoint.
   */
  readonly #scrub: TableScrub | undefined;
  readonly #frozen: Memtable;
  readonly #plan: MergePlan;
  readonly #packs: Buffer[] = [];
  /** The long keys packed so far, in their truncated and hashed form (`asStored`). */
  readonly #longKeys = new Set<Key>();
  #packed = 0;
  #merge: Merge | undefined;

  constructor(store: TableStore, table: Table, limits = LIMITS) {
    invariant(table.memtables.frozen === undefined, 'one checkpoint of a table at a time');
    invariant(!table.hasLeftovers, 'a table is checkpointed when nothing of an earlier one is there');
    const { id, applied: checkpointed, stamp, count, digest, incarnation, expiring, bytes } = table;
    const others: Change[] = [];
    storeLongDedupEntries(table, others);
    this.table = table;
    this.isFirst = !table.isStored;
    this.#store = store;
    this.#limits = limits;
    this.#scrub = table.scrub;
    this.#frozen = table.memtables.freeze();
    this.#plan = {
      id,
      sum: { checkpointed, stamp, count, digest, incarnation },
      totals: store.isLarge ? { expiring, bytes, elsewhere: table.elsewhere.list } : undefined,
      dedupEntries: table.dedupTable.encodeShort(),
      others: others.flatMap((one) =>
        one.kind === 'delete-range'
          ? []
          : [{ key: one.key, value: one.kind === 'put' ? one.value : undefined }],
      ),
      packs: this.#packs,
      isFirst: this.isFirst,
      scrubbedTo: this.#scrub?.cursor,
    };
    table.isStored = true;
    table.checkpointing = this;
  }

  get isComplete(): boolean {
    return this.changes.length > 0;
  }

  /** Does the work of about `keys` keys, and returns the unused budget. Call it until `isComplete`. */
  advance(keys = Infinity): number {
    const left = this.#packSome(keys);
    if (this.#packed < this.#frozen.size) return left;
    if (this.#merge !== undefined || !isForThread(this.#store, this.#frozen, this.#limits))
      return this.#mergeSome(left);
    this.changes.push(this.#job());
    return left;
  }

  #packSome(keys: number): number {
    const frozen = this.#frozen;
    let left = keys;
    let end = this.#packed;
    let bytes = 0;
    for (; left > 0 && end < frozen.size; end += 1) {
      const row = frozen.at(end);
      if (row.keyTo - row.keyFrom > SHORT_KEY_BYTES_MAX) this.#longKeys.add(asStored(frozen.keyAt(end)));
      const more = packedBytesOf(row);
      bytes += more;
      left -= PACKING_COST * (1 + Math.floor(more / BYTES_A_KEY));
    }
    if (bytes > 0) this.#packs.push(pack(frozen, this.#packed, end, bytes));
    this.#packed = end;
    return left;
  }

  #mergeSome(keys: number): number {
    const merge = (this.#merge ??= new Merge(this.#plan));
    let left = keys;
    try {
      left = merge.read(this.#store, keys);
    } catch (error) {
      if (!(error instanceof BrokenStore)) throw error;
      this.damage = error;
    }
    if (!merge.isRead) return left;
    this.table.memtables.merged = merge.result;
    merge.write({
      put: (key, value) => void this.changes.push({ kind: 'put', key, value }),
      remove: (key) => void this.changes.push({ kind: 'delete', key }),
    });
    return left;
  }

  #job(): Job {
    const { id, memtables } = this.table;
    const frozen = this.#frozen;
    const isChanged = (key: Key): boolean =>
      isLongKey(key) ? this.#longKeys.has(key) : frozen.rowOf(key) !== NO_ROW;
    return {
      kind: 'job',
      plan: this.#plan,
      memory: memoryOf(this.#plan),
      keys: frozen.size,
      bytes: buffersOf(this.#plan).reduce((all, { length }) => all + length, 0),
      mayChange: (storeKey) => mayBelongTo(storeKey, id, isChanged),
      onResult: (result) => void (memtables.merged = result as Difference), // The result of `Merge`.
    };
  }

  /** Call once the checkpoint's changes are durable in the store. */
  finish(): void {
    const { table } = this;
    const { merged } = table.memtables;
    invariant(merged !== undefined, 'a checkpoint is merged before it is stored');
    Object.assign(table, sumsOf(table));
    table.digest = (table.digest + merged.digest) >>> 0;
    table.checkpointed = this.#plan.sum.checkpointed;
    table.checkpointing = undefined;
    table.passed = [];
    if (merged.nextExpiry < (table.nextExpiry ?? 0)) table.nextExpiry = merged.nextExpiry;
    this.#scrub?.correct(merged.scrub);
    table.memtables.dropFrozen();
  }
}
