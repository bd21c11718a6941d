/**
 * Data directories of released versions open whole. Each archive in `test/fixtures` has those of a cluster
 * that was killed in the middle of its work. Whoever changes a format adds one, and never changes those that are there.
 *
 *     format-1    commit 52036a0
 *     format-2    commit 0c6375d: the slaves keep the metadata log, too
 *     format-3    commit d2eea18: the log is in files of its own
 *     format-4    commit d78da3d: other databases, collections in one record each, and functions
 *     format-5    commit 1528019: collections on pages, also on too many, and answers that are kept
 *     format-6    commit 9cc481a: long keys, and long replies that are kept
 *     format-7    commit 20deb18: one `piazza-server`, beside a dump that it has loaded, of which a key was deleted since
 *     format-8    commit 60165cd: streams with groups, fields with expiry times, strings on pages, and a `maxmemory`
 *     format-9    commit 2569b76: `format-8-server` after more writes, with flush marks and declared users
 *     format-10   commit 2f5f5d8: `format-9` with 4,096 databases, swapped ones, producers, a selector, `volatile-lrm` and a large value
 *     format-11   commit 08b132f: one `piazza-server` with a table of a later generation, and a flush and patches in the log
 *     format-12   commit c4ba6560: `format-11` with two discarded databases, of which one was not swept yet
 *     format-13   commit 86b18915: `format-12` with the order of a paged hash, a set's encoding, XNACK and a rule about databases
 *     format-14   commit c1462dc3: `format-13` with JSON documents: short, in one long piece, and on pages
 *     format-15   commit a75222e0: `format-14` with search indexes, their documents, aliases and settings
 *     format-16   commit 45dd8b11: `format-15` with two more indexes, which have serial numbers
 *     format-17   commit 92827841: `format-16-0.4.0` with a `redis.conf`, saved users, and a later change that is not saved
 *     format-18   commit f0e5e49f: a ring with slot rules, and with locks, decisions and a bar of transactions
 *     format-19   commit cf64753f: one `piazza-server` with Bloom filters, time series with rules, and vector sets
 *     format-21   commit 352e656e: `format-18` with a ledger, an answer, and the seals of decided and undecided rounds
 *
 * Commit dcd115b2 has format 8, too:
 *
 *     format-8-server    one `piazza-server` with all types, in one record and on pages
 *     format-8-moving    one `piazza-server` during `move-in`, the spool, and a dump of the source at the spool's end
 *
 * Commit 84a97c79 has format 11, too:
 *
 *     format-11-0.2.0    one `piazza-server` with all types: in LMDB, only in the WAL, and changed in the WAL
 *
 * Commit 8b58d00c has format 16, too:
 *
 *     format-16-0.4.0    one `piazza-server` with JSON, search indexes, and users that were changed at run time
 *     archive-1-0.4.0    the archive of that server
 *
 * Commit e62dd073 has format 19, too:
 *
 *     format-19-ring     a ring at `--redis-version 8.4` with search: synonyms, PHONETIC, dictionaries and suggestions
 *
 * Commit aa2570f8 has format 19, too. `released-clusters.test.ts` opens its fixtures, and `format-20`.
 */
import { existsSync, mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

import { expect } from 'chai';
import { Redis } from 'ioredis';

import { archiveOutput } from '../../support/archive/programs.ts';
import { runClient } from '../../support/moving/trial.ts';
import { Program, until } from '../../support/processes/program.ts';
import { describeWith, redis7, startServer } from '../../support/processes/real-redis.ts';
import { toolOutput } from '../../support/processes/tools.ts';
import { releasedScene } from './released-scene.ts';
import { checkOpenRounds, checkOpenTransactions, checkSlotRules } from './released-ring.ts';
import { checkIndexes, checkIndexOrder, INDEXED } from './released-indexes.ts';
import {
  checkBloomFilters,
  checkSuggestions,
  checkTextOptions,
  checkTimeSeries,
  checkVectorSets,
} from './released-types.ts';
import { checkChangedUsers, checkSavedUsers } from './released-users.ts';

const FIXTURES = 'test/fixtures';

/** It is in the middle of a move, and has a test of its own. */
const MOVING = 'format-8-moving.tar.gz';

const DIRECTORIES = readdirSync(FIXTURES).filter(
  (name) => name.startsWith('format-') && name !== MOVING && !/-0\.[56]\.0-|^format-20\./.test(name),
);

const numbered = Array.from({ length: 60 }, (_, index) => index + 1);

/** What the cluster held. */
const VALUES: Readonly<Record<string, string>> = {
  plain: 'value',
  lasting: 'v',
  dated: 'v',
  counter: '42',
  schlüssel: 'größe',
  large: 'z'.repeat(3_000),
  late: '1',
  ...Object.fromEntries(numbered.map((number) => [`key${number}`, `value${number}`])),
};

/** What database 3 held, in those that have one. */
async function checkDatabase(redis: Redis): Promise<void> {
  await redis.select(3);
  expect(await redis.get('plain')).to.equal('elsewhere');
  expect(await redis.hgetall('hash')).to.deep.equal({ field: 'value', other: '9' });
  expect(await redis.smembers('set')).to.have.members(['a', 'b', 'c']);
  expect(await redis.zrange('board', 0, -1, 'WITHSCORES')).to.deep.equal(['one', '1', 'two', '2']);
  const jobs = Array.from({ length: 3_000 }, (_, index) => `job ${index}`);
  expect(await redis.lrange('queue', 0, -1)).to.deep.equal(jobs);
  // A large collection goes over to pages with its first change.
  expect([await redis.rpush('queue', 'one more'), await redis.lpop('queue')]).to.deep.equal([3_001, 'job 0']);
  expect(await redis.lrange('queue', 0, -1)).to.deep.equal([...jobs.slice(1), 'one more']);
  expect(await redis.fcall('hello', 0)).to.equal('hello');
  expect(await redis.dbsize()).to.equal(5);
}

const range = (from: number, to: number): readonly number[] =>
  Array.from({ length: to - from }, (_, index) => from + index);

/** Members that differ only behind so many bytes. */
const alike = (bytes: number, count: number): readonly string[] =>
  range(0, count).map((index) => 'A'.repeat(bytes) + `${index}`.padStart(4, '0'));

/** Collections on pages. `from`: so many of their first elements were removed. */
async function checkPages(redis: Redis, prefix: string, from: number): Promise<void> {
  const numbers = range(from, 600);
  const members = numbers.map((number) => `member ${number}`);
  const jobs = numbers.map((number) => `job ${number}`);
  expect(await redis.lrange(`${prefix}:list`, 0, -1)).to.deep.equal([...jobs, 'L'.repeat(5_000)]);
  expect(await redis.hgetall(`${prefix}:hash`)).to.deep.equal({
    ...Object.fromEntries(numbers.map((number) => [`field ${number}`, `value ${number}`])),
    ...Object.fromEntries(alike(300, 1).map((field) => [field, 'V'.repeat(5_000)])),
  });
  expect(await redis.pexpiretime(`${prefix}:hash`)).to.equal(4_102_444_800_000);
  expect(await redis.smembers(`${prefix}:set`)).to.have.members([...members, ...alike(300, 20)]);
  expect(await redis.zrange(`${prefix}:zset`, 0, -1, 'WITHSCORES')).to.deep.equal([
    ...numbers.flatMap((number) => [`member ${number}`, `${number / 2 - 10}`]),
    ...alike(200, 20).flatMap((member) => [member, '1000']),
  ]);
  expect(await redis.zscore(`${prefix}:zset`, 'member 599')).to.equal('289.5');
}

/** Each member has made its tree one higher. It can be read, and changed. */
async function checkTall(redis: Redis): Promise<void> {
  const members = alike(600, 300);
  expect(await redis.zrange('tall', 0, -1)).to.deep.equal(members.slice(0, 20));
  expect(await redis.zrem('tall', ...members.slice(5, 10))).to.equal(5);
  expect(await redis.zadd('tall', ...members.flatMap((member) => [0, member]))).to.equal(285);
  expect(await redis.zrange('tall', 0, -1)).to.deep.equal(members);
}

/** Its tree has become higher than a page can say. */
async function checkDamaged(redis: Redis): Promise<void> {
  for (const args of [
    ['ZRANGE', 0, 0],
    ['ZADD', 1, 'a'],
  ] as const) {
    const [name, ...rest] = args;
    expect(await redis.call(name, 'damaged', ...rest).catch(String)).to.contain('ERR this key is damaged');
  }
  expect([await redis.del('damaged'), await redis.zadd('damaged', 1, 'a')]).to.deep.equal([1, 1]);
}

/** A write that comes again gets the reply that it had, and takes nothing more. */
async function checkKept(redis: Redis, prefix: string, writer: string, reply: string): Promise<void> {
  const until = Number(await redis.call('PIAZZA', 'ONCE')) + 60_000;
  const list = `${prefix}:taken`;
  expect(await redis.call('PIAZZA', 'ONCE', writer.repeat(16), 1, until, 'LPOP', list)).to.equal(reply);
  expect(await redis.lrange(list, 0, -1)).to.deep.equal(['last']);
}

/** What database 5 held: `stored:…` in the tables, `logged:…` in the log and mostly only there, and `changed:…` in both. */
async function checkLarge(redis: Redis): Promise<void> {
  await redis.select(5);
  await checkKept(redis, 'stored', 'a', 'first');
  await checkKept(redis, 'logged', 'c', 'first');
  await checkPages(redis, 'stored', 0);
  await checkPages(redis, 'logged', 0);
  await checkPages(redis, 'changed', 100);
  await checkTall(redis);
}

/** What level 4 has brought, in the tables and in the log. */
async function checkLong(redis: Redis): Promise<void> {
  for (const [prefix, writer] of [
    ['stored', 'b'],
    ['logged', 'd'],
  ] as const) {
    await checkKept(redis, prefix, writer, 'J'.repeat(100_000));
    const keyOf = (name: string, bytes: number): string => `${prefix}:${name}`.padStart(bytes, 'k');
    for (const bytes of [2_048, 65_536]) {
      const keys = [keyOf('lasting', bytes), keyOf('dated', bytes)];
      expect(await redis.mget(keys)).to.deep.equal([`${bytes}`, `${bytes}`]);
      expect(await Promise.all(keys.map((key) => redis.pexpiretime(key)))).to.deep.equal([
        -1, 4_102_444_800_000,
      ]);
    }
    const jobs = range(0, 600).map((number) => `job ${number}`);
    expect(await redis.lrange(keyOf('list', 2_048), 0, -1)).to.deep.equal(jobs);
  }
  const lengths = (await redis.keys('k*')).map(({ length }) => length);
  expect(lengths).to.have.members([...range(0, 6).map(() => 2_048), ...range(0, 4).map(() => 65_536)]);
}

/** Entries `1-0` and so on, without the second. Anna has read three and acknowledged the first; Bert has read the fourth. */
async function checkStream(redis: Redis, name: string, count: number): Promise<void> {
  const numbers = range(1, count + 1).filter((number) => number !== 2);
  const entries = numbers.map((number) => [`${number}-0`, ['job', `${number}`]]);
  expect(await redis.xrange(name, '-', '+')).to.deep.equal(entries);
  const consumers = [
    ['anna', '2'],
    ['bert', '1'],
  ];
  expect(await redis.xpending(name, 'workers')).to.deep.equal([3, '2-0', '4-0', consumers]);
  const read = await redis.xreadgroup('GROUP', 'workers', 'anna', 'COUNT', 1, 'STREAMS', name, '>');
  expect(read).to.deep.equal([[name, [['5-0', ['job', '5']]]]]);
  expect(await redis.xadd(name, `${count}-*`, 'job', 'new')).to.equal(`${count}-1`);
}

/** The first field has a time in 2100, and one more field had a few seconds to live. */
async function checkFieldTimes(redis: Redis, name: string, count: number): Promise<void> {
  await until('the brief field has expired', async () => (await redis.hlen(name)) === count);
  const fields = range(0, count).map((number) => [`field ${number}`, `value ${number}`]);
  expect(await redis.hgetall(name)).to.deep.equal(Object.fromEntries(fields));
  const times = await redis.call('HPEXPIRETIME', name, 'FIELDS', 3, 'field 0', 'field 1', 'brief');
  expect(times).to.deep.equal([4_102_444_800_000, -1, -2]);
}

/** What level 5 has brought: `stored:…` in the tables, `logged:…` only in the log; each in one record, and on pages. */
async function checkLevel5(redis: Redis): Promise<void> {
  expect(await redis.config('GET', 'maxmemory')).to.deep.equal(['maxmemory', `${2 ** 30}`]);
  await redis.select(5);
  for (const prefix of ['stored', 'logged']) {
    for (const count of [5, 600]) {
      await checkStream(redis, `${prefix}:stream:${count}`, count);
      await checkFieldTimes(redis, `${prefix}:hash:${count}`, count);
    }
    const name = `${prefix}:bits`;
    expect([await redis.type(name), await redis.strlen(name)]).to.deep.equal(['string', 2 ** 29]);
    expect(await redis.getrange(name, 3_990, 4_019)).to.equal('across two pages'.padEnd(30, '\0'));
    expect([await redis.setbit(name, 2 ** 32 - 1, 0), await redis.getbit(name, 2 ** 32 - 1)]).to.deep.equal([
      1, 0,
    ]);
  }
}

async function checkCollections(redis: Redis): Promise<void> {
  await redis.select(5);
  for (const prefix of ['stored', 'logged']) await checkPages(redis, prefix, 0);
}

async function checkFarDatabase(redis: Redis, prefix: string, database: number): Promise<void> {
  await redis.select(database);
  const keys = [`${prefix}:dated`, prefix.padStart(2_048, 'k')];
  expect(await redis.mget(keys)).to.deep.equal([`${database}`, `${database}`]);
  expect(await redis.pexpiretime(`${prefix}:dated`)).to.equal(4_102_444_800_000);
  const times = await redis.call('HPEXPIRETIME', `${prefix}:hash`, 'FIELDS', 1, 'field');
  expect(times).to.deep.equal([4_102_444_800_000]);
  const jobs = range(0, 600).map((number) => `job ${number}`);
  expect(await redis.lrange(`${prefix}:list`, 0, -1)).to.deep.equal(jobs);
}

/** Its second and third entries have producers, which get their ids again. */
async function checkProducers(redis: Redis, name: string): Promise<void> {
  const [, ...ids] = (await redis.xrange(name, '-', '+')).map(([id]) => id);
  const again = [
    await redis.call('XADD', name, 'IDMP', 'producer', 'first', '*', 'job', 2),
    await redis.call('XADD', name, 'IDMPAUTO', 'other', '*', 'job', 3),
  ];
  expect(again).to.deep.equal(ids);
}

/** What level 6 has brought. Database 7 was swapped with 8, and then, only in the log, 9 with 10. */
async function checkLevel6(redis: Redis): Promise<void> {
  expect(await redis.config('GET', 'maxmemory-policy')).to.deep.equal(['maxmemory-policy', 'volatile-lrm']);
  expect(await redis.call('ACL', 'DRYRUN', 'grace', 'SET', 'b', 1)).to.equal('OK');
  for (const [prefix, swapped] of [
    ['stored', 8],
    ['logged', 10],
  ] as const) {
    for (const database of [256, 4_095]) await checkFarDatabase(redis, prefix, database);
    await redis.select(swapped);
    expect(await redis.get('swapped')).to.equal(prefix);
    await redis.select(6);
    await checkProducers(redis, `${prefix}:stream`);
  }
  expect((await redis.getBuffer('large'))?.equals(Buffer.alloc((16 << 20) + 1, 'L'))).to.equal(true);
}

async function checkPatched(redis: Redis): Promise<void> {
  await redis.select(5);
  expect(await redis.get('bits')).to.equal(`${'x'.repeat(9_000)}patched`.padEnd(20_000, 'x'));
}

async function checkDiscarded(redis: Redis): Promise<void> {
  for (const [database, value] of [
    [6, 'swept'],
    [7, 'not swept'],
  ] as const) {
    await redis.select(database);
    expect([await redis.keys('*'), await redis.get('kept')]).to.deep.equal([['kept'], value]);
  }
  expect((await redis.info('keyspace')).match(/^db\d+/gm)).to.deep.equal(['db0', 'db5', 'db6', 'db7']);
}

/** What level 9 has brought, in the tables and in the log. */
async function checkLevel9(redis: Redis): Promise<void> {
  expect(await redis.call('ACL', 'LIST')).to.satisfy((lines: string[]) =>
    lines.some((line) => /^user edsger .*db=5/.test(line)),
  );
  await redis.select(5);
  for (const prefix of ['stored', 'logged']) {
    expect(await redis.hkeys(`${prefix}:ordered`)).to.deep.equal(
      range(0, 120).map((at) => `field ${(at * 7) % 120}`),
    );
    expect(await redis.smembers(`${prefix}:table`)).to.have.members(['0', '1', '2']);
    expect(await redis.object('ENCODING', `${prefix}:table`)).to.equal('hashtable');
    const pending = (await redis.xpending(`${prefix}:nacked`, 'workers', '-', '+', 9)) as string[][];
    expect(pending.map(([id, consumer]) => `${id} ${consumer}`)).to.deep.equal([
      '1-0 anna',
      '2-0 ',
      '3-0 anna',
    ]);
  }
}

/** The documents `changed:…` are in the tables, and their last change is only in the log. */
async function checkDocuments(redis: Redis): Promise<void> {
  await redis.select(5);
  for (const prefix of ['stored', 'logged', 'changed'])
    for (const [form, count] of Object.entries({ short: 3, uncut: 1_000, paged: 10_000 })) {
      const name = `${prefix}:json:${form}`;
      const items = range(0, count).map((at) => `{"at":${at},"text":"größe ${at}"}`);
      if (prefix === 'changed') items.splice(1, 0, 'null');
      const text = `{"z":1.0,"id":9007199254740993,"items":[${items.join(',')}]}`;
      expect(await redis.call('JSON.GET', name), name).to.equal(text);
      expect(await redis.call('JSON.NUMINCRBY', name, '$.items[-1].at', 1), name).to.deep.equal([count]);
    }
}

/** The collections `changed:…` are in the tables, and the removal of their first elements is only in the log. */
async function checkChanged(redis: Redis): Promise<void> {
  await redis.select(5);
  await checkPages(redis, 'changed', 100);
}

async function checkLastDatabase(redis: Redis): Promise<void> {
  for (const prefix of ['stored', 'logged']) await checkFarDatabase(redis, prefix, 4_095);
}

/** What each archive has besides the strings. */
const CHECKS: Readonly<Record<string, readonly ((redis: Redis) => Promise<void>)[]>> = {
  'format-4.tar.gz': [checkDatabase],
  'format-5.tar.gz': [checkLarge, checkDamaged, checkDatabase],
  'format-6.tar.gz': [checkLarge, checkLong, checkDatabase],
  'format-7.tar.gz': [checkDatabase],
  'format-8.tar.gz': [checkLevel5],
  'format-8-server.tar.gz': [checkLevel5, checkCollections, checkDatabase],
  'format-9.tar.gz': [checkLevel5, checkCollections, checkDatabase],
  'format-10.tar.gz': [checkLevel6, checkLevel5, checkCollections, checkDatabase],
  'format-11.tar.gz': [checkPatched],
  'format-12.tar.gz': [checkPatched, checkDiscarded],
  'format-13.tar.gz': [checkPatched, checkDiscarded, checkLevel9],
  'format-14.tar.gz': [checkPatched, checkDiscarded, checkLevel9, checkDocuments],
  'format-15.tar.gz': [
    checkPatched,
    checkDiscarded,
    checkLevel9,
    checkDocuments,
    checkIndexes,
    checkIndexOrder(),
  ],
  'format-16.tar.gz': [
    checkPatched,
    checkDiscarded,
    checkLevel9,
    checkDocuments,
    checkIndexes,
    checkIndexOrder('numbered-stored', 'numbered-logged'),
  ],
  'format-16-0.4.0.tar.gz': [checkDocuments, checkIndexes, checkChangedUsers],
  'format-17.tar.gz': [checkDocuments, checkIndexes, checkChangedUsers, checkSavedUsers],
  'format-18.tar.gz': [checkOpenTransactions, checkSlotRules],
  'format-19.tar.gz': [checkBloomFilters, checkTimeSeries, checkVectorSets],
  'format-19-ring.tar.gz': [checkTextOptions, checkSuggestions],
  'format-21.tar.gz': [checkOpenRounds, checkOpenTransactions, checkSlotRules],
  'format-11-0.2.0.tar.gz': [
    checkPatched,
    checkLevel5,
    checkCollections,
    checkChanged,
    checkLastDatabase,
    checkDatabase,
  ],
};

/** Replies are kept for two minutes. So the servers' clock goes on from when the cluster was killed, if the archive says that. */
function environmentFor(dir: string): NodeJS.ProcessEnv {
  const file = join(dir, 'killed-at');
  if (!existsSync(file)) return process.env;
  // eslint-disable-next-line eslint-js/no-restricted-syntax -- The servers' clock is set back to an instant.
  const agoMs = Date.now() - Number(readFileSync(file, 'utf8'));
  const clock = encodeURIComponent(`const { now } = Date; Date.now = () => now() - ${agoMs};`);
  return { ...process.env, NODE_OPTIONS: `--import=data:text/javascript,${clock}` };
}

/** The rings have two slaves. */
function serverFor(dir: string): Program {
  const ring = ['--with-slaves', '2', '--dir', join(dir, 'coordination'), '--port', '0'];
  const file = [join(dir, 'redis.conf')].filter((path) => existsSync(path));
  return existsSync(join(dir, 'piazza-server'))
    ? new Program(
        'piazza-server',
        [...file, '--dir', dir, '--port', '0', '--databases', '4096'],
        environmentFor(dir),
      )
    : new Program('coordination-server', ring, environmentFor(dir));
}

describe('data of a released version', () => {
  const { dir, programs, clients } = releasedScene();

  async function open(archive: string): Promise<Redis> {
    await toolOutput('tar', ['-xzf', join(FIXTURES, archive), '-C', dir]);
    const program = serverFor(dir);
    programs.push(program);
    const [, port = ''] = /^ready port=(\d+) /.exec(await program.line('ready ')) ?? [];
    const redis = new Redis({ port: Number(port), maxRetriesPerRequest: null });
    clients.push(redis);
    return redis;
  }

  const untilKeysAnswer = (redis: Redis, names: readonly string[]): Promise<void> =>
    until('every key answers', async () => (await redis.mget(...names)).every(Boolean), {
      now: () => programs.map(({ tail }) => tail).join('\n'),
    });

  /**
   * A ring's slaves come back at other ports, so its partitions change owners. Below the feature `partition-counts`,
   * DBSIZE is refused meanwhile.
   */
  const untilBalanced = (redis: Redis): Promise<void> =>
    until(
      'healthy',
      async () => JSON.parse(String(await redis.call('PIAZZA', 'STATUS'))).state === 'healthy',
    );

  async function expectWhole(redis: Redis, archive: string): Promise<void> {
    const names = Object.keys(VALUES);
    await untilKeysAnswer(redis, names);
    expect(await redis.mget(...names)).to.deep.equal(Object.values(VALUES));
    if (!existsSync(join(dir, 'piazza-server'))) await untilBalanced(redis);
    const hasIndexes = [checkIndexes, checkTextOptions].some((check) => CHECKS[archive]?.includes(check));
    const indexed = hasIndexes ? INDEXED : [];
    expect(await redis.dbsize()).to.equal(names.length + indexed.length);
    expect(await redis.pexpiretime('dated')).to.equal(4_102_444_800_000);
    expect(await redis.ttl('lasting')).to.be.within(1_900_000_000, 2_000_000_000);
    expect(await redis.call('AUTH', 'ada', 'lovelace')).to.equal('OK');
    for (const check of CHECKS[archive] ?? []) await check(redis);
  }

  for (const archive of DIRECTORIES)
    it(`is whole: ${archive}`, async () => expectWhole(await open(archive), archive));

  it('is whole after a restore from archive-1-0.4.0.tar.gz', async () => {
    mkdirSync(join(dir, 'piazza-server'));
    const redis = await open('archive-1-0.4.0.tar.gz');
    const backup = join(dir, 'backup.rdb');
    await archiveOutput('dump', backup, '--from', join(dir, 'plain'));
    const { status, out, err } = await runClient(redis.options.port ?? 0, 'restore', '--users', backup);
    expect(status, out + err).to.equal(0);
    await expectWhole(redis, 'format-16-0.4.0.tar.gz');
  });

  describeWith(redis7(), 'in the middle of a move', (program) => {
    // The source has counted `moved` to 3, and then set `late`. The last two writes are only in the spool.
    it('goes on from its marks, applies nothing twice, and is cut over', async () => {
      const redis = await open(MOVING);
      await untilKeysAnswer(redis, ['plain']);
      const [id] = (await redis.call('PIAZZA', 'MOVE')) as string[];
      expect(await redis.mget('moved', 'late')).to.deep.equal(['2', null]);
      expect(await redis.set('a', 1).catch(String)).to.contain('READONLY');

      const source = await startServer(program, '--dir', join(dir, 'source'));
      const from = ['--from', `redis://127.0.0.1:${source.port}`];
      // The comparison of both sides must fit into the pause on any machine.
      const args = ['--dir', join(dir, 'spool'), ...from, '--cut-over', '--pause', '120'];
      const { status, out, err } = await runClient(redis.options.port ?? 0, 'move-in', ...args).finally(() =>
        source.stop(),
      );
      expect(status, out + err).to.equal(0);
      // A move that begins anew gets another id.
      expect(await redis.call('PIAZZA', 'MOVE'), out).to.deep.equal([id, 'ended']);
      expect(await redis.mget('moved', ...Object.keys(VALUES))).to.deep.equal([
        '3',
        ...Object.values(VALUES),
      ]);
      await checkDatabase(redis);
    });
  });
});
