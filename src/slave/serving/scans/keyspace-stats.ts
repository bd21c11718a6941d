/** The figures for INFO's Keyspace section: each database's key count, number of expiring keys, and mean TTL. */
import type { Keyspace } from '../../../common/database-counts.ts';
import type { ExpiringKeys } from '../../../common/message/usage.ts';
import type { DatabaseMap } from '../../../redis/keyspace/database-map.ts';
import type { Replica } from '../../replication/replica.ts';
import { unlessBroken } from '../../replication/table-damage.ts';
import { ownOf } from '../../own-and-previous.ts';
import type { State } from '../../state.ts';
import { ExpiryCounts, ExpiryMemo } from '../../tables/expiry-counts.ts';
import { sumsOf } from '../../tables/tables.ts';
import { byMap, type Group, sumOfCounts } from './mapped-counts.ts';
import { keysOfReplicas } from './scan.ts';

/** The work budget if the store is in the page cache. This much work takes a few milliseconds. */
const WARM = { reads: 8_192, samples: 2_048 };

/** The work budget if the store is not fully in the page cache, so that each read may wait for the disk. */
const COLD = { reads: 8, samples: 320 };

const REPORTED_SAMPLES = 320;

export class KeyspaceStats {
  readonly #state: State;
  readonly #memo = new ExpiryMemo();

  constructor(state: State) {
    this.#state = state;
  }

  /** `nowMs`: milliseconds since 1970. */
  of(replicas: readonly Replica[], nowMs: number): Keyspace {
    return sumOfCounts(byMap(replicas).map(([map, some]) => this.#ofGroup(map, some, nowMs)));
  }

  #ofGroup(map: DatabaseMap, replicas: readonly Replica[], nowMs: number): Keyspace {
    const { host } = this.#state;
    const counts = keysOfReplicas(this.#state, replicas);
    const expiries = new ExpiryCounts(host.tables, { ...(host.tables.isCold ? COLD : WARM) }, this.#memo);
    for (const { table } of replicas) unlessBroken(host, table, () => expiries.add(table));
    return counts.map(([database, count]) => {
      const stored = map.stored(database);
      const meanTtlMs = meanTtlIn(expiries, stored, nowMs);
      return [database, { withFieldTimes: 0, ...count, expiring: expiries.countOf(stored), meanTtlMs }];
    });
  }
}

const meanTtlIn = (expiries: ExpiryCounts, stored: number, nowMs: number): number =>
  Math.max(0, Math.round((expiries.meanOf(stored) ?? nowMs) - nowMs));

/**
 * The expiry figures that this slave reports to the coordination server, which sums them for INFO. Runs every few
 * seconds, so it samples few keys, and none if the store is not in the page cache.
 */
export function expiringKeysOf(state: State, nowMs: number): readonly ExpiringKeys[] {
  return byMap(ownOf(state)).flatMap((group) => expiringKeysIn(state, group, nowMs));
}

function expiringKeysIn({ host }: State, [map, own]: Group, nowMs: number): readonly ExpiringKeys[] {
  const expiries = new ExpiryCounts(
    host.tables,
    { reads: 0, samples: host.tables.isCold ? 0 : REPORTED_SAMPLES },
    new ExpiryMemo(),
  );
  for (const { table } of own) unlessBroken(host, table, () => expiries.addStored(table));
  return expiries.databases
    .filter((stored) => !map.isDiscarded(stored))
    .map((stored) => ({
      database: map.selected(stored),
      keys: expiries.countOf(stored),
      meanTtlMs: meanTtlIn(expiries, stored, nowMs),
    }));
}

/**
 * The approximate size of the replicas' data for `maxmemory`. A key written since the last checkpoint may count twice.
 */
export const dataBytesOf = (replicas: readonly Replica[]): number =>
  replicas.reduce(
    (sum, { table }) =>
      sum + sumsOf(table).bytes + table.memtables.unmerged.reduce((held, { bytes }) => held + bytes, 0),
    0,
  );
