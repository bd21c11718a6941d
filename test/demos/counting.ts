/**
 * Counting through failovers: sixty clients count while slaves are killed, one after the other.
 *
 *   npm run demo -- counting [--replication chain] [--kills 3] [--clients 60]
 *
 *     client 17   INCR counter:17 ─► 841 ─► 842 ──── the owner is killed ────► 843 ─► 844 …
 *
 * Each client has one `INCR` on its way at any time. The reply must always be the next number: an error, a number that
 * is left out or one that comes twice ends the program with status 1.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { parseArgs } from 'node:util';

import { Redis } from 'ioredis';

import { messageOf } from '../../src/common/util/thrown.ts';
import { freePort } from '../support/processes/free-port.ts';
import { Program } from '../support/processes/program.ts';
import { tell } from './tell.ts';

const { values } = parseArgs({
  options: {
    replication: { type: 'string', default: 'successor' },
    kills: { type: 'string', default: '3' },
    clients: { type: 'string', default: '60' },
  },
});

/** How long the clients count undisturbed before a slave is killed. */
const QUIET_MS = 500;

/** Counts until it is stopped, or something is wrong. */
class Counter {
  count = 0;
  /** The longest that it had to wait for a reply. */
  longestMs = 0;
  wrong: string | undefined;
  isStopped = false;
  readonly #name: string;
  readonly #redis: Redis;

  constructor(number: number, port: number) {
    this.#name = `counter:${number}`;
    this.#redis = new Redis({ port, maxRetriesPerRequest: 0, retryStrategy: () => undefined });
    this.#redis.on('error', () => undefined);
  }

  async run(): Promise<void> {
    while (!this.isStopped && this.wrong === undefined) {
      const askedAt = performance.now();
      const reply = await this.#redis.incr(this.#name).catch(messageOf);
      this.longestMs = Math.max(this.longestMs, performance.now() - askedAt);
      if (reply === this.count + 1) this.count = reply;
      else this.wrong = `${this.#name}: after ${this.count} came ${reply}`;
    }
    this.#redis.disconnect();
  }
}

async function kill(server: Program, slave: string): Promise<void> {
  const started = server.lines.findLast((line) => line.startsWith(`started ${slave} `));
  const from = server.errors.length;
  process.kill(Number(/pid=(\d+)/.exec(started ?? '')?.[1]), 'SIGKILL');
  tell(`${slave} is killed`);
  const isBack = (line: string): boolean => line.includes('the cluster is healthy');
  while (!server.errors.slice(from).some(isBack)) {
    if (server.isOver) throw new Error(server.tail);
    await pause(20);
  }
}

async function count(server: Program, port: number): Promise<readonly Counter[]> {
  const counters = Array.from({ length: Number(values.clients) }, (_, index) => new Counter(index, port));
  const runs = counters.map((counter) => counter.run());
  for (let kills = 0; kills < Number(values.kills); kills += 1) {
    await pause(QUIET_MS);
    await kill(server, `s${(kills % 3) + 1}`);
  }
  await pause(QUIET_MS);
  for (const counter of counters) counter.isStopped = true;
  await Promise.all(runs);
  return counters;
}

async function main(): Promise<void> {
  const dir = mkdtempSync(join(tmpdir(), 'piazza-demo-'));
  const port = await freePort();
  const server = new Program('coordination-server', [
    '--replication',
    values.replication,
    '--port',
    String(port),
    '--dir',
    join(dir, 'coordination'),
    '--peer-port',
    '0',
    '--http-port',
    '0',
    '--with-slaves',
    '3',
  ]);
  try {
    while (!server.errors.some((line) => line.includes('the cluster is healthy'))) {
      if (server.isOver) throw new Error(server.tail);
      await pause(20);
    }
    tell(`three slaves replicate by ${values.replication}; ${values.clients} clients begin to count`);
    const counters = await count(server, port);
    const wrong = counters.flatMap((counter) => counter.wrong ?? []);
    for (const text of wrong) tell(text);
    const total = counters.reduce((sum, counter) => sum + counter.count, 0);
    const longestMs = Math.max(...counters.map((counter) => counter.longestMs));
    const outcome =
      wrong.length === 0 ? 'each the next number' : `${wrong.length} clients heard something else`;
    tell(`${total} answers, ${outcome}; the longest took ${Math.round(longestMs)} ms`);
    if (wrong.length > 0) process.exitCode = 1;
  } finally {
    server.signal('SIGTERM');
    await server.ended;
    rmSync(dir, { recursive: true, force: true });
  }
}

await main();
