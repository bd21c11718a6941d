/** Clients that block and watch at each machine of a cluster. */
import { expect } from 'chai';
import { Redis } from 'ioredis';

import { pause, until } from '../processes/program.ts';

/** Each machine has a producer, two workers, and a client that counts with WATCH. No command is sent twice. */
export class WaitingClients {
  readonly #pushed: string[] = [];
  readonly #taken: string[] = [];
  /** How many increments are acknowledged, and how many have an unknown outcome. */
  readonly #increments = { done: 0, unknown: 0 };
  #isWriting = true;
  readonly #addresses: readonly string[];
  readonly #clients: Redis[] = [];
  readonly #writers: Promise<void>[] = [];
  #isOver = false;
  #sent = 0;

  constructor(addresses: readonly string[]) {
    this.#addresses = addresses;
    for (const address of addresses) {
      for (const timeout of [0, 0.2])
        void this.#repeat(
          address,
          () => !this.#isOver,
          (redis) => this.#take(redis, timeout),
        );
      for (const write of [(redis: Redis) => this.#push(redis), (redis: Redis) => this.#count(redis)])
        this.#writers.push(this.#repeat(address, () => this.#isWriting, write));
    }
  }

  async goOn(): Promise<void> {
    const [taken, done] = [this.#taken.length, this.#increments.done];
    await until('going on', () => this.#taken.length > taken + 20 && this.#increments.done > done + 5);
  }

  /** Ends the writing. */
  async expectNothingLost(): Promise<void> {
    this.#isWriting = false;
    await Promise.all(this.#writers);
    const missing = (): readonly string[] => this.#pushed.filter((job) => !this.#taken.includes(job));
    await until('all taken', () => missing().length === 0, { now: () => missing().join() });
    expect(new Set(this.#taken).size).to.equal(this.#taken.length);
    const { done, unknown } = this.#increments;
    expect(Number(await this.#connect(this.#addresses[0]).get('count'))).to.be.within(done, done + unknown);
  }

  /** A client that blocks is served before the next command of one at another machine. */
  async expectServedInOrder(): Promise<void> {
    const [waiter, other] = this.#addresses.slice(0, 2).map((address) => this.#connect(address));
    const id = await waiter.client('ID');
    const served = waiter.blpop('signal', 0);
    await until('blocked', async () => / flags=b/.test(String(await other.client('LIST', 'ID', id))));
    await pause(200);
    await other.pipeline().lpush('signal', '1').del('signal').exec();
    expect(await served).to.deep.equal(['signal', '1']);
  }

  end(): void {
    this.#isWriting = false;
    this.#isOver = true;
    for (const redis of this.#clients) redis.disconnect();
  }

  #connect(address: string): Redis {
    const redis = new Redis(`redis://${address}`, { maxRetriesPerRequest: 0, retryStrategy: () => 50 });
    // A machine that restarts refuses connections. Each command that meets it fails, too.
    redis.on('error', () => undefined);
    this.#clients.push(redis);
    return redis;
  }

  async #repeat(
    address: string,
    goesOn: () => boolean,
    step: (redis: Redis) => Promise<void>,
  ): Promise<void> {
    const redis = this.#connect(address);
    while (goesOn()) await step(redis).catch(() => pause(50));
  }

  async #take(redis: Redis, timeout: number): Promise<void> {
    const found = await redis.blpop('jobs', timeout);
    if (found !== null) this.#taken.push(found[1]);
  }

  async #push(redis: Redis): Promise<void> {
    const job = `job ${(this.#sent += 1)}`;
    await redis.rpush('jobs', job);
    this.#pushed.push(job);
    await pause(10);
  }

  async #count(redis: Redis): Promise<void> {
    await redis.watch('count');
    const { stream } = redis;
    const count = Number(await redis.get('count'));
    // A new connection watches nothing.
    if (redis.stream !== stream || redis.status !== 'ready') return;
    this.#increments.unknown += 1;
    const replies = await redis
      .multi()
      .set('count', count + 1)
      .exec();
    this.#increments.unknown -= 1;
    this.#increments.done += Number(replies !== null);
    await pause(10);
  }
}
