/** The servers' side of a move, in both shapes, as `piazza-client` uses it. */
import { setTimeout as sleep } from 'node:timers/promises';

import { expect } from 'chai';
import { Redis } from 'ioredis';

import { PiazzaClient } from '../../../../src/client/client.ts';
import { MoveApi } from '../../../../src/transfer/cluster/move-api.ts';
import { partitionOfKey } from '../../../../src/common/slot.ts';
import { ClusterProcesses, HOST } from '../../../support/processes/cluster-processes.ts';
import { removeAll, startPiazzaServers } from '../../../support/processes/piazza-servers.ts';
import { PATIENCE_MS, until } from '../../../support/processes/program.ts';

interface Shape {
  /** Of a gateway that need not be the leader's. */
  readonly host: string;
  readonly port: number;
  /** Kills the owner of the keys with the tag `{t}`. */
  killOwner(): Promise<void>;
  end(): Promise<void>;
}

async function ring(): Promise<Shape> {
  const cluster = await ClusterProcesses.start({
    slaves: 3,
    coordination: ['--partitions', '8', '--allow-flush', 'yes'],
    slave: ['--durability', 'os'],
  });
  const { port } = cluster.ports;
  async function killOwner(): Promise<void> {
    const client = await PiazzaClient.connect({ addresses: [`${HOST}:${port}`] });
    const { owner = '' } = await client.where('{t}');
    await Promise.all([client.close(), cluster.slave(owner).kill()]);
  }
  return { host: HOST, port, killOwner, end: () => cluster.end() };
}

async function machines(): Promise<Shape> {
  const servers = await startPiazzaServers(3);
  const master = await servers[0]?.namedMaster();
  const owner = servers.find(({ host }) => master?.startsWith(`${host}:`));
  const other = servers.findLast((server) => server !== owner);
  if (owner === undefined || other === undefined) throw new Error('no machine is the master');
  return { host: other.host, port: other.port, killOwner: () => owner.kill(), end: () => removeAll(servers) };
}

const commands = (...lines: readonly string[]) =>
  lines.map((line) => ({ database: 0, args: line.split(' ') }));

const errorOf = (call: Promise<unknown>): Promise<string> =>
  call.then(
    () => 'no error',
    (error: Error) => error.message,
  );

const LIBRARY =
  "#!lua name=moved\nredis.register_function{function_name='one', callback=function() return 1 end, flags={'no-writes'}}";

for (const [name, start] of Object.entries({ 'a ring': ring, 'three machines of piazza-server': machines }))
  describe(`a move into ${name}`, () => {
    let shape: Shape;
    let cluster: PiazzaClient;
    let redis: Redis;
    let target: MoveApi;
    let batch: { readonly source: string; readonly partition: number };

    before(async () => {
      shape = await start();
      cluster = await PiazzaClient.connect({ addresses: [`${shape.host}:${shape.port}`] });
      redis = new Redis({ host: shape.host, port: shape.port });
      // eslint-disable-next-line eslint-js/no-restricted-syntax -- The code under test needs a clock for its retries.
      const world = { monotonicMs: () => performance.now(), sleep: (ms: number) => sleep(ms) };
      const call = { timeoutMs: PATIENCE_MS, signal: new AbortController().signal };
      target = await MoveApi.open({ cluster, call, world });
      batch = { source: 'old:6379', partition: partitionOfKey('{t}', target) };
    });

    after(async () => {
      redis.disconnect();
      await cluster.close();
      await shape.end();
    });

    it('does not begin where any database has a key, and leaves that alone', async () => {
      await cluster.put('mine', '1', { database: 9 });
      expect(await errorOf(target.begin('first'))).to.include('needs an empty cluster');
      expect(await target.state()).to.equal(undefined);
      expect(await cluster.delete('mine', { database: 9 })).to.equal(true);
    });

    it('begins once, and keeps other moves out', async () => {
      await target.begin('first');
      await target.begin('first');
      expect((await cluster.status()).move).to.deep.equal({ id: 'first', stage: 'in' });
      for (const other of [
        () => target.begin('other'),
        () => target.fence('other'),
        () => target.end('other'),
      ])
        expect(await errorOf(other())).to.include('another move is under way: the move first');
    });

    it('refuses every kind of write of a client, and serves reads', async () => {
      await target.apply({ ...batch, id: 'first', from: 0, to: 1, commands: commands('RPUSH {t}list a') });
      const writes = [
        () => redis.set('a', '1'),
        () => redis.del('missing'),
        () => redis.blpop('{t}list', 1),
        () => redis.eval("return redis.call('INCR', KEYS[1])", 1, 'a'),
        () => redis.flushall(),
        () => redis.function('LOAD', LIBRARY),
        () => cluster.delete('missing'),
      ];
      for (const write of writes)
        expect(await errorOf(write()), String(write)).to.include("can't write against");
      expect(await errorOf(redis.multi().incr('a').exec())).to.include('EXECABORT');
      expect(await redis.eval("return redis.call('LLEN', KEYS[1])", 1, '{t}list')).to.equal(1);
      expect(await redis.multi().llen('{t}list').exec()).to.deep.equal([[null, 1]]);
      expect([await redis.dbsize(), await redis.keys('*')]).to.deep.equal([1, ['{t}list']]);
    });

    it('refuses END, since only a cut-over knows that the copy is whole', async () => {
      expect(await errorOf(redis.call('PIAZZA', 'MOVE', 'END', 'first'))).to.match(
        /only parts of the source's transactions: .* PIAZZA MOVE KEEP first/,
      );
      expect(await errorOf(redis.set('a', 1))).to.include("can't write against");
    });

    it('needs the rights of an admin', async () => {
      await redis.acl('SETUSER', 'app', 'on', '>secret', '~*', '+@all', '-@admin');
      const app = new Redis({ host: shape.host, port: shape.port, username: 'app', password: 'secret' });
      const lines = ['MOVE END first', 'MOVE CLEAR first 0', 'APPLY first a 0 0 1'];
      const errors = await Promise.all(lines.map((line) => errorOf(app.call('PIAZZA', line.split(' ')))));
      app.disconnect();
      for (const error of errors) expect(error).to.include('NOPERM');
    });

    it('loads functions for the move alone', async () => {
      expect(await errorOf(target.changeFunctions('other', ['LOAD', LIBRARY]))).to.include('another move');
      await target.changeFunctions('first', ['LOAD', 'REPLACE', LIBRARY]);
      expect(await redis.fcall('one', 0)).to.equal(1);
    });

    it('begins anew without keys and applied offsets, and refuses a late batch', async () => {
      const many = Array.from({ length: 9_000 }, (_, index) => ({
        database: index % 3,
        args: ['SET', `{t}${index}`, 'v', 'PXAT', '1000'],
      }));
      await target.apply({ ...batch, id: 'first', from: 1, to: 2, commands: many });
      expect(await redis.dbsize()).to.equal(3_001);
      await target.beginAnew('first', 'second');
      await target.beginAnew('first', 'second');
      expect(await cluster.command(['DBSIZE'], { database: 2, purpose: 'read' })).to.equal(0);
      expect(new Set(await target.appliedOffsets('second', batch.source))).to.deep.equal(new Set([0]));
      const late = target.apply({ ...batch, id: 'first', from: 0, to: 1, commands: commands('INCR {t}n') });
      expect(await errorOf(late)).to.include('another move');
    });

    it('is given up without a trace', async () => {
      await target.write({ id: 'second', partition: batch.partition, commands: commands('SET {t}a 1') });
      await target.giveUp('second');
      await target.giveUp('second');
      expect([await redis.dbsize(), await redis.set('a', '1'), await redis.del('a')]).to.deep.equal([
        0,
        'OK',
        1,
      ]);
      expect(await errorOf(target.begin('second'))).to.equal('the move second was given up');
    });

    it('keeps applied offsets and expired keys through a failover, until it ends', async () => {
      await target.begin('third');
      const first = commands('INCR {t}n', 'SET {t}session s PXAT 1000', 'SET {t}old s PXAT 1000');
      const once = { ...batch, id: 'third', from: 0, to: 5, commands: first };
      expect(await target.apply(once)).to.deep.equal({ kind: 'done' });
      expect(await redis.get('{t}session')).to.equal(null);
      await shape.killOwner();
      expect(await target.apply(once)).to.deep.equal({ kind: 'done' });
      const prolonging = commands('PEXPIREAT {t}session 4000000000000');
      await target.apply({ ...once, from: 5, to: 6, commands: prolonging });
      expect(await target.apply(once)).to.deep.equal({ kind: 'other-offset', appliedOffset: 6 });
      expect(await redis.dbsize()).to.equal(3);
      await target.end('third');
      await until('the expired key is removed', async () => (await redis.dbsize()) === 2);
      expect([await redis.incr('{t}n'), await redis.get('{t}session')]).to.deep.equal([2, 's']);
      expect(await errorOf(target.giveUp('third'))).to.equal('the move third has ended');
    });

    it('is fenced for a move out: every write that was done is there when the fence stands', async () => {
      let count = await redis.incr('{t}count');
      const counting = errorOf(
        (async () => {
          for (;;) count = await redis.incr('{t}count');
        })(),
      );
      await target.fence('out');
      const seen = Number(await cluster.getString('{t}count'));
      expect(await counting).to.include('being moved to another server');
      expect(seen).to.equal(count);
      expect(await errorOf(target.giveUp('out'))).to.include('copying the data out');
      await target.end('out');
      expect(await redis.incr('{t}count')).to.equal(count + 1);
    });
  });
