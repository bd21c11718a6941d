/**
 * One `piazza-server` whose data is not in memory, on a disk that takes a millisecond for a read (`slow-disk.ts`).
 *
 *   npm run bench -- large [--keys 20000000] [--bytes 250] [--seconds 3]
 *
 * Before each row the store's file is taken out of the page cache. Cold clients read random keys, and one more reads the same key
 * again and again. In a small store they soon meet pages that were read before: then take fewer seconds. Last, the server is killed
 * under writes, and started again.
 */
import { statSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';

import { Redis } from 'ioredis';

import { bytesText } from '../../src/common/text/amounts.ts';
import { evictFromPageCache, evictFromProcess } from '../support/processes/page-cache.ts';
import { type PiazzaServer, piazzaServers, untilHealthy } from '../support/processes/piazza-servers.ts';
import { pause } from '../support/processes/program.ts';
import { progress, table } from './report.ts';
import { mountSlowDisk } from './slow-disk.ts';

const { values } = parseArgs({
  options: {
    keys: { type: 'string', default: '20000000' },
    bytes: { type: 'string', default: '250' },
    seconds: { type: 'string', default: '3' },
  },
});

const KEYS = Number(values.keys);
const VALUE = 'v'.repeat(Number(values.bytes));
const BATCH_KEYS = 2_000;

/** Until the last checkpoint. */
const SETTLE_MS = 15_000;

const ROWS = [
  { clients: 1, keys: 1 },
  { clients: 50, keys: 1 },
  { clients: 1, keys: 1_000 },
];

const nameAt = (index: number): string => `key:${index}`;

const fileOf = ({ dir }: PiazzaServer): string => join(dir, 'piazza-server/slave/data.mdb');

const connect = ({ host, port }: PiazzaServer): Redis =>
  new Redis({ host, port, retryStrategy: () => undefined });

async function fill(client: Redis): Promise<void> {
  for (let first = 0; first < KEYS; first += BATCH_KEYS) {
    const names = Array.from({ length: Math.min(BATCH_KEYS, KEYS - first) }, (_, at) => nameAt(first + at));
    await client.mset(names.flatMap((name) => [name, VALUE]));
    if (first % 1_000_000 === 0) progress(`${first} keys`);
  }
  await pause(SETTLE_MS);
}

/** Returns how many keys it has read. */
async function readCold(client: Redis, keys: number, until: number): Promise<number> {
  let count = 0;
  for (; performance.now() < until; count += keys) {
    const names = Array.from({ length: keys }, () => nameAt(Math.floor(Math.random() * KEYS)));
    if ((await client.mget(names)).some((value) => value !== VALUE)) throw new Error('a wrong value');
  }
  return count;
}

/** Returns the times in rising order. */
async function readHot(client: Redis, until: number): Promise<readonly number[]> {
  const times: number[] = [];
  for (; performance.now() < until; await pause(1)) {
    const began = performance.now();
    await client.get(nameAt(0));
    times.push(performance.now() - began);
  }
  return times.sort((a, b) => a - b);
}

async function measure(server: PiazzaServer, row: (typeof ROWS)[number]): Promise<readonly string[]> {
  const [hot, cold] = [connect(server), Array.from({ length: row.clients }, () => connect(server))];
  await Promise.all([hot, ...cold].map((client) => client.get(nameAt(0))));
  evictFromProcess(server.program.pid, fileOf(server));
  const began = performance.now();
  const until = began + 1_000 * Number(values.seconds);
  const [times, counts] = await Promise.all([
    readHot(hot, until),
    Promise.all(cold.map((client) => readCold(client, row.keys, until))),
  ]);
  const rate = (1_000 * counts.reduce((sum, count) => sum + count, 0)) / (performance.now() - began);
  for (const client of [hot, ...cold]) client.disconnect();
  const shares = [0.5, 0.99, 1].map((share) => times[Math.ceil(share * times.length) - 1]?.toFixed(1) ?? '');
  return [`${row.clients}`, `${row.keys}`, rate.toFixed(0), ...shares];
}

/** Returns the seconds until it has answered for a key. */
async function restart(server: PiazzaServer): Promise<number> {
  const writer = connect(server).on('error', () => undefined);
  for (const until = performance.now() + 1_000 * Number(values.seconds); performance.now() < until;)
    await writer.set(nameAt(Math.floor(Math.random() * KEYS)), VALUE);
  writer.disconnect();
  await server.kill();
  evictFromPageCache(fileOf(server));
  const began = performance.now();
  await server.start();
  const client = connect(server);
  if ((await client.get(nameAt(KEYS - 1))) !== VALUE) throw new Error('a wrong value');
  client.disconnect();
  return (performance.now() - began) / 1_000;
}

const [server] = piazzaServers(1);
if (server === undefined) throw new Error('there is a server');
const disk = await mountSlowDisk(server.dir, 2 ** 32 + 4 * KEYS * (VALUE.length + 64));
try {
  await server.start();
  await untilHealthy([server]);
  const client = connect(server);
  await fill(client).finally(() => client.disconnect());
  disk.slowDown();
  const rows = [
    ['cold clients', 'keys in each MGET', 'cold keys a second', 'hot GET, p50 ms', 'p99', 'most'],
  ];
  for (const row of ROWS) rows.push([...(await measure(server, row))]);
  process.stdout.write(`${table(rows)}\n`);
  const seconds = await restart(server);
  process.stdout.write(
    `a start on ${bytesText(statSync(fileOf(server)).size)} serves after ${seconds.toFixed(1)} s\n`,
  );
} finally {
  await server.kill();
  await disk.remove();
  await server.remove();
}
