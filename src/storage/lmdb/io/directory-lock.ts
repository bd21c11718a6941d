/**
 * Detects whether another process has a store's directory open, without opening LMDB. This matters because a file being
 * written would look damaged, and a directory in use must never be moved.
 *
 * LMDB holds an fcntl lock on the first byte of `lock.mdb`. Where fcntl is unavailable, the only check is LMDB's reader
 * table (`lmdb-environment.ts`).
 */
import { closeSync, existsSync, openSync } from 'node:fs';
import { join } from 'node:path';

import { type Call, native } from '../../../common/io/native.ts';
import { StoreFailure } from '../../../common/store/ordered-store.ts';

/** See fcntl(2): `i16 type │ i16 whence │ i64 start @8 │ i64 length @16 │ i32 pid @24`. */
const FLOCK_BYTES = 32;
const F_GETLK = 5;
const F_WRLCK = 1;
const F_UNLCK = 2;

export const inUse = (dir: string, by = 'another process'): StoreFailure =>
  new StoreFailure(`the data directory ${dir} is in use by ${by}`, { reason: 'in-use' });

/**
 * Never call this for a directory that this process has open: closing any descriptor of the file gives up its locks.
 */
export function checkNotInUse(dir: string): void {
  const path = join(dir, 'lock.mdb');
  const control = native()?.load('').func('int fcntl(int, int, void *)') as Call | undefined; // The type is as declared.
  if (control === undefined || !existsSync(path)) return;
  const lock = Buffer.alloc(FLOCK_BYTES);
  lock.writeInt16LE(F_WRLCK, 0);
  lock.writeInt32LE(1, 16);
  const fd = openSync(path, 'r');
  const status = control(fd, F_GETLK, lock);
  closeSync(fd);
  if (status !== 0 || lock.readInt16LE(0) === F_UNLCK) return;
  // A process of another container has no pid here.
  const pid = lock.readInt32LE(24);
  throw inUse(dir, pid > 0 ? `process ${pid}` : undefined);
}
