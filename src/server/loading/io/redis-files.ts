/**
 * Finds the data files that a Redis has left in the directory. Only a new server loads them, and they are never
 * modified.
 *
 * A server counts as new while it has the marker file `dump-pending`. The marker is written before the server's stores,
 * and removed once the cluster has decided what to load (`dump-loading.ts`). So the server is still new after a failed
 * or killed start. That matters: a first start often fails because Redis still holds the port, and Redis writes its
 * dump only when it stops. A cluster's only server that was never written to is new again if it finds files
 * (`unwritten-mark.ts`).
 */
import { closeSync, existsSync, fsyncSync, openSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';

import { PARTITIONS_PRESET } from '../../../common/partition-count.ts';
import { CommandNames } from '../../../redis/commands/command-names.ts';
import type { Setup } from '../../config/setup.ts';
import { appendOnlyIn, checkAppendOnly, type CheckedAof } from './append-only.ts';
import { forgetStop, noteLoaded, fingerprintOfFiles, hasContent, refuseLaterFiles } from './later-files.ts';
import { UnwrittenMark } from './unwritten-mark.ts';

const MARK = 'dump-pending';

export interface FoundFiles {
  /** The directory for dumps: where Redis' files were found, or else where Redis would write them. */
  readonly dir: string;
  readonly isNew: boolean;
  /** Whether `--servers` names no other machine. */
  readonly isAlone: boolean;
  /** What Redis would load: a dump, a manifest or a single append-only file. */
  readonly path: string | undefined;
  /** Set if `path` is append-only data and the machine is new. */
  readonly appendOnly: CheckedAof | undefined;
  /** The fingerprint of the append-only data. Set only together with `appendOnly`. */
  readonly fingerprint: number | undefined;
  /** The path of an AOF that exists but is not loaded, because `appendonly` is off. */
  readonly ignored: string | undefined;
  /** The machine whose files the operator has chosen. */
  readonly loadFrom: string | undefined;
  /** The path of the files that a server that was never written to would load if it started now. */
  readonly findPutBack: () => Promise<string | undefined>;
}

export interface RedisFiles extends FoundFiles {
  /** Whether there is something to load, and the machine is new. */
  readonly arePending: boolean;
  /** Whether the machine is new, and knows of files: its own, or those that `--load-from` names. */
  readonly areExpected: boolean;
  readonly unwritten: UnwrittenMark;
  /** Marks the machine as no longer new. Call it once the files are loaded or will never be. */
  settle(): void;
}

const hasNoParts = (home: string): boolean =>
  !['coordination', 'slave'].some((part) => existsSync(join(home, part)));

/**
 * Finds and checks the files without writing anything; `home` need not exist yet. Rejects with a user-facing message if
 * the server must not start.
 */
export async function findRedisFiles(setup: Setup, home: string): Promise<FoundFiles> {
  const isFirst = hasNoParts(home) || existsSync(join(home, MARK));
  const isAlone = setup.config.servers.length <= 1;
  const putBack = !isFirst && isAlone && new UnwrittenMark(home).isSet ? await putBackOf(setup) : undefined;
  const { dir, path, logged, ignored } = putBack ?? choiceAmong(placesOf(setup), setup);
  const isNew = isFirst || putBack !== undefined;
  if (!isNew && path !== undefined) await refuseLaterFiles(path, path === logged, home);
  const findPutBack = async (): Promise<string | undefined> => (await putBackOf(setup))?.path;
  const found = { dir, isNew, isAlone, path, ignored, findPutBack, loadFrom: setup.config.loadFrom };
  if (!isNew || logged === undefined) return { ...found, appendOnly: undefined, fingerprint: undefined };
  const appendOnly = await check(logged, setup);
  return { ...found, appendOnly, fingerprint: await fingerprintOfFiles(logged) };
}

/** A directory, with the paths of its dump and of its append-only data. */
interface FilesPlace {
  readonly dir: string;
  readonly dump: string | undefined;
  readonly log: string | undefined;
}

/** `logged` is `path` if that is append-only data. */
type ChosenFiles = Pick<FoundFiles, 'dir' | 'path' | 'ignored'> & { readonly logged: string | undefined };

const placesOf = ({ config, redis, workDir }: Setup): readonly FilesPlace[] =>
  [resolve(config.dir), workDir].map((dir) => {
    const dump = join(dir, redis.dbfilename);
    return {
      dir,
      dump: redis.dbfilename !== '' && existsSync(dump) ? dump : undefined,
      log: appendOnlyIn(dir, redis),
    };
  });

function choiceAmong(places: readonly FilesPlace[], { redis, workDir }: Setup): ChosenFiles {
  const { dir = workDir, dump, log } = places.find((one) => (one.dump ?? one.log) !== undefined) ?? {};
  // Even without an `appendonly` line, CONFIG SET may have enabled the AOF. So if there is no dump, load the AOF rather
  // than start empty.
  const isLogged = redis.appendonly === 'yes' || (redis.appendonly === '' && dump === undefined);
  const [logged, ignored] = isLogged ? [log, undefined] : [undefined, log];
  return { dir, logged, ignored, path: logged ?? dump };
}

/** Passes over empty files, since a server that was never written to saves such files itself. */
async function putBackOf(setup: Setup): Promise<ChosenFiles | undefined> {
  const unlessEmpty = async (path: string | undefined, isAppendOnly: boolean): Promise<string | undefined> =>
    path !== undefined && (await hasContent(path, isAppendOnly)) ? path : undefined;
  const places: FilesPlace[] = [];
  for (const { dir, dump, log } of placesOf(setup))
    places.push({ dir, dump: await unlessEmpty(dump, false), log: await unlessEmpty(log, true) });
  const chosen = choiceAmong(places, setup);
  return chosen.path === undefined ? undefined : chosen;
}

function check(path: string, { config, redis }: Setup): Promise<CheckedAof> {
  const names = new CommandNames(config.renames);
  return checkAppendOnly(path, {
    // The check assumes a new cluster. The replay routes by the number that the cluster reports.
    partitions: config.partitions ?? PARTITIONS_PRESET,
    databases: config.databases,
    mayBeCut: redis['aof-load-truncated'] === 'yes',
    realNameOf: (name) =>
      names.areReal ? name : (names.realNameOf(Buffer.from(name, 'latin1'))?.toString('latin1') ?? name),
  });
}

/** Writes the markers into `home` if the server is new. Call this before the slave and coordination server start. */
export function redisFilesOf(found: FoundFiles, home: string): RedisFiles {
  const mark = join(home, MARK);
  const unwritten = new UnwrittenMark(home);
  const arePending = found.isNew && found.path !== undefined;
  forgetStop(home);
  if (!found.isAlone) unwritten.remove();
  if (hasNoParts(home)) {
    writeFileSync(mark, '');
    if (found.isAlone) unwritten.set();
    flush(home);
  }
  const settle = (): void => {
    if (!found.isNew) return;
    if (found.fingerprint !== undefined) noteLoaded(home, found.fingerprint);
    if (arePending) unwritten.remove();
    rmSync(mark, { force: true });
    flush(home);
  };
  const areExpected = arePending || (found.isNew && found.loadFrom !== undefined);
  return { ...found, arePending, areExpected, unwritten, settle };
}

function flush(folder: string): void {
  const descriptor = openSync(folder, 'r');
  try {
    fsyncSync(descriptor);
  } finally {
    closeSync(descriptor);
  }
}
