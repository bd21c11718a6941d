/** Opens the real LMDB for the storage engine, with its threads. */
import type { FullDisk } from '../../full-disk.ts';
import { checkInThread } from '../../integrity/io/check-thread.ts';
import { awaited } from '../../io/promises.ts';
import { pagingOf } from '../../prefetch/io/paging.ts';
import { ImageFile } from '../../snapshots/io/image-file.ts';
import type { Lmdb, OpeningCheck } from '../lmdb.ts';
import { pagesOf } from '../meta.ts';
import { keptBytesOf } from '../page-release.ts';
import { soon } from './commit-errors.ts';
import { EarlierLayout } from '../../migration/io/earlier-layout.ts';
import { extentsAfter, holeMakerFor } from './holes.ts';
import { JobThread } from './job-thread.ts';
import { LmdbEnvironment, type MapLimit } from './lmdb-environment.ts';

/** Checking a longer free list would hold up clients. This one lists at least 2 GiB. */
const FREE_LIST_PAGES_MAX = 1_024;

/**
 * `program` is the script of the worker threads (`job-worker.ts`). Without it there are no threads, so `check` must not
 * defer the file's integrity check to the background.
 */
export function openLmdb(
  dir: string,
  program: URL | undefined,
  disk: FullDisk,
  check: OpeningCheck & MapLimit,
): Lmdb {
  const environment = new LmdbEnvironment(dir, disk, check);
  const { tables: tree, file, damage, isUnchecked } = environment;
  return {
    tree,
    file,
    damage,
    paging: pagingOf(file.fd),
    earlier: new EarlierLayout(dir, environment),
    thread: program && new JobThread(program, dir, file.fd),
    startCheck: isUnchecked ? program && checkInThread(program, dir, file) : undefined,
    openImages: () => new ImageFile(dir),
    // In a map of a fixed size, the unused pages must go on counting as room.
    releasePages: check.mapSizeMax === undefined ? pageReleaserFor(dir, environment) : undefined,
    panic: () => awaited(() => soon(environment.end())),
    close: () => awaited(() => environment.close()),
  };
}

function pageReleaserFor(dir: string, environment: LmdbEnvironment): Lmdb['releasePages'] {
  const makeHole = holeMakerFor(dir);
  if (makeHole === undefined) return undefined;
  return function* () {
    const { file } = environment;
    if (pagesOf(file.meta.free) > FREE_LIST_PAGES_MAX) return;
    const extents = file.unusedExtents(environment.oldestRead);
    for (const extent of extentsAfter(extents, keptBytesOf(file))) {
      if (!makeHole(environment.writableFd, extent)) return;
      yield;
    }
  };
}
