/**
 * Writes that no client can notice, for log entries which the judges of single keys could not follow:
 *
 *     a flush that keeps every record    the partition goes on in a new table, and the old one is cleared
 *     an edit of a long hidden record    it is logged as a patch
 *
 * What they break shows in the histories, and in the digests of the replicas (`content-invariants.ts`).
 */
import { key, keyElsewhere, APPLIED_OFFSETS } from '../../src/common/ids.ts';
import { OK } from '../../src/common/reply.ts';
import type { WriteSet, Effect } from '../../src/redis/keyspace/write-set.ts';
import { isOpen, type Replica } from '../../src/slave/replication/replica.ts';
import { partitionWrite } from '../../src/slave/request.ts';
import { Client, nobody } from '../../src/slave/serving/links/client.ts';
import { snapshotPart } from '../../src/slave/tables/snapshot-part.ts';
import type { Cluster } from './cluster.ts';
import type { SlaveProcess } from './slave.ts';
import type { Workload } from './workload.ts';
import type { World } from './world.ts';
import { flushAllBut } from '../../src/slave/serving/writes/flush.ts';

const EVERYTHING = { records: 1_000_000, bytes: 1 << 30 };

const EDITED = keyElsewhere(APPLIED_OFFSETS, key(Buffer.from('edited')));

/** Few partitions, so that each is rewritten again before its last table is stored or cleared. */
const PARTITIONS = 2;

export function startRewrites(workload: Workload, cluster: Cluster): void {
  const { world } = cluster;
  const flushPercent = world.pick([2, 10, 40]);
  const next = (): void => {
    if (workload.isOver) return;
    const partition = world.between(0, PARTITIONS - 1);
    for (const slave of cluster.slaves.values()) {
      const replica = slave.state.replicas[partition];
      if (!slave.isUp || replica === undefined || !isOpen(replica)) continue;
      const isFlush = world.chance(flushPercent);
      cluster.coverage[isFlush ? 'flushes' : 'edits'] += 1;
      send(slave, replica, (writeSet) => (isFlush ? flush(slave, replica, writeSet) : edit(world, writeSet)));
    }
    world.in(world.between(5, 300), next);
  };
  next();
}

function send(slave: SlaveProcess, { partition }: Replica, change: (writeSet: WriteSet) => void): void {
  const write = (_: unknown, writeSet: WriteSet): typeof OK => (change(writeSet), OK);
  const wanted = partitionWrite(slave.state, partition, write);
  slave.process.to(() => slave.commands.data.write(new Client(nobody), wanted));
}

function flush({ state }: SlaveProcess, { table, prepared }: Replica, writeSet: WriteSet): void {
  const committed = prepared.hasFlush
    ? []
    : snapshotPart(state.host.tables, table, undefined, EVERYTHING).records;
  const latest = new Map(committed.map(({ key: name, stored }) => [name, stored]));
  for (const [name, { stored }] of prepared)
    if (stored === undefined) latest.delete(name);
    else latest.set(name, stored);
  flushAllBut(
    writeSet,
    Array.from(latest, ([name, stored]): Effect => ({ ...stored, kind: 'put', key: name })),
  );
}

function edit(world: World, writeSet: WriteSet): void {
  if (world.chance(3)) return void writeSet.delete(EDITED);
  const value = Buffer.alloc(world.between(600, 640), world.between(0, 255));
  writeSet.entry(EDITED)?.value.copy(value);
  value[world.between(0, value.length - 1)] = world.between(0, 255);
  writeSet.edit(EDITED, value);
}
