/**
 * Checks a data directory before LMDB opens it. After a failed open, its library reads memory that it has freed
 * (`closeEnv` in `env.cpp`), and on a full disk it faults in its mapped lock file. The user would not learn why.
 */
import {
  closeSync,
  constants,
  existsSync,
  fstatSync,
  ftruncateSync,
  openSync,
  readdirSync,
  readSync,
  statfsSync,
} from 'node:fs';
import { join } from 'node:path';

import { isMeta, PAGE_SIZE_AT } from '../meta.ts';
import { StoreFailure } from '../../../common/store/ordered-store.ts';
import { spaceOf } from '../../../common/disk-space.ts';
import { checkNotInUse } from './directory-lock.ts';

const HEADER_BYTES = 64;

/** A new environment needs two pages, and two more for its lock file. The rest is for other programs on the disk. */
const FREE_BYTES_MIN = 1_048_576;

/** The file of a newly created environment is smaller than this. */
const UNBORN_BYTES_MAX = 1_048_576;

/** Throws an error if LMDB cannot open or create its files here. */
export function checkDirectory(dir: string): void {
  const path = join(dir, 'data.mdb');
  checkNotInUse(dir);
  if (!existsSync(path)) checkSpace(dir);
  closeSync(openOrMake(join(dir, 'lock.mdb')));
  const fd = openOrMake(path);
  try {
    const { size } = fstatSync(fd);
    if (size === 0 || isEnvironment(fd, size)) return;
    if (hasLog(dir)) throw new StoreFailure(`${path} is damaged`);
    if (!isUnborn(fd, size)) throw new Error(`${path} is damaged, or was not written by Piazza`);
    ftruncateSync(fd, 0);
  } finally {
    closeSync(fd);
  }
}

/**
 * Whether the file looks as if the power failed while LMDB was creating it. Such a store holds no data, since the
 * write-ahead log is created afterwards.
 */
function isUnborn(fd: number, size: number): boolean {
  const first = headerAt(fd, 0);
  return size <= UNBORN_BYTES_MAX && (isMeta(first) || first.every((byte) => byte === 0));
}

const hasLog = (dir: string): boolean => readdirSync(dir).some((name) => /^(log|journal)\.\d+$/.test(name));

export function checkSpace(dir: string): void {
  if (spaceOf(statfsSync(dir)).freeBytes < FREE_BYTES_MIN)
    throw new StoreFailure(`no space is left in ${dir}`, { reason: 'no-space' });
}

const openOrMake = (path: string): number => openSync(path, constants.O_RDWR | constants.O_CREAT, 0o600);

function isEnvironment(fd: number, size: number): boolean {
  const first = headerAt(fd, 0);
  const pageSize = first.readUInt32LE(PAGE_SIZE_AT);
  return isMeta(first) && pageSize >= HEADER_BYTES && size >= 2 * pageSize && isMeta(headerAt(fd, pageSize));
}

function headerAt(fd: number, position: number): Buffer {
  const header = Buffer.alloc(HEADER_BYTES);
  readSync(fd, header, 0, HEADER_BYTES, position);
  return header;
}
