/**
 * The store that a program opens and closes, on disk or in memory. State machines only read it, as an `OrderedStore`.
 */
import type { OrderedStore } from '../../common/store/ordered-store.ts';
import type { TableStore } from '../table-store.ts';

export interface DurableStore extends OrderedStore {
  /** A separate store for a slave's tables. It stays empty in other programs. */
  readonly tables: TableStore;
  /**
   * The unused space inside the store's files, which is reused before the files grow. Absent for a store without files.
   */
  readonly reusableBytes?: number;
  /**
   * How much the files may grow before they reach their configured limit, regardless of free disk space. Absent for a
   * store without files.
   */
  readonly growthBytes?: number;
  /** The size of the tables in the store's files. Undefined if it has no files, or cannot read them any more. */
  readonly tablesBytes?: number | undefined;
  /**
   * Describes the damage found in the tables' file, if any. Intact records can still be read, but commits to the tables
   * are dropped: their `done` is never called. Commits to the write-ahead log still work.
   */
  readonly tablesDamage?: string | undefined;
  /** Call this on finding a damaged record. The next start then checks all records before it serves (I16). */
  rememberDamage?(): void;
  /** Call this when a start has found no damaged record. It cancels an earlier `rememberDamage`. */
  confirmSound?(): void;
  /**
   * Call this when the disk's space becomes low or sufficient. From the first call on, the store gives unused space back
   * to the file system, and keeps spare files for a start on a full disk.
   */
  noteSpace?(isLow: boolean): void;
  /** Resolves when all earlier commits are on disk, whatever the store's durability is. */
  flush(): Promise<void>;
  /** Resolves when all commits are done, and the directory is free for the next process. */
  close(): Promise<void>;
}
