/** Notices that a Redis has run in the directory since this machine's store was last written. The store would bring back old data. */
import { existsSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

import { codeOf } from '../../../common/util/thrown.ts';
import { isPartOf, MANIFEST_ENDING } from '../aof-names.ts';
import { ageOf, type FilesAge } from './age.ts';

const LOADED = 'loaded';

/** A dump has its time in whole seconds. */
const CTIME_STEP_MS = 1_000;

/** `path`: what Redis would load. Rejects with a message for the user. */
export async function refuseLaterFiles(path: string, isAppendOnly: boolean, home: string): Promise<void> {
  const found = await ageIfReadable(path, isAppendOnly);
  const stored = ['slave', 'coordination'].flatMap((part) => filesIn(join(home, part)));
  const storedAt = Math.max(...stored.map((file) => statSync(file).mtimeMs));
  if (found === undefined || found.isOurs || stored.length === 0) return;
  if (`${found.age.print}` === loadedIn(home)) return;
  // Copying a volume may renew a file's time, and the dump's own may be of a clock that is ahead.
  if (Math.min(found.age.savedAt + CTIME_STEP_MS, found.age.changedAt) <= storedAt) return;
  throw new Error(
    `a Redis has written ${path} after the last write to ${home}, which would hide it. To load it, move that folder away ` +
      "(of several machines, stop all, and move it on each, with the others' dumps and append-only files). To go on with " +
      "Piazza's data, move the files of that Redis out of their directory",
  );
}

/** For `noteLoaded`. Append-only files may stay for good, and a copy gives them a new time. */
export async function printOfFiles(path: string): Promise<number | undefined> {
  return (await ageIfReadable(path, true))?.age.print;
}

export const noteLoaded = (home: string, print: number): void =>
  writeFileSync(join(home, LOADED), `${print}`, { flush: true });

const loadedIn = (home: string): string | undefined =>
  existsSync(join(home, LOADED)) ? readFileSync(join(home, LOADED), 'utf8') : undefined;

/** Files that may not be read are no reason to keep the store closed. */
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
