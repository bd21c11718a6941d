/** What `everyday.ts` measures: the commands of `redis-benchmark`, small collections as applications have them, and a queue. */
import { Queue, type QueueOptions, Worker } from 'bullmq';

import { ANY, type Client, type Done, type Load, withNumber } from './everyday-clients.ts';
import type { Contender } from './everyday-contenders.ts';

/** A contender, with the client that drives it. */
export type Driven = Contender & { readonly client: Client };

/** A write that is sent once for each number below `count`. */
interface Filling {
  readonly text: string;
  readonly count: number;
}

export interface Work {
  readonly name: string;
  /** So many commands or jobs take about a second. */
  readonly count: number;
  readonly isRead?: boolean;
  /** Such a work is not part of the mean. */
  readonly isReference?: boolean;
  /** The data that must be there before the first run. */
  readonly filling?: Filling;
  /** The work that brings the elements which this one takes. */
  readonly takesFrom?: string;
  isPossibleAt(at: Driven): boolean;
  run(at: Driven, count: number): Promise<Done>;
}

export const KEYS = 100_000;
const VALUE = 'x'.repeat(64);

const argsOf = (text: string): readonly string[] =>
  text.replaceAll('#', ANY).replaceAll('VALUE', VALUE).split(' ');

type Details = Partial<Load> & Pick<Work, 'filling' | 'takesFrom' | 'isReference'>;

/** `exchange` is the command, an arrow, and the beginning of its reply. `#` stands for a random number. */
export function command(name: string, count: number, exchange: string, details: Details = {}): Work {
  const [text, reply] = exchange.split(' → ');
  const load = { args: argsOf(text), reply, connections: 50, pipeline: 1, keys: KEYS, ...details };
  return {
    name,
    count,
    ...details,
    isPossibleAt: (at) => at.client.canSend(at, load),
    run: (at, requests) => at.client.send(at, load, requests),
  };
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

/** The queue has BullMQ's default prefix. Its keys have no tag, so a cluster would refuse its scripts. */
function bullmq(name: string, count: number, concurrency: number): Work {
  const scripts = { args: ['EVALSHA'], isScattered: true };
  return {
    name,
    count,
    isReference: true,
    isPossibleAt: (at) => at.client.canSend(at, scripts),
    run: ({ host, port }, jobs) => runJobs({ connection: { host, port } }, jobs, concurrency),
  };
}

export const STRINGS = { filling: { text: 'SET key:# VALUE', count: KEYS } };
const LIST = { filling: { text: 'LPUSH list VALUE', count: 1_000 } };
const HASH = { filling: { text: 'HSET hash element:# VALUE', count: KEYS } };
const RANKING = { filling: { text: 'ZADD ranking # element:#', count: KEYS } };

const [READ, ALONE, BY_16] = [{ isRead: true }, { connections: 1 }, { pipeline: 16 }];

/** Reads come first, and a work that takes elements follows the one that brings them. */
const EVERYDAY_WORKS: readonly Work[] = [
  command('GET', 40_000, 'GET key:# → $64', { ...READ, ...STRINGS }),
  command('GET, 16 at a time', 200_000, 'GET key:# → $64', { ...READ, ...STRINGS, ...BY_16 }),
  command('GET, one client', 8_000, 'GET key:# → $64', { ...READ, ...STRINGS, ...ALONE }),
  command('LRANGE, 100', 8_000, 'LRANGE list 0 99 → *100', { ...READ, ...LIST }),
  command('HGET', 20_000, 'HGET hash element:# → $64', { ...READ, ...HASH }),
  command('ZREVRANGE, 10', 15_000, 'ZREVRANGE ranking 0 9 WITHSCORES → *20', { ...READ, ...RANKING }),
  command('PUBLISH', 20_000, 'PUBLISH channel VALUE → :0', READ),
  command('SET', 15_000, 'SET key:# VALUE → +OK', STRINGS),
  command('SET, 16 at a time', 48_000, 'SET key:# VALUE → +OK', { ...STRINGS, ...BY_16 }),
  command('SET, one client', 1_000, 'SET key:# VALUE → +OK', { ...STRINGS, ...ALONE }),
  command('INCR', 12_000, 'INCR counter:# → :'),
  command('MSET, 10 keys', 1_000, `MSET${' m:# VALUE'.repeat(10)} → +OK`, { isScattered: true }),
  command('MSET, 10 keys with one tag', 4_000, `MSET${' {m}:# VALUE'.repeat(10)} → +OK`),
  command('LPUSH', 12_000, 'LPUSH list VALUE → :', LIST),
  command('RPOP', 10_000, 'RPOP list → $64', { takesFrom: 'LPUSH' }),
  command('SADD', 8_000, 'SADD set element:# → :'),
  command('HSET', 8_000, 'HSET hash element:# VALUE → :', HASH),
  command('ZADD', 6_000, 'ZADD ranking # element:# → :', RANKING),
  command('ZPOPMIN', 5_000, 'ZPOPMIN ranking → *2', { takesFrom: 'ZADD' }),
  command('HSET, small hashes', 10_000, 'HSET user:# field:# 12345678 → :', { keys: 100 }),
  command('ZADD, small sets', 8_000, 'ZADD recent:# # item:# → :', { keys: 100 }),
  bullmq('BullMQ, 50 jobs at a time', 1_000, 50),
  bullmq('BullMQ, one job at a time', 250, 1),
];

/** The works whose names match, and those that bring their elements. */
export function worksMatching(pattern: string, works = EVERYDAY_WORKS): readonly Work[] {
  const chosen = works.filter(({ name }) => new RegExp(pattern).test(name));
  return works.filter((work) => chosen.some((one) => one === work || one.takesFrom === work.name));
}

export async function fillFor(chosen: readonly Work[], at: Driven): Promise<void> {
  for (const { text, count } of new Set(chosen.flatMap(({ filling }) => filling ?? []))) {
    const args = argsOf(text);
    const commands = Array.from({ length: count }, (_, number) => args.map((arg) => withNumber(arg, number)));
    await at.client.fill(at, commands);
  }
}
