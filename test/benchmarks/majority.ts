/**
 * What a majority is worth (`--replication raft`).
 *
 *   npm run bench -- majority [--kills 20] [--rounds 5] [--seconds 4]
 *
 *     alone    the coordination server is killed, and then the slave that owns a key: how long until another slave
 *              takes a write on it                                                                   five slaves
 *     pause    writes while one copy stands still (SIGSTOP)                                          three slaves
 *     slow     the same while it stands still for half of the time, 100 ms at a time
 *
 * The writers use keys that the slave in question does not own, so what they wait for are the copies. Each round
 * measures all three ways in turn, so that other work on the machine affects them alike.
 */
import { parseArgs } from 'node:util';

import { Redis } from 'ioredis';

import { ClusterProcesses, HOST } from '../support/processes/cluster-processes.ts';
import { pause } from '../support/processes/program.ts';
import { percentile } from './open-load.ts';
import { machineFacts, progress, publish, spreadOf, table } from './report.ts';

const { values } = parseArgs({
  options: {
    kills: { type: 'string', default: '20' },
    rounds: { type: 'string', default: '5' },
    seconds: { type: 'string', default: '4' },
  },
});

const RAFT = ['--replication', 'raft'];
const PATIENCE_MS = 30_000;
const STEADY_MS = 500;
const KEYS = 8;
const WRITERS = 8;
const HALF_MS = 100;

const AIMS =
  'Aims: a median of at most 1,200 ms without the coordination server; a p99 of at most 1.5 times that with three healthy copies.';

async function firstWrite(port: number, key: string, struckAt: number): Promise<number> {
  const client = new Redis({ host: HOST, port, maxRetriesPerRequest: 0 });
  client.on('error', () => undefined);
  try {
    while (performance.now() - struckAt < PATIENCE_MS) {
      const reply = await client.set(key, 'after').catch(() => undefined);
      if (reply === 'OK') return performance.now() - struckAt;
      await pause(1);
    }
    return Infinity;
  } finally {
    client.disconnect();
  }
}

/** Kills the coordination server, and then the owner of a key. */
async function killBoth(cluster: ClusterProcesses, turn: number): Promise<number> {
  const key = `key:${turn}`;
  const { owner } = await cluster.where(key);
  const other = cluster.ids.find((id) => id !== owner.id) ?? '';
  await firstWrite(cluster.location(other).port, key, performance.now());
  await cluster.killCoordination();
  await pause(STEADY_MS);
  const struckAt = performance.now();
  cluster.slave(owner.id).signal('SIGKILL');
  const tookMs = await firstWrite(cluster.location(other).port, key, struckAt);
  progress(`${owner.id} is killed: ${tookMs.toFixed(0)} ms`);
  await cluster.slave(owner.id).ended;
  await cluster.startAll();
  return tookMs;
}

async function measureAlone(): Promise<readonly number[]> {
  const cluster = await ClusterProcesses.start({ slaves: 5, coordination: RAFT });
  try {
    const felt: number[] = [];
    for (let turn = 0; turn < Number(values.kills); turn += 1) felt.push(await killBoth(cluster, turn));
    return felt;
  } finally {
    await cluster.end();
  }
}

const WAYS = ['healthy', 'pause', 'slow'] as const;
type Way = (typeof WAYS)[number];

/** Keys that this slave holds a copy of and does not own, and the ports of their owners. */
async function keysBeside(
  cluster: ClusterProcesses,
  id: string,
): Promise<readonly (readonly [string, number])[]> {
  const found: (readonly [string, number])[] = [];
  for (let number = 0; found.length < KEYS; number += 1) {
    const { owner } = await cluster.where(`beside:${number}`);
    if (owner.id !== id) found.push([`beside:${number}`, owner.port]);
  }
  return found;
}

interface Round {
  readonly writes: number;
  readonly p50: number;
  readonly p99: number;
}

/** How long writes take for writers that each write one thing after the other. */
async function write(keys: readonly (readonly [string, number])[]): Promise<Round> {
  const latencies: number[] = [];
  const until = performance.now() + Number(values.seconds) * 1_000;
  const writer = async (place: number): Promise<void> => {
    const [key, port] = keys[place % keys.length] ?? ['', 0];
    const client = new Redis({ host: HOST, port });
    while (performance.now() < until) {
      const began = performance.now();
      await client.set(key, 'value');
      latencies.push(performance.now() - began);
    }
    client.disconnect();
  };
  await Promise.all(Array.from({ length: WRITERS }, (_, place) => writer(place)));
  return { writes: latencies.length, p50: percentile(latencies, 0.5), p99: percentile(latencies, 0.99) };
}

/** Disturbs a slave until the returned function is called. */
function disturb(cluster: ClusterProcesses, id: string, way: Way): () => void {
  if (way === 'healthy') return () => undefined;
  let isStill = true;
  cluster.pause(id);
  const turning = setInterval(() => {
    if (way === 'pause') return;
    isStill = !isStill;
    if (isStill) cluster.pause(id);
    else cluster.resume(id);
  }, HALF_MS);
  return () => {
    clearInterval(turning);
    cluster.resume(id);
  };
}

async function measureCopies(): Promise<ReadonlyMap<Way, readonly Round[]>> {
  const cluster = await ClusterProcesses.start({ slaves: 3, coordination: RAFT });
  const rounds = new Map<Way, Round[]>(WAYS.map((way) => [way, []]));
  try {
    const victim = 's3';
    const keys = await keysBeside(cluster, victim);
    await write(keys);
    for (let round = 0; round < Number(values.rounds); round += 1) {
      for (const way of WAYS) {
        const end = disturb(cluster, victim, way);
        const measured = await write(keys);
        end();
        rounds.get(way)?.push(measured);
        progress(`${way}: p99 ${measured.p99.toFixed(1)} ms`);
        await cluster.startAll();
      }
    }
    return rounds;
  } finally {
    await cluster.end();
  }
}

function replicasText(rounds: ReadonlyMap<Way, readonly Round[]>): string {
  const healthy = rounds.get('healthy') ?? [];
  const row = (way: Way): readonly string[] => {
    const all = rounds.get(way) ?? [];
    const ratios = all.map(({ p99 }, round) => p99 / (healthy[round]?.p99 ?? NaN));
    const { median, min, max } = spreadOf(ratios);
    return [
      way,
      spreadOf(all.map(({ p50 }) => p50)).median.toFixed(1),
      spreadOf(all.map(({ p99 }) => p99)).median.toFixed(1),
      `${median.toFixed(2)} (${min.toFixed(2)} to ${max.toFixed(2)})`,
    ];
  };
  return table([['one of three copies', 'p50 ms', 'p99 ms', 'p99, compared with healthy'], ...WAYS.map(row)]);
}

async function main(): Promise<void> {
  const facts = machineFacts();
  const felt = await measureAlone();
  const rounds = await measureCopies();
  const { median, min, max } = spreadOf(felt);
  const alone = `Without the coordination server, ${felt.length} owners were killed. The next write was taken after ${median.toFixed(0)} ms (${min.toFixed(0)} to ${max.toFixed(0)}).`;
  publish({
    name: 'majority',
    title: 'What a majority is worth',
    facts: { ...facts, clusters: '--replication raft, otherwise default options' },
    text: [alone, replicasText(rounds), AIMS].join('\n\n'),
    data: { felt, rounds: Object.fromEntries(rounds) },
  });
}

await main();
