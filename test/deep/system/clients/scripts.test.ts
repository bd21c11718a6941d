/**
 * Locks and rate limiters, which send scripts: they do their job with their own defaults, also while the slave
 * dies on which their keys are.
 */
import { expect } from 'chai';
import { Redis } from 'ioredis';
import { RateLimiterRedis } from 'rate-limiter-flexible';
import { RedisStore } from 'rate-limit-redis';
import { createClient } from 'redis';
import Redlock from 'redlock';
import { lock } from 'simple-redis-mutex';

import { ClusterProcesses, HOST } from '../../../support/processes/cluster-processes.ts';
import { until } from '../../../support/processes/program.ts';
import { toolOutput } from '../../../support/processes/tools.ts';

const WORKERS = 8;
const TURNS = 5;

/** Counts in its session, which each request reads as a whole and writes as a whole. */
const PHP = `
ini_set('session.save_handler', 'redis');
ini_set('session.save_path', 'tcp://HOST:PORT');
ini_set('session.use_cookies', '0');
ini_set('redis.session.locking_enabled', '1');
ini_set('redis.session.lock_retries', '-1');
for ($i = 0; $i < TURNS; $i += 1) {
  session_id('visitor');
  session_start();
  $_SESSION['count'] = ($_SESSION['count'] ?? 0) + 1;
  usleep(20000);
  session_write_close();
}
session_start();
echo $_SESSION['count'];
`;

describe('scripts of packages, while the owner of their keys is killed', () => {
  let cluster: ClusterProcesses;
  let redis: Redis;

  before(async () => {
    // With one partition, the slave that is killed owns every key.
    const coordination = ['--partitions', '1'];
    cluster = await ClusterProcesses.start({ slaves: 3, coordination, slave: ['--durability', 'os'] });
    redis = new Redis({ host: HOST, port: cluster.ports.port });
  });

  after(async () => {
    redis?.disconnect();
    await cluster?.end();
  });

  /** Each worker reads a number, waits, and writes the next one: without a lock, some would be lost. */
  async function count(name: string, alone: (work: () => Promise<void>) => Promise<void>): Promise<number> {
    const work = async (): Promise<void> => {
      const before = Number(await redis.get(name));
      await redis.echo('a round trip');
      await redis.set(name, before + 1);
    };
    const worker = async (): Promise<void> => {
      for (let turn = 0; turn < TURNS; turn += 1) await alone(work);
    };
    await Promise.all(Array.from({ length: WORKERS }, worker));
    return Number(await redis.get(name));
  }

  /** All keys have one owner, which is started again when the test is over. */
  async function withKill(test: (kill: () => Promise<void>) => Promise<void>): Promise<void> {
    const { owner } = await cluster.where('any');
    await test(() => cluster.kill(owner.id));
    expect(cluster.slave(owner.id).isOver).to.equal(true);
    await cluster.startAll();
  }

  it('redlock lets one in at a time', () =>
    withKill(async (kill) => {
      const redlock = new Redlock([redis], { retryCount: -1, retryDelay: 20 });
      let turns = 0;
      const total = await count('red', async (work) => {
        const held = await redlock.lock('locks:red', 3_600_000);
        if ((turns += 1) === WORKERS) await kill();
        await work();
        await held.unlock();
      });
      expect(total).to.equal(WORKERS * TURNS);
    }));

  it('simple-redis-mutex lets one in, and tells the others when it is free', () =>
    withKill(async (kill) => {
      const client = createClient({ url: `redis://${HOST}:${cluster.ports.port}` });
      await client.connect();
      let turns = 0;
      try {
        const total = await count('mutex', async (work) => {
          const release = await lock(client as never, 'mutex');
          if ((turns += 1) === WORKERS) await kill();
          await work();
          await release();
        });
        expect(total).to.equal(WORKERS * TURNS);
      } finally {
        client.destroy();
      }
    }));

  it('rate-limiter-flexible and rate-limit-redis count exactly', () =>
    withKill(async (kill) => {
      const limiter = new RateLimiterRedis({ storeClient: redis, points: 15, duration: 3_600 });
      const store = new RedisStore({
        sendCommand: (command: string, ...args: string[]) => redis.call(command, ...args) as Promise<number>,
      });
      store.init({ windowMs: 3_600_000 } as never);
      const ask = () =>
        Promise.all([
          limiter.consume('ann').then(
            () => 'let in',
            (why) => (why instanceof Error ? why : 'refused'),
          ),
          store.increment('ann'),
        ]);
      const nine = () => Promise.all(Array.from({ length: 9 }, ask));
      const before = await nine();
      const [during] = await Promise.all([nine(), kill()]);
      const asked = [...before, ...during, ...(await nine())];
      expect(asked.map(([outcome]) => outcome)).to.deep.equal(
        asked.map((_, at) => (at < 15 ? 'let in' : 'refused')),
      );
      expect(asked.map(([, { totalHits }]) => totalHits)).to.deep.equal(asked.map((_, at) => at + 1));
      await store.resetKey('ann');
      expect((await store.increment('ann')).totalHits).to.equal(1);
    }));

  it('PHP sessions wait for each other', () =>
    withKill(async (kill) => {
      const program = PHP.replace('HOST', HOST)
        .replace('PORT', `${cluster.ports.port}`)
        .replace('TURNS', `${TURNS}`);
      const visits = Promise.all(Array.from({ length: 4 }, () => toolOutput('php', ['-r', program])));
      await until('a visit is counted', async () => (await redis.exists('PHPREDIS_SESSION:visitor')) === 1);
      const [told] = await Promise.all([visits, kill()]);
      expect(Math.max(...told.map(Number)), told.join()).to.equal(4 * TURNS);
    }));
});
