/**
 * Work that keeps a slave busy for seconds, on a cluster with the default options: it is done, nobody is declared dead, and no
 * other client hears an error. With TEST_HOGS=8, so many busy programs run beside it.
 */
import { expect } from 'chai';
import { Redis } from 'ioredis';

import { ClusterProcesses, HOST } from '../../../support/processes/cluster-processes.ts';
import { Hogs } from '../../../support/processes/hogs.ts';
import { memoryOf } from '../../../support/processes/memory.ts';
import { keepDefaultTimings } from '../../../support/processes/patient.ts';

keepDefaultTimings();

const numbered = (count: number, prefix: string, from = 0): string[] =>
  Array.from({ length: count }, (_, index) => `${prefix}${from + index}`);

const MOVE_JOBS = `
  local jobs = redis.call('zrangebyscore', KEYS[1], '-inf', '+inf', 'LIMIT', 0, 10000)
  for _, job in ipairs(jobs) do
    redis.call('zrem', KEYS[1], job)
    redis.call('rpush', KEYS[2], job)
  end
  return #jobs`;

/** Writes and reads in pipelines, in all partitions, until it is stopped. */
class Bystander {
  readonly errors: string[] = [];
  readonly #done: Promise<void>;
  #isOver = false;

  constructor(client: Redis, keys: readonly string[]) {
    this.#done = this.#run(client, keys);
  }

  async #run(client: Redis, keys: readonly string[]): Promise<void> {
    while (!this.#isOver) {
      const commands = keys.flatMap((key) => [client.incr(key), client.get(key), client.incr(key)]);
      for (const result of await Promise.allSettled(commands))
        if (result.status === 'rejected') this.errors.push(String(result.reason));
    }
  }

  stop(): Promise<void> {
    this.#isOver = true;
    return this.#done;
  }
}

describe('heavy work', () => {
  const clients: Redis[] = [];
  let cluster: ClusterProcesses;
  let redis: Redis;
  let hogs: Hogs;
  let bystanders: readonly Bystander[];
  let epoch: number;

  function connect(port: number): Redis {
    const client = new Redis({ host: HOST, port, maxRetriesPerRequest: 0 });
    clients.push(client);
    return client;
  }

  async function addSorted(key: string, members: readonly string[]): Promise<void> {
    await redis.call('ZADD', [key, ...members.flatMap((member, index) => [`${index}`, member])]);
  }

  before(async () => {
    cluster = await ClusterProcesses.start({ slaves: 3 });
    redis = connect(cluster.ports.port);
    hogs = new Hogs('programs', Number(process.env['TEST_HOGS'] ?? 0));
    ({ epoch } = await cluster.status());
  });

  beforeEach(async () => {
    const { owner } = await cluster.where('{h}');
    bystanders = [
      new Bystander(connect(cluster.ports.port), [...numbered(8, 'other'), '{h}other']),
      new Bystander(connect(owner.port), ['{h}direct']),
    ];
  });

  afterEach('harms nobody', async () => {
    await Promise.all(bystanders.map((one) => one.stop()));
    const errors = new Set(bystanders.flatMap((one) => one.errors));
    const deaths = cluster.coordination.errors.filter((line) => line.includes('declared dead'));
    const harm = { errors: [...errors], deaths, epoch: (await cluster.status()).epoch };
    expect(harm, cluster.story).to.deep.equal({ errors: [], deaths: [], epoch });
  });

  after(async () => {
    await hogs.stop();
    for (const client of clients) client.disconnect();
    await cluster.end();
  });

  it('a transaction of 100,000 HSET, within 300 MB at the owner', async () => {
    const transaction = redis.multi();
    for (const field of numbered(100_000, 'field:')) transaction.hset('{h}hash', field, 'value');
    expect(await transaction.exec()).to.have.length(100_000);
    expect(await redis.hlen('{h}hash')).to.equal(100_000);
    const { owner } = await cluster.where('{h}');
    expect(memoryOf(cluster.slave(owner.id).process.pid ?? 0).peak).to.be.below(300e6);
  });

  it('a transaction of 10,000 ZADD on 50,000 members', async () => {
    await addSorted('{h}z', numbered(50_000, 'm'));
    const transaction = redis.multi();
    for (const [index, member] of numbered(10_000, 'new').entries())
      transaction.zadd('{h}z', index * 5, member);
    await transaction.exec();
    expect(await redis.zcard('{h}z')).to.equal(60_000);
  });

  it('a script that moves 10,000 jobs', async () => {
    expect(await redis.eval(MOVE_JOBS, 2, '{h}z', '{h}due')).to.equal(10_000);
    expect([await redis.zcard('{h}z'), await redis.llen('{h}due')]).to.deep.equal([50_000, 10_000]);
  });

  it('a union of two sorted sets of 100,000', async () => {
    await addSorted('{h}a', numbered(100_000, 'a'));
    await addSorted('{h}b', numbered(100_000, 'b'));
    expect(await redis.zunionstore('{h}union', 2, '{h}a', '{h}b')).to.equal(200_000);
  });

  it('searches in a list of a million, in a pipeline and in a script', async () => {
    for (let from = 0; from < 1_000_000; from += 250_000)
      await redis.call('RPUSH', ['{h}list', ...numbered(250_000, 'id', from)]);
    const asked = numbered(10, 'id').flatMap((id) => [
      redis.lpos('{h}list', 'none'),
      redis.lrem('{h}list', 0, id),
    ]);
    expect(await Promise.all(asked)).to.deep.equal(numbered(10, '').flatMap(() => [null, 1]));
    const script =
      "for i = 10, 14 do redis.call('lrem', KEYS[1], 0, 'id' .. i) end return redis.call('llen', KEYS[1])";
    expect(await redis.eval(script, 1, '{h}list')).to.equal(1_000_000 - 15);
  });

  it('a script without end is undone, with an error that names the setting', async () => {
    const script = "redis.call('set', KEYS[1], 1) while true do end";
    const error = await redis.eval(script, 1, '{h}endless').catch((thrown) => thrown);
    expect(String(error)).to.contain('--script-time-limit');
    expect(await redis.exists('{h}endless')).to.equal(0);
  });
});
