/** Wraps the store snapshot of a backup, and tracks which records the backup may still read. */
import type { Partition } from '../../../common/ids.ts';
import { type Reply, Simple } from '../../../common/reply.ts';
import type { Instant } from '../../../common/time.ts';
import { echoing } from '../../../redis/resp/errors.ts';
import { isDataKey, partitionOfTable, sumKey, type TableId, tableOfKey } from '../../log/store-layout.ts';
import type { Position } from '../../log/position.ts';
import type { Replica } from '../../replication/replica.ts';
import { ColdRanges, Misses } from '../../tables/cold-ranges.ts';
import type { PinnedMemtables, StoreReads } from '../../tables/pinned-memtables.ts';
import type { Table } from '../../tables/tables.ts';
import { SnapshotCheck } from '../../tables/snapshot-check.ts';
import { lacksPages } from './collection-probe.ts';
import { StoredDatabases } from './stored-databases.ts';
import type { LongSnapshot, TableStore } from '../../../storage/table-store.ts';
import { backupPageOf, GONE, type StoredPart, type StoredPlace } from './backup-page.ts';

/**
 * The reply if a read was interrupted, because it had to skip too many keys added since the snapshot. The backup client
 * must retry at once, or writers could add keys faster than the read skips them.
 */
const AGAIN = new Simple('AGAIN');

/** Stands for the store while it has the records of an earlier table under the same id. */
const NO_RECORDS: StoreReads = { get: () => undefined, range: () => [] };

export interface PartRequest extends Pick<StoredPart, 'database' | 'time'> {
  readonly partition: Partition;
  /** The writes that the snapshot of the store lacks, if the partition was fixed by a cut. */
  readonly memtables: PinnedMemtables | undefined;
}

/** A table at the time of the snapshot. */
interface StoredTable {
  readonly table: Table;
  readonly checkpointed: Position;
  readonly reads: StoreReads;
  readonly check: SnapshotCheck;
}

export class StoredSnapshot {
  readonly #store: LongSnapshot;
  readonly #tables: TableStore;
  readonly #stored = new Map<Partition, StoredTable>();
  readonly #cold = new ColdRanges();
  readonly #pageMisses = new Misses();
  readonly #databases = new Map<TableId, StoredDatabases>();
  /** Whether the last read was interrupted. The next attempt resumes it, but only if it uses the same limit. */
  #wasInterrupted = false;

  constructor(tables: TableStore, replicas: readonly Replica[]) {
    this.#store = tables.longSnapshot((key) => this.#isNeeded(key)) ?? lasting(tables);
    this.#tables = tables;
    for (const { partition, table } of replicas) {
      const reads = table.hasLeftovers ? NO_RECORDS : this.#store;
      const check = new SnapshotCheck(reads, table.id);
      this.#stored.set(partition, { table, checkpointed: table.checkpointed, reads, check });
    }
  }

  /** Whether the table's memtables still have all that this snapshot lacks. */
  hasLastCheckpointOf(table: Table): boolean {
    const stored = this.#stored.get(table.partition);
    return stored?.table === table && stored.checkpointed === table.checkpointed;
  }

  /** Stops preserving the records of the other partitions. */
  keepOnly(isRead: (partition: Partition) => boolean): void {
    for (const partition of this.#stored.keys()) if (!isRead(partition)) this.#stored.delete(partition);
  }

  close(): void {
    this.#store.close();
  }

  pageOf({ partition, memtables, ...asked }: PartRequest, from: StoredPlace, now: Instant): Reply {
    const stored = this.#stored.get(partition);
    if (stored === undefined) return GONE;
    const { reads, check } = stored;
    const { id } = stored.table;
    const store = memtables?.over(reads) ?? reads;
    if (this.#store.failure !== undefined)
      return echoing(`ERR a slave could not keep its snapshot: ${this.#store.failure}`);
    const limitFor: StoredPart['limitFor'] = (span, limit) =>
      this.#wasInterrupted ? limit : this.#cold.limitFor(this.#tables, span, limit, now);
    const tables = this.#tables;
    const isAwaited: StoredPart['isAwaited'] = (next) =>
      // After an interrupted range read, do not tell the client to wait for the disk (the reply WAIT): that would
      // discard the read's progress.
      !this.#wasInterrupted &&
      this.#pageMisses.shouldReturn(tables.isCold && lacksPages({ tables, store, id }, next), now);
    const read = (): Reply => {
      const databases = this.#databases.get(id) ?? new StoredDatabases(store, id);
      this.#databases.set(id, databases);
      return backupPageOf({ store, id, check, databases, limitFor, isAwaited, ...asked }, from);
    };
    const page = this.#store.attempt(read);
    this.#wasInterrupted = page === undefined;
    return page ?? AGAIN;
  }

  #isNeeded(key: Buffer): boolean {
    const id = tableOfKey(key);
    const stored = this.#stored.get(partitionOfTable(id));
    if (stored?.table.id !== id || stored.reads === NO_RECORDS) return false;
    return isDataKey(key) ? !stored.check.giveUp(key) : key.equals(sumKey(id));
  }
}

/** Adapts an ordinary snapshot, for a store whose snapshots do not get costlier with age. */
function lasting(tables: TableStore): LongSnapshot {
  const snapshot = tables.snapshot();
  return {
    failure: undefined,
    get: (key) => snapshot.get(key),
    range: (from, to, limit) => snapshot.range(from, to, limit),
    attempt: (read) => read(),
    close: () => snapshot.close(),
  };
}
