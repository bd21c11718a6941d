/** Three machines of an earlier release are upgraded while clients at each of them block and watch. */
import { expect } from 'chai';
import { Redis } from 'ioredis';

import {
  buildOf,
  describeWithRelease,
  PRESENT_BUILD,
  RELEASE_0_2,
  useBuild,
} from '../../support/processes/earlier-builds.ts';
import {
  type PiazzaServer,
  removeAll,
  startPiazzaServers,
  untilHealthy,
} from '../../support/processes/piazza-servers.ts';
import { pause, until } from '../../support/processes/program.ts';

/** Each machine has a producer, two workers, and a client that counts with WATCH. No command is sent twice. */
class Application {
  readonly pushed: string[] = [];
  readonly taken: string[] = [];
  /** How many increments are acknowledged, and how many have an unknown outcome. */
  readonly increments = { done: 0, unknown: 0 };
  isWriting = true;
  readonly #clients: Redis[] = [];
  readonly #writers: Promise<void>[] = [];
  #isOver = false;
  #sent = 0;

  constructor(machines: readonly PiazzaServer[]) {
    for (const machine of machines) {
      for (const timeout of [0, 0.2])
        void this.#repeat(
          machine,
          () => !this.#isOver,
          (redis) => this.#take(redis, timeout),
        );
      for (const write of [(redis: Redis) => this.#push(redis), (redis: Redis) => this.#count(redis)])
        this.#writers.push(this.#repeat(machine, () => this.isWriting, write));
    }
  }

  connect({ host, port }: PiazzaServer): Redis {
    const redis = new Redis({ host, port, maxRetriesPerRequest: 0, retryStrategy: () => 50 });
    // A machine that restarts refuses connections. Each command that meets it fails, too.
    redis.on('error', () => undefined);
    this.#clients.push(redis);
    return redis;
  }

  async goOn(): Promise<void> {
    const [taken, done] = [this.taken.length, this.increments.done];
    await until('going on', () => this.taken.length > taken + 20 && this.increments.done > done + 5);
  }

  async stopWriting(): Promise<void> {
    this.isWriting = false;
    await Promise.all(this.#writers);
  }

  end(): void {
    this.isWriting = false;
    this.#isOver = true;
    for (const redis of this.#clients) redis.disconnect();
  }

  async #repeat(
    machine: PiazzaServer,
    goesOn: () => boolean,
    step: (redis: Redis) => Promise<void>,
  ): Promise<void> {
    const redis = this.connect(machine);
    while (goesOn()) await step(redis).catch(() => pause(50));
  }

  async #take(redis: Redis, timeout: number): Promise<void> {
    const found = await redis.blpop('jobs', timeout);
    if (found !== null) this.taken.push(found[1]);
  }

  async #push(redis: Redis): Promise<void> {
    const job = `job ${(this.#sent += 1)}`;
    await redis.rpush('jobs', job);
    this.pushed.push(job);
    await pause(10);
  }

  async #count(redis: Redis): Promise<void> {
    await redis.watch('count');
    const { stream } = redis;
    const count = Number(await redis.get('count'));
    // A new connection watches nothing.
    if (redis.stream !== stream || redis.status !== 'ready') return;
    this.increments.unknown += 1;
    const replies = await redis
      .multi()
      .set('count', count + 1)
      .exec();
    this.increments.unknown -= 1;
    this.increments.done += Number(replies !== null);
    await pause(10);
  }
}

describeWithRelease(RELEASE_0_2, 'clients that block and watch during an upgrade', function () {
  this.timeout(180_000);
  let machines: readonly PiazzaServer[], application: Application;

  before(async () => {
    useBuild(await buildOf(RELEASE_0_2));
    machines = await startPiazzaServers(3);
    useBuild(PRESENT_BUILD);
    application = new Application(machines);
  });

  after(async () => {
    useBuild(PRESENT_BUILD);
    application.end();
    await removeAll(machines);
  });

  it('get each job once, and lose no increment', async () => {
    for (const machine of machines) {
      await application.goOn();
      expect(await machine.stop()).to.equal(0);
      await machine.start();
      await untilHealthy(machines);
    }
    await application.goOn();
    await until('finished', async () => (await machines[0].client('upgrade', '--finish')).status === 0);
    await application.goOn();
    await application.stopWriting();
    const { pushed, taken, increments } = application;
    const missing = (): readonly string[] => pushed.filter((job) => !taken.includes(job));
    await until('all taken', () => missing().length === 0, { now: () => missing().join() });
    expect(new Set(taken).size).to.equal(taken.length);
    const count = Number(await application.connect(machines[0]).get('count'));
    expect(count).to.be.within(increments.done, increments.done + increments.unknown);
  });

  it('are served before the next command afterwards', async () => {
    const [waiter, other] = machines.slice(0, 2).map((machine) => application.connect(machine));
    const id = await waiter.client('ID');
    const served = waiter.blpop('signal', 0);
    await until('blocked', async () => / flags=b/.test(String(await other.client('LIST', 'ID', id))));
    await pause(200);
    await other.pipeline().lpush('signal', '1').del('signal').exec();
    expect(await served).to.deep.equal(['signal', '1']);
  });
});
