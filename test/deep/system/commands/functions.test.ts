/** Libraries of functions in a cluster of real processes: one server learns them, all have them, and they outlive a power cut. */
import { expect } from 'chai';
import { Redis } from 'ioredis';

import { ClusterProcesses, HOST } from '../../../support/processes/cluster-processes.ts';

const LIBRARY = `#!lua name=shop
local calls = 0
redis.register_function('count', function(keys) calls = calls + 1 return redis.call('incr', keys[1]) end)
redis.register_function('calls', function(keys) return calls end)
redis.register_function{function_name='look', callback=function(keys) return redis.call('get', keys[1]) end, flags={'no-writes'}}`;

describe('functions in a cluster', () => {
  let cluster: ClusterProcesses;
  let clients: Redis[] = [];

  const at = (port: number): Redis => {
    const client = new Redis({ host: HOST, port, retryStrategy: () => undefined });
    clients.push(client.on('error', () => undefined));
    return client;
  };
  const hangUp = (): void => {
    for (const client of clients) client.disconnect();
    clients = [];
  };

  /** Some key of each slave that owns any. */
  async function keysByOwner(): Promise<ReadonlyMap<number, string>> {
    const keys = new Map<number, string>();
    for (let number = 0; number < 30; number += 1) {
      const { owner } = await cluster.where(`key-${number}`);
      keys.set(owner.port, `key-${number}`);
    }
    return keys;
  }

  before(async () => {
    // A slave that starts late counts as returned. By default it gets its partitions back after the cluster is healthy.
    cluster = await ClusterProcesses.start({ slaves: 3, coordination: ['--failback-delay', '0'] });
  });

  after(async () => {
    hangUp();
    await cluster?.end();
  });

  it('are at every server when they are loaded, and still when all were killed', async () => {
    const gateway = at(cluster.ports.port);
    const owners = await keysByOwner();
    expect(owners.size).to.equal(3);
    expect(await gateway.call('FUNCTION', 'LOAD', LIBRARY)).to.equal('shop');
    for (const [port, key] of owners) expect(await at(port).call('FCALL', 'count', 1, key)).to.equal(1);
    for (const key of owners.values()) expect(await gateway.call('FCALL', 'COUNT', 1, key)).to.equal(2);
    for (const [port, key] of owners) expect(await at(port).call('FCALL', 'calls', 1, key)).to.equal(2);

    hangUp();
    await cluster.killAll();
    await cluster.startAll();
    for (const [port, key] of await keysByOwner())
      expect(await at(port).call('FCALL_RO', 'look', 1, key)).to.equal(
        [...owners.values()].includes(key) ? '2' : null,
      );
  });

  it('can be changed at all slaves at once, as cluster clients do it', async () => {
    const slaves = ['s1', 's2', 's3'].map((id) => at(cluster.location(id).port));
    const atAll = (...args: readonly string[]): Promise<unknown[]> =>
      Promise.all(slaves.map((slave) => slave.call('FUNCTION', ...args).catch(String)));
    expect(await atAll('DELETE', 'shop')).to.deep.equal(['OK', 'OK', 'OK']);
    expect(await atAll('LIST')).to.deep.equal([[], [], []]);
    expect(await atAll('LOAD', LIBRARY)).to.deep.equal(['shop', 'shop', 'shop']);
    expect(await at(cluster.ports.port).call('FCALL', 'count', 1, 'new')).to.equal(1);
    expect((await atAll('LOAD', `${LIBRARY} `))[0]).to.match(/ERR Library 'shop' already exists/);
  });
});
