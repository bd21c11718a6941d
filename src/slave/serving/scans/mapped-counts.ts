/** Adds up the key counts of partitions, each of which may store its databases under other numbers (protocol, W10). */
import type { KeyCount, Keyspace } from '../../../common/database-counts.ts';
import { type DatabaseMap, UNSWAPPED } from '../../../redis/keyspace/database-map.ts';
import type { Replica } from '../../replication/replica.ts';

export type Group = readonly [map: DatabaseMap, replicas: Replica[]];

/** The replicas in groups that have the same map of databases. Usually there is one group. */
export function byMap(replicas: readonly (Replica | undefined)[]): readonly Group[] {
  const groups: Group[] = [];
  for (const replica of replicas) {
    if (replica === undefined) continue;
    const { databaseMap: map = UNSWAPPED } = replica.table;
    const group = groups.find(([other]) => other.record.equals(map.record));
    if (group === undefined) groups.push([map, [replica]]);
    else group[1].push(replica);
  }
  return groups;
}

/** The counts by the numbers that clients select. `storedIn` counts by the stored numbers. */
export const selectedCounts = (
  replicas: readonly (Replica | undefined)[],
  storedIn: (some: readonly Replica[]) => Keyspace,
): Keyspace => sumOfCounts(byMap(replicas).map(([map, some]) => map.selectedCounts(storedIn(some))));

export function sumOfCounts(parts: readonly Keyspace[]): Keyspace {
  const sums = new Map<number, KeyCount>();
  for (const [database, count] of parts.flat()) {
    const before = sums.get(database);
    sums.set(database, before === undefined ? count : sumOfTwo(before, count));
  }
  return [...sums].sort(([one], [other]) => one - other);
}

function sumOfTwo(one: KeyCount, other: KeyCount): KeyCount {
  const expiring = one.expiring + other.expiring;
  const ttlMs = (one.meanTtlMs ?? 0) * one.expiring + (other.meanTtlMs ?? 0) * other.expiring;
  return {
    keys: one.keys + other.keys,
    expiring,
    withFieldTimes: (one.withFieldTimes ?? 0) + (other.withFieldTimes ?? 0),
    ...(one.meanTtlMs === undefined ? {} : { meanTtlMs: Math.round(ttlMs / Math.max(1, expiring)) }),
  };
}
