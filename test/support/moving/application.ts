/**
 * An application with BullMQ, sessions with sliding times, counters and transfers, which knows what must become of
 * each. Its keys have no tags.
 *
 * It reaches its server through an address that can be switched, as a name in DNS can. When a fence refuses a write, ioredis connects
 * anew and sends it again.
 */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';

import { Queue, Worker } from 'bullmq';
import { expect } from 'chai';
import { Redis, type RedisOptions } from 'ioredis';

import type { Address } from '../../../src/common/address.ts';
import { HOST } from '../processes/cluster-processes.ts';
import { pause, until } from '../processes/program.ts';

const [SESSIONS, COUNTERS] = [20, 10];
/** In a ring, these accounts are in different partitions. */
const ACCOUNTS = ['a', 'b'];
const TRANSFER = "redis.call('DECR', KEYS[1]) return redis.call('INCR', KEYS[2])";
const SEND_AGAIN = 2;
const RECONNECT_MS = 100;

export interface Pace {
  /** Between two rounds of each kind of work. */
  readonly tickMs: number;
  /** How long a session lives unless it is prolonged. */
  readonly sessionMs: number;
}

export class Application {
  readonly #pace: Pace;
  #server: Address;
  readonly #sockets = new Set<Socket>();
  /** ioredis ends its side at the first refusal. Another slave may have done the next write, and that reply must still arrive. */
  readonly #address = createServer({ allowHalfOpen: true }, (socket) => this.#forward(socket));
  readonly #closers: (() => unknown)[] = [];
  readonly #errors: string[] = [];
  /** How often each job that was added was done. */
  readonly #jobs = new Map<number, number>();
  #rounds = 0;
  #transfers = 0;
  #isStopped = false;
  #running: Promise<unknown> = Promise.resolve();
  #ends: { readonly redis: Redis; readonly queue: Queue } | undefined;

  constructor(server: Address, pace: Pace) {
    this.#server = server;
    this.#pace = pace;
  }

  get figures(): string {
    return `${this.#jobs.size} jobs, ${this.#rounds * COUNTERS} increments, ${this.#transfers} transfers`;
  }

  async start(): Promise<void> {
    await once(this.#address.listen(0, HOST), 'listening');
    const connection: RedisOptions = {
      host: HOST,
      port: (this.#address.address() as AddressInfo).port, // It listens at a TCP port.
      maxRetriesPerRequest: null,
      retryStrategy: () => RECONNECT_MS,
      reconnectOnError: ({ message }) => /NOREPLICAS|READONLY/.test(message) && SEND_AGAIN,
    };
    const note = ({ message }: Error): void => void this.#errors.push(message);
    const work = ({ data }: { data: number }) =>
      Promise.resolve(this.#jobs.set(data, (this.#jobs.get(data) ?? 0) + 1).size);
    const redis = new Redis(connection).on('error', note);
    // ioredis listens to its socket once more for each command that is refused.
    redis.on('connect', () => redis.stream.setMaxListeners(0));
    const queue = new Queue('mail', { connection }).on('error', note);
    const worker = new Worker('mail', work, { connection, concurrency: 5 }).on('error', note);
    this.#ends = { redis, queue };
    this.#closers.push(
      () => worker.close(true),
      () => queue.disconnect(),
      () => redis.disconnect(),
    );
    for (let session = 0; session < SESSIONS; session += 1)
      await redis.set(`session:${session}`, `user ${session}`, 'PX', this.#pace.sessionMs);
    const loops = [
      () => this.#addJob(queue),
      () => this.#count(redis),
      () => this.#prolong(redis),
      () => this.#transfer(redis),
    ];
    this.#running = Promise.all(loops.map((round) => this.#repeat(round).catch(note)));
  }

  /** Resolves when each kind of work has done as many more rounds as fit into this time at its pace. */
  goOn(ms: number): Promise<void> {
    const counts = (): readonly number[] => [this.#jobs.size, this.#rounds, this.#transfers];
    const wanted = counts().map((count) => count + ms / this.#pace.tickMs);
    return until('working', () => counts().every((count, at) => count >= (wanted[at] ?? 0)), {
      now: () => this.#errors.join('\n'),
    });
  }

  /** The old server must be fenced: what has no reply yet is sent again. */
  switchTo(server: Address): void {
    this.#server = server;
    for (const socket of this.#sockets) socket.end();
  }

  /** Stops the work, and throws unless each job was done once, each counter is exact, and no session was lost. */
  async expectAllWell(): Promise<void> {
    const { redis, queue } = this.#ends ?? expect.fail('it was not started');
    this.#isStopped = true;
    await this.#running;
    await this.#prolong(redis);
    await until('all jobs completed', async () => (await queue.getCompletedCount()) === this.#jobs.size, {
      now: () => this.#errors.join('\n'),
    });
    expect(this.#errors).to.deep.equal([]);
    expect([...this.#jobs].filter(([, times]) => times !== 1)).to.deep.equal([]);
    for (let counter = 0; counter < COUNTERS; counter += 1)
      expect(await redis.get(`counter:${counter}`)).to.equal(`${this.#rounds}`);
    expect((await redis.mget(ACCOUNTS)).map(Number)).to.deep.equal([-this.#transfers, this.#transfers]);
  }

  async end(): Promise<void> {
    this.#isStopped = true;
    await Promise.race([Promise.allSettled(this.#closers.map(async (close) => close())), pause(1_000)]);
    this.#address.close();
    for (const socket of this.#sockets) socket.destroy();
  }

  async #repeat(round: () => Promise<unknown>): Promise<void> {
    while (!this.#isStopped) await Promise.all([round(), pause(this.#pace.tickMs)]);
  }

  #addJob(queue: Queue): Promise<unknown> {
    const job = this.#jobs.size;
    this.#jobs.set(job, 0);
    return queue.add('mail', job);
  }

  async #count(redis: Redis): Promise<void> {
    await Promise.all(Array.from({ length: COUNTERS }, (_, counter) => redis.incr(`counter:${counter}`)));
    this.#rounds += 1;
  }

  async #transfer(redis: Redis): Promise<void> {
    await redis.eval(TRANSFER, ACCOUNTS.length, ...ACCOUNTS);
    this.#transfers += 1;
  }

  async #prolong(redis: Redis): Promise<void> {
    const sessions = Array.from({ length: SESSIONS }, (_, session) => session);
    const users = await Promise.all(
      sessions.map((one) => redis.getex(`session:${one}`, 'PX', this.#pace.sessionMs)),
    );
    expect(users, 'the sessions').to.deep.equal(sessions.map((session) => `user ${session}`));
  }

  #forward(client: Socket): void {
    const server = connect(this.#server);
    this.#sockets.add(server);
    for (const [from, to] of [
      [client, server],
      [server, client],
    ] as const)
      from
        .setNoDelay()
        .on('error', () => to.destroy())
        .pipe(to);
    server.on('close', () => this.#sockets.delete(server));
  }
}
