/** BullMQ on three machines: workers in three processes do numbered jobs, while one fault follows the other. */
import { type ChildProcess, fork } from 'node:child_process';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';

import { Queue } from 'bullmq';

import {
  type PiazzaServer,
  piazzaServers,
  removeAll,
  untilHealthy,
} from '../support/processes/piazza-servers.ts';
import type { Setup } from './queue-worker.ts';
import { tell } from './tell.ts';

export interface Demo {
  readonly jobs: number;
  /** The concurrency of each process. */
  readonly workers: number;
  /** Of the servers. */
  readonly options: readonly string[];
  readonly faults: { readonly name: string; readonly countMax: number };
  /** Makes one fault, and resolves when the cluster is over it. `progress` is for what it tells. */
  strike(servers: readonly PiazzaServer[], progress: string): Promise<void>;
}

const PROCESSES = 3;
const BATCH = 50;

/** The producer stays so far ahead of the workers, so that jobs are added during failovers, too. */
const AHEAD_MAX = 500;

/** How long all is well before the next fault. */
const QUIET_MS = 2_000;

/** If no job is done for so long, the others are lost. Longer than a job waits whose worker has not heard of it. */
const PATIENCE_MS = 60_000;

/** How often each job was done. */
const done = new Map<number, number>();
let doneAt = performance.now();
/** How often BullMQ has reported each error. Connections break here, and it goes on. */
const errors = new Map<string, number>();

const isGivenUp = (): boolean => performance.now() - doneAt > PATIENCE_MS;

function noteError(message: string): void {
  const kind = message.replaceAll(/\d[\d.:]*/g, 'N');
  errors.set(kind, (errors.get(kind) ?? 0) + 1);
}

function startWorker(setup: Setup): ChildProcess {
  return fork(join(import.meta.dirname, 'queue-worker.ts'), [JSON.stringify(setup)]).on('message', (job) => {
    if (typeof job !== 'number') return noteError(job as string); // It sends nothing else.
    done.set(job, (done.get(job) ?? 0) + 1);
    doneAt = performance.now();
  });
}

/** The client sends again what was not answered. A job with an id is added once all the same. */
async function produce(queue: Queue, jobs: readonly number[]): Promise<void> {
  for (let added = 0; added < jobs.length; added += BATCH) {
    while (added - done.size > AHEAD_MAX && !isGivenUp()) await pause(20);
    const batch = jobs.slice(added, added + BATCH);
    await queue.addBulk(batch.map((job) => ({ name: 'job', data: job, opts: { jobId: `job-${job}` } })));
  }
}

/** Returns how many faults it has made. */
async function makeFaults(demo: Demo, servers: readonly PiazzaServer[]): Promise<number> {
  while (done.size === 0 && !isGivenUp()) await pause(20);
  for (let count = 0; ; count += 1) {
    await pause(QUIET_MS);
    if (count >= demo.faults.countMax || done.size === demo.jobs || isGivenUp()) return count;
    await demo.strike(servers, `${done.size} of ${demo.jobs} jobs are done`);
  }
}

/** Returns whether all is as it should be. */
async function judge(queue: Queue, jobs: readonly number[], faults: string): Promise<boolean> {
  while ((await queue.getCompletedCount()) < jobs.length && !isGivenUp()) await pause(200);
  const completed = await queue.getCompletedCount();
  const wrong = jobs.filter((job) => done.get(job) !== 1);
  for (const [kind, times] of errors) tell(`BullMQ reported ${times} times: ${kind}`);
  for (const job of wrong.slice(0, 20)) tell(`job ${job} was done ${done.get(job) ?? 0} times`);
  const outcome = wrong.length === 0 ? 'each was done once' : `${wrong.length} were lost or repeated`;
  tell(`${jobs.length} jobs, ${faults}: ${outcome}; BullMQ counts ${completed} as completed`);
  return wrong.length === 0 && completed === jobs.length;
}

async function work(demo: Demo, servers: readonly PiazzaServer[]): Promise<void> {
  const jobs = Array.from({ length: demo.jobs }, (_, place) => place + 1);
  const sentinels = servers.map(({ host, sentinelPort }) => ({ host, port: sentinelPort }));
  const connection = { sentinels, name: 'mymaster', maxRetriesPerRequest: null };
  const queue = new Queue('demo', { connection }).on('error', ({ message }) => noteError(message));
  const setup = { queue: queue.name, connection, concurrency: demo.workers };
  const workers = Array.from({ length: PROCESSES }, () => startWorker(setup));
  tell(`three machines; ${PROCESSES} processes with ${demo.workers} workers each`);
  doneAt = performance.now();
  try {
    const [count] = await Promise.all([makeFaults(demo, servers), produce(queue, jobs)]);
    if (!(await judge(queue, jobs, `${count} ${demo.faults.name}`))) process.exitCode = 1;
  } finally {
    for (const worker of workers) worker.kill();
    await queue.disconnect();
  }
}

/** Ends the process, with status 1 if a job was lost, has failed or was done twice. */
export async function workOffJobs(demo: Demo): Promise<never> {
  const machines = piazzaServers(3, demo.options);
  try {
    await Promise.all(machines.map((machine) => machine.start()));
    await untilHealthy(machines);
    await work(demo, machines);
  } catch (error) {
    for (const { program } of machines) tell(program.tail);
    console.error(error);
    process.exitCode = 1;
  } finally {
    await removeAll(machines);
  }
  // After an error, the producer or a fault may still wait.
  process.exit();
}
