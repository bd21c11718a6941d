/** Finds a partition's non-empty databases in a snapshot, and the numbers under which the snapshot stores them. */
import { DATABASE_MAP_KEY, DatabaseMap } from '../../../redis/keyspace/database-map.ts';
import { commandsIn } from '../../../redis/search/catalog.ts';
import { INDEXES } from '../../../common/ids.ts';
import { noteProgress } from '../../../common/progress.ts';
import {
  databaseOfData,
  databaseSpan,
  dataKey,
  type Span,
  type TableId,
  visibleSpans,
} from '../../log/store-layout.ts';
import { isDeletion } from '../../tables/pinned-memtables.ts';
import { checkRecord, decodeRecord, keyOfRecord } from '../../tables/record.ts';
import type { StoreSnapshot } from '../../../storage/table-store.ts';

type Store = Pick<StoreSnapshot, 'get' | 'range'>;

export class StoredDatabases {
  readonly map: DatabaseMap;
  readonly #store: Store;
  readonly #id: TableId;
  #withKeys: readonly number[] | undefined;
  #catalog: readonly (readonly Buffer[])[] | undefined;

  /** Unless `map` is given, it is read from the store. */
  constructor(store: Store, id: TableId, map = mapIn(store, id)) {
    this.#store = store;
    this.#id = id;
    this.map = map;
  }

  /** The non-empty databases above `database`, in order, by the numbers that clients select. */
  above(database: number): readonly number[] {
    this.#withKeys ??= visibleSpans(this.#id)
      .flatMap((span) => this.#within(span))
      .filter((stored) => !this.map.isDiscarded(stored))
      .map((stored) => this.map.selected(stored))
      .sort((a, b) => a - b);
    return this.#withKeys.filter((other) => other > database);
  }

  /** The commands that recreate the search indexes. The catalog is bounded, so it is read at once. */
  catalog(): readonly (readonly Buffer[])[] {
    const { from, to } = databaseSpan(this.#id, INDEXES);
    return (this.#catalog ??= commandsIn(
      this.#store
        .range(from, to, { records: Infinity, bytes: Infinity })
        .filter((record) => !isDeletion(record))
        .map((record) => {
          const { value } = decodeRecord(record.key, record.value);
          return [keyOfRecord(record), { value: Buffer.from(value) }];
        }),
    ));
  }

  #within({ from: start, to }: Span): readonly number[] {
    const found: number[] = [];
    for (let from = start; from.compare(to) < 0;) {
      noteProgress();
      const [record] = this.#store.range(from, to, { records: 1, bytes: 0 });
      if (record === undefined) break;
      // A damaged key would make the reader pass over a database.
      checkRecord(record.key, record.value);
      found.push(databaseOfData(record.key));
      from = databaseSpan(this.#id, databaseOfData(record.key)).to;
    }
    return found;
  }
}

function mapIn(store: Store, id: TableId): DatabaseMap {
  const storeKey = dataKey(id, DATABASE_MAP_KEY);
  const bytes = store.get(storeKey);
  return new DatabaseMap(bytes && Buffer.from(decodeRecord(storeKey, bytes).value));
}
