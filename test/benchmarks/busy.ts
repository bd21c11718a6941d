/**
 * Whether a cluster that nobody harms stays up on a machine that has other things to do, beside Redis and etcd.
 *
 *   npm run bench -- busy [--seconds 40] [--only piazza|redis|etcd] [--quick] [--strict]
 *
 *     piazza   coordination-server --with-slaves 3, default options, SETs through the gateway
 *     redis    redis-server with a replica, both with their log on disk, SET and then WAIT 1
 *     etcd     three members, puts at the leader
 *
 * Each is alone on the machine with the hogs (test/support/processes/hogs.ts), and begins anew for each load. Every server and every hog has a session,
 * and so a share of the processors, of its own. The rate is fixed and does not wait for replies. Before that, on the
 * quiet machine, the processor time is taken that the servers need for nothing, and for 200 writes a second.
 *
 * Where root runs this, Piazza takes a larger share of the processors by itself (src/common/io/priority.ts), and Redis and etcd
 * are given the same. As another user would see it:
 *
 *   nice -n 1 npm run bench -- busy
 *
 * It ends with a verdict on Piazza (busy-results.ts), and with status 1 if that is a bad one.
 */
import { parseArgs } from 'node:util';

import {
  type BusyLoad,
  clientsOf,
  CONNECTIONS,
  DefaultCluster,
  VALUE,
  writesUnder,
} from '../support/busy.ts';
import { pause, until } from '../support/processes/program.ts';
import { sharesDuring } from '../support/processes/processor-time.ts';
import { hasTool } from '../support/processes/tools.ts';
import { startRedisIn } from './background.ts';
import {
  type Busy,
  busyTable,
  complaintsOf,
  type Contender,
  figuresOf,
  type Quiet,
  quietTable,
} from './busy-results.ts';
import { etcdAsker, startEtcd } from './etcd.ts';
import { machineFacts, progress, publish } from './report.ts';

const { values } = parseArgs({
  options: {
    seconds: { type: 'string' },
    only: { type: 'string' },
    /** Ten seconds each: enough to see whether something is badly wrong. */
    quick: { type: 'boolean', default: false },
    /** Judges latency and processor time as well. */
    strict: { type: 'boolean', default: false },
  },
});

const SECONDS = Number(values.seconds ?? (values.quick ? 10 : 40));
const QUIET_SECONDS = Math.min(20, SECONDS);
/** What Node compiles and what a start leaves to do is over then. */
const SETTLE_MS = 3_000;
const WAIT_MS = 3_000;

const LOADS: readonly (BusyLoad & { readonly name: string })[] = [
  {
    name: '24 Node programs, 200 writes/s',
    hogs: { kind: 'programs', count: 24 },
    perSecond: 200,
    seconds: SECONDS,
  },
  {
    name: '48 busy loops, 2,000 writes/s',
    hogs: { kind: 'loops', count: 48 },
    perSecond: 2_000,
    seconds: SECONDS,
  },
];
const QUIET: BusyLoad = { perSecond: 200, seconds: QUIET_SECONDS };

/** Servers that stand. */
interface Stand {
  readonly pids: readonly number[];
  /** Those that hold the data. */
  readonly stores: readonly number[];
  write(key: string): Promise<unknown>;
  /** Only ours can be asked. */
  readonly watch?: DefaultCluster['watch'];
  stop(): Promise<void>;
}

async function startPiazza(): Promise<Stand> {
  const cluster = await DefaultCluster.start();
  const { coordination, slaves } = await cluster.status();
  const stores = slaves.map(({ pid }) => pid);
  return {
    pids: [coordination?.pid ?? 0, ...stores],
    stores,
    write: (key) => cluster.write(key),
    watch: () => cluster.watch(),
    stop: () => cluster.end(),
  };
}

async function startRedisPair(): Promise<Stand> {
  const place = { detached: true };
  const redis = await startRedisIn(place, ['--appendonly', 'yes']);
  const replica = await startRedisIn(place, [
    '--appendonly',
    'yes',
    '--replicaof',
    `127.0.0.1 ${redis.port}`,
  ]);
  const clients = clientsOf(redis.port);
  let written = 0;
  const write = async (key: string): Promise<void> => {
    const client = clients[(written += 1) % CONNECTIONS];
    const [, copies] = await Promise.all([client?.set(key, VALUE), client?.wait(1, WAIT_MS)]);
    if (copies !== 1) throw new Error('WAIT said that no replica has it');
  };
  await until('replicated', () => write('key:0').then(() => true));
  const pids = [redis.pid, replica.pid];
  const stop = async (): Promise<void> => {
    for (const client of clients) client.disconnect();
    await Promise.all([redis.stop(), replica.stop()]);
  };
  return { pids, stores: pids, write, stop };
}

async function startThreeEtcd(): Promise<Stand> {
  const { port, pids, stop } = await startEtcd({ detached: true });
  const askers = Array.from({ length: CONNECTIONS }, () => etcdAsker({ port, keys: 500, value: VALUE }));
  let written = 0;
  const write = async (): Promise<void> => {
    try {
      await askers[(written += 1) % CONNECTIONS]?.ask();
    } catch (error) {
      // The number of gRPC's status, without the path.
      throw new Error(/status \S+$/.exec(String(error))?.[0] ?? String(error), { cause: error });
    }
  };
  return {
    pids,
    stores: pids,
    write,
    stop: () => {
      for (const asker of askers) asker.end();
      return stop();
    },
  };
}

/** The program that it takes, and how it is started. */
const CONTENDERS: Readonly<Record<Contender, readonly [tool: string, start: () => Promise<Stand>]>> = {
  piazza: ['node', startPiazza],
  redis: ['redis-server', startRedisPair],
  etcd: ['etcd', startThreeEtcd],
};

async function quietOf(contender: Contender, { pids, stores, write }: Stand): Promise<Quiet> {
  await pause(SETTLE_MS);
  const idle = await sharesDuring(pids, () => pause(QUIET_SECONDS * 1_000));
  const writing = await sharesDuring(pids, () => writesUnder(QUIET, write));
  const sum = (shares: ReadonlyMap<number, number>): number =>
    [...shares.values()].reduce((all, share) => all + share, 0);
  const busiest = (shares: ReadonlyMap<number, number>): number =>
    Math.max(...stores.map((pid) => shares.get(pid) ?? 0));
  return {
    contender,
    idle: { all: sum(idle), busiest: busiest(idle) },
    writing: { all: sum(writing), busiest: busiest(writing) },
  };
}

async function busyOf(contender: Contender, load: (typeof LOADS)[number], stand: Stand): Promise<Busy> {
  const harmSince = await stand.watch?.();
  const writes = await writesUnder(load, (key) => stand.write(key));
  return { contender, load: load.name, writes, harm: await harmSince?.() };
}

async function withStand<T>(start: () => Promise<Stand>, work: (stand: Stand) => Promise<T>): Promise<T> {
  const stand = await start();
  try {
    return await work(stand);
  } finally {
    await stand.stop();
  }
}

function chosen(): readonly Contender[] {
  const { only } = values;
  const all: readonly Contender[] = ['piazza', 'redis', 'etcd'];
  if (only !== undefined && !all.some((contender) => contender === only))
    throw new Error(`--only ${only}: there are ${all.join(', ')}`);
  if (!(SECONDS > 0)) throw new Error('--seconds takes a number above 0');
  return all.filter((contender) => {
    if (only !== undefined && contender !== only) return false;
    const [tool] = CONTENDERS[contender];
    const isThere = hasTool(tool);
    if (!isThere) progress(`${contender}: left out, because ${tool} is not installed`);
    return isThere;
  });
}

async function main(): Promise<void> {
  const contenders = chosen();
  const facts = machineFacts();
  const quiet: Quiet[] = [];
  const busy: Busy[] = [];
  for (const contender of contenders) {
    const [, start] = CONTENDERS[contender];
    progress(`${contender}: on a quiet machine`);
    quiet.push(await withStand(start, (stand) => quietOf(contender, stand)));
    for (const load of LOADS) {
      progress(`${contender}: beside ${load.name}`);
      busy.push(await withStand(start, (stand) => busyOf(contender, load, stand)));
    }
  }
  const complaints = complaintsOf({ quiet, busy }, values.strict);
  const good = contenders.includes('piazza') ? 'calm: nothing went wrong' : 'no verdict without piazza';
  const verdict = complaints.length === 0 ? good : `not calm: ${complaints.join('; ')}`;
  publish({
    name: 'busy',
    title: 'On a busy machine',
    facts: {
      ...facts,
      load: `${SECONDS} s each, ${CONNECTIONS} connections, values of ${VALUE.length} bytes`,
    },
    text: [busyTable(busy), quietTable(quiet), verdict].join('\n\n'),
    data: { quiet, busy: busy.map(({ writes, ...rest }) => ({ ...rest, ...figuresOf(writes) })), complaints },
  });
  process.stdout.write(`${verdict}\n`);
  process.exitCode = complaints.length === 0 ? 0 : 1;
}

await main();
