/**
 * Key counts for every database except 0. The method `in` derives the count of database 0 from the total. So nothing is
 * counted here while only database 0 is used.
 */
import { DATABASES_MAX, FIELD_NOTES } from './ids.ts';

export interface KeyCount {
  readonly keys: number;
  /** How many of the keys have a time to live. */
  readonly expiring: number;
  /** The mean remaining time of the expiring keys, if it was estimated. */
  readonly meanTtlMs?: number;
  /** The number of hashes with expiring fields. Unknown at the gateway of a cluster with several partitions. */
  readonly withFieldTimes?: number;
}

/** Each database that has keys, in order. */
export type Keyspace = readonly (readonly [database: number, count: KeyCount])[];

/** `DatabaseCounts` as plain data: all databases except 0, including the internal databases that clients cannot see. */
export type CountsList = readonly (readonly [database: number, count: KeyCount])[];

const NONE: KeyCount = { keys: 0, expiring: 0 };

export class DatabaseCounts {
  readonly #counts = new Map<number, KeyCount>();

  /** If a database is listed twice, its counts are added. */
  constructor(list: CountsList = []) {
    for (const [database, count] of list) this.note(database, count.keys, count.expiring);
  }

  get list(): CountsList {
    return [...this.#counts].filter(([, { keys }]) => keys !== 0);
  }

  /** Adds `keys` and `expiring` to the counts of `database`. */
  note(database: number, keys: number, expiring: number): void {
    if (database === 0) return;
    const before = this.#counts.get(database) ?? NONE;
    this.#counts.set(database, { keys: before.keys + keys, expiring: before.expiring + expiring });
  }

  add(others: DatabaseCounts): void {
    for (const [database, count] of others.#counts) this.note(database, count.keys, count.expiring);
  }

  /** The number of records in internal databases, such as the pages of large collections (`PAGES`). */
  get hidden(): KeyCount {
    let keys = 0;
    let expiring = 0;
    for (const [database, count] of this.#counts) {
      if (database < DATABASES_MAX) continue;
      keys += count.keys;
      expiring += count.expiring;
    }
    return { keys, expiring };
  }

  /** The non-empty databases that clients can see, except database 0. */
  get others(): Keyspace {
    const isShown = ([database, { keys }]: readonly [number, KeyCount]): boolean =>
      keys > 0 && database < DATABASES_MAX;
    return [...this.#counts].filter(isShown).sort(([a], [b]) => a - b);
  }

  /** The counts of all visible databases, including 0. `sum` is the total over all databases. */
  in(sum: KeyCount): Keyspace {
    const { others, hidden } = this;
    let { keys, expiring } = sum;
    for (const count of [hidden, ...others.map(([, count]) => count)]) {
      keys -= count.keys;
      expiring -= count.expiring;
    }
    const all: Keyspace = keys > 0 ? [[0, { keys, expiring }], ...others] : others;
    return all.map(([database, count]) => {
      const withFieldTimes = this.#counts.get(FIELD_NOTES + database)?.keys ?? 0;
      return [database, withFieldTimes > 0 ? { withFieldTimes, ...count } : count];
    });
  }
}
