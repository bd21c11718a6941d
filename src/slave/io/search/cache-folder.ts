/** The files of the search indexes' cache, in the folder `indexes` of the data directory. */
import { constants, existsSync, rmSync, statfsSync } from 'node:fs';
import { type FileHandle, mkdir, open, readdir, rm, statfs } from 'node:fs/promises';
import { join } from 'node:path';

import { reserveOf, type FileSystemStats, spaceOf } from '../../../common/disk-space.ts';
import { awaited } from '../../../storage/io/promises.ts';
import { checkNotInUse } from '../../../storage/lmdb/io/directory-lock.ts';
import type { CacheFiles } from '../../search/cache/cache-files.ts';

/** The disk space that the cache leaves free, as a multiple of the reserve below which client writes are refused. */
const SPARE_RESERVES = 2;

export const cacheFolderIn = (dir: string): string => join(dir, 'indexes');

function hasRoom(stats: FileSystemStats, bytes: number): boolean {
  const { freeBytes, totalBytes } = spaceOf(stats);
  return freeBytes - bytes > SPARE_RESERVES * reserveOf(totalBytes);
}

/** Call before opening the store, which may need the space. */
export function removeCacheIfFull(dir: string): void {
  if (!existsSync(cacheFolderIn(dir)) || hasRoom(statfsSync(dir), 0)) return;
  checkNotInUse(dir);
  rmSync(cacheFolderIn(dir), { recursive: true, force: true });
}

async function withFile<Result>(
  path: string,
  flags: number,
  use: (file: FileHandle) => Promise<Result>,
): Promise<Result> {
  const file = await open(path, flags, 0o600);
  try {
    return await use(file);
  } finally {
    await file.close();
  }
}

async function readAll(file: FileHandle, into: Buffer, position: number): Promise<number> {
  for (let done = 0; ;) {
    const { bytesRead } = await file.read(into, done, into.length - done, position + done);
    done += bytesRead;
    if (bytesRead === 0 || done === into.length) return done;
  }
}

async function writeAll(file: FileHandle, bytes: Buffer, position: number): Promise<void> {
  for (let done = 0; done < bytes.length;)
    done += (await file.write(bytes, done, bytes.length - done, position + done)).bytesWritten;
}

/** The folder is created when it is needed, and may be deleted at any time. */
export const makeFolder = (folder: string): Promise<unknown> =>
  mkdir(folder, { recursive: true, mode: 0o700 });

export function cacheFilesIn(dir: string): CacheFiles {
  const folder = cacheFolderIn(dir);
  const write = async (name: string, bytes: Buffer, position: number): Promise<void> => {
    if (position === 0) await makeFolder(folder);
    const flags = constants.O_WRONLY | (position === 0 ? constants.O_CREAT | constants.O_TRUNC : 0);
    await withFile(join(folder, name), flags, (file) => writeAll(file, bytes, position));
  };
  return {
    names: () => awaited(async () => (existsSync(folder) ? readdir(folder) : [])),
    read: (name, into, position) =>
      awaited(() =>
        withFile(join(folder, name), constants.O_RDONLY, (file) => readAll(file, into, position)),
      ),
    write: (name, bytes, position) => awaited(() => write(name, bytes, position)),
    remove: (name) => awaited(() => rm(join(folder, name), { force: true })),
    hasRoom: (bytes) => awaited(async () => hasRoom(await statfs(dir), bytes)),
  };
}
