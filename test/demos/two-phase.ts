/**
 * Two-phase replication, to watch: five servers, three clients, a death, a return and a veto.
 *
 *   npm run demo -- two-phase [--down-at 45] [--down-for 20] [--quick]
 *
 *     s1 :1111   s2 :2222   s3 :3333   s4 :4444   s5 :5555        each holds every key, and takes every command
 *       ▲          ▲                     ▲
 *     client 1   client 2              client 3
 *
 * Every value that is read is checked. The program ends with status 1 if one is wrong.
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
import { passedMs, tell } from './tell.ts';

const { values } = parseArgs({
  options: {
    /** Seconds from the start of the servers until one is killed, and until it is started again. */
    'down-at': { type: 'string', default: '45' },
    'down-for': { type: 'string', default: '20' },
    /** Everything in a tenth of the time. */
    quick: { type: 'boolean', default: false },
  },
});

const PORTS = [1111, 2222, 3333, 4444, 5555];
const PACE = values.quick ? 0.1 : 1;
const DOWN_AT_MS = Number(values['down-at']) * 1_000 * PACE;
const DOWN_FOR_MS = Number(values['down-for']) * 1_000 * PACE;
const STEP_MS = 2_000 * PACE;
const AGAIN_MS = 300;

/** One that talks to a single server only. */
class Client {
  readonly #name: string;
  readonly #redis: Redis;

  constructor(number: number, port: number) {
    this.#name = `client ${number} at ${port}`;
    this.#redis = new Redis({ port, retryStrategy: () => 100 });
    // A server that is down is part of the story. What matters is told where it is asked.
    this.#redis.on('error', () => undefined);
  }

  /** While a server's death has not been noticed, its keys cannot be written. A SET may be repeated. */
  async set(key: string, value: string): Promise<void> {
    for (;;) {
      const reply = await this.#redis.set(key, value).catch(messageOf);
      tell(`${this.#name}: SET ${key} ${value}  ->  ${reply}`);
      if (reply === 'OK' || reply.startsWith('ABORTED')) return;
      await pause(AGAIN_MS);
    }
  }

  async get(key: string, expected: string): Promise<void> {
    const value = await this.#redis.get(key);
    tell(`${this.#name}: GET ${key}  ->  ${value}`);
    if (value !== expected) throw new Error(`${this.#name} should have read ${expected}`);
  }

  close(): void {
    this.#redis.disconnect();
  }
}

async function play(server: Program, port: number): Promise<void> {
  const [one, two, three] = [new Client(1, 1111), new Client(2, 2222), new Client(3, 4444)];
  const back = new Client(4, 3333);
  const admin = new Redis({ port });
  try {
    for (const number of [1, 2, 3, 4, 5]) await one.set(`k${number}`, `first-${number}`);
    await pause(STEP_MS);
    await one.set('k1', 'second');
    await two.get('k1', 'second');
    await three.get('k1', 'second');

    const quietMs = Math.max(0, DOWN_AT_MS - passedMs());
    tell(`all is well; in ${Math.round(quietMs / 1_000)} s the server at 3333 will be killed`);
    await pause(quietMs);
    const started = await server.line('started s3');
    process.kill(Number(/pid=(\d+)/.exec(started)?.[1]), 'SIGKILL');
    const from = server.lines.length;
    tell(`the server at 3333 is killed, and will be started again in ${DOWN_FOR_MS / 1_000} s`);
    await two.set('k2', 'while-3333-was-down');
    await one.get('k2', 'while-3333-was-down');

    await pause(DOWN_FOR_MS);
    await server.line('started s3', from);
    tell('the server at 3333 is back');
    await back.get('k2', 'while-3333-was-down');

    await pause(STEP_MS);
    await admin.call('PIAZZA', 'VETO', 's5', 'ON');
    tell('the server at 5555 vetoes all writes');
    await one.set('k3', 'never');
    await three.get('k3', 'first-3');
    await admin.call('PIAZZA', 'VETO', 's5', 'OFF');
    tell('the server at 5555 allows writes again');
    await one.set('k3', 'last');
    await back.get('k3', 'last');
  } finally {
    for (const client of [one, two, three, back]) client.close();
    admin.disconnect();
  }
}

async function main(): Promise<void> {
  const dir = mkdtempSync(join(tmpdir(), 'piazza-demo-'));
  const port = await freePort();
  tell(`five servers start, at ${PORTS.join(', ')}`);
  const server = new Program('coordination-server', [
    '--replication',
    'two-phase',
    '--port',
    String(port),
    '--dir',
    join(dir, 'coordination'),
    '--peer-port',
    '0',
    '--http-port',
    '0',
    '--with-slaves',
    String(PORTS.length),
    '--slave-ports',
    PORTS.join(','),
    '--restart-after',
    String(DOWN_FOR_MS),
    '--partitions',
    '64',
  ]);
  try {
    await server.line('ready');
    const isHealthy = (line: string): boolean => line.includes('the cluster is healthy');
    while (!server.errors.some(isHealthy) && !server.isOver) await pause(50);
    if (server.isOver) throw new Error(server.tail);
    tell('all five are up, and each of them holds every key');
    await play(server, port);
  } finally {
    server.signal('SIGTERM');
    await server.ended;
    rmSync(dir, { recursive: true, force: true });
  }
  tell('the end');
}

await main();
