/**
 * With no option but its partitions, a ring gives the results of one Redis. Clients use two of its three gateways. Where the
 * fault would be a cost, the servers' bytes and flushes are counted. The gate's file of this name has further cases.
 */
import { Queue, Worker } from 'bullmq';
import { expect } from 'chai';
import type { Redis } from 'ioredis';

import { CLAIM_MS_MAX } from '../../../../src/slave/owner-state/claim.ts';
import { type Counter, type Counts, newCounter, spentBetween } from '../../../support/costs/counts.ts';
import { PATIENCE_MS, until } from '../../../support/processes/program.ts';
import { hasTool } from '../../../support/processes/tools.ts';
import {
  beside,
  connect,
  expectAllOrNoneDeleted,
  expectWrittenBeforeJobs,
  here,
  named,
  pipeline,
  RACES,
  range,
  repeat,
  servers,
  there,
  withRing,
} from '../../../system/commands/ring-as-one-scene.ts';

let counter: Counter;

// eslint-disable-next-line eslint-js/no-restricted-syntax -- Only a lower bound is asserted.
const now = (): number => performance.now();

/** Adds so many elements of this length to a list, a set or a hash. */
async function fill(
  name: 'RPUSH' | 'SADD' | 'HSET',
  key: string,
  count: number,
  bytes: number,
): Promise<void> {
  const elementOf = (at: number): string => `${at}`.padStart(bytes, '.');
  const argsOf = (at: number): string[] => (name === 'HSET' ? [`f${at}`, elementOf(at)] : [elementOf(at)]);
  await repeat(count / 1_000, (part) =>
    here.call(name, [key, ...range(1_000).flatMap((at) => argsOf(part * 1_000 + at))]),
  );
}

/** What the servers spend on the work, for each of its so many commands. */
async function costOf(commands: number, work: () => Promise<unknown>): Promise<Counts> {
  const pids = servers.map(({ program }) => program.pid);
  const before = await counter.countsOf(pids);
  await work();
  return spentBetween(before, await counter.countsOf(pids), commands);
}

describe('a ring as one Redis', function () {
  before(async function () {
    if (!hasTool('ss')) this.skip();
    counter = await newCounter();
  });

  withRing((start) => counter.probing(start));

  describe("keeps a connection's order", () => {
    const WRITES: Readonly<Record<string, (key: string) => unknown[][]>> = {
      MSET: (key) => [['MSET', `other:${key}`, 1, key, 'data']],
      MULTI: (key) => [['MULTI'], ['INCR', 'count'], ['SET', key, 'data'], ['EXEC']],
      'a script': (key) => [['EVAL', "redis.call('SET', ARGV[1], 'data')", 1, 'jobs', key]],
    };

    for (const [name, writesOf] of Object.entries(WRITES))
      it(`for a worker at another gateway, which finds what ${name} wrote before its job`, () =>
        expectWrittenBeforeJobs(writesOf));

    it('behind a script that first uses an undeclared key at its tenth call', async () => {
      const script = "if redis.call('INCR', KEYS[1]) == 10 then redis.call('SET', 'alarm', 'on') end";
      await repeat(9, () => here.eval(script, 1, 'calls'));
      const replies = await pipeline(here, [
        ['EVAL', script, 1, 'calls'],
        ['GET', 'alarm'],
        ['GET', 'calls'],
      ]);
      expect(replies).to.deep.equal([null, 'on', '10']);
    });

    it('in keyspace events and messages', async () => {
      await here.config('SET', 'notify-keyspace-events', 'E$');
      const heard: string[] = [];
      await there.on('message', (_, text) => heard.push(text)).subscribe('__keyevent@0__:set', 'news');
      const names = named('k', 24);
      await pipeline(
        here,
        names.map((name, at) => (at % 4 === 3 ? ['PUBLISH', 'news', name] : ['SET', name, 1])),
      );
      await until('all are heard', () => heard.length >= names.length);
      await here.config('SET', 'notify-keyspace-events', '');
      expect(heard).to.deep.equal(names);
    });

    it("without undoing a pipeline's other commands for one that meets a limit", async () => {
      const results = await here
        .pipeline()
        .set('a', 1)
        .call('BF.RESERVE', 'b', '0.000000001', 1 << 30)
        .lpush('a', 'x')
        .set('c', 3)
        .exec();
      const codes = results.map(([error, reply]) => error?.message.split(' ')[0] ?? reply);
      expect(codes).to.deep.equal(['OK', 'LIMIT', 'WRONGTYPE', 'OK']);
      expect(await there.mget('a', 'b', 'c')).to.deep.equal(['1', null, '3']);
    });
  });

  describe('shows no half of a transaction', () => {
    const keys = named('k', 6);

    it('to UNLINK', () => expectAllOrNoneDeleted('UNLINK'));

    it('to FLUSHALL', () =>
      repeat(RACES / 3, async () => {
        await Promise.all([here.mset(keys.flatMap((key) => [key, 1])), there.flushall()]);
        expect(await there.exists(keys)).to.be.oneOf([0, 6]);
      }));

    const renameTwice = (): Promise<unknown> =>
      here.rename('doc:a', 'doc:b').then(() => here.rename('doc:b', 'doc:a'));

    it('to KEYS and DBSIZE', async () => {
      await here.hset('doc:a', 'text', 'word');
      await beside(renameTwice, async () => {
        expect(await there.keys('*')).to.have.length(1);
        expect(await there.dbsize()).to.equal(1);
      });
    });

    it('to a search', async () => {
      await here.call('FT.CREATE', 'docs', 'PREFIX', 1, 'doc:', 'SCHEMA', 'text', 'TEXT');
      await here.hset('doc:a', 'text', 'word');
      await beside(renameTwice, async () =>
        expect(await there.call('FT.SEARCH', 'docs', 'word', 'LIMIT', 0, 0)).to.deep.equal([1]),
      );
    });

    it('to a query by labels', async () => {
      await here.call('TS.ADD', 'doc:a', 1, 1, 'LABELS', 'kind', 'doc');
      await beside(renameTwice, async () =>
        expect(await there.call('TS.MRANGE', '-', '+', 'FILTER', 'kind=doc')).to.have.length(1),
      );
    });
  });

  describe('runs commands on all keys', () => {
    it('in a script that finds nothing', async () => {
      expect(await here.eval("return #redis.call('keys', 'nope*')", 0)).to.equal(0);
    });

    it("in a transaction, with that transaction's own writes", async () => {
      await here.mset('a', 1, 'b', 2);
      const results = await here.multi().del('a').set('c', 3).keys('*').dbsize().exec();
      expect(results[2][1]).to.have.members(['b', 'c']);
      expect(results[3][1]).to.equal(2);
    });

    it('in a script that scans', async () => {
      const script = `local cursor, keys = '0', {} repeat
        local found = redis.call('SCAN', cursor, 'COUNT', 7) cursor = found[1]
        for _, key in ipairs(found[2]) do keys[#keys + 1] = key end
      until cursor == '0' return keys`;
      await here.mset(named('k', 40).flatMap((key) => [key, 1]));
      expect(await there.eval(script, 0)).to.have.members(named('k', 40));
    });

    it('in a script that flushes and swaps', async () => {
      const script = `redis.call('FLUSHDB') redis.call('MSET', 'b', 2, 'c', 3)
        local count = redis.call('DBSIZE') redis.call('SWAPDB', 0, 1) return count`;
      await here.set('a', 1);
      expect(await here.eval(script, 0)).to.equal(2);
      const replies = await pipeline(there, [['DBSIZE'], ['SELECT', 1], ['MGET', 'a', 'b', 'c']]);
      expect(replies).to.deep.equal([0, 'OK', [null, '2', '3']]);
    });
  });

  describe('takes values of any size', () => {
    it('and sends only what the calls touch', async () => {
      for (const key of ['a', 'b']) await fill('RPUSH', key, 100_000, 20);
      for (const key of ['c', 'd']) await fill('SADD', key, 100_000, 20);
      const script = "redis.call('SADD', KEYS[1], ARGV[1]) return redis.call('RPUSH', KEYS[2], ARGV[1])";
      const moves = async (at: number): Promise<void> => {
        const member = `${at}`.padStart(20, '.');
        expect(await here.lmove('a', 'b', 'LEFT', 'RIGHT')).to.equal(member);
        expect(await here.smove('c', 'd', member)).to.equal(1);
        expect(await here.eval(script, 2, 'c', 'a', member)).to.equal(100_000);
      };
      const { sent } = await costOf(3 * 20, () => repeat(20, moves));
      expect(sent, 'bytes between servers, where each value has 2 MB').to.be.below(100_000);
    });

    it('in LMOVE, a script, RENAME, COPY and SORT, with lists of 20 MB', async () => {
      for (const key of ['a', 'b']) await fill('RPUSH', key, 20_000, 1_000);
      expect(await here.lmove('a', 'b', 'LEFT', 'RIGHT')).to.equal('0'.padStart(1_000, '.'));
      const sum = "return redis.call('LLEN', KEYS[1]) + redis.call('LLEN', KEYS[2])";
      expect(await here.eval(sum, 2, 'a', 'b')).to.equal(40_000);

      const commands = [
        ['RENAME', 'a', 'c'],
        ['COPY', 'b', 'd'],
        ['SORT', 'c', 'BY', 'nosort', 'STORE', 'e'],
      ];
      expect(await pipeline(here, commands)).to.deep.equal(['OK', 1, 19_999]);
      const lengths = await pipeline(
        there,
        [...'abcde'].map((key) => ['LLEN', key]),
      );
      expect(lengths).to.deep.equal([0, 20_001, 19_999, 20_001, 19_999]);
      expect(await there.lindex('e', 9_999)).to.equal('10000'.padStart(1_000, '.'));
    });

    it('in a script that reads a field of each of two hashes of 20 MB', async () => {
      for (const key of ['h', 'h2']) await fill('HSET', key, 20_000, 1_000);
      const script = "redis.call('hget', KEYS[1], 'f1') return redis.call('hget', KEYS[2], 'f1')";
      expect(await there.eval(script, 2, 'h', 'h2')).to.equal('1'.padStart(1_000, '.'));
    });

    it("in Laravel's flush of a tag with 30 MB of pages", async () => {
      const pages = named('page:', 1_000);
      await pipeline(
        here,
        pages.flatMap((key) => [
          ['SET', key, 'p'.repeat(30_000)],
          ['ZADD', 'tag', 1, key],
        ]),
      );
      const script = "for _, k in ipairs(KEYS) do redis.call('DEL', k) redis.call('ZREM', ARGV[1], k) end";
      expect(await here.eval(script, pages.length, ...pages, 'tag')).to.equal(null);
      expect(await there.dbsize()).to.equal(0);
    });
  });

  describe('takes any number of undeclared keys', () => {
    it('from a list', async () => {
      await pipeline(
        here,
        range(300).flatMap((id) => [
          ['HSET', `job:${id}`, 'tries', id],
          ['RPUSH', 'ids', id],
        ]),
      );
      const script = `local s = 0 for _, id in ipairs(redis.call('LRANGE', KEYS[1], 0, -1)) do
        s = s + tonumber(redis.call('HGET', 'job:' .. id, 'tries')) end return s`;
      expect(await there.eval(script, 1, 'ids')).to.equal(44_850);
    });

    it('from a set, with values that the script cannot do without', async () => {
      const itemOf = (id: number) => [
        ['SET', `item/${id}`, `{"price":${id}}`],
        ['SADD', 'cart', id],
      ];
      await pipeline(here, range(200).flatMap(itemOf));
      const script = `local total = 0 for _, id in ipairs(redis.call('SMEMBERS', KEYS[1])) do
        total = total + cjson.decode(redis.call('GET', 'item/' .. id)).price end return total`;
      expect(await there.eval(script, 1, 'cart')).to.equal(19_900);
    });

    it('from BullMQ with a prefix of its own, at a cost like that of the default prefix', async () => {
      const jobs = range(200).map((number) => ({ name: 'job', data: { number } }));
      async function work(prefix: string): Promise<void> {
        const queue = new Queue('mail', { prefix, connection: here });
        await queue.addBulk(jobs);
        const worker = new Worker('mail', () => Promise.resolve(), {
          prefix,
          connection: there,
          concurrency: 5,
          lockDuration: PATIENCE_MS,
        });
        let done = 0;
        await new Promise((resolve, reject) => {
          worker.on('error', reject).on('completed', () => (done += 1) === jobs.length && resolve(done));
        }).finally(() => worker.close());
        expect(await queue.clean(0, 0, 'completed').finally(() => queue.close())).to.have.length(jobs.length);
      }
      const usual = await costOf(jobs.length, () => work('bull'));
      const own = await costOf(jobs.length, () => work('app_bull'));
      expect(own.sent / usual.sent).to.be.below(10);
    });
  });

  it('lets transactions on two hot keys share their commits, also from two gateways', async () => {
    const writers = range(64).map((at) => connect(at % 2));
    const post = (client: Redis, id: number): Promise<unknown> =>
      client.multi().hset(`post/${id}`, 'text', 'word').sadd('posts', id).zadd('latest', id, id).exec();
    const { flushes } = await costOf(640, () =>
      Promise.all(writers.map((client, place) => repeat(10, (at) => post(client, 10 * place + at)))),
    );
    const counts = await pipeline(there, [['SCARD', 'posts'], ['ZCARD', 'latest'], ['DBSIZE']]);
    expect(counts).to.deep.equal([640, 640, 642]);
    expect(flushes, 'a commit takes three flushes').to.be.within(0.001, 1.5);
  });

  describe('serves a client that blocks on several partitions', () => {
    const untilBlocked = (client: Redis, count: number): Promise<void> =>
      until('blocked', async () => String(await client.client('LIST')).split('flags=b').length > count);

    it('before a later pop', () =>
      repeat(10, async () => {
        const served = there.brpop('high', 'low', 0);
        const other = connect(1);
        await untilBlocked(other, 1);
        await other.mset('high:sent', 1, 'low:sent', 1);
        await other.mset('high:sent', 2, 'low:sent', 2);
        const began = now();
        await here.lpush('low', 'job');
        if ((await here.rpop('low')) !== null) {
          // Only a stall that outlasts the waiter's claim lets the pop come first.
          expect(now() - began, 'the wait of the pop').to.be.at.least(CLAIM_MS_MAX);
          await here.lpush('low', 'job');
        }
        expect(await served).to.deep.equal(['low', 'job']);
      }));

    it('at no cost of a commit for each idle worker', async () => {
      const workers = range(300).map((at) => connect(at % 2));
      const wait = async (worker: Redis): Promise<unknown> =>
        expect(await worker.brpop('queue:critical', 'queue:default', 'queue:low', 0.5)).to.equal(null);
      const { flushes } = await costOf(2 * workers.length, () =>
        Promise.all(workers.map((worker) => repeat(2, () => wait(worker)))),
      );
      expect(flushes, 'a commit takes three flushes').to.be.below(1);
    });
  });

  it('compacts a time series into one of another partition', async () => {
    await pipeline(here, [
      ['TS.CREATE', 'raw'],
      ['TS.CREATE', '60m'],
      ['TS.CREATERULE', 'raw', '60m', 'AGGREGATION', 'sum', 3_600_000],
      ...[1, 2, 3_600_000].map((time) => ['TS.ADD', 'raw', time, 5]),
    ]);
    expect(await there.call('TS.RANGE', '60m', '-', '+')).to.deep.equal([[0, '10']]);
  });

  // This suite comes last, since it leaves a machine dead.
  describe('after the death of a gateway', () => {
    it('has a prefix of each pipeline', async () => {
      const writers = range(8).map(() => connect(2).on('error', () => undefined));
      const sent = writers.map(() => 0);
      async function write(client: Redis, place: number): Promise<void> {
        for (;;)
          await pipeline(
            client,
            range(40).map(() => ['SET', `${place}:${sent[place]++}`, 1]),
          );
      }
      const ends = Promise.allSettled(writers.map(write));
      await until('each has written', () => sent.every((count) => count > 120));
      await servers[2].kill();
      await ends;
      for (const [place, count] of sent.entries()) {
        const marks = (await here.mget(named(`${place}:`, count))).map((value) => value ?? '.').join('');
        expect(marks).to.match(/^1+\.{0,40}$/);
      }
    });
  });
});
