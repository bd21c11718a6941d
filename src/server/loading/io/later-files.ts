/**
 * Detects that a Redis has written data files in this directory since Piazza last wrote its own store. Starting from
 * that store would silently bring back old data.
 */
import { existsSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';

import { isEmpty } from '../../../common/dump-load.ts';
import type { Log } from '../../../common/io/log.ts';
import { codeOf, messageOf } from '../../../common/util/thrown.ts';
import { isPartOf, MANIFEST_ENDING } from '../../../redis/dumps/aof-names.ts';
import { ageOf, type FilesAge } from './age.ts';

const LOADED = 'loaded';
const STOPPED = 'stopped';

/** The resolution of the timestamp inside an RDB file. */
const CTIME_STEP_MS = 1_000;

/** Rejects with a user-facing message if `path`, the file that Redis would load, is newer than the store. */
export async function refuseLaterFiles(path: string, isAppendOnly: boolean, home: string): Promise<void> {
  const found = await ageIfReadable(path, isAppendOnly);
  const stored = ['slave', 'coordination'].flatMap((part) => filesIn(join(home, part)));
  const changedAt = Math.max(...stored.map((file) => statSync(file).mtimeMs));
  const storedAt = Math.min(changedAt, Number(textOf(join(home, STOPPED))) || Infinity);
  if (found === undefined || found.isOurs || stored.length === 0) return;
  if (`${found.age.print}` === textOf(join(home, LOADED))) return;
  // Use the earlier time: copying a volume may renew a file's mtime, and the time inside the dump may be from a fast
  // clock.
  if (Math.min(found.age.savedAt + CTIME_STEP_MS, found.age.changedAt) <= storedAt) return;
  throw new Error(
    `a Redis has written ${path} after the last write to ${home}, which would hide it. Each may have writes that the other ` +
      "lacks, since that Redis has loaded at most Piazza's last dump. Other machines serve Piazza's data meanwhile: stop them if it is outdated. To go on with Piazza's data, move the files of that " +
      'Redis out of their directory; "piazza-client restore --merge" adds the keys of a dump. To load only those files, move ' +
      "that folder away, and keep it (of several machines, stop all, and move it on each, with the others' dumps and append-only files)",
  );
}

/**
 * The fingerprint by which later starts recognize an AOF that was already loaded (`noteLoaded`). Its mtime is not
 * enough: the files may stay in the directory forever, and copying them updates the mtime.
 */
export async function fingerprintOfFiles(path: string): Promise<number | undefined> {
  return (await ageIfReadable(path, true))?.age.print;
}

export const noteLoaded = (home: string, fingerprint: number): void =>
  writeFileSync(join(home, LOADED), `${fingerprint}`, { flush: true });

/**
 * Records when the server stopped, as an upper bound for the store's last write. The mtimes of the store's files are
 * not enough, because copying the volume renews them.
 */
export const noteStop = (home: string, log: Pick<Log, 'warn'>): Promise<void> =>
  writeFile(join(home, STOPPED), `${Date.now()}`).catch((error: unknown) =>
    log.warn(`the time of the stop is not noted: ${messageOf(error)}`),
  );

export const forgetStop = (home: string): void => rmSync(join(home, STOPPED), { force: true });

/** Whether the files can be read, and have keys, functions or commands. */
export async function hasContent(path: string, isAppendOnly: boolean): Promise<boolean> {
  const found = await ageIfReadable(path, isAppendOnly);
  return found !== undefined && !isEmpty(found.age);
}

const textOf = (path: string): string | undefined =>
  existsSync(path) ? readFileSync(path, 'utf8') : undefined;

/** Ignores unreadable files, which must not prevent the store from opening. */
function ageIfReadable(path: string, isAppendOnly: boolean): Promise<FilesAge | undefined> {
  const files = path.endsWith(MANIFEST_ENDING) ? partsBeside(path) : [path];
  return ageOf(files, isAppendOnly).catch((error: unknown) => {
    if (codeOf(error) === undefined) throw error;
    return undefined;
  });
}

function partsBeside(manifest: string): readonly string[] {
  const start = manifest.slice(0, -MANIFEST_ENDING.length);
  return filesIn(dirname(manifest)).filter((file) => isPartOf(start, file));
}

function filesIn(folder: string): readonly string[] {
  try {
    const entries = readdirSync(folder, { withFileTypes: true });
    return entries.filter((entry) => entry.isFile()).map(({ name }) => join(folder, name));
  } catch (error) {
    if (['ENOENT', 'EACCES'].includes(codeOf(error) ?? '')) return [];
    throw error;
  }
}
