import type { Job } from './jobs.ts';

/** Runs `width` jobs at a time, the longest first, and then those that must be alone. */
export async function runQueue(
  jobs: readonly Job[],
  width: number,
  run: (job: Job) => Promise<void>,
): Promise<void> {
  const waiting = jobs.filter(({ isAlone }) => !isAlone).sort((a, b) => b.seconds - a.seconds);
  const work = async (): Promise<void> => {
    for (let job = waiting.shift(); job !== undefined; job = waiting.shift()) await run(job);
  };
  await Promise.all(Array.from({ length: width }, work));
  for (const job of jobs) if (job.isAlone) await run(job);
}
