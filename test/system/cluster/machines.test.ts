import { connect as dial } from 'node:net';

import { expect } from 'chai';
import { Redis } from 'ioredis';

import {
  type PiazzaServer,
  removeAll,
  startPiazzaServers,
  untilHealthy,
} from '../../support/processes/piazza-servers.ts';
import { until } from '../../support/processes/program.ts';
import { checkSwapping } from '../../support/clients/swapping.ts';
import { commandBytes } from '../../support/clients/wire.ts';

const connect = (host: string, port: number): Redis =>
  new Redis({ host, port, retryStrategy: () => undefined });

describe('three machines of piazza-server', () => {
  let servers: readonly PiazzaServer[] = [];
  let clients: Redis[] = [];

  before(async () => {
    servers = await startPiazzaServers(3, ['--databases', '4096']);
  });

  beforeEach(() => {
    clients = servers.map(({ host, port }) => connect(host, port));
  });

  afterEach(() => {
    for (const client of clients) client.disconnect();
  });

  after(() => removeAll(servers));

  async function ownerPlace(): Promise<number> {
    const where = JSON.parse((await clients[0].call('PIAZZA', 'WHERE', 'a')) as string);
    return servers.findIndex(({ host }) => where.owner.startsWith(`${host}-`));
  }

  it('take any keys together at every port', async () => {
    for (const [at, client] of clients.entries()) {
      await client.mset('a', at, 'b', at);
      for (const other of clients) expect(await other.mget('a', 'b')).to.deep.equal([`${at}`, `${at}`]);
    }
  });

  it('each call themselves one Redis, and its master', async () => {
    for (const client of clients) {
      expect(await client.info())
        .to.include('redis_mode:standalone')
        .and.include('cluster_enabled:0');
      expect(await client.call('HELLO')).to.include.members(['standalone', 'master']);
      expect(((await client.role()) as unknown[])[0]).to.equal('master');
      expect(await client.call('CLUSTER', 'SLOTS').catch(String)).to.include('cluster support disabled');
      expect(await client.flushall()).to.equal('OK');
    }
  });

  it('have a replica at the port for reads', async () => {
    await clients[0].set('a', 'read');
    const master = servers[await ownerPlace()];
    const other = servers.find((server) => server !== master);
    const reader = connect(other.host, other.readPort);
    clients.push(reader);
    expect(await reader.role()).to.deep.equal(['slave', master.host, master.port, 'connected', 0]);
    await until('read at the replica', async () => (await reader.get('a')) === 'read');
    expect(await reader.set('a', 1).catch(String)).to.include('READONLY');
  });

  it('wake a blocked client at any machine', async () => {
    for (const [at, client] of clients.entries()) {
      const popped = client.blpop('queue', 0);
      await clients[(at + 1) % 3].rpush('queue', at);
      expect(await popped).to.deep.equal(['queue', `${at}`]);
    }
  });

  it('swap two of their many databases', () =>
    checkSwapping((place) => connect(servers[place].host, servers[place].port)));

  it('keep the order of commands whose replies are turned off', async () => {
    const silent = commandBytes('SET', 'quiet', '1').toString();
    for (const { host, port } of servers) {
      const socket = dial(port, host).setEncoding('latin1');
      let heard = '';
      socket.on('data', (text: string) => (heard += text));
      socket.write('CLIENT REPLY OFF\r\n');
      socket.write(`${silent}GET quiet\r\nINCR quiet\r\nCLIENT REPLY ON\r\nGET quiet\r\nQUIT\r\n`);
      await new Promise((resolve) => socket.once('close', resolve));
      expect(heard, host).to.equal('+OK\r\n$1\r\n2\r\n+OK\r\n');
    }
  });

  for (const victim of ['a replica', 'the master']) {
    it(`only let the clients of the others wait when ${victim} is killed`, async () => {
      const place = ((await ownerPlace()) + (victim === 'the master' ? 0 : 1)) % 3;
      let killed: Promise<void> | undefined;
      // Reads and writes are mixed, and none waits for the reply to another.
      const count = async (client: Redis, key: string): Promise<void> => {
        for (let done = 0; done < 600; done += 20) {
          if (done === 200) killed ??= servers[place].kill();
          const pairs = Array.from({ length: 20 }, () => Promise.all([client.incr(key), client.get(key)]));
          const wanted = pairs.map((_, at) => [done + at + 1, `${done + at + 1}`]);
          expect(await Promise.all(pairs)).to.deep.equal(wanted);
        }
      };
      clients[place].on('error', () => undefined);
      await Promise.all(clients.map((client, at) => at !== place && count(client, `${victim} ${at}`)));
      await killed;
      await servers[place].start();
      await untilHealthy(servers);
    });
  }
});
