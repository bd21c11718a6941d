/**
 * A queue through failovers: workers do numbered jobs while slaves and coordination servers are killed and started again.
 *
 *   npm run demo -- queue [--replication chain] [--kills 10] [--workers 20]
 *
 *     producer ── LPUSH 17 ──► jobs ── BLMOVE ──► worker:3 ── the work is done ──► LREM 17
 *                                                    └── the worker dies: who takes its place begins with this job
 *
 * So a job is in a list until it is done, as Redis recommends for queues. A worker whose connection breaks does not know whether it
 * was given a job. It looks into its list, which tells.
 *
 * At the end, a job that nobody has done is lost, and one that was finished twice was given out twice: both end the program with
 * status 1, as does any error. Some workers die here, always in the middle of their work, and that is not counted as done. (If one
 * died between the work and LREM, the next would do the work again. No queue can prevent that.)
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { parseArgs } from 'node:util';

import { Redis } from 'ioredis';

import { PiazzaClient } from '../../src/client/index.ts';
import { freePort } from '../support/processes/free-port.ts';
import { Program, until } from '../support/processes/program.ts';
import { tell } from './tell.ts';

const { values } = parseArgs({
  options: {
    replication: { type: 'string', default: 'successor' },
    kills: { type: 'string', default: '10' },
    workers: { type: 'string', default: '20' },
  },
});

const HOST = '127.0.0.1';
const SERVERS = ['c1', 'c2'];
const SLAVES = ['s1', 's2', 's3'];
const VICTIMS = ['s1', 'c1', 's2', 'c2', 's3'];

/** How long all is well before somebody is killed, and how long that one is away. */
const QUIET_MS = 500;
const AWAY_MS = 1_000;

const PRODUCERS = 5;

/** One in so many jobs is the last that its worker begins. */
const DEADLY = 100;

/** The braces keep all lists in one partition, so that a job can be moved from one to the other. */
const JOBS = '{queue}:jobs';

/** Two coordination servers and three slaves. */
class Cluster {
  /** Of the coordination servers, for clients. */
  readonly ports: readonly number[];
  readonly #dir = mkdtempSync(join(tmpdir(), 'piazza-demo-'));
  readonly #peerPorts: readonly number[];
  readonly #programs = new Map<string, Program>();

  constructor(ports: readonly number[], peerPorts: readonly number[]) {
    this.ports = ports;
    this.#peerPorts = peerPorts;
  }

  start(name: string): void {
    const all = this.#peerPorts.flatMap((port) => ['--coordination', `${HOST}:${port}`]);
    const place = SERVERS.indexOf(name);
    const own = [
      '--port',
      `${this.ports[place]}`,
      '--peer-port',
      `${this.#peerPorts[place]}`,
      '--http-port',
      '0',
      // All lists are in one of them. The others only take time to move when somebody comes back.
      '--replication',
      values.replication,
      '--partitions',
      '16',
    ];
    const program = place < 0 ? 'slave-server' : 'coordination-server';
    const args = ['--dir', join(this.#dir, name), ...all, ...(place < 0 ? ['--id', name] : own)];
    this.#programs.set(name, new Program(program, args));
  }

  async kill(name: string): Promise<void> {
    await this.#programs.get(name)?.kill();
  }

  get story(): string {
    return [...this.#programs.values()].map(({ tail }) => tail).join('\n');
  }

  async end(): Promise<void> {
    await Promise.all([...this.#programs.values()].map((program) => program.kill()));
    rmSync(this.#dir, { recursive: true, force: true });
  }
}

/** How often each job was done. */
const done = new Map<string, number>();
let deaths = 0;

/** Works until there is nothing more to do. */
class Worker {
  isStopped = false;
  readonly #list: string;
  readonly #connect: () => Redis;
  #redis: Redis;

  constructor(number: number, connect: () => Redis) {
    this.#list = `{queue}:worker:${number}`;
    this.#connect = connect;
    this.#redis = connect();
  }

  async run(): Promise<void> {
    for (;;) {
      const job = (await this.#redis.lindex(this.#list, -1)) ?? (await this.#next());
      if (job !== null) await this.#work(job);
      else if (this.isStopped) break;
    }
    this.#redis.disconnect();
  }

  #next(): Promise<string | null> {
    return this.#redis.blmove(JOBS, this.#list, 'RIGHT', 'LEFT', 1);
  }

  async #work(job: string): Promise<void> {
    await pause(Math.random() * 10);
    if (Math.random() < 1 / DEADLY) return this.#die();
    done.set(job, (done.get(job) ?? 0) + 1);
    await this.#redis.lrem(this.#list, 1, job);
  }

  /** Another worker takes its place. It knows the list, and nothing else. */
  #die(): void {
    deaths += 1;
    this.#redis.disconnect();
    this.#redis = this.#connect();
  }
}

let pushed = 0;

/** Piazza's library numbers what it writes, so a push counts once, though it is sent again when a server dies. */
async function produce(client: PiazzaClient, isOver: () => boolean): Promise<void> {
  while (!isOver()) {
    pushed += 1;
    const waiting = await client.command(['LPUSH', JOBS, `${pushed}`]);
    // The more jobs wait, the longer until the next one.
    await pause(Number(waiting));
  }
}

async function reachHealth(cluster: Cluster, client: PiazzaClient): Promise<void> {
  const isWell = async (): Promise<boolean> => {
    const { state, slaves, journal } = await client.status();
    const areAlive = slaves.filter((slave) => slave.state === 'alive').length === SLAVES.length;
    return state === 'healthy' && areAlive && journal?.keepers.length === SERVERS.length + SLAVES.length;
  };
  await until('healthy', isWell, { now: () => cluster.story });
}

async function killInTurn(cluster: Cluster, client: PiazzaClient): Promise<void> {
  for (let kills = 0; kills < Number(values.kills); kills += 1) {
    const victim = VICTIMS[kills % VICTIMS.length] ?? 's1';
    await pause(QUIET_MS);
    await cluster.kill(victim);
    tell(`${victim} is killed; ${done.size} of ${pushed} jobs are done`);
    await pause(AWAY_MS);
    cluster.start(victim);
    await reachHealth(cluster, client);
  }
  await pause(QUIET_MS);
}

/** Returns whether all is as it should be. */
function judge(): boolean {
  const lost = Array.from({ length: pushed }, (_, place) => `${place + 1}`).filter((job) => !done.has(job));
  const repeated = [...done].filter(([, times]) => times > 1);
  for (const job of lost) tell(`job ${job} is lost`);
  for (const [job, times] of repeated) tell(`job ${job} was done ${times} times`);
  const isRight = lost.length + repeated.length === 0;
  const outcome = isRight
    ? 'each was done once'
    : `${lost.length} are lost, ${repeated.length} were repeated`;
  tell(
    `${pushed} jobs: ${outcome}; ${deaths} workers died at work, and others took their jobs from their lists`,
  );
  return isRight;
}

async function main(): Promise<void> {
  const ports = [await freePort(), await freePort()];
  const cluster = new Cluster(ports, [await freePort(), await freePort()]);
  const addresses = ports.map((port) => `${HOST}:${port}`);
  const client = await PiazzaClient.connect({ addresses, timeoutMs: 20_000, lazy: true });
  const sentinels = ports.map((port) => ({ host: HOST, port }));
  // A connection that breaks is part of the story. ioredis makes another one, and sends again what was not answered.
  const connect = (): Redis =>
    new Redis({ sentinels, name: 'mymaster', maxRetriesPerRequest: null }).on('error', () => undefined);
  try {
    for (const name of [...SERVERS, ...SLAVES]) cluster.start(name);
    await reachHealth(cluster, client);
    tell(`two coordination servers, three slaves (${values.replication}), ${values.workers} workers`);
    const workers = Array.from({ length: Number(values.workers) }, (_, place) => new Worker(place, connect));
    let isOver = false;
    const producing = Promise.all(Array.from({ length: PRODUCERS }, () => produce(client, () => isOver)));
    const working = Promise.all(workers.map((worker) => worker.run()));
    // Whatever fails first is told.
    await Promise.race([killInTurn(cluster, client), Promise.all([producing, working])]);
    isOver = true;
    await producing;
    for (const worker of workers) worker.isStopped = true;
    await working;
    if (!judge()) process.exitCode = 1;
  } catch (error) {
    tell(cluster.story);
    throw error;
  } finally {
    await client.close();
    await cluster.end();
  }
}

await main();
