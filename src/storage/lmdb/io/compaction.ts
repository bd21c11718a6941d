/**
 * Replaces the `data.mdb` of a closed store by a copy without its unused pages.
 *
 *     checked ─► copied to compacted/ ─► checked, flushed ─► renamed
 *
 * Invariant: after a crash at any point, the store opens with the same records.
 */
import {
  chmodSync,
  existsSync,
  fsyncSync,
  mkdirSync,
  renameSync,
  rmSync,
  statfsSync,
  statSync,
} from 'node:fs';
import { join } from 'node:path';

import { open } from 'lmdb';

import { scaledToDisk, spaceOf } from '../../../common/disk-space.ts';
import { bytesText } from '../../../common/text/amounts.ts';
import { FullDisk } from '../../full-disk.ts';
import { hasCheckMark, setCheckMark } from '../../integrity/check-mark.ts';
import { filesIn, syncDirectory } from '../../io/node-files.ts';
import { platformIn } from '../../io/node-platform.ts';
import { MarkFile } from '../../wal/mark-file.ts';
import { checkNotInUse } from './directory-lock.ts';
import { DATA, environmentOptions, LmdbEnvironment } from './lmdb-environment.ts';
import { LmdbFile } from './lmdb-file.ts';
import { checkDirectory } from './lmdb-header.ts';

const FOLDER = 'compacted';
const DATA_FILE = 'data.mdb';

/** A key that no record has, since the keys of the tables begin with a letter. */
const UNUSED_KEY = Buffer.from([0xff]);

/** A file is compacted only if at least this much, and at least half of it, is unused. */
const UNUSED_BYTES_MIN = 1 << 20;

/** The free space that is needed beyond the copy, since other programs may write to the disk meanwhile. */
const SPARE_BYTES = 128 << 20;

/** This much data is copied and checked within a few seconds. */
const QUICK_BYTES_MAX = 256 << 20;

const isHalfUnused = (size: number, tablesBytes: number): boolean =>
  size - tablesBytes >= Math.max(UNUSED_BYTES_MIN, tablesBytes);

/** Whether compaction is worthwhile, and would hardly delay a start. Throws if the file is damaged or in use. */
export function isQuickToCompact(dir: string): boolean {
  const size = statSync(join(dir, DATA_FILE), { throwIfNoEntry: false })?.size ?? 0;
  if (size < UNUSED_BYTES_MIN || hasCheckMark(filesIn(dir))) return false;
  checkDirectory(dir);
  const tablesBytes = reading(dir, (file) => file.tablesBytes);
  return tablesBytes <= QUICK_BYTES_MAX && isHalfUnused(size, tablesBytes);
}

/** To be called at each start, since a crash may have left a copy. */
export function removeUnfinishedCopy(dir: string): void {
  if (!existsSync(join(dir, FOLDER))) return;
  checkNotInUse(dir);
  rmSync(join(dir, FOLDER), { recursive: true });
}

/** Resolves with a message that says what was done. If it rejects, the store is as it was. */
export async function compact(dir: string): Promise<string> {
  const path = join(dir, DATA_FILE);
  if (!existsSync(path)) return `there is no ${DATA_FILE} yet`;
  checkDirectory(dir);
  const { size } = statSync(path);
  const tablesBytes = reading(dir, (file) => file.tablesBytes);
  const unusedBytes = size - tablesBytes;
  if (!isHalfUnused(size, tablesBytes))
    return `${DATA_FILE} is left as it is, since only ${bytesText(unusedBytes)} of ${bytesText(size)} are unused; flushed keys count until lazyfree_pending_objects is 0`;
  if (hasCheckMark(filesIn(dir))) throw new Error('its records must be checked first: restart it once more');
  if (spaceOf(statfsSync(dir)).freeBytes < tablesBytes + scaledToDisk(SPARE_BYTES))
    throw new Error(`the copy needs ${bytesText(tablesBytes + scaledToDisk(SPARE_BYTES))} of free space`);
  // Opening the environment checks all pages, and keeps other processes out.
  const lmdb = new LmdbEnvironment(dir, new FullDisk(platformIn(dir)));
  try {
    await replace(dir, lmdb);
  } finally {
    await lmdb.close();
  }
  return `${DATA_FILE} has shrunk from ${bytesText(size)} to ${bytesText(statSync(path).size)}`;
}

async function replace(dir: string, lmdb: LmdbEnvironment): Promise<void> {
  if (lmdb.damage !== undefined) {
    setCheckMark(filesIn(dir), true);
    throw new Error(lmdb.damage);
  }
  // The copy gets a later transaction number, which would hide that transactions are missing (I10).
  if (lmdb.file.transaction < (new MarkFile(filesIn(dir)).found?.transaction ?? 0))
    throw new Error(`${DATA_FILE} may lack transactions`);
  const folder = join(dir, FOLDER);
  mkdirSync(folder, { mode: 0o700 });
  try {
    await lmdb.copyCompacted(folder);
    chmodSync(join(folder, DATA_FILE), statSync(join(dir, DATA_FILE)).mode);
    await finishCopy(folder);
    renameSync(join(folder, DATA_FILE), join(dir, DATA_FILE));
    syncDirectory(dir);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/**
 * Runs a no-op transaction on the copy, and verifies it. A fresh copy has only one valid meta page, and an empty free
 * list. In that state, `mdb_page_alloc` of our LMDB version crashes if a transaction frees so many pages that their
 * list needs overflow pages. The transaction writes the second meta page, and starts the free list.
 */
async function finishCopy(folder: string): Promise<void> {
  const root = open({ ...environmentOptions(folder), noMetaSync: false });
  try {
    const tables = root.openDB<Buffer, Buffer>({ name: 'tables', ...DATA });
    root.transactionSync(() => {
      tables.putSync(UNUSED_KEY, UNUSED_KEY);
      tables.removeSync(UNUSED_KEY);
    });
  } finally {
    await root.close();
  }
  reading(folder, (file) => {
    file.checkTables(file.checkRoots(), () => undefined);
    if (file.meta.free.records === 0) throw new Error('the copy has no free list');
    fsyncSync(file.fd);
  });
}

function reading<Result>(dir: string, read: (file: LmdbFile) => Result): Result {
  const file = new LmdbFile(dir);
  try {
    return read(file);
  } finally {
    file.close();
  }
}
