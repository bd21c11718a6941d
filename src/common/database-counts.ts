/**
 * How many keys there are in each database, apart from database 0. That one has the rest: `in` says so, given the sum of
 * all. So nothing is counted here while only database 0 is used.
 */
import { DATABASES_MAX, FIELD_NOTES } from './ids.ts';

export interface KeyCount {
  readonly keys: number;
  /** How many of them have a time to live. */
  readonly expiring: number;
  /** The mean time that those have left, if it was estimated. */
  readonly meanTtlMs?: number;
  /** So many keys are hashes with fields that expire. The gateway of a ring does not know that number. */
  readonly withFieldTimes?: number;
}

/** Each database that has keys, in order. */
export type Keyspace = readonly (readonly [database: number, count: KeyCount])[];

/** Plain data: all databases but 0, also the hidden ones. */
export type CountsList = readonly (readonly [database: number, count: KeyCount])[];

const NONE: KeyCount = { keys: 0, expiring: 0 };

export class DatabaseCounts {
  readonly #counts = new Map<number, KeyCount>();

  /** A database that is listed twice has the sum. */
  constructor(list: CountsList = []) {
    for (const [database, count] of list) this.note(database, count.keys, count.expiring);
  }

  get list(): CountsList {
    return [...this.#counts].filter(([, { keys }]) => keys !== 0);
  }

  /** `database` has so many keys more, and so many more of them expire. */
  note(database: number, keys: number, expiring: number): void {
    if (database === 0) return;
    const before = this.#counts.get(database) ?? NONE;
    this.#counts.set(database, { keys: before.keys + keys, expiring: before.expiring + expiring });
  }

  add(others: DatabaseCounts): void {
    for (const [database, count] of others.#counts) this.note(database, count.keys, count.expiring);
  }

  /** How many records there are that clients never see (`PAGES`). */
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

  /** Without database 0. */
  get others(): Keyspace {
    const isShown = ([database, { keys }]: readonly [number, KeyCount]): boolean =>
      keys > 0 && database < DATABASES_MAX;
    return [...this.#counts].filter(isShown).sort(([a], [b]) => a - b);
  }

  /** `sum`: of all databases. */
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
