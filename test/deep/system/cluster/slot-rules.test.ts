/** `--together` and `--together-database` at a real ring. Each test builds on the keys of those before it. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { Queue, Worker } from 'bullmq';
import { expect } from 'chai';
import { Cluster, Redis } from 'ioredis';

import { slotOf } from '../../../../src/common/slot.ts';
import { runClient } from '../../../support/moving/trial.ts';
import { ClusterProcesses, HOST } from '../../../support/processes/cluster-processes.ts';

const NAMES = Array.from({ length: 100 }, (_, index) => `bull:plain:${index}`);

describe('a ring with slot rules', () => {
  let cluster: ClusterProcesses;
  let dir: string;
  const clients: (Redis | Cluster)[] = [];

  function connect(db = 0, { port } = cluster.ports): Redis {
    const client = new Redis({ host: HOST, port, db, maxRetriesPerRequest: null });
    clients.push(client);
    return client;
  }

  const disconnect = (): void => clients.splice(0).forEach((client) => client.disconnect());

  async function expectAllKeys(): Promise<void> {
    for (const db of [0, 1]) {
      const redis = connect(db);
      expect(await redis.mget(NAMES)).to.deep.equal(NAMES.map((name) => `${name} in ${db}`));
      expect(await redis.keys('bull:plain:*')).to.have.members(NAMES);
      expect((await redis.scanStream({ match: 'bull:plain:*', count: 7 }).toArray()).flat()).to.have.members(
        NAMES,
      );
    }
  }

  before(async () => {
    dir = mkdtempSync(join(tmpdir(), 'piazza-rules-'));
    const coordination = '--together-database 1 --partitions 16 --allow-flush yes'.split(' ');
    cluster = await ClusterProcesses.start({ slaves: 2, coordination });
  });

  afterEach(disconnect);

  after(async () => {
    await cluster?.end();
    rmSync(dir, { recursive: true, force: true });
  });

  it('finds and lists the keys under its rules', async () => {
    expect(await connect().info()).to.include('piazza_together:bull:*:\r\npiazza_together_databases:1\r\n');
    for (const db of [0, 1]) await connect(db).mset(NAMES.flatMap((name) => [name, `${name} in ${db}`]));
    await expectAllKeys();
  });

  it('has them in the slots of their implied tags', async () => {
    for (const [db, tag] of ['bull:plain:', 'db1'].entries()) {
      const owner = connect(db, (await cluster.where(tag)).owner);
      expect(await connect(db).cluster('KEYSLOT', NAMES[0])).to.equal(slotOf(tag));
      expect(await owner.cluster('GETKEYSINSLOT', slotOf(tag), 1_000)).to.have.members(NAMES);
      expect(await owner.cluster('COUNTKEYSINSLOT', slotOf(NAMES[0]))).to.equal(0);
    }
  });

  it('leads a cluster client to them', async () => {
    const client = new Cluster([{ host: HOST, port: cluster.ports.port }]);
    clients.push(client);
    for (const name of NAMES.slice(0, 8)) {
      const value = `${name} in 0`;
      const list = `${name}:list`;
      expect([await client.get(name), await client.get(name)]).to.deep.equal([value, value]);
      expect(await client.eval("return redis.call('GET', KEYS[1])", 1, name)).to.equal(value);
      expect((await client.multi().rpush(list, 'a').llen(list).exec()).flat()).to.deep.equal([
        null,
        1,
        null,
        1,
      ]);
      expect(await client.blpop(list, 0)).to.deep.equal([list, 'a']);
    }
  });

  it('moves and copies them between databases', async () => {
    const [from, to] = [connect(), connect(1)];
    expect(await from.copy(NAMES[0], 'bull:plain:', 'DB', 1)).to.equal(1);
    expect(await to.move('bull:plain:', 0)).to.equal(1);
    expect([await from.getdel('bull:plain:'), await to.get('bull:plain:')]).to.deep.equal([
      `${NAMES[0]} in 0`,
      null,
    ]);
  });

  it('backs them up, flushes and restores them', async () => {
    const file = join(dir, 'backup.rdb');
    const redis = connect();
    expect(await runClient(cluster.ports.port, 'backup', file)).to.include({ status: 0 });
    await redis.flushall();
    expect([await redis.dbsize(), await connect(1).dbsize()]).to.deep.equal([0, 0]);
    expect(await runClient(cluster.ports.port, 'restore', file)).to.include({ status: 0 });
    await expectAllKeys();
  });

  it('runs BullMQ with its defaults, through a restart', async () => {
    const queue = new Queue('mail', { connection: connect() });
    await queue.add('greeting', { to: 'ada' });
    await queue.close();
    disconnect();
    await cluster.killAll();
    await cluster.startAll();
    const worker = new Worker('mail', ({ data }) => Promise.resolve(data.to), { connection: connect() });
    const result = await new Promise((resolve) => worker.once('completed', (_, value) => resolve(value)));
    await worker.close();
    expect(result).to.equal('ada');
    await expectAllKeys();
  });
});
