/**
 * What the largest values cost three `piazza-server`, and their other clients.
 *
 *   npm run bench -- large-values [--mib 128] [--at follower] [--only set,get] [--clients 10]
 *
 * Each work is checked. Memory that the allocator has kept of one counts for the next, so use `--only` for exact figures.
 * For each it prints how far each server's memory rose, in multiples of the value, how long a bystander at
 * each server waited at most for a PING and for a write, and the events of the cluster. The status is 1 if there was any
 * but an order.
 */
import { randomBytes } from 'node:crypto';
import { parseArgs } from 'node:util';

import { Redis } from 'ioredis';

import { memoryOf } from '../support/processes/memory.ts';
import { type PiazzaServer, removeAll, startPiazzaServers } from '../support/processes/piazza-servers.ts';
import { pause } from '../support/processes/program.ts';
import { type Scene, WORKS } from './large-value-works.ts';
import { progress, table } from './report.ts';

const { values } = parseArgs({
  options: {
    mib: { type: 'string', default: '128' },
    at: { type: 'string', default: 'follower' },
    only: { type: 'string', default: Object.keys(WORKS).join(',') },
    clients: { type: 'string', default: '10' },
  },
});

const MiB = 1 << 20;
const BYTES = Number(values.mib) * MiB;

/** For the checkpoint that follows a write. */
const SETTLE_MS = 2_000;
const LOOK_MS = 5;

const clients: Redis[] = [];

function connect({ host, port }: PiazzaServer): Redis {
  const client = new Redis({ host, port, retryStrategy: () => undefined });
  clients.push(client);
  return client;
}

/** The longest time that it has taken, until the signal aborts. */
async function longestOf(ask: () => Promise<unknown>, signal: AbortSignal): Promise<number> {
  let longest = 0;
  while (!signal.aborted) {
    const began = performance.now();
    await ask();
    longest = Math.max(longest, performance.now() - began);
    await pause(LOOK_MS);
  }
  return Math.round(longest);
}

/** Without the pages of files, which the system takes back when it needs them. */
async function peakOf({ program }: PiazzaServer, signal: AbortSignal): Promise<number> {
  let peak = 0;
  for (; !signal.aborted; await pause(LOOK_MS)) peak = Math.max(peak, memoryOf(program.pid).own);
  return peak;
}

async function eventsAt(client: Redis): Promise<readonly string[]> {
  const events = JSON.parse(String(await client.call('PIAZZA', 'EVENTS'))) as { kind: string }[];
  return events.map(({ kind }) => kind);
}

async function measure(
  servers: readonly PiazzaServer[],
  idle: readonly number[],
  work: () => Promise<void>,
): Promise<readonly string[]> {
  const end = new AbortController();
  const [pingers, writers] = [servers.map(connect), servers.map(connect)];
  const watched = Promise.all([
    Promise.all(servers.map((server) => peakOf(server, end.signal))),
    Promise.all(pingers.map((client) => longestOf(() => client.ping(), end.signal))),
    Promise.all(writers.map((client) => longestOf(() => client.incr('bystander'), end.signal))),
  ]);
  const began = performance.now();
  const worked = work().then(async () => {
    const ms = Math.round(performance.now() - began);
    await pause(SETTLE_MS);
    return ms;
  });
  const [tookMs, [peaks, pings, writes]] = await Promise.all([worked.finally(() => end.abort()), watched]);
  const rises = peaks.map((peak, at) => ((peak - (idle[at] ?? 0)) / BYTES).toFixed(1));
  return [`${tookMs}`, ...[rises, pings, writes].map((figures) => figures.join(' '))];
}

async function run(all: readonly PiazzaServer[]): Promise<void> {
  const master = await all[0]?.namedMaster();
  const servers = all.toSorted(
    (a, b) => Number(master?.startsWith(`${b.host}:`)) - Number(master?.startsWith(`${a.host}:`)),
  );
  const [asked, other] = [servers[values.at === 'master' ? 0 : 1], servers[2]];
  if (asked === undefined || other === undefined) throw new Error('there are three servers');
  const client = connect(other);
  const scene: Scene = { value: randomBytes(BYTES), clients: Number(values.clients), asked, other };
  const idle = servers.map(({ program }) => memoryOf(program.pid).own);
  const rows = [['work', 'ms', 'memory (master first)', 'PING, ms', 'INCR, ms', 'events']];
  for (const name of values.only.split(',')) {
    const work = WORKS[name];
    if (work === undefined) throw new Error(`there is no work "${name}"`);
    const before = (await eventsAt(client)).length;
    const figures = await measure(servers, idle, () => work(scene));
    const events = (await eventsAt(client)).slice(before);
    if (events.some((kind) => kind !== 'ordered')) process.exitCode = 1;
    rows.push([name, ...figures, events.join(' ')]);
    progress(rows.at(-1)?.join(' | ') ?? '');
  }
  process.stdout.write(`${table(rows)}\n`);
}

const started = await startPiazzaServers(3);
try {
  await run(started);
} catch (error) {
  progress(started.map(({ program }) => program.tail).join('\n\n'));
  throw error;
} finally {
  for (const client of clients) client.disconnect();
  await removeAll(started);
}
