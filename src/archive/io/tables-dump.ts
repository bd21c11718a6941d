/** Writes the tables of a scratch store as a Redis dump, reusing the code that backs up a slave's snapshot. */
import { partition } from '../../common/ids.ts';
import { Failure } from '../../common/reply.ts';
import { stamp } from '../../common/time.ts';
import type { Family } from '../../redis/rdb/header.ts';
import { USERS_FIELD } from '../../redis/dumps/users-field.ts';
import { placeIn } from '../../slave/serving/backup/snapshots.ts';
import { StoredDatabases } from '../../slave/serving/backup/stored-databases.ts';
import { badPlace } from '../../slave/serving/scans/scan.ts';
import { aboutOf } from '../../transfer/backup.ts';
import type { Sink } from '../../transfer/context.ts';
import { BackupOutput, type Made } from '../../transfer/files/backup-output.ts';
import { pagesOf } from '../../transfer/snapshot/snapshot-pages.ts';
import { pageOf, type SnapshotCommands } from '../../transfer/snapshot/snapshot-commands.ts';
import { ArchiveError } from '../error.ts';
import type { Settings } from '../objects.ts';
import type { Replay, Scratch } from '../replay.ts';
import { ProgressMeter, type ProgressContext } from './restoring.ts';
import { backupPageOf } from '../../slave/serving/backup/backup-page.ts';

export type ScratchTable = Pick<Replay['tables'][number], 'id' | 'aheadMs' | 'stamp' | 'count'>;

interface Tables extends Pick<Settings, 'users' | 'libraries' | 'redisVersion'> {
  readonly store: Scratch;
  readonly tables: readonly ScratchTable[];
  readonly at: number;
  readonly family: Family | undefined;
}

export async function writeTables(context: ProgressContext, sink: Sink, dumped: Tables): Promise<Made> {
  const { store, tables, at, family } = dumped;
  const users = dumped.users === undefined ? {} : { [USERS_FIELD]: Buffer.from(dumped.users, 'latin1') };
  const about = { ...aboutOf(at, tables.length, dumped.redisVersion), ...users };
  const libraries = dumped.libraries?.map((text) => Buffer.from(text, 'latin1')) ?? [];
  const deps = {
    onWritten: () => Promise.resolve(),
    complain: (line: string) => context.world.complain(line),
  };
  const output = new BackupOutput(sink, (writer) => writer.begin(about, libraries), deps, family);
  const meter = new ProgressMeter(context, 'dump');
  const records = tables.reduce((sum, { count }) => sum + count, 0);
  try {
    for (const [index, table] of tables.entries()) {
      // Each table holds one partition. Reading it as "partition 0 of 1" covers all slots, so its actual slot range
      // need not be known.
      const commands = pagesIn(store, table, index);
      for await (const page of pagesOf({ commands, index: 0, partitions: 1, name: Buffer.alloc(0) })) {
        await ('catalog' in page ? output.addCatalog(page.catalog) : output.add(page));
        await output.keep();
        meter.show(output.keys / Math.max(1, records), `${output.keys} keys`);
      }
    }
    return await output.end();
  } finally {
    meter.end();
    await output.close();
  }
}

function pagesIn(store: Scratch, table: ScratchTable, index: number): Pick<SnapshotCommands, 'read'> {
  const { id, aheadMs } = table;
  const part = { store, id, databases: new StoredDatabases(store, id), check: undefined };
  // Judge expiry by the last log entry's timestamp, since the archive's clock may be ahead of the partition's. Keys
  // that have expired since then are dropped when the dump is loaded.
  const time = { now: stamp(table.stamp), aheadMs };
  return {
    read(_index, _name, from, database) {
      const args = from.map((arg) => Buffer.from(arg));
      const place = placeIn(args, partition(0), 1);
      const reply = place === undefined ? badPlace : backupPageOf({ ...part, database, time }, place);
      const page = pageOf(reply);
      if (page !== undefined) return Promise.resolve(page);
      throw new ArchiveError(
        `partition ${index} cannot be read: ${reply instanceof Failure ? reply.text : 'no page'}`,
      );
    },
  };
}
