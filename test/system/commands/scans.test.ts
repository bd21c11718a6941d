/** A scan of one Redis goes on at any machine, and through a failover. The limits of encodings are those of `redis.conf`. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { expect } from 'chai';
import { Redis } from 'ioredis';

import {
  type PiazzaServer,
  piazzaServers,
  removeAll,
  untilHealthy,
} from '../../support/processes/piazza-servers.ts';

const KEYS = 15_000;

describe('scans at three machines', () => {
  const names = Array.from({ length: KEYS }, (_, number) => `{t}:${number}`);
  let servers: readonly PiazzaServer[];
  let clients: readonly Redis[];

  before(async () => {
    servers = piazzaServers(3);
    for (const server of servers) {
      server.file = join(server.dir, 'redis.conf');
      writeFileSync(server.file, 'hash-max-ziplist-entries 1000\n');
    }
    await Promise.all(servers.map((server) => server.start()));
    await untilHealthy(servers);
    clients = servers.map(({ host, port }) => new Redis({ host, port, retryStrategy: null }));
    await clients[0].mset(names.flatMap((name) => [name, 'v']));
  });

  after(async () => {
    for (const client of clients) client.disconnect();
    await removeAll(servers);
  });

  it('keep the order of a hash up to the limit of the file, or that which any machine is given', async () => {
    const fields = names.slice(0, 900);
    await clients[0].hset('h', ...fields.flatMap((field) => [field, '']));
    for (const client of clients)
      expect(await client.call('HSCAN', 'h', '0', 'NOVALUES')).to.deep.equal(['0', fields]);
    for (const [at, client] of clients.entries()) {
      await client.config('SET', 'set-max-intset-entries', `${at + 1}`);
      await client.sadd('s', ...Array.from({ length: at + 1 }, (_, number) => number));
      expect(await client.object('ENCODING', 's')).to.equal('intset');
      await client.sadd('s', 99);
      expect(await client.object('ENCODING', 's')).to.equal('hashtable');
      await client.del('s', 'h');
    }
  });

  it('look at all keys with a huge COUNT', async () => {
    expect(await clients[1].scan(0, 'MATCH', '{t}:9999', 'COUNT', 1_000_000)).to.deep.equal([
      '0',
      ['{t}:9999'],
    ]);
  });

  it('give each key of a slot once, though each page is asked of another machine', async () => {
    const found: string[] = [];
    let cursor = '0';
    for (let pages = 0; pages < KEYS / 1_000; pages += 1) {
      const [next, keys] = await clients[pages % 3].scan(cursor, 'COUNT', 1_000);
      found.push(...keys);
      cursor = next;
    }
    expect(found.toSorted()).to.deep.equal(names.toSorted());
  });

  it('leave no key out when the master dies between two pages', async () => {
    const named = await servers[0].namedMaster();
    const master = servers.findIndex(({ host, port }) => named === `${host}:${port}`);
    const client = clients[(master + 1) % 3];
    let [cursor, found] = await client.scan(0, 'COUNT', 4_000);
    clients[master].disconnect();
    await servers[master].kill();
    while (cursor !== '0') {
      const [next, keys] = await client.scan(cursor, 'COUNT', 4_000);
      [cursor, found] = [next, [...found, ...keys]];
    }
    expect(new Set(found).size).to.equal(KEYS);
  });
});
