/** What `everyday.ts` measures: the commands of `redis-benchmark`, small collections as applications have them, and a queue. */
import { Queue, type QueueOptions, Worker } from 'bullmq';

import type { Contender } from './everyday-contenders.ts';
import { redisBenchmark } from './redis-benchmark.ts';

export interface Done {
  readonly perSecond: number;
  /** In milliseconds. Queues have none. */
  readonly p999?: number;
}

export interface Work {
  readonly name: string;
  /** How many commands or jobs, in the first round. */
  readonly count: number;
  /** Queues are not part of the mean. */
  readonly isQueue?: boolean;
  /** The work that brings the elements which this one takes. */
  readonly takesFrom?: string;
  run(at: Contender, count: number): Promise<Done>;
}

const ANY = '__rand_int__';
const VALUE = 'x'.repeat(64);

function command(name: string, count: number, args: string, load = {}): Work {
  const run = ({ host, port }: Contender, requests: number): Promise<Done> => {
    const rest = args.replaceAll('#', ANY).replaceAll('VALUE', VALUE).split(' ');
    const usual = { connections: 50, pipeline: 1, keys: 100_000 };
    return redisBenchmark({ host, port, requests, rest, ...usual, ...load });
  };
  return { name, count, run };
}

/** Jobs are added and done, with so many under way. */
export async function runJobs(
  options: Pick<QueueOptions, 'connection' | 'prefix'>,
  jobs: number,
  concurrency: number,
): Promise<Done> {
  const queue = new Queue('everyday', options);
  const worker = new Worker('everyday', () => Promise.resolve(), { concurrency, ...options });
  await Promise.all([queue.waitUntilReady(), worker.waitUntilReady()]);
  const began = performance.now();
  let [added, done] = [0, 0];
  await new Promise((resolve, reject) => {
    const add = (): void => {
      if (added < jobs) queue.add('job', { number: (added += 1) }, { removeOnComplete: true }).catch(reject);
    };
    worker.on('error', reject).on('completed', () => ((done += 1) === jobs ? resolve(undefined) : add()));
    for (let first = 0; first < concurrency; first += 1) add();
  });
  const tookMs = performance.now() - began;
  await Promise.all([worker.close(), queue.close()]);
  return { perSecond: (1_000 * jobs) / tookMs };
}

function bullmq(name: string, count: number, concurrency: number): Work {
  const run = ({ host, port }: Contender, jobs: number): Promise<Done> =>
    runJobs({ connection: { host, port }, prefix: `{bull${concurrency}}` }, jobs, concurrency);
  return { name, count, isQueue: true, run };
}

const [ALONE, BY_16] = [{ connections: 1 }, { pipeline: 16 }];

/** In this order: some read or take what those before them have written. */
export const works: readonly Work[] = [
  command('SET', 15_000, 'SET key:# VALUE'),
  command('SET, 16 at a time', 48_000, 'SET key:# VALUE', BY_16),
  command('SET, one client', 1_000, 'SET key:# VALUE', ALONE),
  command('GET', 40_000, 'GET key:#'),
  command('GET, 16 at a time', 200_000, 'GET key:#', BY_16),
  command('GET, one client', 8_000, 'GET key:#', ALONE),
  command('INCR', 12_000, 'INCR counter:#'),
  command('MSET, 10 keys', 4_000, `MSET${' {m}:# VALUE'.repeat(10)}`),
  command('LPUSH', 12_000, 'LPUSH list VALUE'),
  command('LRANGE, 100', 8_000, 'LRANGE list 0 99'),
  { ...command('RPOP', 10_000, 'RPOP list'), takesFrom: 'LPUSH' },
  command('SADD', 8_000, 'SADD set element:#'),
  command('HSET', 8_000, 'HSET hash element:# VALUE'),
  command('HGET', 20_000, 'HGET hash element:#'),
  command('ZADD', 6_000, 'ZADD ranking # element:#'),
  command('ZREVRANGE, 10', 15_000, 'ZREVRANGE ranking 0 9 WITHSCORES'),
  { ...command('ZPOPMIN', 5_000, 'ZPOPMIN ranking'), takesFrom: 'ZADD' },
  command('HSET, small hashes', 10_000, 'HSET user:# field:# 12345678', { keys: 100 }),
  command('ZADD, small sets', 8_000, 'ZADD recent:# # item:#', { keys: 100 }),
  command('PUBLISH', 20_000, 'PUBLISH channel VALUE'),
  bullmq('BullMQ, 50 jobs at a time', 1_000, 50),
  bullmq('BullMQ, one job at a time', 250, 1),
];
