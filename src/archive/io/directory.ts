/** A directory as a bucket. Only its owner may read it. */
import { randomBytes } from 'node:crypto';
import { mkdir, readdir, readFile, rename, rm, rmdir, stat } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';

import { codeOf, messageOf } from '../../common/util/thrown.ts';
import { FOLDER_MODE, syncFolder, UNFINISHED, withFile } from '../../transfer/spool/files.ts';
import { ArchiveError } from '../error.ts';
import type { Bucket, Listed } from './bucket.ts';
import { ABOUT } from './names.ts';

/** A temporary file older than this is assumed to be left over from a crash. */
const ABANDONED_MS = 24 * 3_600_000;

/** Resolves with undefined instead of failing with one of these codes. */
async function unless<Result>(codes: readonly string[], work: Promise<Result>): Promise<Result | undefined> {
  try {
    return await work;
  } catch (error) {
    if (codes.includes(codeOf(error) ?? '')) return undefined;
    throw error;
  }
}

export class Directory implements Bucket {
  readonly place: string;

  constructor(path: string) {
    this.place = resolve(path);
  }

  get(name: string): Promise<Buffer | undefined> {
    return this.#work(() => unless(['ENOENT'], readFile(join(this.place, name))));
  }

  put(name: string, bytes: Buffer): Promise<void> {
    return this.#work(async () => {
      // Check that the archive is there, or objects would be written to the mount point of an unmounted volume.
      if (name !== ABOUT) await stat(join(this.place, ABOUT));
      await writeDurably(join(this.place, name), bytes);
    });
  }

  remove(name: string): Promise<void> {
    return this.#work(async () => {
      await rm(join(this.place, name), { force: true });
      if (name.split('/').length > 2)
        await unless(['ENOTEMPTY', 'EEXIST', 'ENOENT'], rmdir(dirname(join(this.place, name))));
    });
  }

  async *list(folder: string, after = ''): AsyncGenerator<Listed> {
    const path = join(this.place, folder);
    const found = await this.#work(() => unless(['ENOENT'], readdir(path, { withFileTypes: true })));
    const names = found?.map((one) => `${folder}${one.name}${one.isDirectory() ? '/' : ''}`) ?? [];
    for (const name of names.sort()) {
      if (name.endsWith('/') && (name > after || after.startsWith(name))) yield* this.list(name, after);
      else if (name > after) yield { name };
    }
  }

  /** Deletes the file if it is a temporary file left over from a crash. */
  async sweep(name: string, now: number): Promise<void> {
    if (!name.endsWith(UNFINISHED)) return;
    const about = await this.#work(() => unless(['ENOENT'], stat(join(this.place, name))));
    if (about !== undefined && now - about.mtimeMs > ABANDONED_MS) await this.remove(name);
  }

  async #work<Result>(work: () => Promise<Result>): Promise<Result> {
    try {
      return await work();
    } catch (error) {
      if (codeOf(error) === undefined) throw error;
      throw new ArchiveError(`${this.place} cannot be used: ${messageOf(error)}`);
    }
  }
}

/** Writes a file atomically and durably, creating its parent folders. */
export async function writeDurably(path: string, bytes: Buffer): Promise<void> {
  const folder = dirname(path);
  const made = await mkdir(folder, { recursive: true, mode: FOLDER_MODE });
  const temporary = `${path}.${randomBytes(4).toString('hex')}${UNFINISHED}`;
  try {
    await withFile(temporary, 'wx', async (file) => {
      await file.writeFile(bytes);
      await file.sync();
    });
    await rename(temporary, path);
  } catch (error) {
    await rm(temporary, { force: true });
    throw error;
  }
  await syncFolder(folder);
  for (let at = folder; made !== undefined && at.length >= made.length; at = dirname(at))
    await syncFolder(dirname(at));
}
