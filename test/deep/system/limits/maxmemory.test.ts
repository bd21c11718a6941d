/** Three machines of `piazza-server` as a cache. */
import { expect } from 'chai';
import { Redis } from 'ioredis';

import {
  type PiazzaServer,
  removeAll,
  startPiazzaServers,
  untilHealthy,
} from '../../../support/processes/piazza-servers.ts';
import { until } from '../../../support/processes/program.ts';

const BOUND = 2 << 20;
const VALUE = 'v'.repeat(1_000);

describe('a cluster with maxmemory', () => {
  let servers: readonly PiazzaServer[] = [];
  const clients: Redis[] = [];

  function clientOf(host: string, port: number): Redis {
    const client = new Redis({ host, port, retryStrategy: () => undefined });
    // A command on a lost connection fails by itself.
    client.on('error', () => undefined);
    clients.push(client);
    return client;
  }

  const at = ({ host, port }: PiazzaServer): Redis => clientOf(host, port);

  const fieldOf = async (client: Redis, name: string): Promise<string | undefined> =>
    new RegExp(`^${name}:(.*)\r$`, 'm').exec(await client.info())?.[1];

  const boundAt = async (server: PiazzaServer): Promise<readonly unknown[]> => {
    const client = at(server);
    const asked = ['maxmemory', 'maxmemory-policy'].map((name) => client.config('GET', name));
    return (await Promise.all(asked)).map((pair) => (pair as readonly string[])[1]);
  };

  before(async () => {
    servers = await startPiazzaServers(3, ['--maxmemory', '1mb']);
  });

  after(async () => {
    for (const client of clients) client.disconnect();
    await removeAll(servers);
  });

  it('takes the option, and CONFIG SET at any machine for all', async () => {
    const [first, second, third] = servers as [PiazzaServer, PiazzaServer, PiazzaServer];
    expect(await boundAt(first)).to.deep.equal(['1048576', 'noeviction']);
    expect(await at(second).config('SET', 'maxmemory', '2mb', 'hz', '20')).to.equal('OK');
    expect(await at(third).config('SET', 'maxmemory-policy', 'ALLKEYS-LRU')).to.equal('OK');
    for (const server of servers) expect(await boundAt(server)).to.deep.equal([`${BOUND}`, 'allkeys-lru']);
  });

  it('takes ten times the bound while the owner is killed, and its replicas agree', async () => {
    const master = await servers[0]?.namedMaster();
    const owner = servers.find(({ host }) => master?.startsWith(`${host}:`)) as PiazzaServer;
    const others = servers.filter((server) => server !== owner);
    const [writer, ...watchers] = [others[0] as PiazzaServer, ...others].map(at) as [Redis, ...Redis[]];
    let highest = 0;
    for (let round = 0; round < 105; round += 1) {
      const writes = Array.from({ length: 200 }, (_, index) => writer.set(`${round}:${index}`, VALUE));
      await Promise.all([...writes, round === 50 && owner.kill()]);
      const used = await Promise.all(watchers.map((watcher) => fieldOf(watcher, 'used_memory')));
      highest = Math.max(highest, ...used.map(Number));
    }
    expect(highest).to.be.within(0.99 * BOUND, 1.01 * BOUND);
    await until('evictions are shown', async () => Number(await fieldOf(writer, 'evicted_keys')) > 9_000);
    await owner.start();
    await untilHealthy(servers);
    const keys = await writer.keys('*');
    expect(keys.length * VALUE.length).to.be.within(0.9 * BOUND, BOUND);
    const written = Array.from(
      { length: 105 * 200 },
      (_, index) => `${Math.floor(index / 200)}:${index % 200}`,
    );
    for (const { host, readPort } of servers) {
      const replica = clientOf(host, readPort);
      const counts = async (): Promise<string> =>
        `${await replica.exists(keys)} ${await replica.exists(...written)}`;
      await until('the replica agrees', async () => (await counts()) === `${keys.length} ${keys.length}`);
    }
  });

  it('keeps what was set over a restart, but follows an option that has changed', async () => {
    await Promise.all(servers.map((server) => server.kill()));
    for (const server of servers) server.args = [...server.args, '--maxmemory-policy', 'volatile-lfu'];
    await Promise.all(servers.map((server) => server.start()));
    await untilHealthy(servers);
    for (const server of servers) expect(await boundAt(server)).to.deep.equal([`${BOUND}`, 'volatile-lfu']);
    const client = at(servers[0] as PiazzaServer);
    await client.set('large', VALUE.repeat(10));
    expect(await client.set('a', 1).catch(String)).to.match(/OOM command not allowed/);
  });
});
