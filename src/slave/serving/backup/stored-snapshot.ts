/** The store's snapshot for a backup, and which of its records the reader may still ask for. */
import type { Partition } from '../../../common/ids.ts';
import { type Reply, Simple } from '../../../common/reply.ts';
import type { LongSnapshot, TableStore } from '../../../common/store/ordered-store.ts';
import { echoing } from '../../../redis/commands/errors.ts';
import { isDataKey, partitionOfKey, sumKey } from '../../log/store-layout.ts';
import { SnapshotCheck } from '../../storage/snapshot-check.ts';
import { storedPageOf, type StoredPart, type StoredPlace } from '../scan.ts';
import { StoredDatabases } from './stored-databases.ts';

/** Some of the page is made. It is to be asked for again without a pause, or writers could add keys faster than it passes them. */
const AGAIN = new Simple('AGAIN');

export class StoredSnapshot {
  readonly store: LongSnapshot;
  readonly #checks: ReadonlyMap<Partition, SnapshotCheck>;
  readonly #databases = new Map<Partition, StoredDatabases>();

  constructor(tables: TableStore, partitions: Iterable<Partition>) {
    const store = tables.longSnapshot?.((key) => this.#isNeeded(key)) ?? lasting(tables);
    this.store = store;
    this.#checks = new Map(Array.from(partitions, (one) => [one, new SnapshotCheck(store, one)]));
  }

  pageOf(asked: Pick<StoredPart, 'partition' | 'database' | 'time'>, from: StoredPlace): Reply {
    const { store } = this;
    const { partition } = asked;
    if (store.failure !== undefined)
      return echoing(`ERR a slave could not keep its snapshot: ${store.failure}`);
    const read = (): Reply => {
      const databases = this.#databases.get(partition) ?? new StoredDatabases(store, partition);
      this.#databases.set(partition, databases);
      return storedPageOf({ store, check: this.#checks.get(partition), databases, ...asked }, from);
    };
    return store.attempt(read) ?? AGAIN;
  }

  #isNeeded(key: Buffer): boolean {
    const partition = partitionOfKey(key);
    const check = this.#checks.get(partition);
    return check !== undefined && (isDataKey(key) ? !check.giveUp(key) : key.equals(sumKey(partition)));
  }
}

/** Of a store whose snapshots cost no more with time. */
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
