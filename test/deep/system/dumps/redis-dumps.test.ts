/** Dumps that a real Redis has written: strings and collections come back as they were, and all else is counted and named. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';

import { below, prng } from '../../../../src/common/util/prng.ts';
import { recordsIn } from '../../../redis/rdb/dump-bytes.ts';
import { programFile, until } from '../../../support/processes/program.ts';
import { ClusterProcesses, HOST } from '../../../support/processes/cluster-processes.ts';
import { collections, settings } from '../../../support/every-encoding.ts';
import { connected, type RealRedis, startRedis } from '../../../support/processes/real-redis.ts';
import { RedisConnection } from '../../../support/clients/redis-connection.ts';
import { runTool, type ToolEnd } from '../../../support/processes/tools.ts';

const hasRedis = spawnSync('redis-server', ['--version']).status === 0;
const name = 'dumps of a real Redis';

/** So far away that nothing expires during the test. */
const LATER = '4000000000123';

const random = prng(11);
const bytes = (count: number): Buffer => Buffer.from(Array.from({ length: count }, () => below(random, 256)));
const row = (count: number, prefix: string): readonly string[] =>
  Array.from({ length: count }, (_, index) => `${prefix}${index}`);

/** In every encoding: integers, compressed ones, and plain ones with lengths of 6, 14 and 32 bits. */
const strings: readonly (readonly [string, string | Buffer])[] = [
  ...['0', '-128', '127', '128', '-32768', '32768', '-2147483648', '2147483648', '007', '1.5', ''].map(
    (value) => [`number ${value}`, value] as const,
  ),
  ['repeated', 'a'.repeat(50_000)],
  ['text', row(5_000, 'the quick brown fox ').join(' ')],
  ...[1, 63, 64, 16_383, 16_384, 300_000].map((count) => [`bytes ${count}`, bytes(count)] as const),
  ['k'.repeat(1_024), 'a long name'],
  ['123', 'a number as its name'],
];

/** More elements than one write may have, more bytes, and an element that is longer than a part. */
function large(): readonly (readonly string[])[] {
  const texts = row(170, '').map((name) => name.padEnd(100 * 1_024, name));
  return [
    ['RPUSH', 'list', ...row(140_000, 'element ')],
    ['HSET', 'hash', 'short', 'value', 'long', 'x'.repeat(17 << 20)],
    ['SADD', 'set', ...texts],
    ['ZADD', '{large} zset', ...texts.flatMap((text, index) => [`${index / 7}`, text])],
    ['PEXPIREAT', '{large} zset', LATER],
  ];
}

const loading = [
  'FUNCTION',
  'LOAD',
  "#!lua name=mylib\nredis.register_function('f', function(keys) return redis.call('GET', keys[1]) end)",
];

const streams: readonly (readonly string[])[] = [
  ['XADD', 'stream', '1-1', 'field', 'value'],
  ['XGROUP', 'CREATE', 'stream', 'group', '0'],
  ['XREADGROUP', 'GROUP', 'group', 'consumer', 'STREAMS', 'stream', '>'],
  ...row(300, '2-').map((id) => ['XADD', 'long stream', `${id}1`, 'field', 'value '.repeat(50)]),
];

(hasRedis ? describe : describe.skip)(
  hasRedis ? name : `${name} (redis-server is not installed)`,
  function () {
    let redis: RealRedis;
    let connection: RedisConnection;
    let folder: string;

    before(async () => {
      folder = mkdtempSync(join(tmpdir(), 'piazza-dumps-'));
      redis = await startRedis('--enable-debug-command', 'yes');
      connection = new RedisConnection(await connected(redis.port));
    });

    beforeEach(() => ask(['FLUSHALL'], ['FUNCTION', 'FLUSH']));

    after(() => {
      connection.close();
      redis.stop();
      rmSync(folder, { recursive: true });
    });

    /** Each reply in one line. Fails at the first error. */
    async function ask(...batch: readonly (readonly (string | Buffer)[])[]): Promise<readonly string[]> {
      const args = batch.map((line) => line.map((arg) => Buffer.from(arg as string, 'latin1')));
      const replies = (await connection.ask(args)).map((reply) => reply.toString('latin1').trimEnd());
      for (const [index, reply] of replies.entries())
        if (reply.startsWith('-')) throw new Error(`${batch[index]?.[0]?.toString() ?? ''}: ${reply}`);
      return replies;
    }

    async function dumped(): Promise<Buffer> {
      const [, where = ''] = await ask(['SAVE'], ['CONFIG', 'GET', 'dir']);
      return readFileSync(join(where.split('\r\n').at(-1) ?? '', 'dump.rdb'));
    }

    function restore(file: string, input: Buffer, ...options: readonly string[]): Promise<ToolEnd> {
      const command = [programFile('piazza-client'), '--connect', `127.0.0.1:${redis.port}`, 'restore', file];
      return runTool('env', [`TMPDIR=${folder}`, process.execPath, ...command, ...options], { input });
    }

    const all = (): Promise<readonly string[]> =>
      ask(...strings.flatMap(([key]) => [['GET', key], ['PEXPIRETIME', key]])); // prettier-ignore

    it('give back strings in every encoding, with their expiries', async () => {
      await ask(['CONFIG', 'SET', 'maxmemory-policy', 'allkeys-lru']);
      await ask(
        ...strings.map(([key, value], index) => ['SET', key, value, ...(index % 2 ? ['PXAT', LATER] : [])]),
      );
      const before = await all();
      const dump = await dumped();
      await ask(['FLUSHALL']);
      const { status, err } = await restore('-', dump, '--merge', 'replace');
      expect([status, err]).to.deep.equal([0, `restored ${strings.length} keys; 0 refused\n`]);
      expect(await all()).to.deep.equal(before);
      expect(readdirSync(folder), 'left behind').to.deep.equal([]);
    });

    it('give back collections of all sizes in every encoding, with their expiries', async () => {
      for (const [index, setting] of settings.entries())
        await ask(...[...setting, ...collections(`${index}`)].map((command) => command.map(String)));
      const [before] = await ask(['DEBUG', 'DIGEST']);
      const dump = await dumped();
      await ask(['FLUSHALL']);
      const { status, err } = await restore('-', dump, '--merge', 'replace');
      expect([status, err]).to.deep.equal([0, 'restored 102 keys; 0 refused\n']);
      expect(await ask(['DEBUG', 'DIGEST'])).to.deep.equal([before]);
    });

    /** What a real Redis has that has loaded this file from the folder. */
    async function loadedFrom(file: string, ...batch: readonly (readonly string[])[]): Promise<string[]> {
      const other = await startRedis('--enable-debug-command', 'yes', '--dir', folder, '--dbfilename', file);
      const there = new RedisConnection(await connected(other.port));
      try {
        const asked = async (...lines: readonly (readonly string[])[]): Promise<string[]> =>
          (await there.ask(lines.map((args) => args.map((arg) => Buffer.from(arg))))).map((reply) =>
            reply.toString('latin1').trimEnd(),
          );
        await until('it has loaded the file', async () => (await asked(['PING']))[0] === '+PONG');
        return await asked(...batch);
      } finally {
        there.close();
        other.stop();
      }
    }

    describe('of a cluster', () => {
      let cluster: ClusterProcesses;

      before(async () => {
        cluster = await ClusterProcesses.start({
          slaves: 2,
          coordination: ['--allow-flush', 'yes'],
          slave: ['--durability', 'os'],
        });
      });

      beforeEach(() => client([], Buffer.from('FLUSHALL\n')));

      after(() => cluster.end());

      async function client(args: readonly string[], input = Buffer.of()): Promise<string> {
        const where = ['--connect', `${HOST}:${cluster.ports.port}`];
        const command = [programFile('piazza-client'), ...where, ...args];
        return (await runTool(process.execPath, command, { input })).err;
      }

      it('come back as they were, in a backup and an export of it', async () => {
        for (const [database, tag] of ['here', 'there'].entries())
          await ask(['SELECT', `${database}`], ...collections(tag).map((command) => command.map(String)));
        await ask(['SELECT', '0'], ['SET', 'a string', 'x'], loading);
        const all = [
          ['DEBUG', 'DIGEST'],
          ['FUNCTION', 'LIST', 'WITHCODE'],
          ['FCALL', 'f', '1', 'a string'],
        ];
        const before = await ask(...all);
        const restored = await client(['restore', '-'], await dumped());
        expect(restored).to.equal('loaded 1 function library\nrestored 69 keys; 0 refused\n');
        const isSame = async (...options: readonly string[]): Promise<void> => {
          expect(await client(['backup', join(folder, 'copy.rdb'), ...options])).to.match(/^69 keys in/);
          expect(await loadedFrom('copy.rdb', ...all)).to.deep.equal(before);
        };
        await isSame('--exact');
        const lines = join(folder, 'lines');
        expect(await client(['export', lines])).to.equal('69 exported\n');
        await client([], Buffer.from('FLUSHALL\n'));
        expect(await client(['import', lines])).to.equal('69 stored\n');
        await isSame();
      });

      it('come back as they were with collections that are too large for one write', async () => {
        await ask(...large());
        const before = await ask(['DEBUG', 'DIGEST']);
        const restored = await client(['restore', '-'], await dumped());
        expect(restored).to.equal('restored 4 keys; 0 refused\n');
        expect(await client(['backup', join(folder, 'copy.rdb')])).to.match(/^4 keys in/);
        expect(await loadedFrom('copy.rdb', ['DEBUG', 'DIGEST'])).to.deep.equal(before);
      });
    });

    it('have streams and functions, and name what cannot be stored', async () => {
      await ask(['CONFIG', 'SET', 'maxmemory-policy', 'allkeys-lfu'], ['SET', 'a', '1'], loading, ...streams);
      await ask(['SELECT', '3'], ['SADD', 'b', '1'], ['SELECT', '0']);
      const dump = await dumped();
      const found = recordsIn(dump, 10_000).map(
        ({ key, type, database }) => `${key.toString()}: ${type} ${database}`,
      );
      expect(found).to.have.members([
        'a: string 0',
        'b: set 3',
        'mylib: function library 0',
        'stream: stream 0',
        'long stream: stream 0',
      ]);
      const file = join(folder, 'dump.rdb');
      writeFileSync(file, dump);
      const questions = [
        ['XINFO', 'GROUPS', 'stream'],
        ['XPENDING', 'stream', 'group'],
        ['XRANGE', 'long stream', '-', '+'],
      ];
      const replies = await ask(...questions);
      await ask(['FLUSHALL'], ['FUNCTION', 'FLUSH']);
      expect((await restore(file, Buffer.of(), '--merge', 'keep', '--partly')).err).to.match(
        /^left out: 1 key of a missing database.*\nloaded 1 function library\nrestored 3 keys; 0 refused; 1 left out\n$/,
      );
      expect(await ask(...questions)).to.deep.equal(replies);
      expect(await ask(['FCALL', 'f', '1', 'a'])).to.deep.equal(['$1\r\n1']);
    });
  },
);
