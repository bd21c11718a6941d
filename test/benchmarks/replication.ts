/**
 * The replication protocols beside each other, in one run on one machine.
 *
 *   npm run bench -- replication [--rounds 5] [--scale 1] [--durability fsync]
 *
 *     writes   SETs a second and their latency, with two copies and three       redis-benchmark --cluster, 50 connections
 *     alone    how long a SET takes when there is no other, at the slave         one connection, three copies
 *              that owns the key and, where that is possible, at another
 *     reads    who answers GETs of one key, and what a GET costs all slaves      through the gateway, three copies,
 *                                                                                50 connections for each who answers
 *     mixed    GETs of twenty keys while so many of a hundred commands write     the same
 *
 * All clusters run all the time and every round measures each once, so that whatever else the machine does meets all alike.
 */
import { parseArgs } from 'node:util';

import { Redis } from 'ioredis';

import { type Replication, REPLICATIONS, traits } from '../../src/common/replication.ts';
import { ClusterProcesses, HOST } from '../support/processes/cluster-processes.ts';
import { processorMsOf } from '../support/processes/processor-time.ts';
import { percentile } from './open-load.ts';
import { redisBenchmark } from './redis-benchmark.ts';
import { machineFacts, progress, publish, spreadOf, table } from './report.ts';

const { values } = parseArgs({
  options: {
    rounds: { type: 'string', default: '5' },
    scale: { type: 'string', default: '1' },
    durability: { type: 'string', default: 'fsync' },
  },
});

const COPIES = [2, 3] as const;
const SLAVES = 3;
const CONNECTIONS = 50;
const KEYS = 100_000;
const WRITES = 10_000;
const LONE_WRITES = 300;
const READS = 40_000;
const WRITE_SHARES = [0, 5, 20, 50] as const;
const MIXED_MS = 1_500;
const MIXED_CLIENTS = 30;
const MIXED_KEYS = 20;

interface Candidate {
  readonly replication: Replication;
  readonly copies: number;
  readonly cluster: ClusterProcesses;
}

/** By measure: a number for each round. */
type Figures = Map<string, number[]>;

const scaled = (number: number): number => Math.round(number * Number(values.scale));

async function candidates(): Promise<readonly Candidate[]> {
  const started: Candidate[] = [];
  for (const copies of COPIES) {
    for (const replication of REPLICATIONS) {
      // A majority of two is both.
      if (traits[replication].isSelfGoverned && copies < SLAVES) continue;
      const coordination = ['--replication', replication, '--replicas', `${copies}`, '--partitions', '64'];
      const slave = ['--durability', values.durability];
      started.push({
        replication,
        copies,
        cluster: await ClusterProcesses.start({ slaves: SLAVES, coordination, slave }),
      });
    }
  }
  return started;
}

function note(figures: Figures, name: string, number: number): void {
  figures.set(name, [...(figures.get(name) ?? []), number]);
}

async function measureWrites({ cluster }: Candidate, figures: Figures): Promise<void> {
  const { perSecond, p50, p99 } = await redisBenchmark({
    port: cluster.ports.port,
    connections: CONNECTIONS,
    pipeline: 1,
    keys: KEYS,
    requests: scaled(WRITES),
    rest: ['--cluster', '-t', 'set'],
  });
  note(figures, 'SETs/s', perSecond);
  note(figures, 'SET p50 ms', p50);
  note(figures, 'SET p99 ms', p99);
}

/** One client that sends one write after the other to one slave. */
async function measureLoneWriter({ cluster, replication }: Candidate, figures: Figures): Promise<void> {
  const { owner, copies } = await cluster.where('lone');
  const places = [
    ['at the owner', owner],
    ['at another slave', copies[0]],
  ] as const;
  for (const [place, slave] of traits[replication].isServedAnywhere ? places : places.slice(0, 1)) {
    if (slave === undefined) continue;
    const client = new Redis({ host: HOST, port: cluster.location(slave.id).port });
    const latencies: number[] = [];
    for (let number = 0; number < scaled(LONE_WRITES); number += 1) {
      const began = performance.now();
      await client.set('lone', 'value');
      latencies.push(performance.now() - began);
    }
    client.disconnect();
    note(figures, `lone SET ${place}, p50 ms`, percentile(latencies, 0.5));
  }
}

/** Processor time that a slave has used, in microseconds. */
const processorOf = (cluster: ClusterProcesses, id: string): number =>
  1_000 * processorMsOf(cluster.slave(id).pid);

async function commandsOf(cluster: ClusterProcesses, id: string): Promise<number> {
  const slave = new Redis({ host: HOST, port: cluster.location(id).port });
  try {
    return Number(/total_commands_processed:(\d+)/.exec(await slave.info('stats'))?.[1]);
  } finally {
    slave.disconnect();
  }
}

/** Who answers for one hot key. */
async function measureReads(
  { cluster, replication, copies: all }: Candidate,
  figures: Figures,
): Promise<void> {
  const { owner, copies } = await cluster.where('hot');
  const members = [owner, ...copies].map(({ id }) => id);
  const before = await Promise.all(members.map((id) => commandsOf(cluster, id)));
  const used = members.map((id) => processorOf(cluster, id));
  const connections = CONNECTIONS * (traits[replication].isReadAnywhere ? all : 1);
  const { perSecond } = await redisBenchmark({
    port: cluster.ports.port,
    connections,
    pipeline: 1,
    keys: KEYS,
    requests: scaled(READS),
    rest: ['GET', 'hot'],
  });
  const spent = members.reduce((sum, id, place) => sum + processorOf(cluster, id) - (used[place] ?? 0), 0);
  const after = await Promise.all(members.map((id) => commandsOf(cluster, id)));
  note(figures, 'GETs/s', perSecond);
  note(figures, 'µs of slaves a GET', spent / scaled(READS));
  for (const [place, count] of after.entries())
    note(figures, `% at member ${place + 1}`, ((count - (before[place] ?? 0)) / scaled(READS)) * 100);
}

/** Clients that each ask one thing after the other; some of it writes what the others read. */
async function measureMixed({ cluster }: Candidate, share: number, figures: Figures): Promise<void> {
  const latencies: number[] = [];
  const until = performance.now() + MIXED_MS * Number(values.scale);
  const ask = async (client: Redis): Promise<void> => {
    while (performance.now() < until) {
      const key = `mixed:${Math.floor(Math.random() * MIXED_KEYS)}`;
      const began = performance.now();
      if (Math.random() * 100 < share) await client.set(key, 'value');
      else {
        await client.get(key);
        latencies.push(performance.now() - began);
      }
    }
  };
  const clients = Array.from(
    { length: MIXED_CLIENTS },
    () => new Redis({ host: HOST, port: cluster.ports.port }),
  );
  await Promise.all(clients.map(ask));
  for (const client of clients) client.disconnect();
  note(figures, `${share} % writes: GET p50 ms`, percentile(latencies, 0.5));
  note(figures, `${share} % writes: GET p99 ms`, percentile(latencies, 0.99));
}

function textOf(all: readonly Candidate[], figures: ReadonlyMap<Candidate, Figures>): string {
  const names = [...new Set([...figures.values()].flatMap((some) => [...some.keys()]))];
  const cell = (candidate: Candidate, name: string): string => {
    const found = figures.get(candidate)?.get(name);
    if (found === undefined) return '';
    const { median, min, max } = spreadOf(found);
    const digits = median >= 1_000 ? 0 : median >= 10 ? 1 : 2;
    return [median, `(${min.toFixed(digits)} to ${max.toFixed(digits)})`]
      .map((part) => (typeof part === 'number' ? part.toFixed(digits) : part))
      .join(' ');
  };
  return table([
    ['', ...all.map(({ replication, copies }) => `${replication}, ${copies} copies`)],
    ...names.map((name) => [name, ...all.map((candidate) => cell(candidate, name))]),
  ]);
}

async function measure(candidate: Candidate, figures: Figures): Promise<void> {
  await measureWrites(candidate, figures);
  if (candidate.copies < SLAVES) return;
  await measureLoneWriter(candidate, figures);
  await measureReads(candidate, figures);
  for (const share of WRITE_SHARES) await measureMixed(candidate, share, figures);
}

async function main(): Promise<void> {
  const facts = machineFacts();
  const all = await candidates();
  const figures = new Map(all.map((candidate) => [candidate, new Map<string, number[]>()]));
  try {
    for (let round = 1; round <= Number(values.rounds); round += 1) {
      for (const [candidate, mine] of figures) await measure(candidate, mine);
      progress(`round ${round} of ${values.rounds}`);
    }
  } finally {
    await Promise.all(all.map(({ cluster }) => cluster.end()));
  }
  publish({
    name: 'replication',
    title: 'Replication protocols',
    facts: {
      ...facts,
      clusters: `${SLAVES} slaves each, 64 partitions, --durability ${values.durability}`,
      load: `${values.rounds} rounds; medians, with the least and the most`,
    },
    text: textOf(all, figures),
    data: [...figures].map(([{ replication, copies }, mine]) => ({
      replication,
      copies,
      ...Object.fromEntries(mine),
    })),
  });
}

await main();
