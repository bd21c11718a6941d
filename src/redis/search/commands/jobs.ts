/** Jobs: queries that are paused until their next step comes (`../steps.ts`). */
import type { Reply } from '../../../common/reply.ts';
import type { Work } from '../work.ts';

/** The maximum number of paused jobs, since each holds a snapshot of the store. Further long queries wait. */
const JOBS_MAX = 32;

/**
 * A job that is paused for this long is dropped. Its next step would have come at once, unless the client or gateway is
 * gone.
 */
const IDLE_MS_MAX = 5_000;

export interface Job {
  readonly work: Work<Reply>;
  /** When the work fails with a timeout. Pauses count too. */
  readonly deadline: number;
  /** Whether the work can go on after a pause. */
  isSound(): boolean;
  /** Freezes the data that the job reads. Called once, before the first pause. */
  preserve(): void;
  /** Is called once, however the job ends. */
  close(): void;
}

interface Paused {
  readonly job: Job;
  readonly user: string | undefined;
  readonly pausedAt: number;
}

export class Jobs {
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
   * Stores a job under `name`. Only an interim reply reveals the name, and that reply is sent only if the job's
   * snapshot may be shown (protocol, P4). So a job whose reply was dropped is never continued.
   */
  pause(job: Job, name: string, user: string | undefined): void {
    this.#paused.set(name, { job, user, pausedAt: this.#clock() });
  }

  /** Takes out a job to continue it. */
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
