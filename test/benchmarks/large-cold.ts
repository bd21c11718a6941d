/**
 * The part of `large.ts` with one server whose data is not in memory.
 *
 * Before each row the store's file is taken out of the page cache. In a small store, cold clients soon meet pages that were read
 * before: then take fewer seconds.
 */
import { spawn } from 'node:child_process';
import { statSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';

import type { Redis } from 'ioredis';

import { bytesText } from '../../src/common/text/amounts.ts';
import { evictFromPageCache, evictFromProcess } from '../support/processes/page-cache.ts';
import { type PiazzaServer, piazzaServers, untilHealthy } from '../support/processes/piazza-servers.ts';
import { pause } from '../support/processes/program.ts';
import { connect, type LargeStore, lastWordsOf } from './large-store.ts';
import { table } from './report.ts';
import { mountSlowDisk } from './slow-disk.ts';

const HASH_FIELDS = 500_000;

interface Row {
  readonly name: string;
  readonly clients: number;
  /** Resolves with how many keys or fields it has read. */
  read(client: Redis, store: LargeStore): Promise<number>;
}

const gets =
  (keys: number): Row['read'] =>
  async (client, store) => {
    const found = await client.mget(Array.from({ length: keys }, () => store.anyName()));
    if (found.some((value) => value !== store.value)) throw new Error('a wrong value');
    return keys;
  };

const hget: Row['read'] = async (client, store) => {
  if ((await client.hget('hash', `${Math.floor(Math.random() * HASH_FIELDS)}`)) !== store.value)
    throw new Error('a wrong value');
  return 1;
};

function scans(): Row['read'] {
  let cursor = '0';
  return async (client) => {
    const [next, keys] = await client.scan(cursor, 'COUNT', 500);
    cursor = next;
    return keys.length;
  };
}

const counts: Row['read'] = async (client, store) => {
  for (let left = 30; left > 0; left -= 1)
    await client.mset(Array.from({ length: 100 }, () => [store.anyName(), store.value]).flat());
  if ((await client.dbsize()) !== store.keys + 1) throw new Error('a wrong count');
  return 3_000;
};

const ROWS: readonly Row[] = [
  { name: 'GET', clients: 1, read: gets(1) },
  { name: 'GET', clients: 50, read: gets(1) },
  { name: 'MGET of 1,000', clients: 1, read: gets(1_000) },
  { name: 'HGET in one large hash', clients: 50, read: hget },
  { name: 'SCAN of 500', clients: 1, read: scans() },
  { name: 'DBSIZE behind 3,000 writes', clients: 1, read: counts },
];

const fileOf = ({ dir }: PiazzaServer): string => join(dir, 'piazza-server/slave/data.mdb');

/** Resolves with the function that ends it, and gives its times in rising order. */
async function startHotReader({ host, port }: PiazzaServer, key: string): Promise<() => Promise<number[]>> {
  const program = fileURLToPath(new URL('hot-reader.ts', import.meta.url));
  const child = spawn(process.execPath, ['--import', 'tsx', program, host, `${port}`, key], {
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]();
  await lines.next();
  return async () => {
    child.stdin.end();
    return JSON.parse(String((await lines.next()).value)) as number[];
  };
}

async function measure(
  server: PiazzaServer,
  store: LargeStore,
  row: Row,
  seconds: number,
): Promise<string[]> {
  const clients = Array.from({ length: row.clients }, () => connect(server));
  await Promise.all(clients.map((client) => client.ping()));
  evictFromProcess(server.program.pid, fileOf(server));
  const endHot = await startHotReader(server, store.nameAt(0));
  const began = performance.now();
  let count = 0;
  const read = async (client: Redis): Promise<void> => {
    while (performance.now() < began + 1_000 * seconds)
      await row.read(client, store).then((more) => (count += more));
    client.disconnect();
  };
  await Promise.all(clients.map(read));
  const rate = (1_000 * count) / (performance.now() - began);
  const times = await endHot();
  const shares = [0.5, 0.99, 1].map((share) => times[Math.ceil(share * times.length) - 1].toFixed(1));
  return [row.name, `${row.clients}`, rate.toFixed(0), ...shares];
}

/** It is killed under writes. Returns the seconds until it has answered for a key. */
async function restart(server: PiazzaServer, store: LargeStore): Promise<number> {
  const writer = connect(server);
  await store.writeDuring(writer, 500, pause(5_000));
  writer.disconnect();
  await server.kill();
  evictFromPageCache(fileOf(server));
  const began = performance.now();
  await server.start();
  const client = connect(server);
  if ((await client.get(store.nameAt(store.keys - 1))) !== store.value) throw new Error('a wrong value');
  client.disconnect();
  return (performance.now() - began) / 1_000;
}

async function fill(server: PiazzaServer, store: LargeStore): Promise<void> {
  const client = connect(server);
  for (let first = 0; first < HASH_FIELDS; first += 1_000)
    await client.hset(
      'hash',
      ...Array.from({ length: 1_000 }, (_, at) => [`${first + at}`, store.value]).flat(),
    );
  await store.fill(client);
  client.disconnect();
}

export async function measureCold(
  store: LargeStore,
  seconds: number,
  say: (text: string) => void,
): Promise<void> {
  const [server] = piazzaServers(1);
  const disk = await mountSlowDisk(server.dir, 2 ** 32 + 4 * store.keys * (store.value.length + 64));
  try {
    await server.start();
    await untilHealthy([server]);
    await fill(server, store);
    disk.slowDown();
    const rows = [['cold clients read by', 'clients', 'keys a second', 'hot GET, p50 ms', 'p99', 'most']];
    for (const row of ROWS) rows.push(await measure(server, store, row, seconds));
    say(table(rows));
    const tookSeconds = await restart(server, store);
    say(`a start on ${bytesText(statSync(fileOf(server)).size)} serves after ${tookSeconds.toFixed(1)} s`);
  } catch (error) {
    say(await lastWordsOf([server]));
    throw error;
  } finally {
    await server.kill();
    await disk.remove();
    await server.remove();
  }
}
