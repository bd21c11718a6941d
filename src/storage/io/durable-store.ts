/**
 * The store that a program opens and closes, on disk or in memory. State machines only read it, as an `OrderedStore`.
 */
import type { OrderedStore } from '../../common/store/ordered-store.ts';
import type { TableStore } from '../table-store.ts';

export interface DurableStore extends OrderedStore {
  /** The second store, for a slave's tables. Other programs leave it empty. */
  readonly tables: TableStore;
  /**
   * The unused space inside the store's files, which the tables take before they grow. Absent for a store without
   * files.
   */
  readonly reusableBytes?: number;
  /** How much larger the store's files may become, whatever the disk has. Absent for a store without files. */
  readonly growthBytes?: number;
  /** The size of the tables in the store's files. Undefined if it has no files, or cannot read them any more. */
  readonly tablesBytes?: number | undefined;
  /**
   * What is wrong with the tables' file, if damage was found in it. Intact records can still be read then, but commits to the
   * tables are dropped: their `done` is never called. The log goes on.
   */
  readonly tablesDamage?: string | undefined;
  /** Call this on finding a damaged record. The next start then checks all records before it serves (I16). */
  rememberDamage?(): void;
  /** Call this when a start has found no damaged record. It cancels an earlier `rememberDamage`. */
  confirmSound?(): void;
  /** Resolves when all earlier commits are on disk, whatever the store's durability is. */
  flush(): Promise<void>;
  /** Resolves when all commits are done, and the directory is free for the next process. */
  close(): Promise<void>;
}
