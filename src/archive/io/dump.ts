/** `piazza-archive dump`: replays the archive up to a time, and reads the result as a backup reads a slave's snapshot. */
import { partition } from '../../common/ids.ts';
import { Failure } from '../../common/reply.ts';
import { BrokenStore } from '../../common/store/sealed.ts';
import { stamp } from '../../common/time.ts';
import type { Family } from '../../redis/rdb/opening.ts';
import { USERS_FIELD } from '../../redis/rdb/users-field.ts';
import { placeIn } from '../../slave/serving/backup/snapshots.ts';
import { StoredDatabases } from '../../slave/serving/backup/stored-databases.ts';
import { badPlace, storedPageOf } from '../../slave/serving/scan.ts';
import { aboutOf } from '../../transfer/backup.ts';
import type { Sink } from '../../transfer/context.ts';
import { BackupOutput, type Made } from '../../transfer/files/backup-output.ts';
import { pagesOf } from '../../transfer/snapshot/snapshot-pages.ts';
import { pageOf, type SnapshotWords } from '../../transfer/snapshot/snapshot-words.ts';
import { ArchiveError } from '../error.ts';
import type { Replay, Scratch } from '../replay.ts';
import { baseName } from './names.ts';
import {
  basesFor,
  catalogOf,
  differencesOf,
  Meter,
  missingIn,
  type Reader,
  replayInto,
} from './restoring.ts';
import { withScratch } from './scratch.ts';
import { timeText } from './times.ts';

export interface DumpOptions {
  readonly path: string;
  /** Undefined: the latest time. */
  readonly at: number | undefined;
  /** For the replay. */
  readonly dir: string;
  readonly family: Family | undefined;
}

export interface Dump extends Made {
  readonly at: number;
  /** A line for each reason to doubt it. */
  readonly doubts: readonly string[];
}

interface Replayed {
  readonly store: Scratch;
  readonly replay: Replay;
  readonly at: number;
}

export async function dump(reader: Reader, options: DumpOptions): Promise<Dump> {
  const catalog = await catalogOf(reader);
  const { at, bases } = basesFor(catalog, options.at);
  // Before the long part, so that a wrong path is said at once.
  const sink = await reader.world.openSink(options.path, true);
  try {
    for (const [index, usable] of bases.entries()) {
      const made = await withScratch(options.dir, async (store) => {
        const replay = await replayInto(store, reader, { catalog, usable, at }).catch((error: unknown) => {
          const isLast = index === bases.length - 1;
          if (isLast || !(error instanceof ArchiveError) || error.kind !== 'refused') throw error;
          reader.world.complain(
            `piazza-archive: ${error.message}: trying the one before ${baseName(usable.base)}`,
          );
        });
        if (replay === undefined) return undefined;
        const written = await write(reader, sink, { store, replay, at }, options.family);
        return { ...written, at, doubts: doubtsOf(replay, options) };
      });
      if (made === undefined) continue;
      await sink.finish();
      // The latest time may have been a later one.
      const isCutShort = options.at === undefined && catalog.endsEarly(at);
      const missing = isCutShort
        ? [`the log goes on after ${timeText(at)}, but cannot be restored`, ...missingIn(catalog)]
        : [];
      return { ...made, doubts: [...made.doubts, ...missing] };
    }
    throw new ArchiveError('the archive has no complete base backup');
  } catch (error) {
    await sink.abandon();
    throw error instanceof BrokenStore
      ? new ArchiveError(`the archive is inconsistent: ${error.message}`)
      : error;
  }
}

function doubtsOf(replay: Replay, { at }: DumpOptions): readonly string[] {
  if (at === undefined || !replay.isMisdated) return differencesOf(replay);
  const line = `a clock has jumped around ${timeText(at)}, so the dump may be of another time: look with "changes"`;
  return [...differencesOf(replay), line];
}

async function write(
  reader: Reader,
  sink: Sink,
  replayed: Replayed,
  family: Family | undefined,
): Promise<Made> {
  const { tables, settings } = replayed.replay;
  const complain = (line: string): void => reader.world.complain(line);
  if (settings.users === undefined) complain('the dump is without users: the archiver might not read them');
  if (settings.libraries === undefined)
    complain('the dump is without functions: the archiver might not read them');
  const users = settings.users === undefined ? {} : { [USERS_FIELD]: Buffer.from(settings.users, 'latin1') };
  const about = { ...aboutOf(replayed.at, tables.length), ...users };
  const libraries = settings.libraries?.map((text) => Buffer.from(text, 'latin1')) ?? [];
  const deps = { onWritten: () => Promise.resolve(), complain };
  const output = new BackupOutput(sink, (writer) => writer.begin(about, libraries), deps, family);
  const meter = new Meter(reader, 'dump');
  const records = tables.reduce((sum, { count }) => sum + count, 0);
  try {
    for (const [index, table] of tables.entries()) {
      const words = pagesIn(replayed, table);
      for await (const page of pagesOf({ words, index, partitions: tables.length, name: Buffer.alloc(0) })) {
        await output.add(page);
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

function pagesIn({ store, replay }: Replayed, table: Replay['tables'][number]): Pick<SnapshotWords, 'read'> {
  const { id, aheadMs } = table;
  const part = { store, id, databases: new StoredDatabases(store, id), check: undefined };
  // The archive's time may be ahead of the partition's. What has expired since this entry is dropped by whoever loads it.
  const time = { now: stamp(table.stamp), aheadMs };
  return {
    read(index, _, from, database) {
      const words = from.map((word) => Buffer.from(word));
      const place = placeIn(words, partition(index), replay.tables.length);
      const reply = place === undefined ? badPlace : storedPageOf({ ...part, database, time }, place);
      const page = pageOf(reply);
      if (page !== undefined) return Promise.resolve(page);
      throw new ArchiveError(
        `partition ${index} cannot be read: ${reply instanceof Failure ? reply.text : 'no page'}`,
      );
    },
  };
}
