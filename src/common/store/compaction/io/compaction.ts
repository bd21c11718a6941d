/**
 * Replaces the `data.mdb` of a closed store by a copy without its unused pages.
 *
 *     checked ─► copied to compacted/ ─► flushed ─► checked ─► renamed
 *
 * Invariant: after a crash at any point, the store opens with the same records.
 */
import {
  closeSync,
  existsSync,
  fchmodSync,
  fsyncSync,
  mkdirSync,
  openSync,
  readSync,
  renameSync,
  rmSync,
  statfsSync,
  statSync,
} from 'node:fs';
import { join } from 'node:path';

import { open } from 'lmdb';

import { bytesText } from '../../../text/amounts.ts';
import { checkNotInUse } from '../../io/directory-lock.ts';
import { environmentOptions } from '../../io/lmdb-environment.ts';
import { LmdbFile } from '../../io/lmdb-file.ts';
import { checkDirectory } from '../../io/lmdb-header.ts';
import { MarkFile } from '../../io/mark-file.ts';
import { syncDirectory } from '../../io/segment-files.ts';
import { writeAll } from '../../io/whole-writes.ts';
import { evenMetaOfCopy } from '../../lmdb/meta.ts';
import { spaceOf } from '../../space.ts';

const FOLDER = 'compacted';
const DATA_FILE = 'data.mdb';

/** A file is left alone unless so much of it, and half, is unused. */
const UNUSED_BYTES_MIN = 1 << 20;

/** Others may write to the disk meanwhile. */
const SPARE_BYTES = 128 << 20;

/** To be called at each start, since a crash may have left a copy. */
export function removeUnfinishedCopy(dir: string): void {
  if (!existsSync(join(dir, FOLDER))) return;
  checkNotInUse(dir);
  rmSync(join(dir, FOLDER), { recursive: true });
}

/** Resolves with what it has done. If it rejects, the store is as it was. */
export async function compact(dir: string): Promise<string> {
  if (!existsSync(join(dir, DATA_FILE))) return `there is no ${DATA_FILE} yet`;
  checkNotInUse(dir);
  checkDirectory(dir);
  const { size } = statSync(join(dir, DATA_FILE));
  const { tablesBytes, transaction } = reading(dir, ({ tablesBytes, transaction }) => ({
    tablesBytes,
    transaction,
  }));
  const unusedBytes = size - tablesBytes;
  if (unusedBytes < Math.max(UNUSED_BYTES_MIN, tablesBytes))
    return `${DATA_FILE} is left as it is, since only ${bytesText(unusedBytes)} of ${bytesText(size)} are unused`;
  // The copy may have the next number (I10).
  if (transaction < (new MarkFile(dir).found?.transaction ?? 0))
    throw new Error(`${DATA_FILE} may lack transactions`);
  if (spaceOf(statfsSync(dir)).freeBytes < tablesBytes + SPARE_BYTES)
    throw new Error(`the copy needs ${bytesText(tablesBytes + SPARE_BYTES)} of free space`);
  await replace(dir, countRecords(dir));
  return `${DATA_FILE} has shrunk from ${bytesText(size)} to ${bytesText(statSync(join(dir, DATA_FILE)).size)}`;
}

async function replace(dir: string, records: number): Promise<void> {
  const folder = join(dir, FOLDER);
  // Its lock keeps other processes out.
  const root = open({ ...environmentOptions(dir), readOnly: true });
  try {
    mkdirSync(folder, { mode: 0o700 });
    await root.backup(folder, true);
    finishCopy(join(folder, DATA_FILE), statSync(join(dir, DATA_FILE)).mode);
    if (countRecords(folder) !== records) throw new Error('the copy lacks records');
    renameSync(join(folder, DATA_FILE), join(dir, DATA_FILE));
    syncDirectory(dir);
  } finally {
    rmSync(folder, { recursive: true, force: true });
    await root.close();
  }
}

/** LMDB leaves the first meta page of a copy empty, which a start would take for damage. */
function finishCopy(path: string, mode: number): void {
  const fd = openSync(path, 'r+');
  try {
    const read = (position: number, length: number): Buffer => {
      const bytes = Buffer.alloc(length);
      readSync(fd, bytes, 0, length, position);
      return bytes;
    };
    writeAll(fd, [evenMetaOfCopy(read)], 0);
    fchmodSync(fd, mode);
    fsyncSync(fd);
  } finally {
    closeSync(fd);
  }
}

/** @throws BrokenStore if a page is damaged, on which LMDB might crash. */
function countRecords(dir: string): number {
  let count = 0;
  reading(dir, (file) => file.checkTables(file.checkRoots(), () => void (count += 1)));
  return count;
}

function reading<Result>(dir: string, read: (file: LmdbFile) => Result): Result {
  const file = new LmdbFile(dir);
  try {
    return read(file);
  } finally {
    file.close();
  }
}
