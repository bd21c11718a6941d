/**
 * The queue of jobs: the longest starts first, and those that must run alone come last.
 *
 * Each processor always has a job. Further jobs start only while the measured load of all leaves a reserve, because a
 * real server that waits for a processor is declared dead. One job that only computes uses up that reserve, in the
 * background, so such jobs come after the others.
 *
 * The loads in the table are those of the machine that measured them. The jobs that have ended tell how this one compares.
 */
import type { Job } from './jobs.ts';

/** The part of the processors that is given out when there are more jobs than processors. */
const UTILIZATION_MAX = 0.7;

/** A job that mostly waits still needs a processor whenever it starts servers. */
const LOAD_MIN = 0.3;

/** A faster machine waits just as long, so the load of a job falls by less than its processor time. */
const COST_MIN = 0.5;

/** As if jobs of so many processor seconds had ended as the table says, so that the first small ones decide nothing. */
const ASSUMED_SECONDS = 100;

export interface Capacity {
  readonly processors: number;
  readonly jobsMax: number;
}

/** `cost`: the processor seconds that this machine takes for one of the table. */
const loadOf = ({ seconds, processorSeconds }: Job, cost: number): number =>
  Math.max(LOAD_MIN, (Math.max(COST_MIN, cost) * processorSeconds) / seconds);

function fits(jobs: readonly Job[], { processors }: Capacity, cost: number): boolean {
  if (jobs.length === 1) return true;
  if (jobs.some(({ isAlone }) => isAlone)) return false;
  const load = jobs.reduce((sum, job) => sum + loadOf(job, cost), 0);
  return jobs.length <= processors || load <= processors * UTILIZATION_MAX;
}

const rankOf = ({ isAlone, mayYield = false }: Job): number => (isAlone ? 2 : Number(mayYield));

/** `run` resolves with the processor seconds of the job, or undefined if they cannot be compared with the table's. */
export async function runQueue(
  jobs: readonly Job[],
  capacity: Capacity,
  run: (job: Job, isInBackground: boolean) => Promise<number | undefined>,
): Promise<void> {
  const waiting = new Set(jobs.toSorted((a, b) => rankOf(a) - rankOf(b) || b.seconds - a.seconds));
  const running = new Map<Job, Promise<Job>>();
  const spent = { here: ASSUMED_SECONDS, inTable: ASSUMED_SECONDS };
  let background: Job | undefined;
  while (waiting.size + running.size > 0) {
    for (const job of waiting) {
      if (running.size >= capacity.jobsMax) break;
      const others = [...running.keys()].filter((other) => other !== background || job.isAlone);
      const hasRoom = fits([...others, job], capacity, spent.here / spent.inTable);
      if (!hasRoom && job.mayYield === true) background ??= job;
      if (!hasRoom && job !== background) continue;
      waiting.delete(job);
      const ended = run(job, job === background).then((processorSeconds) => {
        if (processorSeconds === undefined) return job;
        spent.here += processorSeconds;
        spent.inTable += job.processorSeconds;
        return job;
      });
      running.set(job, ended);
    }
    const ended = await Promise.race(running.values());
    running.delete(ended);
    if (ended === background) background = undefined;
  }
}
