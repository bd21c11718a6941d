/** What becomes of keys, told to real clients: keyspace notifications, caches at the client, and clients that are paused. */
import { expect } from 'chai';
import { Redis } from 'ioredis';
import { createClient } from 'redis';

import { ClusterProcesses, HOST } from '../../support/processes/cluster-processes.ts';
import { until } from '../../support/processes/program.ts';

describe('changes of keys', () => {
  let cluster: ClusterProcesses;
  const ends: (() => unknown)[] = [];

  before(async () => {
    cluster = await ClusterProcesses.start({ slaves: 3, slave: ['--durability', 'os'] });
  });

  afterEach(async () => {
    for (const end of ends.splice(0)) await end();
  });

  after(() => cluster?.end());

  function connect(port = cluster.ports.port): Redis {
    const client = new Redis({ host: HOST, port });
    ends.push(() => client.disconnect());
    return client;
  }

  it('are heard at the gateway, from whichever slave, from the reply to the subscription on', async () => {
    const listener = connect();
    const heard: string[] = [];
    listener.on('pmessage', (_, channel: string, message: string) => heard.push(`${channel} ${message}`));
    await listener.psubscribe('__keyevent@0__:*');
    const client = connect();
    const keys = Array.from({ length: 50 }, (_, index) => `key ${index}`);
    await Promise.all(keys.map((key) => client.set(key, 'x')));
    await client.set('short', 'x', 'PX', 30);
    await until('the last is heard', () => heard.includes('__keyevent@0__:expired short'));
    expect(heard.filter((text) => text.startsWith('__keyevent@0__:set key')).sort()).to.deep.equal(
      keys.map((key) => `__keyevent@0__:set ${key}`).sort(),
    );
    expect(await client.config('GET', 'notify-keyspace-events')).to.deep.equal([
      'notify-keyspace-events',
      '',
    ]);
    expect(await client.config('SET', 'notify-keyspace-events', 'Ex')).to.equal('OK');
  });

  it('are all heard, or their subscriber is disconnected, when an owner dies', async () => {
    const [writer, listener] = [connect(), connect()];
    await writer.config('SET', 'notify-keyspace-events', 'Ehx');
    const heard = new Set<string>();
    let isClosed = false;
    listener.on('message', (_, key: string) => heard.add(key)).on('close', () => (isClosed = true));
    await listener.subscribe('__keyevent@0__:hset', '__keyevent@0__:expired');
    const written: string[] = [];
    let [next, isOver] = [0, false];
    const writers = Array.from({ length: 20 }, async () => {
      while (!isOver) {
        const key = `hash ${(next += 1)}`;
        await writer.hset(key, 'f', 'v');
        written.push(key);
      }
    });
    await until('the writers are busy', () => written.length > 500);
    const early = [...written];
    await until('their events are heard', () => early.every((key) => heard.has(key)));
    expect(isClosed).to.equal(false);
    await cluster.kill('s2');
    isOver = true;
    await Promise.all(writers);
    await until('the subscriber is disconnected', () => isClosed);
    await cluster.startAll();
  });

  it('keep the order of the messages of pipelined transactions in several partitions', async () => {
    const [writer, listener] = [connect(), connect()];
    const heard: string[] = [];
    await listener.on('message', (_, message: string) => heard.push(message)).subscribe('counted');
    const sent = Array.from({ length: 60 }, (_, at) => `${at}`);
    await Promise.all(sent.map((text) => writer.multi().incr(`n${text}`).publish('counted', text).exec()));
    await until('all are heard', () => heard.length === sent.length);
    expect(heard).to.deep.equal(sent);
  });

  it('empty the cache of a client that keeps what it reads, also over a death', async () => {
    const reader = createClient({
      socket: { host: HOST, port: cluster.ports.port },
      RESP: 3,
      clientSideCache: { ttl: 0, maxEntries: 0, evictPolicy: 'LRU' },
    });
    ends.push(() => reader.destroy());
    await reader.connect();
    const writer = connect();
    const keys = Array.from({ length: 30 }, (_, index) => `cached ${index}`);
    const write = async (value: string): Promise<void> => {
      await Promise.all(keys.map((key) => writer.set(key, value)));
    };
    const isEverywhere = async (value: string): Promise<boolean> => {
      const values = await Promise.all(keys.map((key) => reader.get(key)));
      return values.every((found) => found === value);
    };
    await write('one');
    await until('all are read', () => isEverywhere('one'));
    await write('two');
    await until('nothing old is kept', () => isEverywhere('two'));
    await cluster.kill('s3');
    await write('three');
    await until('nothing old is kept after a death', () => isEverywhere('three'));
  });

  it('wait while clients are paused, and what reads does not', async () => {
    const client = connect();
    const [other, third] = [connect(), connect()];
    await client.set('paused', 'before');
    expect(await client.client('PAUSE', 3_600_000, 'WRITE')).to.equal('OK');
    const written = other.set('paused', 'after');
    expect(await third.get('paused')).to.equal('before');
    expect(await client.client('UNPAUSE')).to.equal('OK');
    expect(await written).to.equal('OK');
    expect(await third.get('paused')).to.equal('after');
    await client.client('PAUSE', 50, 'ALL');
    expect(await third.get('paused'), 'a pause ends by itself').to.equal('after');
  });
});
