/** The store on disk: the storage engine on real files and the real LMDB, with promises for the servers. */
import { statfsSync, statSync } from 'node:fs';
import { join } from 'node:path';

import { spaceOf } from '../../common/disk-space.ts';
import type { Change, RangeLimit, StoredRecord } from '../../common/store/ordered-store.ts';
import { messageOf } from '../../common/util/thrown.ts';
import { type EngineOptions, StorageEngine } from '../engine.ts';
import { type StorageLimits, storageLimits } from '../limits.ts';
import { openLmdb } from '../lmdb/io/open-lmdb.ts';
import type { LmdbTables } from '../lmdb/lmdb-tables.ts';
import { openingFailureOf } from '../store-failures.ts';
import type { DurableStore } from './durable-store.ts';
import { platformIn } from './node-platform.ts';
import { promiseOf } from './promises.ts';
import { isNearlyFull, keepSpareFiles } from './spare-files.ts';

const FULL_MERGED_BYTES = 128 << 10;

/** How often unused space is given back to the disk. */
const RELEASE_MS = 3_000;
const LOW_RELEASE_MS = 500;

type Limits = Partial<Pick<StorageLimits, 'segmentBytes' | 'indexBytesMax' | 'checkedBytesMax'>>;

export interface DiskStoreOptions extends EngineOptions, Limits {
  readonly dir: string;
  /** The maximum size of LMDB's file, which also limits `freeBytes`. By default, only the disk limits it. */
  readonly mapSizeMax?: number | undefined;
  /**
   * The worker script for the checkpoint thread and the background check (`job-worker.ts`). If omitted, neither thread
   * is used.
   */
  readonly jobProgram?: URL;
  /** Called if the files for a start on a full disk cannot be written. The store works without them. */
  readonly onSpareError?: (why: string) => void;
}

/**
 * Opens the store in this directory, or creates it. Throws `StoreFailure` if the directory is unusable, is damaged, or
 * does not belong to Piazza. The error's message is for users, and its `reason` for programs.
 */
export function openDiskStore(options: DiskStoreOptions): DiskStore {
  try {
    return new DiskStore(options);
  } catch (error) {
    throw openingFailureOf(error, options.dir);
  }
}

function limitsOf(options: DiskStoreOptions): StorageLimits {
  const usual = storageLimits();
  const mayDefer = options.jobProgram !== undefined && options.isSalvaging !== true;
  return {
    ...usual,
    segmentBytes: options.segmentBytes ?? usual.segmentBytes,
    // Merging is optional, and on a full disk the new segment must fit into a spare file.
    mergedBytes: isNearlyFull(options.dir)
      ? Math.min(usual.mergedBytes, FULL_MERGED_BYTES)
      : usual.mergedBytes,
    indexBytesMax: options.indexBytesMax ?? usual.indexBytesMax,
    checkedBytesMax: mayDefer ? (options.checkedBytesMax ?? usual.checkedBytesMax) : Infinity,
  };
}

export class DiskStore implements DurableStore {
  readonly tables: LmdbTables;
  readonly #options: DiskStoreOptions;
  readonly #engine: StorageEngine;
  #closed: Promise<void> | undefined;
  #releaseTimer: NodeJS.Timeout | undefined;

  constructor(options: DiskStoreOptions) {
    const { dir, jobProgram, mapSizeMax } = options;
    this.#options = options;
    this.#engine = new StorageEngine(
      {
        platform: platformIn(dir),
        limits: limitsOf(options),
        openLmdb: (disk, check) => openLmdb(dir, jobProgram, disk, { ...check, mapSizeMax }),
      },
      options,
    );
    this.tables = this.#engine.tables;
  }

  get(key: Buffer): Buffer | undefined {
    return this.#engine.get(key);
  }

  range(from: Buffer, to: Buffer, limit: RangeLimit): readonly StoredRecord[] {
    return this.#engine.range(from, to, limit);
  }

  commit(changes: readonly Change[], done: () => void): void {
    this.#engine.commit(changes, done);
  }

  flush(): Promise<void> {
    return promiseOf(this.#engine.flush());
  }

  close(): Promise<void> {
    clearInterval(this.#releaseTimer);
    return (this.#closed ??= promiseOf(this.#engine.close()));
  }

  noteSpace(isLow: boolean): void {
    clearInterval(this.#releaseTimer);
    const release = (): void => this.#engine.release(isLow);
    this.#releaseTimer = setInterval(release, isLow ? LOW_RELEASE_MS : RELEASE_MS).unref();
    try {
      if (!isLow) keepSpareFiles(this.#options.dir);
    } catch (error) {
      this.#options.onSpareError?.(messageOf(error));
    }
  }

  checkFiles(): Promise<void> {
    return promiseOf(this.#engine.checkFiles());
  }

  get tablesDamage(): string | undefined {
    return this.tables.damage;
  }

  confirmSound(): void {
    this.tables.mark.remove();
  }

  rememberDamage(): void {
    this.tables.rememberDamage();
  }

  /** How much can still be written: the free space on the disk (or below `mapSizeMax`) and in the file itself. */
  freeBytes(): number {
    const { freeBytes } = spaceOf(statfsSync(this.#options.dir));
    return Math.min(freeBytes, this.growthBytes) + this.reusableBytes;
  }

  /** How much the file may grow before it reaches `mapSizeMax`, regardless of free disk space. */
  get growthBytes(): number {
    const { mapSizeMax } = this.#options;
    return mapSizeMax === undefined ? Infinity : Math.max(0, mapSizeMax - this.#treeBytes);
  }

  /** The unused space in LMDB's file; 0 if the store has failed or is closed. */
  get reusableBytes(): number {
    return this.#engine.space?.reusableBytes ?? 0;
  }

  get tablesBytes(): number | undefined {
    return this.#engine.space?.tablesBytes;
  }

  /** The size of the files. */
  get sizeBytes(): number {
    return this.#treeBytes + this.#engine.logBytes;
  }

  get #treeBytes(): number {
    return statSync(join(this.#options.dir, 'data.mdb')).size;
  }
}
