/**
 * `piazza-archive dump`: replays the archive up to a time into a scratch store, and writes that store as a Redis dump.
 */
import { BrokenStore } from '../../common/store/sealed.ts';
import type { Family } from '../../redis/rdb/header.ts';
import type { Sink } from '../../transfer/context.ts';
import type { Made } from '../../transfer/files/backup-output.ts';
import { leftOut, type WithOmissions } from '../../transfer/omission.ts';
import { ArchiveError } from '../error.ts';
import type { Replay, Scratch } from '../replay.ts';
import { baseName } from './names.ts';
import {
  basesFor,
  catalogOf,
  differencesOf,
  missingIn,
  type RestoreContext,
  replayWhole,
} from './restoring.ts';
import { withScratch } from './scratch.ts';
import { writeTables } from './tables-dump.ts';
import { timeText } from './times.ts';
import { NOT_ONE_INSTANT } from '../../transfer/snapshot/cut.ts';

export interface DumpFile {
  readonly path: string;
  /** The directory for the replay's scratch store. */
  readonly dir: string;
  readonly family: Family | undefined;
}

export interface DumpOptions extends DumpFile {
  /** The time to restore. By default, the latest. */
  readonly at: number | undefined;
  /** Whether each partition of a ring ends at that time by its clock, instead of at a cut. */
  readonly isByClocks: boolean;
  readonly hasUsers: boolean;
  readonly hasFunctions: boolean;
}

export interface Dump extends Made, WithOmissions {
  readonly at: number;
}

interface Replayed {
  readonly store: Scratch;
  readonly replay: Replay;
  readonly at: number;
}

export async function dump(reader: RestoreContext, options: DumpOptions): Promise<Dump> {
  const catalog = await catalogOf(reader);
  const { at, bases } = basesFor(catalog, options.at);
  const ending = options.isByClocks ? 'clocks' : options.at === undefined ? 'last-cut' : 'cut';
  // Open the output before the long replay, so that a wrong path is reported at once.
  const sink = await reader.world.openSink(options.path, true);
  try {
    for (const [index, backup] of bases.entries()) {
      const made = await withScratch(options.dir, async (store) => {
        const replay = await replayWhole(store, reader, { catalog, backup, at, ending }).catch(
          (error: unknown) => {
            const isLast = index === bases.length - 1;
            if (isLast || !(error instanceof ArchiveError) || error.kind !== 'refused') throw error;
            reader.world.complain(
              `piazza-archive: ${error.message}: trying the one before ${baseName(backup.base)}`,
            );
          },
        );
        if (replay === undefined) return undefined;
        const written = await write(reader, sink, { store, replay, at }, options);
        return { ...written, at, lacks: [...omissionsOf(replay, options), ...doubtsOf(replay, options)] };
      });
      if (made === undefined) continue;
      await sink.finish();
      // The latest time was wanted, but the log may go on beyond what can be restored.
      const isCutShort = options.at === undefined && catalog.endsEarly(at);
      const missing = isCutShort
        ? [`the log goes on after ${timeText(at)}, but cannot be restored`, ...missingIn(catalog)]
        : [];
      const { lacks, ...written } = made;
      return { ...written, omissions: [...lacks, ...missing].map(leftOut) };
    }
    throw new ArchiveError('the archive has no complete base backup');
  } catch (error) {
    await sink.abandon();
    throw error instanceof BrokenStore
      ? new ArchiveError(`the archive is inconsistent: ${error.message}`)
      : error;
  }
}

function omissionsOf({ settings }: Replay, { hasUsers, hasFunctions }: DumpOptions): readonly string[] {
  return [
    ...(hasUsers && settings.users === undefined ? ['users'] : []),
    ...(hasFunctions && settings.libraries === undefined ? ['functions'] : []),
  ].map(
    (what) => `the dump is without ${what}: the archiver has not read them; --without-${what} accepts that`,
  );
}

function doubtsOf(replay: Replay, { at, isByClocks }: DumpOptions): readonly string[] {
  const isTorn = !isByClocks && (replay.isTorn || replay.isByClocks);
  const doubts = [...differencesOf(replay), ...(isTorn ? [`the dump ${NOT_ONE_INSTANT}`] : [])];
  if (at === undefined) return doubts;
  if (replay.isBehind)
    doubts.push(
      `the dump lacks the writes just before ${timeText(at)}, since the archiver got no cut of the ring then. It is of the last instant that it got; --by-clocks has those writes, but is not of one instant`,
    );
  if (replay.isMisdated)
    doubts.push(
      `a clock has jumped around ${timeText(at)}, so the dump may be of another time: look with "changes"`,
    );
  return doubts;
}

function write(
  reader: RestoreContext,
  sink: Sink,
  { store, replay, at }: Replayed,
  { family, hasUsers, hasFunctions }: DumpOptions,
): Promise<Made> {
  const { tables, settings } = replay;
  const { redisVersion } = settings;
  const users = hasUsers ? settings.users : undefined;
  const libraries = hasFunctions ? settings.libraries : undefined;
  return writeTables(reader, sink, { store, tables, at, family, users, libraries, redisVersion });
}
