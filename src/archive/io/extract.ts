/** `piazza-archive extract`: a dump of all that the directory of a stopped slave holds, without a cluster. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';

import { UsageError } from '../../client/errors.ts';
import type { RedisVersion } from '../../common/redis-version.ts';
import { StoreFailure } from '../../common/store/ordered-store.ts';
import { BrokenStore } from '../../common/store/sealed.ts';
import { readOffline } from '../../slave/io/store/read-offline.ts';
import { dataKey, firstIdOf, restOfName } from '../../slave/log/store-layout.ts';
import type { WholeCopy } from '../../slave/serving/backup/whole-copy.ts';
import { encodeRecord } from '../../slave/tables/record.ts';
import { snapshotPart } from '../../slave/tables/snapshot-part.ts';
import type { Table } from '../../slave/tables/tables.ts';
import type { TableStore } from '../../storage/table-store.ts';
import type { Made } from '../../transfer/files/backup-output.ts';
import { ArchiveError } from '../error.ts';
import type { DumpFile } from './dump.ts';
import { counted } from '../../common/text/amounts.ts';
import type { ProgressContext } from './restoring.ts';
import { type DiskScratch, withScratch } from './scratch.ts';
import { type ScratchTable, writeTables } from './tables-dump.ts';
import { rollForward } from '../roll-forward.ts';

const PART = { records: 4_096, bytes: 4 << 20 };

interface ExtractOptions extends DumpFile {
  /** If given, the directory must have a member of each partition, and the dump gets the functions. */
  readonly whole?: WholeCopy;
  /** The cluster's `--redis-version`, which a slave's store does not tell. */
  readonly redisVersion?: RedisVersion;
}

/** `from` is the data directory (`--dir`) of a `piazza-server` or a `slave-server`. */
export async function extract(
  context: ProgressContext,
  from: string,
  options: ExtractOptions,
): Promise<Made> {
  const { family, whole, redisVersion } = options;
  const places = [join(from, 'piazza-server', 'slave'), join(from, 'slave'), from];
  const dir = places.find((place) => existsSync(join(place, 'data.mdb')));
  if (dir === undefined)
    throw new UsageError(`${from} is not the directory of a piazza-server or a slave-server`);
  const sink = await context.world.openSink(options.path, true);
  try {
    const made = await withScratch(options.dir, async (store) => {
      const tables = await readOffline(dir, (tableStore, found, former) => {
        if (whole !== undefined && found.length - former !== whole.partitions)
          throw new ArchiveError(`${dir} has ${found.length - former} of ${whole.partitions} partitions`);
        if (former > 0) context.world.complain(formerText(former));
        return found.map((one) => copied(tableStore, one, store));
      });
      store.transact(() => rollForward(store, tables));
      const at = Math.max(0, ...tables.map(({ stamp }) => stamp));
      return writeTables(context, sink, {
        store,
        tables,
        at,
        family,
        redisVersion,
        libraries: whole?.libraries,
      });
    });
    await sink.finish();
    return made;
  } catch (error) {
    await sink.abandon();
    const isOfStore = error instanceof BrokenStore || error instanceof StoreFailure;
    throw isOfStore ? new ArchiveError(`${dir} cannot be read: ${error.message}`) : error;
  }
}

const formerText = (count: number): string =>
  `this machine had handed over ${counted(count, 'partition', 'partitions')} before it stopped. Another one may have later writes: ` +
  'restore its dump after this one, or this one with --merge keep';

function copied(from: TableStore, table: Table, scratch: DiskScratch): ScratchTable {
  const id = firstIdOf(table.partition);
  let count = 0;
  let after: Buffer | undefined;
  do {
    const { records, next } = snapshotPart(from, table, after, PART);
    scratch.transact(() => {
      for (const { key, stored } of records)
        scratch.put(dataKey(id, key), encodeRecord(dataKey(id, key), stored, restOfName(key)));
    });
    count += records.length;
    after = next;
  } while (after !== undefined);
  return { id, count, stamp: table.stamp, aheadMs: 0 };
}
