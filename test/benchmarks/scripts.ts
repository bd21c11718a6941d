/**
 * What scripts cost.
 *
 *   npm run bench -- scripts [--rounds 7] [--ms 1500] [--only engine|gateway]
 *
 *     engine    processor time of one warm run, beside `usec_per_call` of redis-server: of the language with commands on a bare
 *               table, and with Piazza's own commands and write sets
 *     gateway   a rate limiter's script a second, beside INCRBY a second, in a cluster of three slaves
 *
 * It is bundled like the servers: tsx names each function as it is made, which makes scripts half as slow again.
 */
import { parseArgs } from 'node:util';

import { Redis } from 'ioredis';

import { scriptMeterOf } from '../../src/redis/lua/limits.ts';
import { WriteSet, type Entry } from '../../src/redis/keyspace/write-set.ts';
import { nowhere } from '../../src/redis/commands/empty-view.ts';
import { tuneCollector } from '../../src/common/io/garbage.ts';
import { stamp } from '../../src/common/time.ts';
import { EMPTY } from '../../src/common/util/empty.ts';
import { Failure, OK, type Reply } from '../../src/common/reply.ts';
import { integerOf } from '../../src/redis/resp/parse/integer.ts';
import { isKeyword } from '../../src/redis/resp/parse/keyword.ts';
import { compile } from '../../src/redis/lua/script.ts';
import type { Task } from '../../src/redis/lua/task.ts';
import { sha1 } from '../../src/common/util/sha1.ts';
import { encodeCommand } from '../../src/redis/resp/writer.ts';
import { Interpreter } from '../../src/redis/frontend/scripting/interpreter.ts';
import { ClusterProcesses, HOST } from '../support/processes/cluster-processes.ts';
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

/** In µs for each run. */
const timed =
  (run: () => Reply): Measure =>
  () => {
    const before = process.cpuUsage();
    for (let runs = 0; runs < RUNS; runs += 1) {
      const reply = run();
      if (reply instanceof Failure) throw new Error(reply.text);
    }
    const { user, system } = process.cpuUsage(before);
    return (user + system) / RUNS;
  };

const argsOf = (text: string): readonly Buffer[] => callOf(text)('key').map((arg) => Buffer.from(arg));

/** As little as these scripts need of commands. */
function bareCommands(): Task['call'] {
  const values = new Map<string, Buffer>();
  return (args) => {
    const [name, arg, value, option] = args as [Buffer, Buffer, Buffer, Buffer?];
    const key = arg.toString('latin1');
    const found = values.get(key);
    if (isKeyword(name, 'get')) return found;
    if (isKeyword(name, 'del')) return Number(values.delete(key));
    if (isKeyword(name, 'pttl')) return 1_000;
    if (isKeyword(name, 'set') && option !== undefined && found !== undefined) return undefined;
    const sum = isKeyword(name, 'incrby')
      ? Number(integerOf(found ?? EMPTY)) + Number(integerOf(value))
      : undefined;
    values.set(key, sum === undefined ? value : Buffer.from(`${sum}`));
    return sum ?? OK;
  };
}

function languageOf(text: string): Measure {
  const script = compile(Buffer.from(text));
  if (script instanceof Failure) throw new Error(script.text);
  const [keys, args] = [argsOf(text).slice(3, 4), argsOf(text).slice(4)];
  const [call, mayCall, log] = [bareCommands(), () => true, () => undefined];
  const limits = { steps: 1e8, bytes: 1 << 28, stringBytes: 1 << 26, isOver: () => performance.now() < 0 };
  return timed(
    () => script.run({ keys, args, meter: scriptMeterOf(limits), seed: 0, call, mayCall, log }).reply,
  );
}

function wholeOf(text: string): Measure {
  const interpreter = new Interpreter({ clock: () => performance.now(), log: () => undefined });
  interpreter.scriptCache.load(Buffer.from(text));
  const entries = new Map<string, Entry>();
  const find = (key: string): Entry | undefined => entries.get(key);
  const readView = { ...nowhere(stamp(Date.now())), scripts: interpreter.within(200), find };
  const args = argsOf(text);
  return timed(() => {
    const writeSet = new WriteSet(readView);
    const reply = writeSet.script(args);
    for (const effect of writeSet.effects)
      if (effect.kind === 'put') entries.set(effect.key, effect);
      else entries.delete(effect.key);
    return reply;
  });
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
    works.push({
      name: `${name}: µs, the language`,
      aim: 'at most 2',
      rounds: await inTurns(languageOf(text), theirs),
    });
    works.push({ name: `${name}: µs, with commands`, aim: '', rounds: await inTurns(wholeOf(text), theirs) });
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
  const load = (commandOf: (key: string) => readonly string[]) => async (): Promise<number> => {
    const bytesOf = (key: string): Buffer => encodeCommand(commandOf(key));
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

tuneCollector();
const facts = machineFacts();
const works: Work[] = [];
for (const [name, measure] of Object.entries({ engine: besideRedis, gateway: throughGateway }))
  if ((values.only ?? name) === name) works.push(...(await measure()));
const text = table([['script', 'aim', 'ratio', 'ours', 'the other'], ...works.map(rowOf)]);
publish({ name: 'scripts', title: 'What scripts cost', facts, text, data: works });
