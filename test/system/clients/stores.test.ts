/** What Node developers keep in Redis works in Piazza: caches, sessions and storages, with their own defaults. */
import KeyvRedis from '@keyv/redis';
import { createCache } from 'cache-manager';
import { expect } from 'chai';
import { RedisStore } from 'connect-redis';
import type { SessionData } from 'express-session';
import { Keyv } from 'keyv';
import { createClient } from 'redis';
import { createStorage, type Driver } from 'unstorage';
import redisDriver from 'unstorage/drivers/redis';

import { type ClusterProcesses, HOST } from '../../support/processes/cluster-processes.ts';
import { sharedCluster } from '../../support/processes/shared-cluster.ts';

describe('on a cluster', () => {
  let cluster: ClusterProcesses;
  let url: string;

  before(async () => {
    cluster = await sharedCluster();
    url = `redis://${HOST}:${cluster.ports.port}`;
  });

  const many = Array.from({ length: 30 }, (_, number) => ({
    key: `key:${number}`,
    value: `value ${number}`,
  }));

  for (const way of ['at the gateway', 'as a cluster client'])
    it(`keyv keeps one value and many, finds them again and clears them ${way}`, async () => {
      const store = new KeyvRedis<string>(way === 'at the gateway' ? url : { rootNodes: [{ url }] });
      const keyv = new Keyv<string>({ store, namespace: 'keyv' });
      try {
        await keyv.set('one', 'value', 3_600_000);
        await keyv.setMany(many);
        expect(await keyv.get('one')).to.equal('value');
        expect(await keyv.getMany(many.map(({ key }) => key))).to.deep.equal(many.map(({ value }) => value));
        expect(await keyv.has('one')).to.equal(true);
        expect(await keyv.delete('one')).to.equal(true);
        await keyv.clear();
        expect(await keyv.get('key:7')).to.equal(undefined);
      } finally {
        await keyv.disconnect();
      }
    });

  it('cache-manager caches, wraps and expires', async () => {
    const store = new Keyv({ store: new KeyvRedis<string>(url), namespace: 'cache' });
    const cache = createCache({ stores: [store] });
    try {
      let asked = 0;
      const load = (): Promise<string> =>
        cache.wrap('slow', () => Promise.resolve(`answer ${(asked += 1)}`), 3_600_000);
      expect([await load(), await load(), asked]).to.deep.equal(['answer 1', 'answer 1', 1]);
      expect(await cache.ttl('slow')).to.be.a('number');
      await cache.del('slow');
      expect(await load()).to.equal('answer 2');
      // It would expire while other tests count the keys of this cluster.
      await cache.del('slow');
    } finally {
      await cache.disconnect();
    }
  });

  it('connect-redis holds the sessions of an express application', async () => {
    const client = createClient({ url });
    await client.connect();
    try {
      const store = new RedisStore({ client });
      const session = { cookie: { originalMaxAge: 3_600_000 }, user: 'ada' } as unknown as SessionData;
      await Promise.all(['a', 'b', 'c'].map((id) => store.set(id, session)));
      await store.touch('a', session);
      expect(await store.get('a')).to.include({ user: 'ada' });
      expect([...((await store.ids()) as string[])].sort()).to.deep.equal(['a', 'b', 'c']);
      expect(await store.all()).to.have.length(3);
      await store.destroy('a');
      expect(await store.length()).to.equal(2);
      await store.clear();
      expect(await store.length()).to.equal(0);
    } finally {
      client.destroy();
    }
  });

  it('unstorage stores, lists and removes', async () => {
    // Its types name those of an older ioredis, which is not here.
    const driver = redisDriver({ base: 'storage', host: HOST, port: cluster.ports.port }) as Driver;
    const storage = createStorage<string>({ driver });
    try {
      await Promise.all(many.map(({ key, value }) => storage.setItem(key, value)));
      expect(await storage.getItem('key:3')).to.equal('value 3');
      expect(await storage.getKeys('key')).to.have.length(many.length);
      await storage.removeItem('key:3');
      expect(await storage.hasItem('key:3')).to.equal(false);
      await storage.clear();
      expect(await storage.getKeys()).to.deep.equal([]);
    } finally {
      await storage.dispose();
    }
  });
});
