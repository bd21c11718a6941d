/** Invalidations at the machines of one Redis, in a simulated cluster. The messages are Valkey's. */
import { expect } from 'chai';

import { below, prng } from '../../../src/common/util/prng.ts';
import type { Answer } from '../../judge/history.ts';
import { OneRedis, type Talker } from '../../simulation/one-redis.ts';

const shown = (reply: Answer): string =>
  Array.isArray(reply)
    ? `[${reply.map(shown).join(' ')}]`
    : typeof reply === 'object'
      ? JSON.stringify(reply)
      : `${reply}`;

/** Sends the commands at once, and returns all that comes before the reply to a PING behind them. */
function talk(redis: OneRedis, client: Talker, ...lines: readonly string[]): string {
  client.send(...lines, 'PING end');
  redis.until(() => client.heard.includes('end'));
  return client.heard
    .splice(0, client.heard.indexOf('end') + 1)
    .slice(0, -1)
    .map(shown)
    .join(' ');
}

/** `A` listens, and `B` is at the third machine. */
const CONVERSATIONS: Readonly<Record<string, string>> = {
  'tell once, behind the reply to an own write': `
    A CLIENT TRACKING ON; GET k; SET k 1; GET k; SET k 2; SET k 3 → OK null OK [invalidate [k]] 1 OK [invalidate [k]] OK`,
  'tell of a write at another machine before the next reply': `
    A CLIENT TRACKING ON; MGET k l → OK [null null]
    B MSET k 1 l 2 → OK
    A GET k → [invalidate [k]] [invalidate [l]] 1
    A GET k → 1`,
  'tell nothing of a write that changes nothing': `
    A SET k 1; CLIENT TRACKING ON; GET k; SETNX k 2; GET gone; DEL gone → OK OK 1 0 null 0`,
  'tell of a key that a transaction makes and deletes': `
    A CLIENT TRACKING ON; GET k → OK null
    B MULTI; SET k 1; DEL k; EXEC → OK QUEUED QUEUED [OK 1]
    A → [invalidate [k]]`,
  'spare own writes with NOLOOP': `
    A CLIENT TRACKING ON NOLOOP; MGET k l; SET k 1 → OK [null null] OK
    B MSET k 2 l 2 → OK
    A → [invalidate [l]]`,
  'spare own writes with BCAST and NOLOOP, and tell of others once': `
    A CLIENT TRACKING ON BCAST NOLOOP; SET k 1; EVAL redis.call('set','l',1) 0 → OK OK null [invalidate [l]]
    B MSET m 2 k 2 → OK
    A → [invalidate [k m]]`,
  'spare the own writes of a transaction with BCAST and NOLOOP, but not those of its script': `
    A CLIENT TRACKING ON BCAST NOLOOP; MULTI; EVAL return(1) 0; SET k 1 NX; EXEC → OK OK QUEUED QUEUED [1 OK]
    A MULTI; SET k 2; EVAL redis.call('set','l',1) 0; SET m 1; EXEC → OK QUEUED QUEUED QUEUED [OK null OK] [invalidate [l]]`,
  'regard only the last writer of a key with BCAST and NOLOOP': `
    A CLIENT TRACKING ON BCAST NOLOOP → OK
    A MULTI; SET k 1; EVAL redis.call('mset','k',2,'l',2) 0; SET l 3; EXEC → OK QUEUED QUEUED QUEUED [OK null OK] [invalidate [k]]`,
  'spare the writes of an own script with NOLOOP alone': `
    A CLIENT TRACKING ON NOLOOP; GET k; EVAL redis.call('set','k',1) 0 → OK null null`,
  'tell of an expired key in spite of NOLOOP': `
    A CLIENT TRACKING ON BCAST NOLOOP; SET k 1 PX 50 → OK OK
    wait
    A → [invalidate [k]]`,
  'track what a script reads, not what it declares': `
    A CLIENT TRACKING ON; EVAL redis.call('get','hidden') 1 declared; EVAL_RO redis.call('get','other') 0 → OK null null
    B MSET declared 1 hidden 1 other 1 → OK
    A → [invalidate [hidden]] [invalidate [other]]`,
  'keep the order of reads and writes within a transaction': `
    A CLIENT TRACKING ON; MULTI; GET k; SET k 1; SET l 1; GET l; EXEC → OK OK QUEUED QUEUED QUEUED QUEUED [null OK OK 1] [invalidate [k]]
    B MSET k 2 l 2 → OK
    A → [invalidate [l]]`,
  'tell of a flush once, behind its reply': `
    A CLIENT TRACKING ON; SET k 1; GET k; FLUSHALL → OK OK 1 OK [invalidate null]
    B MULTI; FLUSHDB; EXEC → OK QUEUED [OK]
    A → [invalidate null]
    B FLUSHDB → OK
    A → [invalidate null]`,
  'tell of a change of a consumer group, and not of a consumer that gets nothing': `
    B XADD s 1 f v; XGROUP CREATE s g 0; XREADGROUP GROUP g c STREAMS s > → 1-0 OK [[s [[1-0 [f v]]]]]
    A CLIENT TRACKING ON; XLEN s → OK 1
    B XREADGROUP GROUP g c STREAMS s 1; XACK s g 2 → [[s []]] 0
    A →
    B XACK s g 1 → 1
    A → [invalidate [s]]`,
};

describe('clients that hear of changes', () => {
  let redis: OneRedis;

  function clientAt(place: number): Talker {
    const client = redis.clientAt(redis.members[place]);
    client.say('HELLO 3');
    return client;
  }

  for (const [where, place] of [
    ['the master', 0],
    ['another machine', 1],
  ] as const) {
    describe(`at ${where}`, () => {
      let anna: Talker;
      let berta: Talker;

      beforeEach(() => {
        redis = new OneRedis();
        [anna, berta] = [clientAt(place), redis.clientAt(redis.members[2])];
      });

      for (const [title, conversation] of Object.entries(CONVERSATIONS))
        it(title, () => {
          for (const line of conversation.trim().split(/\n\s*/)) {
            const [, who, sent = '', expected] = /^([AB]) ?(.*?) ?→ ?(.*)$/.exec(line) ?? [];
            if (who === undefined) redis.wait(2_000);
            else
              expect(
                talk(redis, who === 'A' ? anna : berta, ...sent.split('; ').filter(Boolean)),
                line,
              ).to.equal(expected);
          }
        });

      it('are told with BCAST and NOLOOP of a foreign write that is committed with their own', () => {
        talk(redis, anna, 'CLIENT TRACKING ON BCAST NOLOOP');
        const neighbour = clientAt(place);
        talk(redis, neighbour, 'PING');
        neighbour.send('SET k 1');
        expect(talk(redis, anna, 'SET k 2')).to.include('[invalidate [k]]');
        talk(redis, anna, 'RPUSH l a b');
        neighbour.send('RPUSH l c');
        expect(talk(redis, anna, 'BLPOP l 0')).to.include('[invalidate [l]]');
      });

      it('are told while they are blocked, and of their own move behind its reply', () => {
        talk(redis, anna, 'CLIENT TRACKING ON', 'GET k', 'LLEN to');
        anna.send('BLMOVE from to LEFT LEFT 0');
        redis.wait(100);
        talk(redis, berta, 'SET k 1');
        redis.wait(100);
        expect(anna.heard.splice(0).map(shown)).to.deep.equal(['[invalidate [k]]']);
        talk(redis, berta, 'RPUSH from x');
        expect(talk(redis, anna)).to.equal('x [invalidate [to]]');
      });

      for (const [blocking, writes, heard] of [
        ['BZPOPMIN z1 z2 0', ['ZADD z2 3 m'], '[z2 m 3]'],
        ['BLMPOP 0 2 l3 l2 LEFT COUNT 2', ['MULTI', 'RPUSH l2 v', 'EXEC'], '[l2 [v]]'],
        ['BRPOP l3 l3 0', ['LPUSH l3 v', 'DEL l3'], '[l3 v]'],
        ['BLMOVE l3 l3 LEFT RIGHT 0', ['ZADD z2 7 m', 'RPUSH l3 v'], '[invalidate [z2]] v'],
        ['BLPOP l 0', ['MULTI', 'RPUSH l v', 'SET k 1', 'EXEC'], '[l v] [invalidate [k]]'],
      ] as const)
        it(`are not told with BCAST and NOLOOP of the key that serves their ${blocking}`, () => {
          talk(redis, anna, 'CLIENT TRACKING ON BCAST NOLOOP');
          anna.send(blocking);
          redis.wait(100);
          talk(redis, berta, ...writes);
          expect(talk(redis, anna)).to.equal(heard);
        });

      it('are told with BCAST of a key that is written before a flush and behind it', () => {
        talk(redis, anna, 'CLIENT TRACKING ON BCAST');
        talk(redis, berta, 'HSET h f 1', 'FLUSHDB', 'HSET h g 1');
        expect(talk(redis, anna)).to.match(
          /^(\[invalidate \[h]] )?\[invalidate null]( \[invalidate \[h]])+$/,
        );
      });

      for (const [who, others, heard] of [
        ['another client', 'ON', '[invalidate [k]] [invalidate [l]]'],
        ['nobody else', 'OFF', '[invalidate [l]]'],
      ])
        it(`keep the reads before a pause in tracking only beside another client: ${who} tracks`, () => {
          talk(redis, clientAt(place), `CLIENT TRACKING ${others}`);
          talk(redis, anna, 'CLIENT TRACKING ON', 'EXISTS k');
          talk(redis, anna, 'CLIENT TRACKING OFF', 'CLIENT TRACKING ON', 'GET l');
          talk(redis, berta, 'XGROUP CREATE k g $ MKSTREAM', 'SET l 1');
          expect(talk(redis, anna)).to.equal(heard);
        });

      for (const id of ['$', '0'])
        it(`are told once while they are blocked in XREAD from ${id}`, () => {
          talk(redis, anna, 'CLIENT TRACKING ON', 'GET k');
          anna.send('SET own 1', `XREAD BLOCK 0 STREAMS log ${id}`);
          redis.wait(100);
          talk(redis, berta, 'SET k 1');
          redis.wait(100);
          expect(anna.heard.splice(0).map(shown)).to.deep.equal(['OK', '[invalidate [k]]']);
          talk(redis, berta, 'XADD log 1 f v', 'XADD log 2 f v');
          expect(talk(redis, anna)).to.match(
            /^\[invalidate \[log]] \[+log \[\[1-0 \[f v]+ \[invalidate \[log]]$/,
          );
        });

      it('are told behind the reply of an XREAD that does not block, or has timed out', () => {
        talk(redis, anna, 'XADD log 1 f v', 'CLIENT TRACKING ON', 'GET k');
        expect(talk(redis, anna, 'XREAD BLOCK 0 STREAMS log 0', 'XADD log 2 f v')).to.match(
          /^\[+log \[\[1-0 \[f v]+ 2-0 \[invalidate \[log]]$/,
        );
        expect(talk(redis, anna, 'XREAD BLOCK 10 STREAMS log $', 'SET k 1')).to.equal(
          'null OK [invalidate [k]]',
        );
        expect(talk(redis, anna, 'MULTI', 'XREAD BLOCK 0 STREAMS log $', 'EXEC', 'DEL log')).to.equal(
          'OK QUEUED [null] 1 [invalidate [log]]',
        );
      });

      it('are told before a writer at their machine is answered', () => {
        const writer = clientAt(place);
        for (let round = 0; round < 20; round += 1) {
          talk(redis, anna, 'CLIENT TRACKING ON', 'GET k');
          const order: string[] = [];
          anna.connection.push = () => void order.push('invalidate');
          writer.connection.written = () => void order.push('OK');
          writer.say('SET k 1');
          expect(order).to.deep.equal(['invalidate', 'OK']);
        }
      });
    });
  }

  /** The values that a client would have in its cache. `asked`: the keys of its commands; undefined for a write. */
  function cacheOf(heard: readonly Answer[], asked: (string | undefined)[]): ReadonlyMap<string, Answer> {
    const cache = new Map<string, Answer>();
    for (const reply of heard) {
      if (Array.isArray(reply) && reply[1] === null) cache.clear();
      else if (Array.isArray(reply)) cache.delete(shown(reply[1]).slice(1, -1));
      else {
        const key = asked.shift();
        if (key !== undefined && (reply === null || typeof reply === 'string')) cache.set(key, reply);
      }
    }
    return cache;
  }

  for (const seed of [1, 2, 3, 4, 5, 6])
    it(`keep no stale value through pipelines and ${seed % 2 === 0 ? 'a failover' : 'broken links'} (seed ${seed})`, () => {
      redis = new OneRedis(seed);
      const random = prng(seed);
      const [owner, , third] = redis.members;
      const clients = [1, 1, 2].map((place) => ({
        talker: clientAt(place),
        asked: [] as (string | undefined)[],
      }));
      for (const { talker } of clients) talker.say('CLIENT TRACKING ON');
      for (let count = 1; count <= 600; count += 1) {
        const { talker, asked } = clients[below(random, clients.length)];
        const key = `k${below(random, 30)}`;
        const line = [`INCR ${key}`, `GET ${key}`, `EVAL return(redis.call('get','${key}')) 0`][
          below(random, 3)
        ];
        asked.push(line.startsWith('INCR') ? undefined : key);
        talker.send(line);
        if (count === 540 && seed % 2 === 0) redis.cluster.crashSlave(owner);
        if (count === 540 && seed % 2 === 1) third.gateway?.breakLinks(owner);
        redis.wait(below(random, 4));
      }
      redis.wait(10_000);
      const judge = redis.clientAt(third);
      const cached = clients.flatMap(({ talker, asked }) => [...cacheOf(talker.heard, asked)]);
      expect(cached).not.to.be.empty;
      for (const [key, value] of cached) expect(judge.say(`GET ${key}`), key).to.deep.equal([value]);
    });
});
