/**
 * A temporary store on disk for a replay, which may be larger than memory. It is never synced, and is deleted
 * afterwards.
 */
import { mkdtemp, rm } from 'node:fs/promises';
import { join } from 'node:path';

import { open, type RootDatabase } from 'lmdb';

import { takeStored } from '../../storage/checks.ts';
import { DATA, FREE_LIST, SMALL_PAGES } from '../../storage/lmdb/io/lmdb-environment.ts';
import { checkDirectory } from '../../storage/lmdb/io/lmdb-header.ts';
import type { RangeLimit, StoredRecord } from '../../common/store/ordered-store.ts';
import { messageOf } from '../../common/util/thrown.ts';
import { orUsage } from '../../transfer/files/files.ts';
import { ArchiveError } from '../error.ts';
import type { Scratch } from '../replay.ts';

export class DiskScratch implements Scratch {
  readonly #db: RootDatabase<Buffer, Buffer>;
  readonly #dir: string;

  constructor(dir: string) {
    this.#dir = dir;
    try {
      checkDirectory(dir);
    } catch (error) {
      throw this.#cannotHold(error);
    }
    this.#db = open({
      path: dir,
      noSubdir: false,
      noSync: true,
      overlappingSync: false,
      ...FREE_LIST,
      ...SMALL_PAGES,
      ...DATA,
    });
  }

  get(key: Buffer): Buffer | undefined {
    return this.#db.getBinary(key);
  }

  range(from: Buffer, to: Buffer, limit: RangeLimit): readonly StoredRecord[] {
    return takeStored(this.#db.getRange({ start: from, end: to }), limit);
  }

  put(key: Buffer, value: Buffer): void {
    this.#db.putSync(key, value);
  }

  remove(key: Buffer): void {
    this.#db.removeSync(key);
  }

  clear(): void {
    this.#db.clearSync();
  }

  /** All writes must be made inside this transaction. */
  transact(work: () => void): void {
    try {
      this.#db.transactionSync(work);
    } catch (error) {
      // The library's errors have numbers as their codes.
      if (!(error instanceof Error && 'code' in error && typeof error.code === 'number')) throw error;
      throw this.#cannotHold(error);
    }
  }

  #cannotHold(error: unknown): ArchiveError {
    return new ArchiveError(
      `${this.#dir} cannot hold the data (${messageOf(error)}): give another --dir`,
      'final',
    );
  }

  close(): Promise<void> {
    return this.#db.close();
  }
}

export async function withScratch<Result>(
  parent: string,
  work: (scratch: DiskScratch) => Promise<Result>,
): Promise<Result> {
  const dir = await orUsage(parent, mkdtemp(join(parent, 'piazza-replay-')));
  let scratch: DiskScratch | undefined;
  try {
    scratch = new DiskScratch(dir);
    // Unlink the open file, so that not even a kill leaves the data behind.
    await rm(join(dir, 'data.mdb'));
    return await work(scratch);
  } finally {
    await scratch?.close();
    await rm(dir, { recursive: true, force: true });
  }
}
