/** What the parts of the index cache share: the indexes that they work for, new file names, and how failures are handled. */
import type { PauseLimits } from '../../../common/util/doubling-pause.ts';
import { codeOf, messageOf } from '../../../common/util/thrown.ts';
import type { Task } from '../../../common/task.ts';
import { type IndexManager, OVER_LIMIT } from '../../../redis/search/index/index-manager.ts';
import type { VectorSetIndexes } from '../vector-sets.ts';
import type { Limits } from '../../limits.ts';
import { type CacheConfig, CacheFailure } from './cache-files.ts';
import type { Origin, Visitor } from './log-origin.ts';

/** What a start needs to use saved indexes: it has visited the keys that have changed since. */
export interface Recovery {
  /** Called when a saved index has replaced a build. */
  onLoaded?(): void;
}

/** The indexes of one table and database, or of a ring's slave. */
export interface Subject {
  readonly manager: IndexManager;
  /** Names the table and the database. */
  readonly identity: string;
  /** Whether the indexes are still those of the data. */
  isCurrent(): boolean;
  /** The log entries that the indexes reflect now, if they can be named. */
  origins(): readonly Origin[] | undefined;
  /** Whether a log may soon lose one of these entries. */
  isAging(origins: readonly Origin[]): boolean;
  /** Returns undefined if the changes are not known. */
  visitChanges(origins: readonly Origin[], visit: Visitor): Recovery | undefined;
}

export interface CacheContext extends CacheConfig {
  /** Names the store. */
  readonly store: string;
  readonly limits: () => Limits['search'];
  readonly clock: () => number;
  readonly vectorSets: () => VectorSetIndexes | undefined;
  /** Returns a name that no file has had. */
  readonly newName: (extension: string) => string;
  /** Called with an internal error. The cache is never needed, so the slave may go on. */
  readonly onBug: (error: unknown) => void;
}

export const FAILURE_PAUSE: PauseLimits = { firstMs: 10_000, maxMs: 1_800_000 };

/** Returns undefined after an error, which is reported with what `consequence` says. */
export function* attempt<Result>(
  { warn, onBug }: CacheContext,
  consequence: string,
  task: Task<Result>,
): Task<{ readonly result: Result } | undefined> {
  try {
    return { result: yield* task };
  } catch (error) {
    if (error instanceof CacheFailure || codeOf(error) !== undefined)
      warn(`${consequence}: ${messageOf(error)}`);
    else if (error !== OVER_LIMIT) onBug(error);
    return undefined;
  }
}
