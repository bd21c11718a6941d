/**
 * Finds the data files that a Redis has left in the directory. Only a new server loads them, and they are never
 * modified.
 *
 * A server counts as new while it has the marker file `dump-pending`. The marker is written before the server's stores,
 * and removed once the cluster has decided what to load (`dump-loading.ts`). So the server is still new after a failed
 * or killed start. That matters: a first start often fails because Redis still holds the port, and Redis writes its
 * dump only when it stops.
 */
import { closeSync, existsSync, fsyncSync, openSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';

import { PARTITIONS_PRESET } from '../../../common/partition-count.ts';
import { CommandNames } from '../../../redis/commands/command-names.ts';
import type { Setup } from '../../config/setup.ts';
import { appendOnlyIn, checkAppendOnly, type CheckedAof } from './append-only.ts';
import { forgetStop, noteLoaded, fingerprintOfFiles, refuseLaterFiles } from './later-files.ts';

const MARK = 'dump-pending';

export interface FoundFiles {
  /** The directory for dumps: where Redis' files were found, or else where Redis would write them. */
  readonly dir: string;
  readonly isNew: boolean;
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
}

export interface RedisFiles extends FoundFiles {
  /** Whether there is something to load, and the machine is new. */
  readonly arePending: boolean;
  /** Whether the machine is new, and knows of files: its own, or those that `--load-from` names. */
  readonly areExpected: boolean;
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
  const { config, redis, workDir } = setup;
  const filesIn = (dir: string) => {
    const dump = join(dir, redis.dbfilename);
    return {
      dir,
      dump: redis.dbfilename !== '' && existsSync(dump) ? dump : undefined,
      log: appendOnlyIn(dir, redis),
    };
  };
  const { dir, dump, log } =
    [resolve(config.dir), workDir].map(filesIn).find((one) => (one.dump ?? one.log) !== undefined) ??
    filesIn(workDir);
  const isNew = hasNoParts(home) || existsSync(join(home, MARK));
  // Even without an `appendonly` line, CONFIG SET may have enabled the AOF. So if there is no dump, load the AOF rather
  // than start empty.
  const isLogged = redis.appendonly === 'yes' || (redis.appendonly === '' && dump === undefined);
  const [logged, ignored] = isLogged ? [log, undefined] : [undefined, log];
  const path = logged ?? dump;
  if (!isNew && path !== undefined) await refuseLaterFiles(path, path === logged, home);
  const found = { dir, isNew, path, ignored, loadFrom: config.loadFrom };
  if (!isNew || logged === undefined) return { ...found, appendOnly: undefined, fingerprint: undefined };
  const appendOnly = await check(logged, setup);
  return { ...found, appendOnly, fingerprint: await fingerprintOfFiles(logged) };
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

/** Writes the marker into `home` if the server is new. Call this before the slave and coordination server start. */
export function redisFilesOf(found: FoundFiles, home: string): RedisFiles {
  const mark = join(home, MARK);
  forgetStop(home);
  if (hasNoParts(home)) {
    writeFileSync(mark, '');
    flush(home);
  }
  const settle = (): void => {
    if (!existsSync(mark)) return;
    if (found.fingerprint !== undefined) noteLoaded(home, found.fingerprint);
    rmSync(mark);
    flush(home);
  };
  const arePending = found.isNew && found.path !== undefined;
  const areExpected = arePending || (found.isNew && found.loadFrom !== undefined);
  return { ...found, arePending, areExpected, settle };
}

function flush(folder: string): void {
  const descriptor = openSync(folder, 'r');
  try {
    fsyncSync(descriptor);
  } finally {
    closeSync(descriptor);
  }
}
