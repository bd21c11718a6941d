/** A process of the queue demo: a BullMQ worker that tells its parent of each job that it does. Its argument is a `Setup`. */
import { setTimeout as pause } from 'node:timers/promises';

import { type RedisOptions, Worker } from 'bullmq';

export interface Setup {
  readonly queue: string;
  readonly connection: RedisOptions;
  readonly concurrency: number;
}

const WORK_MAX_MS = 100;

/**
 * If a connection breaks just when a job is handed out, no worker has that job, and it waits for its lock to expire. The defaults would
 * take a minute for that, and fail a job to which it happens twice.
 */
const STALLING = { lockDuration: 15_000, stalledInterval: 3_000, maxStalledCount: 10 };

const { queue, connection, concurrency } = JSON.parse(process.argv[2] ?? '') as Setup; // The demo has written it.

async function work({ data }: { readonly data: number }): Promise<void> {
  await pause(Math.random() * WORK_MAX_MS);
  process.send?.(data);
}

const worker = new Worker<number>(queue, work, { connection, concurrency, ...STALLING });
worker.on('error', ({ message }) => process.send?.(message));
process.on('disconnect', () => process.exit());
