/**
 * What scripts cost.
 *
 *   npm run bench:scripts -- [--rounds 7] [--ms 1500] [--only engine|gateway]
 *
 *     engine    processor time of one warm run, with its commands on a table in memory; beside `usec_per_call` of redis-server
 *     gateway   a rate limiter's script a second, beside INCRBY a second, in a cluster of three slaves
 *
 * It is bundled like the servers: tsx names each function as it is made, which makes scripts half as slow again.
 */
import { parseArgs } from 'node:util';

import { Redis } from 'ioredis';

import { Draft, type Entry, nowhere } from '../../src/redis/commands/data/draft.ts';
import { keepGarbageYoung } from '../../src/common/io/garbage.ts';
import { stamp } from '../../src/common/time.ts';
import { Failure } from '../../src/common/reply.ts';
import { sha1 } from '../../src/redis/lua/sha1.ts';
import { encodeCommand } from '../../src/redis/protocol/writer.ts';
import { Interpreter } from '../../src/redis/scripting/interpreter.ts';
import { ClusterProcesses, HOST } from '../support/cluster-processes.ts';
import { startRedis } from './background.ts';
import { closedLoad, respAsker } from './closed-load.ts';
import { redisBenchmark } from './redis-benchmark.ts';
import { machineFacts, publish, spreadOf, table } from './report.ts';

const { values } = parseArgs({
  options: {
    rounds: { type: 'string', default: '7' },
    ms: { type: 'string', default: '1500' },
    only: { type: 'string' },
  },
});

/** What libraries for locks do to release one. It takes the lock first, so that each run finds it. */
const UNLOCK = `redis.call('set', KEYS[1], ARGV[1])
if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end
return 0`;

/** What rate limiters do to count a request. */
const COUNT = `redis.call('set', KEYS[1], 0, 'EX', ARGV[2], 'NX')
local count = redis.call('incrby', KEYS[1], ARGV[1])
local left = redis.call('pttl', KEYS[1])
if left == -1 then redis.call('expire', KEYS[1], ARGV[2]) end
return {count, left}`;

const RUNS = 100_000;
const KEYS = 10_000;
const WARM_UPS = 3;

const callOf = (text: string): ((key: string) => readonly string[]) => {
  const sha = sha1(Buffer.from(text));
  return (key) => ['EVALSHA', sha, '1', key, '1', '3600'];
};

type Measure = () => number | Promise<number>;

interface Work {
  readonly name: string;
  readonly aim: string;
  readonly rounds: readonly (readonly [ours: number, other: number])[];
}

async function inTurns(ours: Measure, other: Measure): Promise<Work['rounds']> {
  const rounds: [number, number][] = [];
  while (rounds.length < WARM_UPS + Number(values.rounds)) rounds.push([await ours(), await other()]);
  return rounds.slice(WARM_UPS);
}

/** In µs. */
function engineOf(text: string): Measure {
  const interpreter = new Interpreter({ clock: () => performance.now(), log: () => undefined });
  interpreter.book.load(Buffer.from(text));
  const entries = new Map<string, Entry>();
  const find = (key: string): Entry | undefined => entries.get(key);
  const ground = { ...nowhere(stamp(Date.now())), scripts: interpreter.within(200), find };
  const args = callOf(text)('key').map((word) => Buffer.from(word));
  return () => {
    const before = process.cpuUsage();
    for (let run = 0; run < RUNS; run += 1) {
      const draft = new Draft(ground);
      const reply = draft.script(args);
      if (reply instanceof Failure) throw new Error(reply.text);
      for (const effect of draft.effects)
        if (effect.kind === 'put') entries.set(effect.key, effect);
        else entries.delete(effect.key);
    }
    const { user, system } = process.cpuUsage(before);
    return (user + system) / RUNS;
  };
}

async function besideRedis(): Promise<readonly Work[]> {
  const { port, stop } = await startRedis();
  const client = new Redis({ host: HOST, port });
  const works: Work[] = [];
  for (const [name, text] of Object.entries({ 'a lock': UNLOCK, 'a rate limit': COUNT })) {
    await client.script('LOAD', text);
    const theirs = async (): Promise<number> => {
      await client.config('RESETSTAT');
      const rest = callOf(text)('key');
      await redisBenchmark({ port, connections: 4, pipeline: 16, requests: RUNS, keys: 1, rest });
      return Number(/cmdstat_evalsha:.*usec_per_call=([\d.]+)/.exec(await client.info('commandstats'))?.[1]);
    };
    const rounds = await inTurns(engineOf(text), theirs);
    works.push({ name: `${name}: µs, beside redis-server`, aim: 'at most 2', rounds });
  }
  client.disconnect();
  await stop();
  return works;
}

async function throughGateway(): Promise<readonly Work[]> {
  const cluster = await ClusterProcesses.start({ slaves: 3 });
  const { port } = cluster.ports;
  const client = new Redis({ host: HOST, port });
  await client.script('LOAD', COUNT);
  client.disconnect();
  const load = (wordsOf: (key: string) => readonly string[]) => async (): Promise<number> => {
    const bytesOf = (key: string): Buffer => encodeCommand(wordsOf(key));
    const asking = { bytesOf, answers: 1, portOf: () => port, keys: KEYS };
    const askers = Array.from({ length: 50 }, () => respAsker(asking));
    return (await closedLoad(askers, Number(values.ms))).perSecond;
  };
  const plain = load((key) => ['INCRBY', key, '1']);
  const rounds = await inTurns(load(callOf(COUNT)), plain).finally(() => cluster.end());
  return [{ name: 'a rate limit: a second, beside INCRBY', aim: 'at least 0.75', rounds }];
}

function rowOf({ name, aim, rounds }: Work): readonly string[] {
  const { median, min, max } = spreadOf(rounds.map(([ours, other]) => ours / other));
  const medians = [0, 1].map((side) => spreadOf(rounds.map((round) => round[side] ?? NaN)).median.toFixed(1));
  return [name, aim, `${median.toFixed(2)} (${min.toFixed(2)} to ${max.toFixed(2)})`, ...medians];
}

keepGarbageYoung();
const facts = machineFacts();
const works: Work[] = [];
for (const [name, measure] of Object.entries({ engine: besideRedis, gateway: throughGateway }))
  if ((values.only ?? name) === name) works.push(...(await measure()));
const text = table([['script', 'aim', 'ratio', 'ours', 'the other'], ...works.map(rowOf)]);
publish({ name: 'scripts', title: 'What scripts cost', facts, text, data: works });
