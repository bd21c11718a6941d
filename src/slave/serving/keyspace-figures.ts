/** What INFO says of the keys of some replicas: how many there are in each database, how many expire, and how soon. */
import type { Keyspace } from '../../common/database-counts.ts';
import type { Replica } from '../replication/replica.ts';
import { unlessBroken } from '../replication/table-damage.ts';
import type { State } from '../state.ts';
import { ExpiryCounts } from '../tables/expiry-counts.ts';
import type { Memtable } from '../tables/memtable.ts';
import { sumsOf } from '../tables/tables.ts';
import { keysOfReplicas } from './scan.ts';

/** Some milliseconds. */
const WARM = { reads: 8_192, samples: 2_048 };

/** Each read may wait for the disk. */
const COLD = { reads: 8, samples: 1 };

export class KeyspaceFigures {
  readonly #state: State;
  readonly #replaced = new WeakMap<Memtable, boolean[]>();

  constructor(state: State) {
    this.#state = state;
  }

  /** `nowMs`: milliseconds since 1970. */
  of(replicas: readonly Replica[], nowMs: number): Keyspace {
    const { host } = this.#state;
    const counts = keysOfReplicas(this.#state, replicas);
    const expiries = new ExpiryCounts(host.tables, { ...(host.tables.isCold ? COLD : WARM) }, this.#replaced);
    for (const { table } of replicas) unlessBroken(host, table, () => expiries.add(table));
    const map = replicas[0]?.table.databaseMap;
    return counts.map(([database, count]) => {
      const stored = map?.stored(database) ?? database;
      const meanTtlMs = Math.max(0, Math.round((expiries.meanOf(stored) ?? nowMs) - nowMs));
      return [database, { ...count, expiring: expiries.countOf(stored), meanTtlMs }];
    });
  }
}

/** About what their data counts for `maxmemory`. A key that was written since the last checkpoint may count twice. */
export const dataBytesOf = (replicas: readonly Replica[]): number =>
  replicas.reduce(
    (sum, { table }) =>
      sum + sumsOf(table).bytes + table.memtables.unmerged.reduce((held, { bytes }) => held + bytes, 0),
    0,
  );
