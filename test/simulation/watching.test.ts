/** WATCH sees every write to its keys and nothing else, at every machine of one Redis. */
import { expect } from 'chai';

import { REPLICATIONS } from '../../src/common/replication.ts';
import { OneRedis } from './one-redis.ts';

const DELIVERED = 'XADD w 1-1 f v, XGROUP CREATE w g 0, XREADGROUP GROUP g ann STREAMS w >';

/** What is there before the WATCH of `w`, what another client does then, and whether the transaction runs. */
const CASES: readonly (readonly [before: string, between: string, runs: boolean])[] = [
  ['', 'SET w 1, DEL w', false],
  ['', 'MULTI, SET w 1, DEL w, EXEC', false],
  ['', "EVAL redis.call('rpush','w',1)redis.call('lpop','w') 0", false],
  ['SET w 1', 'SET w 1', false],
  ['HSET w f v', 'HSET w f v', false],
  ['SET w 1 PX 50', '', false],
  ['SET w 1', 'FLUSHALL', false],
  ['SET w 1', 'FLUSHDB', false],
  ['SET w 1', 'SWAPDB 0 1, SWAPDB 0 1', false],
  ['SELECT 1, SET w 1, SELECT 0', 'SWAPDB 0 1, SWAPDB 0 1', false],
  ['XADD w 1-1 f v', 'XADD w 1-2 f v, XDEL w 1-2', false],
  ['SET w 1', 'GET w, SET other 1, SET w 2 NX, INCRBY w x', true],
  ['SADD w m', 'SADD w m, SREM w other', true],
  ['SET w 1 PX 1', '', true],
  ['SET other 1', 'DEL w, FLUSHALL, SWAPDB 0 1', true],
  ['SET w 1', 'SELECT 1, SET w 2, SWAPDB 1 2, FLUSHDB', true],
  ['XADD w 1-1 f v', 'XGROUP CREATE w g 0', false],
  ['XADD w 1-1 f v', 'XSETID w 2-2', false],
  [DELIVERED, 'XACK w g 1-1', false],
  [DELIVERED, 'XREADGROUP GROUP g ann STREAMS w 0', false],
  [DELIVERED, 'XACK w g 2-2, XREADGROUP GROUP g ann STREAMS w >, XGROUP CREATECONSUMER w g ann', true],
];

const linesOf = (text: string): readonly string[] => (text === '' ? [] : text.split(', '));

const isWatchedAt = ({ members: [owner] }: OneRedis): boolean =>
  owner.state.replicas[0].role.watchedKeys?.isEmpty === false;

for (const [where, place] of Object.entries({ 'the master': 0, 'another machine': 1 }))
  describe(`WATCH at ${where}`, () => {
    for (const [before, between, runs] of CASES)
      it(`${runs ? 'sees nothing in' : 'sees'} "${between}" after "${before}"`, () => {
        const redis = new OneRedis();
        const [client, other] = [place, 2].map((at) => redis.clientAt(redis.members[at]));
        other.say(...linesOf(before));
        redis.wait(2);
        client.say('WATCH w');
        other.say(...linesOf(between));
        redis.wait(100);
        expect(client.say('MULTI', 'SET out 1', 'EXEC').at(-1)).to.deep.equal(runs ? ['OK'] : null);
        expect(isWatchedAt(redis)).to.equal(false);
      });

    const manners = { 'in a pipeline': [['WATCH w', 'GET w']], 'one by one': [['WATCH w'], ['GET w']] };
    for (const replication of REPLICATIONS)
      for (const [manner, batches] of Object.entries(manners))
        it(`comes behind a write that is not committed yet, with ${replication}, ${manner}`, () => {
          const redis = new OneRedis(1, replication);
          const [owner] = redis.members;
          const client = redis.clientAt(redis.members[place]);
          for (const { directory } of redis.members.slice(1))
            directory.slowUntil = redis.cluster.world.now + 200;
          redis.clientAt(owner).send('SET w 1');
          redis.until(() => !owner.state.replicas[0].prepared.isEmpty);
          expect(batches.flatMap((batch) => client.say(...batch))).to.deep.equal(['OK', '1']);
          expect(client.say('MULTI', 'EXEC').at(-1)).to.deep.equal([]);
        });

    it('holds through the death of a follower', () => {
      const redis = new OneRedis();
      const client = redis.clientAt(redis.members[place]);
      client.say('WATCH w');
      redis.cluster.crashSlave(redis.members[2]);
      redis.wait(3_000);
      expect(client.say('MULTI', 'SET out 1', 'EXEC').at(-1)).to.deep.equal(['OK']);
    });

    for (const ending of ['UNWATCH', 'MULTI, DISCARD', 'MULTI, NOSUCH, EXEC', 'RESET', ''])
      it(`is forgotten by the owner after "${ending}", or when the client hangs up`, () => {
        const redis = new OneRedis();
        const client = redis.clientAt(redis.members[place]);
        client.say('WATCH w');
        expect(isWatchedAt(redis)).to.equal(true);
        client.say('WATCH other', ...linesOf(ending));
        if (ending === '') client.hangUp();
        redis.wait(50);
        expect(isWatchedAt(redis)).to.equal(false);
      });
  });
