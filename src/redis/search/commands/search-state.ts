/** The query state that a slave keeps between commands, such as paused jobs and cursors. It is not replicated. */
import { fault, shortage } from '../../../common/fault.ts';
import { shareOfMemory } from '../../../common/memory/limits.ts';
import { CommandError } from '../../keyspace/command-error.ts';
import type { MemoryPool } from '../../../common/memory/account.ts';
import { Cursors } from './cursors.ts';
import { QueryJobs } from './jobs.ts';
import { TemporaryIndexes } from './temporary-indexes.ts';
import type { SearchIndex } from '../index/search-index.ts';
import { sliceTimer, TimeShare } from '../../../common/scheduler.ts';

const SHARE = 'queries and cursors share a quarter of the memory, and at most 1 GiB';
const TOO_MUCH = new CommandError(fault('LIMIT', `${SHARE}: this query needs more`));
const NO_ROOM = new CommandError(shortage(`${SHARE}: others hold too much of it`));

export interface Pacing {
  /** A clock in milliseconds that keeps running during a step of the slave's state machine. */
  readonly clock: () => number;
  /**
   * The maximum number of timer checks in one time slice. The simulation needs this limit, since its clock stands still
   * during a slice.
   */
  readonly sliceSteps: number;
}

export class SearchState {
  readonly inlineBuilds = new TimeShare('inlineBuild');
  readonly pool: MemoryPool = { bytes: 0, bytesMax: shareOfMemory(), refusal: TOO_MUCH, shortage: NO_ROOM };
  readonly temporaryIndexes = new TemporaryIndexes(this.pool);
  readonly jobs: QueryJobs;
  readonly cursors: Cursors;
  /** The names of the indexes whose creation at this slave is not committed yet. */
  readonly created = new Set<string>();
  /** The indexes for which commands were told to wait. */
  readonly awaited = new Set<SearchIndex>();
  readonly clock: () => number;
  readonly #sliceSteps: number;

  constructor({ clock, sliceSteps }: Pacing) {
    this.clock = clock;
    this.#sliceSteps = sliceSteps;
    this.jobs = new QueryJobs(clock);
    this.cursors = new Cursors(clock, this.pool.bytesMax / 2);
  }

  /** Starts a time slice, and returns a function that says whether the slice is over. */
  sliceTimer(ms: number): (nowMs?: number) => boolean {
    return sliceTimer(this.clock, ms, this.#sliceSteps);
  }

  /** Drops idle jobs and cursors, and all temporary indexes. Must be called periodically. */
  forgetIdle(): void {
    this.temporaryIndexes.clear();
    this.jobs.forgetIdle();
    this.cursors.forgetIdle();
  }
}
