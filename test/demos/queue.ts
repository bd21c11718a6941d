/**
 * BullMQ through failovers: workers in three processes do numbered jobs, while the master of three machines is killed every few seconds.
 *
 *   npm run demo -- queue [--jobs 10000] [--workers 5] [--kills 10] [--replication chain]
 *
 * BullMQ finds the master through Sentinel, as with Redis. `--workers` is the concurrency of each process. Without `--kills`, machines
 * die until every job is done. A job that is lost, failed or done twice ends the program with status 1.
 */
import { type ChildProcess, fork } from 'node:child_process';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { parseArgs } from 'node:util';

import { Queue } from 'bullmq';

import {
  type PiazzaServer,
  piazzaServers,
  removeAll,
  untilHealthy,
} from '../support/processes/piazza-servers.ts';
import { crash, masterOf } from './failovers.ts';
import type { Setup } from './queue-worker.ts';
import { tell } from './tell.ts';

const { values } = parseArgs({
  options: {
    jobs: { type: 'string', default: '10000' },
    workers: { type: 'string', default: '5' },
    kills: { type: 'string', default: 'Infinity' },
    replication: { type: 'string' },
  },
});

const JOBS = Array.from({ length: Number(values.jobs) }, (_, place) => place + 1);
const PROCESSES = 3;
const BATCH = 50;

/** The producer stays so far ahead of the workers, so that jobs are added during failovers, too. */
const AHEAD_MAX = 500;

/** How long all is well before the next kill. */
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
async function produce(queue: Queue): Promise<void> {
  for (let added = 0; added < JOBS.length; added += BATCH) {
    while (added - done.size > AHEAD_MAX && !isGivenUp()) await pause(20);
    const batch = JOBS.slice(added, added + BATCH);
    await queue.addBulk(batch.map((job) => ({ name: 'job', data: job, opts: { jobId: `job-${job}` } })));
  }
}

/** Returns how often it has killed. */
async function killMasters(servers: readonly PiazzaServer[]): Promise<number> {
  while (done.size === 0 && !isGivenUp()) await pause(20);
  for (let kills = 0; ; kills += 1) {
    await pause(QUIET_MS);
    if (kills >= Number(values.kills) || done.size === JOBS.length || isGivenUp()) return kills;
    const master = await masterOf(servers);
    tell(`the master ${master.host} is killed; ${done.size} of ${JOBS.length} jobs are done`);
    await crash(master, servers);
  }
}

/** Returns whether all is as it should be. */
async function judge(queue: Queue, kills: number): Promise<boolean> {
  while ((await queue.getCompletedCount()) < JOBS.length && !isGivenUp()) await pause(200);
  const completed = await queue.getCompletedCount();
  const wrong = JOBS.filter((job) => done.get(job) !== 1);
  for (const [kind, times] of errors) tell(`BullMQ reported ${times} times: ${kind}`);
  for (const job of wrong.slice(0, 20)) tell(`job ${job} was done ${done.get(job) ?? 0} times`);
  const outcome = wrong.length === 0 ? 'each was done once' : `${wrong.length} were lost or repeated`;
  tell(`${JOBS.length} jobs, ${kills} kills: ${outcome}; BullMQ counts ${completed} as completed`);
  return wrong.length === 0 && completed === JOBS.length;
}

async function work(servers: readonly PiazzaServer[]): Promise<void> {
  const sentinels = servers.map(({ host, sentinelPort }) => ({ host, port: sentinelPort }));
  const connection = { sentinels, name: 'mymaster', maxRetriesPerRequest: null };
  const queue = new Queue('demo', { connection }).on('error', ({ message }) => noteError(message));
  const setup = { queue: queue.name, connection, concurrency: Number(values.workers) };
  const workers = Array.from({ length: PROCESSES }, () => startWorker(setup));
  tell(`three machines; ${PROCESSES} processes with ${values.workers} workers each`);
  doneAt = performance.now();
  try {
    const [kills] = await Promise.all([killMasters(servers), produce(queue)]);
    if (!(await judge(queue, kills))) process.exitCode = 1;
  } finally {
    for (const worker of workers) worker.kill();
    await queue.disconnect();
  }
}

const machines = piazzaServers(
  3,
  values.replication === undefined ? [] : ['--replication', values.replication],
);
try {
  await Promise.all(machines.map((machine) => machine.start()));
  await untilHealthy(machines);
  await work(machines);
} catch (error) {
  for (const { program } of machines) tell(program.tail);
  console.error(error);
  process.exitCode = 1;
} finally {
  await removeAll(machines);
}
// After an error, the producer or the killer may still wait.
process.exit();
