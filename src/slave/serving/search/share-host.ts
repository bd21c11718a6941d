/** Gives the share of a ring's query the slave's indexes, and the committed data of the partitions that it covers. */
import { databaseOf, INDEXES, type Key, type Partition } from '../../../common/ids.ts';
import type { Sharding } from '../../../common/slot.ts';
import type { Stamp } from '../../../common/time.ts';
import type { SearchSettings } from '../../../redis/keyspace/configured.ts';
import type { Committed, Entry } from '../../../redis/keyspace/entry.ts';
import { NEVER } from '../../../redis/keyspace/time.ts';
import type { ReadView, WriteSet } from '../../../redis/keyspace/write-set.ts';
import { schemaKeyOf } from '../../../redis/search/catalog.ts';
import type { SearchHost } from '../../../redis/search/commands/call.ts';
import type { SearchState } from '../../../redis/search/commands/search-state.ts';
import type { IndexManager } from '../../../redis/search/index/index-manager.ts';
import type { PartitionScope } from '../../../redis/search/index/snapshot-builder.ts';
import type { Catalog } from '../../../redis/search/ring/messages.ts';
import { noteBroken } from '../../replication/table-damage.ts';
import { NO_KEYS } from '../reads/read-view.ts';
import type { State } from '../../state.ts';
import { freezeTable } from '../../tables/frozen-table.ts';
import { lookup, type Table } from '../../tables/tables.ts';
import { searchStateOf } from '../indexes/index-source.ts';
import { RingFinder } from '../../search/ring/ring-finder.ts';

/** A partition that a share covers. What has expired there by `now` is left out. */
export interface SharedPartition {
  readonly table: Table;
  readonly now: Stamp;
}

export interface Covering {
  readonly sharding: Sharding;
  readonly manager: IndexManager;
  readonly partitions: ReadonlyMap<Partition, SharedPartition>;
  readonly catalog: Catalog;
}

export class ShareHost implements SearchHost {
  readonly state: SearchState;
  readonly scope: PartitionScope;
  readonly settings: SearchSettings;
  readonly view: ReadView;
  /** For each partition, the latest expiry that the share has seen, if its log has no entry of that time (Q13). */
  readonly lapses = new Map<Partition, number>();
  readonly #slave: State;
  readonly #covering: Covering;
  readonly #own: WriteSet;

  /** `own` is the write set of the gateway's command. */
  constructor(slave: State, covering: Covering, own: WriteSet) {
    this.state = searchStateOf(slave);
    this.settings = covering.catalog.settings;
    this.#slave = slave;
    this.#covering = covering;
    this.#own = own;
    this.scope = scopeOf(covering.partitions, this.lapses);
    this.view = this.#viewOf((table, key) => lookup(slave.host.tables, table, key));
  }

  indexesFor(): IndexManager {
    return this.#covering.manager;
  }

  isTentative(): boolean {
    return false;
  }

  /** All tables share one snapshot of the store. */
  freeze(): ReturnType<SearchHost['freeze']> {
    const snapshot = this.#slave.host.tables.snapshot();
    const store = { snapshot: () => ({ get: (key: Buffer) => snapshot.get(key), close: () => undefined }) };
    const frozen = new Map(
      Array.from(this.#covering.partitions.values(), ({ table }) => [table, freezeTable(store, table)]),
    );
    const close = (): void => {
      for (const table of frozen.values()) table.close();
      snapshot.close();
    };
    return Object.assign(
      this.#viewOf((table, key) => frozen.get(table)?.lookup(key)),
      { close },
    );
  }

  #viewOf(findIn: (table: Table, key: Key) => Entry | undefined): ReadView {
    const { sharding, partitions, catalog } = this.#covering;
    const own = this.#own;
    const { random, layouts, recordBytes, encodingLimits, typeOfRecord, aheadMs, now } = own;
    const maps = new Map(Array.from(partitions.values(), ({ table }) => [table, table.databaseMap]));
    const finder = new RingFinder(sharding, (partition, key) => {
      const table = partitions.get(partition)?.table;
      try {
        return table && findIn(table, maps.get(table)?.storedKey(key) ?? key);
      } catch (error) {
        noteBroken(this.#slave.host, table, error);
        throw error;
      }
    });
    const committed: Committed = { cursorTable: this.#slave.cursorTable, placeOf: () => '', ...NO_KEYS };
    return {
      random,
      layouts,
      recordBytes,
      encodingLimits,
      typeOfRecord,
      aheadMs,
      get now() {
        return partitions.get(finder.partition)?.now ?? now;
      },
      find: (key) => (databaseOf(key) === INDEXES ? schemaIn(catalog, key) : finder.find(key)),
      below: () => committed,
      timer: () => own.timer(),
    };
  }
}

function scopeOf(partitions: Covering['partitions'], lapses: Map<Partition, number>): PartitionScope {
  const clocks = new Map<Partition, Pick<WriteSet, 'expiredUpTo' | 'noteLapse'>>();
  let latestTime = 0;
  for (const [partition, { table, now }] of partitions) {
    const noteLapse = (time: number): void => {
      if (time > (lapses.get(partition) ?? table.stamp)) lapses.set(partition, time);
    };
    clocks.set(partition, { expiredUpTo: now, noteLapse });
    latestTime = Math.max(latestTime, now);
  }
  return { partitions: [...partitions.keys()], clocks, latestTime };
}

function schemaIn({ definitions }: Catalog, key: Key): Entry | undefined {
  const value = definitions.find(({ name }) => schemaKeyOf(name) === key)?.record;
  return value && { value, isCollection: false, expiresAt: NEVER };
}
