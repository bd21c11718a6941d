/** Wraps the store snapshot of a backup, and tracks which records the backup may still read. */
import type { Partition } from '../../../common/ids.ts';
import { type Reply, Simple } from '../../../common/reply.ts';
import type { Instant } from '../../../common/time.ts';
import { echoing } from '../../../redis/resp/errors.ts';
import { isDataKey, sumKey, type TableId, tableOfKey } from '../../log/store-layout.ts';
import type { Replica } from '../../replication/replica.ts';
import { ColdRanges, Misses } from '../../tables/cold-ranges.ts';
import { SnapshotCheck } from '../../tables/snapshot-check.ts';
import { GONE, type StoredPart, type StoredPlace } from '../reads/scan.ts';
import { lacksPages } from './collection-probe.ts';
import { StoredDatabases } from './stored-databases.ts';
import type { LongSnapshot, TableStore } from '../../../storage/table-store.ts';
import { backupPageOf } from './backup-page.ts';
import { hasParticipated } from './lock-barrier.ts';

/**
 * The reply if a read was interrupted, because it had to skip too many keys added since the snapshot. The backup client
 * must retry at once, or writers could add keys faster than the read skips them.
 */
const AGAIN = new Simple('AGAIN');

export interface PartRequest extends Pick<StoredPart, 'database' | 'time'> {
  readonly partition: Partition;
}

export class StoredSnapshot {
  readonly store: LongSnapshot;
  /** Whether the snapshot may have writes of a cross-partition transaction. */
  readonly hasParticipated: boolean;
  readonly #checks: ReadonlyMap<TableId, SnapshotCheck>;
  readonly #tables: TableStore;
  readonly #cold = new ColdRanges();
  readonly #pageMisses = new Misses();
  readonly #databases = new Map<TableId, StoredDatabases>();
  /** The table ids at the time of the snapshot. */
  readonly #ids: ReadonlyMap<Partition, TableId>;
  /** Whether the last read was interrupted. The next attempt resumes it, but only if it uses the same limit. */
  #wasInterrupted = false;

  constructor(tables: TableStore, parts: Iterable<{ readonly replica: Replica }>) {
    const replicas = Array.from(parts, ({ replica }) => replica);
    this.hasParticipated = replicas.some(hasParticipated);
    this.#ids = new Map(replicas.map((replica) => [replica.partition, replica.table.id]));
    const store = tables.longSnapshot((key) => this.#isNeeded(key)) ?? lasting(tables);
    this.store = store;
    this.#tables = tables;
    this.#checks = new Map(Array.from(this.#ids.values(), (one) => [one, new SnapshotCheck(store, one)]));
  }

  pageOf({ partition, ...asked }: PartRequest, from: StoredPlace, now: Instant): Reply {
    const { store } = this;
    const id = this.#ids.get(partition);
    if (id === undefined) return GONE;
    if (store.failure !== undefined)
      return echoing(`ERR a slave could not keep its snapshot: ${store.failure}`);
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
      const check = this.#checks.get(id);
      return backupPageOf({ store, id, check, databases, limitFor, isAwaited, ...asked }, from);
    };
    const page = store.attempt(read);
    this.#wasInterrupted = page === undefined;
    return page ?? AGAIN;
  }

  #isNeeded(key: Buffer): boolean {
    const id = tableOfKey(key);
    const check = this.#checks.get(id);
    return check !== undefined && (isDataKey(key) ? !check.giveUp(key) : key.equals(sumKey(id)));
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
