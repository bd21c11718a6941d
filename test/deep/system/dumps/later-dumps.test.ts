/** What Redis 8 and Valkey 9 write, as files and as payloads, arrives in a cluster as it was, and all else is named. */
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';
import { Redis } from 'ioredis';

import { ClusterProcesses, HOST } from '../../../support/processes/cluster-processes.ts';
import { collections } from '../../../support/every-encoding.ts';
import { freePort } from '../../../support/processes/free-port.ts';
import { programFile, until } from '../../../support/processes/program.ts';
import {
  describeWith,
  type RealRedis,
  redis8,
  startServer,
  valkey9,
} from '../../../support/processes/real-redis.ts';
import { runTool, type ToolEnd } from '../../../support/processes/tools.ts';

type Command = readonly (string | number)[];

const LIBRARY = "#!lua name=lib\nredis.register_function('seven', function() return 7 end)";

const storable: readonly Command[] = [
  ...collections('a').filter(([, name]) => !String(name).endsWith('3000')),
  ['SET', 'k'.repeat(2_000), 'a long key', 'PXAT', 4_000_000_000_123],
  // The length of this item is written in two ways.
  ['HSET', 'edge', 'a', 'x'.repeat(16_378), 'b', 'c'],
  ['ZADD', '{z}minus', ...Array.from({ length: 600 }, (_, index) => [index, `m${index}`]).flat()],
  ['ZUNIONSTORE', '{z}minus', 1, '{z}minus', 'WEIGHTS', -1],
  ['HSET', 'timeless', 'a', 1, 'b', 2],
  ['HEXPIRE', 'timeless', 1_000, 'FIELDS', 1, 'a'],
  ['HPERSIST', 'timeless', 'FIELDS', 1, 'a'],
  ['XADD', 'stream', '1-1', 'field', 'value'],
  ['XGROUP', 'CREATE', 'stream', 'group', 0],
  ['XREADGROUP', 'GROUP', 'group', 'consumer', 'STREAMS', 'stream', '>'],
  ['HSET', 'small hash', 'a', 1, 'b', 2, 'c', 3],
  ['HSET', 'large hash', 'a', 'x'.repeat(30_000), 'b', 2, 'c', 3],
  ...['small', 'large'].map((size) => ['HEXPIRE', `${size} hash`, 1_000, 'FIELDS', 1, 'a']),
  ...['small', 'large'].map((size) => ['HPEXPIREAT', `${size} hash`, 4_000_000_000_123, 'FIELDS', 1, 'c']),
];

const onlyOfRedis: readonly Command[] = [
  ['XNACK', 'stream', 'group', 'FAIL', 'IDS', 1, '1-1'],
  ['XADD', 'stream', 'IDMP', 'producer', 'first', '*', 'field', 'value'],
  ['ARSET', 'no: array', 0, 'short', 1, 3.5, 'a text that is longer'],
  ['ARINSERT', 'no: array', 'x'],
  ['VADD', 'vectors', 'VALUES', 2, 0.5, 1.5, 'element'],
];

/** In a form that does not depend on the server. Adding 0 takes the sign from a score of -0. */
async function valueOf(redis: Redis, key: string): Promise<unknown> {
  const type = await redis.type(key);
  if (type === 'hash')
    return [await redis.hgetall(key), await redis.call('HPEXPIRETIME', key, 'FIELDS', 3, 'a', 'b', 'c')];
  if (type === 'list') return redis.lrange(key, 0, -1);
  if (type === 'set') return (await redis.smembers(key)).sort();
  if (type === 'stream')
    return [await redis.xrange(key, '-', '+'), (await redis.xpending(key, 'group')).slice(0, 3)];
  if (type === 'vectorset') return redis.callBuffer('VEMB', key, 'element', 'RAW');
  if (type !== 'zset') return redis.get(key);
  const flat = await redis.zrange(key, 0, -1, 'WITHSCORES');
  return flat.map((text, index) => (index % 2 === 0 ? text : Number(text.replace('inf', 'Infinity')) + 0));
}

const stateOf = (redis: Redis, keys: readonly string[]): Promise<unknown> =>
  Promise.all(keys.map(async (key) => [key, await valueOf(redis, key), await redis.pexpiretime(key)]));

for (const [server, lacking, kinds] of [
  [redis8(), onlyOfRedis, ['1 array']],
  [valkey9(), [], []],
] as const) {
  describeWith(server, `dumps of ${server.name} in cluster mode`, function (program) {
    let real: RealRedis;
    let cluster: ClusterProcesses;
    let from: Redis;
    let to: Redis;
    let dir: string;
    let keys: readonly string[];
    let missing: readonly string[];

    before(async () => {
      dir = mkdtempSync(join(tmpdir(), 'piazza-later-'));
      const mode = ['--cluster-enabled', 'yes', '--cluster-port', `${await freePort()}`];
      real = await startServer(program, '--dir', dir, '--hash-max-listpack-value', '20000', ...mode);
      const coordination = ['--partitions', '1', '--replicas', '1', '--allow-flush', 'yes'];
      cluster = await ClusterProcesses.start({ slaves: 1, coordination, slave: ['--durability', 'os'] });
      from = new Redis({ host: HOST, port: real.port });
      to = new Redis({ host: HOST, port: cluster.ports.port });
      await from.call('CLUSTER', 'ADDSLOTSRANGE', 0, 16_383);
      await until('it has all slots', async () => (await from.cluster('INFO')).includes('cluster_state:ok'));
      for (const [name, ...args] of [...storable, ...lacking]) await from.call(String(name), ...args);
      await from.call('FUNCTION', 'LOAD', LIBRARY);
      const all = await from.keys('*');
      keys = all.filter((key) => !key.startsWith('no: '));
      missing = all.filter((key) => key.startsWith('no: '));
    });

    beforeEach(() => Promise.all([to.flushall(), to.call('FUNCTION', 'FLUSH')]));

    after(async () => {
      for (const client of [from, to]) client.disconnect();
      real.stop();
      await cluster.end();
      rmSync(dir, { recursive: true, force: true });
    });

    const client = (...args: readonly string[]): Promise<ToolEnd> =>
      runTool(process.execPath, [
        programFile('piazza-client'),
        '--connect',
        `${HOST}:${cluster.ports.port}`,
        ...args,
      ]);

    it('are restored from a file, and name the keys that Piazza cannot store', async () => {
      await from.save();
      const refused = await client('restore', join(dir, 'dump.rdb'));
      expect(refused.status).to.equal(missing.length === 0 ? 0 : 1);
      for (const part of [...kinds, ...missing]) expect(refused.err).to.contain(part);
      const { status, err } =
        missing.length === 0 ? refused : await client('restore', join(dir, 'dump.rdb'), '--partly');
      expect(err).to.contain(`restored ${keys.length} keys; 0 refused`);
      expect([status, await to.fcall('seven', 0)]).to.deep.equal([0, 7]);
      expect(await stateOf(to, keys)).to.deep.equal(await stateOf(from, keys));
      expect(await to.zincrby('{z}minus', 1, 'm0')).to.equal('1');
    });

    it('are made by a backup, with the times of fields', async () => {
      for (const key of keys) await to.restore(key, 0, await from.dumpBuffer(key));
      const family = /valkey/i.test(server.name) ? 'valkey' : 'redis';
      expect((await client('backup', '--for', family, join(dir, 'back.rdb'))).status).to.equal(0);
      const back = await startServer(program, '--dir', dir, '--dbfilename', 'back.rdb');
      const loaded = new Redis({ host: HOST, port: back.port });
      try {
        expect(await stateOf(loaded, keys)).to.deep.equal(await stateOf(to, keys));
      } finally {
        loaded.disconnect();
        back.stop();
      }
    });

    it('are restored from payloads', async () => {
      const restore = async (key: string): Promise<string> => {
        const [payload, instant] = [await from.dumpBuffer(key), await from.pexpiretime(key)];
        return to.restore(key, Math.max(0, instant), payload, 'ABSTTL').catch(String);
      };
      for (const key of keys) expect(await restore(key), key).to.equal('OK');
      for (const key of missing) expect(await restore(key), key).to.match(/Piazza has no such type$/);
      expect(await stateOf(to, keys)).to.deep.equal(await stateOf(from, keys));
      await to.call('FUNCTION', 'RESTORE', (await from.callBuffer('FUNCTION', 'DUMP')) as Buffer);
      expect(await to.fcall('seven', 0)).to.equal(7);
    });

    it('are not taken for whole if they are the base of an append-only directory', async () => {
      await from.config('SET', 'appendonly', 'yes');
      const base = join(dir, 'appendonlydir', 'appendonly.aof.1.base.rdb');
      await until('the base is written', () => existsSync(base));
      const { status, err } = await client('restore', base, '--match', 'edge');
      expect([status, await to.dbsize()]).to.deep.equal([1, 0]);
      expect(err).to.match(/is only the base of an append-only directory.*redis-cli --rdb/);
    });
  });
}
