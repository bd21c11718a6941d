/** MIGRATE at three machines: to real servers, to another Piazza, and to a target that is slow or broken. */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';

import { expect } from 'chai';
import { Redis } from 'ioredis';

import { HOST } from '../../../support/processes/cluster-processes.ts';
import {
  type PiazzaServer,
  removeAll,
  startPiazzaServers,
} from '../../../support/processes/piazza-servers.ts';
import { describeWith, redis8, startServer, valkey9 } from '../../../support/processes/real-redis.ts';

type Arg = string | number;

describe('MIGRATE', () => {
  let servers: readonly PiazzaServer[];
  let other: PiazzaServer;
  let machines: readonly Redis[];
  let from: Redis;
  let to: Redis;
  const endings: (() => void)[] = [];

  function clientOf({ host, port }: { host: string; port: number }): Redis {
    const client = new Redis({ host, port, retryStrategy: null });
    endings.push(() => client.disconnect());
    return client;
  }

  const migrate = (
    client: Redis,
    target: { host: string; port: number },
    ...args: readonly Arg[]
  ): Promise<string> =>
    client.call('MIGRATE', target.host, target.port, ...args).then(String, (error: Error) => error.message);

  /** A way to the other Piazza. `before` decides whether the bytes of a RESTORE go on. */
  async function relay(before: () => Promise<boolean>): Promise<{ host: string; port: number }> {
    const pass = async (near: Socket): Promise<void> => {
      const far = connect(other.port, other.host);
      endings.push(() => [near, far].forEach((socket) => socket.destroy()));
      far.pipe(near);
      for await (const bytes of near) if (!bytes.includes('RESTORE') || (await before())) far.write(bytes);
    };
    const server = createServer((near) => void pass(near).catch(() => near.destroy())).listen(0, HOST);
    endings.push(() => server.close());
    await once(server, 'listening');
    return { host: HOST, port: (server.address() as AddressInfo).port };
  }

  before(async () => {
    servers = await startPiazzaServers(3, ['--allow-flush', 'yes']);
    [other] = await startPiazzaServers(1, ['--allow-flush', 'yes']);
    machines = servers.map(clientOf);
    [from, to] = [machines[0], clientOf(other)];
  });

  beforeEach(() => Promise.all([from.flushall(), to.flushall()]));

  after(async () => {
    for (const end of endings) end();
    await removeAll([...servers, other]);
  });

  it('moves keys with their expiry times at every machine, before the next command of its client', async () => {
    for (const [at, client] of machines.entries()) {
      const replies = await Promise.all([
        client.set(`k${at}`, 'v', 'EX', 1_000),
        migrate(client, other, `k${at}`, 0, 30_000),
        client.exists(`k${at}`),
        migrate(client, other, `k${at}`, 0, 30_000),
      ]);
      expect(replies).to.deep.equal(['OK', 'OK', 0, 'NOKEY']);
      expect(await to.ttl(`k${at}`)).to.be.within(900, 1_000);
    }
  });

  it('moves what the target takes, keeps the rest, and replaces or copies on request', async () => {
    await Promise.all([from.mset('a', 1, 'keys', 2, 'b', 3), to.set('a', 'old')]);
    expect(await migrate(from, other, '', 0, 30_000, 'KEYS', 'a', 'keys', 'none', 'b')).to.equal(
      'ERR Target instance replied with error: BUSYKEY Target key name already exists.',
    );
    expect(await from.keys('*')).to.deep.equal(['a']);
    expect(await migrate(from, other, 'a', 0, 30_000, 'COPY', 'REPLACE')).to.equal('OK');
    expect([await from.get('a'), await to.mget('a', 'keys', 'b')]).to.deep.equal(['1', ['1', '2', '3']]);
  });

  it('moves thousands of keys and a long value at once', async () => {
    const keys = Array.from({ length: 5_000 }, (_, at) => `k${at}`);
    await from.mset(...keys.flatMap((name) => [name, name]), 'long', 'v'.repeat(20 << 20));
    expect(await migrate(machines[1], other, '', 0, 60_000, 'KEYS', ...keys, 'long')).to.equal('OK');
    expect([
      await from.exists(...keys, 'long'),
      await to.exists(...keys),
      await to.strlen('long'),
    ]).to.deep.equal([0, 5_000, 20 << 20]);
  });

  it('sends a key again that was written meanwhile, while others are served', async () => {
    await from.rpush('list', 'first');
    const writes = [() => machines[1].rpush('list', 'second'), () => machines[2].expire('list', 1_000)];
    const target = await relay(async () => (await writes.shift()?.(), true));
    expect(await migrate(from, target, 'list', 0, 30_000)).to.equal('OK');
    expect([await from.exists('list'), await to.lrange('list', 0, -1)]).to.deep.equal([
      0,
      ['first', 'second'],
    ]);
    expect(await to.ttl('list')).to.be.above(900);
  });

  it('loses no key that two servers send to each other at once', async () => {
    for (let round = 0; round < 20; round += 1) {
      const name = `k${round}`;
      await Promise.all([from.set(name, 'same'), to.set(name, 'same')]);
      await Promise.all([
        migrate(from, other, name, 0, 30_000, 'REPLACE'),
        migrate(to, servers[0], name, 0, 30_000, 'REPLACE'),
      ]);
      expect([await from.get(name), await to.get(name)], name).to.include('same');
    }
  });

  it('leaves a key in both places that was restored meanwhile with the same value', async () => {
    await from.set('a', 1);
    const payload = await from.dumpBuffer('a');
    let sent = 0;
    const target = await relay(
      async () => (sent += 1) > 1 || (await machines[1].restore('a', 0, payload, 'REPLACE')) === 'OK',
    );
    expect(await migrate(from, target, 'a', 0, 30_000)).to.match(/^IOERR .* may still be here/);
    expect([sent, await from.get('a'), await to.get('a')]).to.deep.equal([1, '1', '1']);
  });

  it('moves thousands of keys to another database of its own cluster', async () => {
    const keys = Array.from({ length: 5_000 }, (_, at) => `${Math.sin(at)}`);
    await from.mset(...keys.flatMap((name) => [name, name]));
    expect(await migrate(machines[1], servers[2], '', 1, 60_000, 'KEYS', ...keys)).to.equal('OK');
    const there = clientOf(servers[0]);
    await there.select(1);
    expect([await from.exists(...keys), await there.exists(...keys)]).to.deep.equal([0, 5_000]);
  });

  it('keeps a key that never rests', async () => {
    await from.set('count', 0);
    const target = await relay(async () => (await machines[1].incr('count')) > 0);
    expect(await migrate(from, target, 'count', 0, 30_000)).to.match(/^IOERR a key keeps changing/);
    expect(await from.get('count')).to.equal('16');
  });

  it('keeps the key if the target is silent, absent, lacks the database, or is this cluster', async () => {
    await from.set('a', 1);
    const silent = await relay(() => Promise.resolve(false));
    expect(await migrate(from, silent, 'a', 0, 500)).to.match(/^IOERR error or timeout/);
    expect(await migrate(from, { host: HOST, port: 0 }, 'a', 0, 500)).to.match(/^IOERR .* connecting/);
    expect(await migrate(from, other, 'a', 99, 30_000)).to.match(/^ERR Target .* DB index is out of range/);
    for (const server of servers)
      expect(await migrate(from, server, 'a', 0, 30_000, 'REPLACE')).to.match(
        /^ERR the target is this database/,
      );
    expect([await from.get('a'), await to.exists('a')]).to.deep.equal(['1', 0]);
  });

  it('is refused in a transaction and in a script', async () => {
    await from.set('a', 1);
    const args = [other.host, other.port, 'a', 0, 30_000];
    const replies = await from
      .multi()
      .call('MIGRATE', ...args)
      .exec();
    const thrown = await from.eval("return redis.call('MIGRATE', unpack(ARGV))", 0, ...args).catch(String);
    for (const error of [replies?.[0][0], thrown])
      expect(String(error)).to.include('cannot be part of a transaction');
    expect([await from.get('a'), await to.exists('a')]).to.deep.equal(['1', 0]);
  });

  it('works through piazza-client, and shows no password', async () => {
    await from.set('a', 1);
    const args = ['MIGRATE', other.host, `${other.port}`, 'a', '0', '30000'];
    expect((await servers[1].client(...args)).out).to.equal('OK\n');
    await from.config('SET', 'slowlog-log-slower-than', 0);
    await migrate(from, other, '', 0, 30_000, 'AUTH2', 'ann', 'secret', 'KEYS', 'a');
    expect(String(await from.slowlog('GET', 10))).to.include('AUTH2,(redacted),(redacted),KEYS,a');
  });

  for (const server of [valkey9(), redis8()])
    describeWith(server, `to ${server.name}`, (program) => {
      it('logs in, and sends each value in a format that it takes', async () => {
        const real = await startServer(program);
        endings.push(() => real.stop());
        const target = { host: HOST, port: real.port };
        const there = clientOf(target);
        await there.call('ACL', 'SETUSER', 'ann', 'on', '>secret', '~*', '+select', '+restore');
        await from.call('HSETEX', 'hash', 'EX', 1_000, 'FIELDS', 1, 'f', 'v');
        await from.xadd('stream', '1-0', 'f', 'v');
        await from.xgroup('CREATE', 'stream', 'g', 0);
        await from.call('XNACK', 'stream', 'g', 'FAIL', 'IDS', 1, '1-0', 'FORCE');
        const moving = (password: string): Promise<string> =>
          migrate(
            machines[2],
            target,
            '',
            0,
            30_000,
            'REPLACE',
            'AUTH2',
            'ann',
            password,
            'KEYS',
            'hash',
            'stream',
          );
        expect(await moving('wrong')).to.match(/^ERR Target .* WRONGPASS/);
        expect([await there.dbsize(), await moving('secret')]).to.deep.equal([0, 'OK']);
        expect(Number(await there.call('HTTL', 'hash', 'FIELDS', 1, 'f'))).to.be.above(900);
        expect([(await there.xpending('stream', 'g'))[0], await from.exists('hash', 'stream')]).to.deep.equal(
          [1, 0],
        );
      });
    });
});
