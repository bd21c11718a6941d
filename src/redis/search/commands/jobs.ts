/** Jobs: long queries that are paused between time slices, until the next request resumes them (`../steps.ts`). */
import type { Reply } from '../../../common/reply.ts';
import type { Work } from '../work.ts';

/** The maximum number of paused jobs, since each holds a snapshot of the store. Further long queries wait. */
const JOBS_MAX = 32;

/**
 * A job that stays paused for this long is dropped. Jobs are normally resumed at once, so its client or gateway must be
 * gone.
 */
const IDLE_MS_MAX = 5_000;

export interface Job {
  readonly work: Work<Reply>;
  /** The time at which the job fails with a timeout. Time spent paused counts too. */
  readonly deadline: number;
  /** Whether the work can go on after a pause. */
  isSound(): boolean;
  /** Freezes the data that the job reads. Called once, before the first pause. */
  preserve(): void;
  /** Called exactly once, however the job ends. */
  close(): void;
}

interface Paused {
  readonly job: Job;
  readonly user: string | undefined;
  readonly pausedAt: number;
}

export class QueryJobs {
  readonly #clock: () => number;
  readonly #paused = new Map<string, Paused>();

  constructor(clock: () => number) {
    this.#clock = clock;
  }

  get size(): number {
    return this.#paused.size;
  }

  get isFull(): boolean {
    return this.size >= JOBS_MAX;
  }

  /**
   * Stores a job under `name`, which a later request must give to resume it. The requester is told the name only if
   * this slave was still entitled to serve reads after the first time slice (protocol, P4). So a job whose snapshot may
   * be stale is never resumed.
   */
  pause(job: Job, name: string, user: string | undefined): void {
    this.#paused.set(name, { job, user, pausedAt: this.#clock() });
  }

  /** Removes and returns a paused job, so that it can be resumed. */
  take(name: string, user: string | undefined): Job | undefined {
    const paused = this.#paused.get(name);
    if (paused === undefined || paused.user !== user) return undefined;
    this.#paused.delete(name);
    if (paused.job.isSound()) return paused.job;
    paused.job.close();
    return undefined;
  }

  forgetIdle(): void {
    for (const [name, { job, pausedAt }] of this.#paused) {
      if (this.#clock() - pausedAt < IDLE_MS_MAX) continue;
      this.#paused.delete(name);
      job.close();
    }
  }
}
