/** MULTI, EXEC and WATCH of real clients, at the gateway and at the owner itself. */
import { expect } from 'chai';
import { Redis } from 'ioredis';

import { type ClusterProcesses, HOST } from '../../support/processes/cluster-processes.ts';
import { sharedCluster } from '../../support/processes/shared-cluster.ts';

describe('transactions', () => {
  let cluster: ClusterProcesses;
  const clients: Redis[] = [];

  before(async () => {
    cluster = await sharedCluster();
  });

  after(() => {
    for (const client of clients) client.disconnect();
  });

  function connect(port: number): Redis {
    const client = new Redis({ host: HOST, port });
    clients.push(client);
    return client;
  }

  const doors: readonly (readonly [string, () => Promise<number>])[] = [
    ['the gateway', () => Promise.resolve(cluster.ports.port)],
    ['the owner', async () => (await cluster.where('{t}')).owner.port],
  ];

  for (const [name, portOf] of doors) {
    it(`happen as a whole at ${name}`, async () => {
      const client = connect(await portOf());
      const done = await client
        .multi()
        .set('{t}a', '1')
        .incr('{t}a')
        .get('{t}a')
        .mget('{t}a', '{t}none')
        .exec();
      expect(done).to.deep.equal([
        [null, 'OK'],
        [null, 2],
        [null, '2'],
        [null, ['2', null]],
      ]);
    });

    it(`are not done at ${name} when a watched key has changed`, async () => {
      const [client, other] = [connect(await portOf()), connect(cluster.ports.port)];
      await client.set('{t}watched', 'old');
      await client.watch('{t}watched');
      await other.set('{t}watched', 'new');
      expect(await client.multi().set('{t}watched', 'mine').exec()).to.equal(null);
      expect(await client.get('{t}watched')).to.equal('new');
      await client.watch('{t}watched');
      expect(await client.multi().set('{t}watched', 'mine').exec()).to.deep.equal([[null, 'OK']]);
    });
  }

  it('are never seen half done, and lose no update that watches', async () => {
    const [writer, reader] = [connect(cluster.ports.port), connect(cluster.ports.port)];
    await writer.mset('{t}x', '0', '{t}y', '0');
    let isOver = false;
    const watchAndAdd = async (): Promise<number> => {
      const client = connect(cluster.ports.port);
      for (let done = 0; ;) {
        if (done === 25) return done;
        await client.watch('{t}sum');
        const sum = Number(await client.get('{t}sum'));
        if (
          (await client
            .multi()
            .set('{t}sum', sum + 1)
            .exec()) !== null
        )
          done += 1;
      }
    };
    const reads = (async () => {
      while (!isOver) {
        const [x, y] = await reader.mget('{t}x', '{t}y');
        expect(x).to.equal(y);
      }
    })();
    const adding = Promise.all([watchAndAdd(), watchAndAdd(), watchAndAdd()]);
    for (let round = 1; round <= 200; round += 1)
      await writer.multi().set('{t}x', round).set('{t}y', round).exec();
    await adding;
    isOver = true;
    await reads;
    expect(await reader.get('{t}sum')).to.equal('75');
  });

  it('take keys of several partitions only at the gateway', async () => {
    const [client, gateway] = [connect((await cluster.where('a')).owner.port), connect(cluster.ports.port)];
    const refused = await client.multi().set('a', '1').set('b', '1').exec().catch(String);
    expect(String(refused)).to.match(/EXECABORT/);
    expect(await client.exists('a')).to.equal(0);
    await gateway.multi().set('a', '1').set('b', '2').exec();
    expect(await gateway.mget('a', 'b')).to.deep.equal(['1', '2']);
  });
});
