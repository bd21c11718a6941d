/**
 * Piazza beside what people use today, in one run on one machine.
 *
 *   npm run bench -- peers [--rounds 5] [--ms 1500] [--only etcd]
 *   npm run bench -- throughput [--rounds 5] [--scale 1] [--slaves 3]      short for --only throughput
 *
 *     redis-server     one slave, one copy, GETs                             redis-benchmark
 *     plain Node       the same beside as little as a server in Node can do  redis-benchmark
 *     redis + replica  two copies in memory's hands, SETs; Redis is asked    our own clients, one command at a time
 *                      WAIT 1 0 after each, which is the same promise
 *     two and two      the same with as many slaves as there are Redis       our own clients
 *                      servers: each could have a machine of its own
 *     etcd             three copies on disk, SETs; linearizable GETs         our own clients
 *     gateway          what the hop by way of it costs                       our own clients
 *     throughput       only when asked for: a cluster, its gateway and one   redis-benchmark
 *                      owner, GETs and SETs, at both durabilities
 *
 * Each pair stands alone, warms up, and is measured in rounds, ours and theirs one after the other: so whatever else the machine
 * does meets both. What counts is the ratio within a round; its median is told, with the least and the most.
 */
import { parseArgs } from 'node:util';

import { encodeCommand } from '../../src/redis/resp/writer.ts';
import { ClusterProcesses } from '../support/processes/cluster-processes.ts';
import { processorMsOf } from '../support/processes/processor-time.ts';
import { freePort } from '../support/processes/free-port.ts';
import { hasTool } from '../support/processes/tools.ts';
import { inBackground, startRedis } from './background.ts';
import { type Asker, closedLoad, ownersOf, type PortOf, type Rate, respAsker } from './closed-load.ts';
import { etcdAsker, startEtcd } from './etcd.ts';
import { redisBenchmark } from './redis-benchmark.ts';
import { machineFacts, progress, publish, spreadOf, table } from './report.ts';

const { values } = parseArgs({
  options: {
    rounds: { type: 'string', default: '5' },
    ms: { type: 'string', default: '1500' },
    /** Only those beside this one. */
    only: { type: 'string' },
    scale: { type: 'string', default: '1' },
    /** For `throughput`. */
    slaves: { type: 'string', default: '3' },
  },
});

const KEYS = 100_000;
const VALUE = Buffer.alloc(64, 'v');
const MS = Number(values.ms) * Number(values.scale);
const WARM_UPS = 6;

interface Measured extends Partial<Omit<Rate, 'perSecond'>> {
  readonly perSecond: number;
  /** Processor time of the server for each command, in µs. */
  readonly cost?: number;
}
type Measure = () => Promise<Measured>;

interface Work {
  readonly name: string;
  readonly beside: string;
  readonly ours: Measure;
  readonly theirs: Measure;
  /** Ours, of theirs. */
  readonly aim: number;
  readonly rounds: { readonly ours: Measured; readonly theirs: Measured }[];
}

type Planned = Omit<Work, 'rounds' | 'beside'>;

/** Servers that stand, and what is measured with them. */
interface Stand {
  readonly works: readonly Planned[];
  stop(): Promise<void>;
}

const setOf = (key: string): Buffer => encodeCommand(['SET', key, VALUE]);
const getOf = (key: string): Buffer => encodeCommand(['GET', key]);
const WAIT = encodeCommand(['WAIT', '1', '0']);

const load =
  (connections: number, asker: () => Asker): Measure =>
  () =>
    closedLoad(Array.from({ length: connections }, asker), MS);

const speaking =
  (bytesOf: (key: string) => Buffer, portOf: PortOf, replies = 1) =>
  (): Asker =>
    respAsker({ bytesOf, portOf, answers: replies, keys: KEYS });

async function started(
  slaves: number,
  copies: number,
  durability: string,
  partitions = 64,
): Promise<ClusterProcesses> {
  const coordination = ['--replicas', `${copies}`, '--partitions', `${partitions}`];
  return ClusterProcesses.start({ slaves, coordination, slave: ['--durability', durability] });
}

interface Server {
  readonly port: number;
  readonly pid: number;
}

const asking =
  ({ port, pid }: Server, command: string, pipeline: number): Measure =>
  async () => {
    const requests = Math.round((pipeline === 1 ? 30 : 200) * MS);
    const how = { port, pipeline, requests, connections: 50, keys: KEYS, rest: ['-t', command] };
    const before = processorMsOf(pid);
    const { perSecond, busy } = await redisBenchmark(how);
    return { perSecond, busy, cost: ((processorMsOf(pid) - before) * 1_000) / requests };
  };

const fill = (port: number): Promise<unknown> =>
  redisBenchmark({
    port,
    pipeline: 16,
    requests: 2 * KEYS,
    connections: 50,
    keys: KEYS,
    rest: ['-t', 'set', '-d', `${VALUE.length}`],
  });

/** One slave beside one other server. */
async function besideOne(other: Server, aims: readonly [one: number, many: number]): Promise<Stand> {
  const cluster = await started(1, 1, 'os');
  const slave = { port: cluster.location('s1').port, pid: cluster.slave('s1').pid };
  for (const { port } of [other, slave]) await fill(port);
  const works = [1, 16].map((pipeline, index) => ({
    name: `GET, one slave, 50 connections, -P ${pipeline}`,
    ours: asking(slave, 'get', pipeline),
    theirs: asking(other, 'get', pipeline),
    aim: aims[index] ?? 1,
  }));
  return { works, stop: () => cluster.end() };
}

async function besideRedis(): Promise<Stand> {
  const redis = await startRedis('--appendonly', 'no');
  const stand = await besideOne(redis, [1.05, 0.9]);
  return { works: stand.works, stop: () => both(stand.stop(), redis.stop()) };
}

async function besidePlainNode(): Promise<Stand> {
  const port = await freePort();
  const server = inBackground(process.execPath, [
    '--import',
    'tsx',
    'test/benchmarks/plain-server.ts',
    `${port}`,
  ]);
  await new Promise((resolve) => setTimeout(resolve, 2_000));
  const stand = await besideOne({ port, pid: server.pid }, [0.9, 0.9]);
  return { works: stand.works, stop: () => both(stand.stop(), server.stop()) };
}

/** With one partition, a slave owns all keys and the other one copies them, as with Redis. */
async function besideReplica(
  slaves: number,
  partitions: number,
  aims: readonly [few: number, many: number],
): Promise<Stand> {
  const redis = await startRedis('--appendonly', 'no');
  const replica = await startRedis('--appendonly', 'no', '--replicaof', `127.0.0.1 ${redis.port}`);
  const cluster = await started(slaves, 2, 'os', partitions);
  const owners = await ownersOf(cluster.ports.port);
  const setAndWait = (key: string): Buffer => Buffer.concat([setOf(key), WAIT]);
  const works = [50, 256].map((connections, index) => ({
    name: `SET, two copies, ${slaves} slaves, ${connections} connections`,
    ours: load(connections, speaking(setOf, owners)),
    theirs: load(
      connections,
      speaking(setAndWait, () => redis.port, 2),
    ),
    aim: aims[index] ?? 1,
  }));
  return { works, stop: () => both(cluster.end(), redis.stop(), replica.stop()) };
}

async function besideEtcd(): Promise<Stand> {
  const { port, stop } = await startEtcd();
  const cluster = await started(3, 3, 'fsync');
  const owners = await ownersOf(cluster.ports.port);
  const sets = [64, 512].map((connections, index) => ({
    name: `SET, three copies on disk, ${connections} connections`,
    ours: load(connections, speaking(setOf, owners)),
    theirs: load(connections, () => etcdAsker({ port, keys: KEYS, value: VALUE })),
    aim: [2.6, 3.2][index] ?? 1,
  }));
  const get = {
    name: 'GET, linearizable, 64 connections',
    ours: load(64, speaking(getOf, owners)),
    theirs: load(64, () => etcdAsker({ port, keys: KEYS, value: undefined })),
    aim: 5,
  };
  return { works: [...sets, get], stop: () => both(cluster.end(), stop()) };
}

async function besideItself(): Promise<Stand> {
  const cluster = await started(3, 2, 'os');
  const owners = await ownersOf(cluster.ports.port);
  const works = [['GET', getOf] as const, ['SET', setOf] as const].map(([name, bytesOf]) => ({
    name: `${name} by way of the gateway, 50 connections`,
    ours: load(
      50,
      speaking(bytesOf, () => cluster.ports.port),
    ),
    theirs: load(50, speaking(bytesOf, owners)),
    aim: 0.6,
  }));
  return { works, stop: () => cluster.end() };
}

/** Two copies of each key beside the one of Redis, which syncs its log if Piazza does. */
async function throughput(durability: 'os' | 'fsync'): Promise<Stand> {
  const isSynced = durability === 'fsync';
  const redis = await startRedis('--appendonly', isSynced ? 'yes' : 'no', '--appendfsync', 'always');
  const cluster = await started(Number(values.slaves), 2, durability, 256);
  // Without --cluster, redis-benchmark does not follow MOVED.
  const key = 'key:{owner}:__rand_int__';
  const { owner } = await cluster.where(key);
  const works = ['set', 'get'].flatMap((command) =>
    [1, 16].flatMap((pipeline) => {
      const share = isSynced && command === 'set' ? 0.5 : 1;
      const requests = Math.max(50, Math.round((pipeline === 1 ? 20 : 130) * MS * share));
      const at =
        (port: number, ...rest: readonly string[]): Measure =>
        () =>
          redisBenchmark({ port, pipeline, requests, connections: 50, keys: KEYS, rest });
      return Object.entries({
        slaves: at(cluster.ports.port, '--cluster', '-t', command),
        gateway: at(cluster.ports.port, '-t', command),
        'one owner': at(owner.port, command, key, ...(command === 'set' ? ['xxx'] : [])),
      }).map(([where, ours]) => ({
        name: `${command.toUpperCase()}, ${where}, ${durability}, -P ${pipeline}`,
        ours,
        theirs: at(redis.port, '-t', command),
        aim: 1,
      }));
    }),
  );
  return { works, stop: () => both(cluster.end(), redis.stop()) };
}

async function both(...ends: readonly Promise<void>[]): Promise<void> {
  await Promise.all(ends);
}

/** By the name of who is beside Piazza: the program that it takes, and how it is set up. */
const STANDS: Readonly<Record<string, readonly [tool: string, start: () => Promise<Stand>]>> = {
  'redis-server': ['redis-server', besideRedis],
  'plain Node': ['redis-benchmark', besidePlainNode],
  'redis + replica': ['redis-server', () => besideReplica(3, 64, [0.57, 0.65])],
  'two and two': ['redis-server', () => besideReplica(2, 1, [0.75, 0.9])],
  etcd: ['etcd', besideEtcd],
  'no gateway': ['node', besideItself],
};

const THROUGHPUT: typeof STANDS = {
  'redis-server': ['redis-server', () => throughput('os')],
  'redis + fsync': ['redis-server', () => throughput('fsync')],
};

const isThroughput = values.only === 'throughput';

async function measure(works: readonly Work[]): Promise<void> {
  // What Node runs often it compiles, and servers run for longer than a benchmark.
  for (let times = 0; times < (isThroughput ? 1 : WARM_UPS); times += 1)
    for (const { ours, theirs } of works) await ours().then(theirs);
  for (let round = 1; round <= Number(values.rounds); round += 1) {
    for (const { name, beside, ours, theirs, rounds } of works) {
      const mine = await ours();
      const other = await theirs();
      rounds.push({ ours: mine, theirs: other });
      progress(
        `round ${round}: ${name}: ${mine.perSecond.toFixed(0)}/s; ${beside}: ${other.perSecond.toFixed(0)}/s`,
      );
    }
  }
}

function rowOf({ name, beside, aim, rounds }: Work): readonly string[] {
  const ratio = spreadOf(rounds.map(({ ours, theirs }) => ours.perSecond / theirs.perSecond));
  const median = (of: 'ours' | 'theirs', what: keyof Measured): string => {
    const numbers = rounds.flatMap((round) => round[of][what] ?? []);
    return numbers.length === 0
      ? ''
      : spreadOf(numbers).median.toFixed(what === 'p99' || what === 'cost' ? 1 : 0);
  };
  const spread = `${ratio.median.toFixed(2)} (${ratio.min.toFixed(2)} to ${ratio.max.toFixed(2)})`;
  return [
    name,
    beside,
    `${aim}`,
    spread,
    median('ours', 'perSecond'),
    median('theirs', 'perSecond'),
    median('ours', 'cost'),
    median('theirs', 'cost'),
    median('ours', 'p99'),
    median('theirs', 'p99'),
    median('ours', 'busy'),
    median('theirs', 'busy'),
  ];
}

async function main(): Promise<void> {
  const facts = machineFacts();
  const works: Work[] = [];
  for (const [beside, [tool, start]] of Object.entries(isThroughput ? THROUGHPUT : STANDS)) {
    if (!isThroughput && values.only !== undefined && values.only !== beside) continue;
    if (!hasTool(tool)) {
      progress(`${beside}: left out, because ${tool} is not installed`);
      continue;
    }
    const stand = await start();
    const mine = stand.works.map((work) => ({ ...work, beside, rounds: [] }));
    await measure(mine).finally(stand.stop);
    works.push(...mine);
  }
  const head = [
    'work',
    'beside',
    'aim',
    'ratio',
    'ours/s',
    'theirs/s',
    'µs each',
    'theirs',
    'p99 ms',
    'theirs',
    'load %',
    'theirs',
  ];
  publish({
    name: isThroughput ? 'throughput' : 'peers',
    title: 'Beside Redis and etcd',
    facts: {
      ...facts,
      load: `${values.rounds} rounds of ${MS} ms, ${KEYS} keys, values of 64 bytes; medians`,
      'µs each': 'processor time of the server for each command',
      'load %': 'of one processor: what the clients took for themselves',
    },
    text: table([head, ...works.map(rowOf)]),
    data: works.map(({ name, beside, aim, rounds }) => ({ name, beside, aim, rounds })),
  });
}

await main();
