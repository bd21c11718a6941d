/** The query state that a slave keeps between commands, such as paused jobs and cursors. It is not replicated. */
import { fault } from '../../../common/fault.ts';
import { scaledToAmpleMemory } from '../../../common/memory-limit.ts';
import { Refusal } from '../../keyspace/refusal.ts';
import type { MemoryPool } from '../memory.ts';
import { Cursors } from './cursors.ts';
import { Jobs } from './jobs.ts';
import { ScriptCredit } from './script-credit.ts';
import { TemporaryIndexes } from './temporary-indexes.ts';

const QUERY_BYTES_MAX = 2 ** 30;

const TOO_MUCH = new Refusal(
  fault(
    'LIMIT',
    'queries and cursors have reached their shared memory limit of 1 GiB (less on a server with under 4 GiB of memory)',
  ),
);

const HEAP_FULL = new Refusal(fault('LIMIT', 'the server has too little free memory for this query'));
const HEAP_CHECK_MS = 10;

export interface Pacing {
  readonly isHeapFull: () => boolean;
  /** A clock in milliseconds that keeps running during a step of the slave's state machine. */
  readonly clock: () => number;
  /**
   * The maximum number of timer checks in one time slice. The simulation needs this limit, since its clock stands still
   * during a slice.
   */
  readonly sliceSteps: number;
}

export class SearchState {
  readonly scriptCredit = new ScriptCredit();
  readonly pool: MemoryPool = { bytes: 0, bytesMax: scaledToAmpleMemory(QUERY_BYTES_MAX), refusal: TOO_MUCH };
  readonly temporaryIndexes = new TemporaryIndexes(this.pool);
  readonly jobs: Jobs;
  readonly cursors: Cursors;
  /** The names of the indexes whose creation at this slave is not committed yet. */
  readonly created = new Set<string>();
  readonly clock: () => number;
  readonly #sliceSteps: number;
  readonly #isHeapFull: () => boolean;
  #heapCheckAt = -Infinity;

  constructor({ clock, sliceSteps, isHeapFull }: Pacing) {
    this.#isHeapFull = isHeapFull;
    this.clock = clock;
    this.#sliceSteps = sliceSteps;
    this.jobs = new Jobs(clock);
    this.cursors = new Cursors(clock, this.pool.bytesMax / 2);
  }

  /** Starts a time slice, and returns a function that says whether the slice is over. */
  sliceTimer(ms: number): (nowMs?: number) => boolean {
    const end = this.clock() + ms;
    let steps = 0;
    return (nowMs = this.clock()) => (steps += 1) > this.#sliceSteps || nowMs >= end;
  }

  /** Drops idle jobs and cursors, and all temporary indexes. Must be called periodically. */
  forgetIdle(): void {
    this.temporaryIndexes.clear();
    this.jobs.forgetIdle();
    this.cursors.forgetIdle();
  }

  /**
   * Queries charge only estimates to `pool`. So they also check the real heap, and a wrong estimate fails a query
   * instead of crashing the slave.
   * @throws Refusal if the heap is nearly full.
   */
  checkHeap(nowMs: number): void {
    if (nowMs < this.#heapCheckAt) return;
    if (this.#isHeapFull()) throw HEAP_FULL;
    this.#heapCheckAt = nowMs + HEAP_CHECK_MS;
  }
}
