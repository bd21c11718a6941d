/** The store that a program opens and closes, on disk or in memory. Machines only read it, as an `OrderedStore`. */
import type { OrderedStore } from '../../common/store/ordered-store.ts';
import type { TableStore } from '../table-store.ts';

export interface DurableStore extends OrderedStore {
  /** The second store, for a slave's tables. Other programs leave it empty. */
  readonly tables: TableStore;
  /** The unused space inside its files, which the tables take before they grow. Left out: it has no files. */
  readonly reusableBytes?: number;
  /** How much larger its files may become, whatever the disk has. Left out: it has no files. */
  readonly growthBytes?: number;
  /** What the tables take in its files. Undefined: it has none, or cannot read them any more. */
  readonly tablesBytes?: number | undefined;
  /**
   * What is wrong with the tables' file, if damage was found in it. Intact records can still be read then, but commits to the
   * tables are dropped: their `done` is never called. The log goes on.
   */
  readonly tablesDamage?: string | undefined;
  /** Its user has found a damaged record. The next start checks all of them before it serves (I16). */
  rememberDamage?(): void;
  /** The start has found none, which ends that. */
  confirmSound?(): void;
  /** Resolves when all earlier commits are on disk, whatever its durability is. */
  flush(): Promise<void>;
  /** Resolves when all commits are done, and the directory is free for the next process. */
  close(): Promise<void>;
}
