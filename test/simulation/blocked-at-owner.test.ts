/** Blocked clients of one Redis are served by the owner, whichever machine they are connected to. */
import { expect } from 'chai';

import { waitersOf } from '../../src/slave/replication/role.ts';
import { PROBE_MS_MAX } from '../../src/slave/serving/commands/gateway-waiters.ts';
import { OneRedis, type Talker } from './one-redis.ts';

const PLACES = { 'the master': 0, 'another machine': 1 };

/** A client at the member with this place that has blocked with this command. */
function blocked(redis: OneRedis, place: number, command: string): Talker {
  const client = redis.clientAt(redis.members[place]);
  client.send(command);
  redis.wait(100);
  return client;
}

const say = (redis: OneRedis, ...lines: readonly string[]) => {
  const replies = redis.clientAt(redis.members[2]).say(...lines);
  redis.wait(50);
  return replies;
};

for (const [where, place] of Object.entries(PLACES))
  describe(`a client that is blocked at ${where}`, () => {
    it('is served before the next command of the pipeline', () => {
      const redis = new OneRedis();
      const client = blocked(redis, place, 'BLPOP sig 5');
      expect(say(redis, 'LPUSH sig 1', 'DEL sig')).to.deep.equal([1, 0]);
      expect(client.heard).to.deep.equal([['sig', '1']]);
    });

    it('is served from a key that expires a millisecond later', () => {
      const redis = new OneRedis();
      const client = blocked(redis, place, 'BLPOP sig 5');
      say(redis, "EVAL redis.call('lpush','sig',1)redis.call('pexpire','sig',1) 0");
      expect(client.heard).to.deep.equal([['sig', '1']]);
    });

    it('is served behind a transaction, from the first of its keys that has something', () => {
      const redis = new OneRedis();
      const client = blocked(redis, place, 'BLPOP high low 5');
      say(redis, 'MULTI', 'RPUSH high gone', 'DEL high', 'EXEC', 'SET high text', 'DEL high');
      expect(client.heard).to.deep.equal([]);
      expect(say(redis, 'MULTI', 'RPUSH low x', 'RPUSH high y', 'EXEC', 'LLEN high').at(-1)).to.equal(0);
      expect(client.heard).to.deep.equal([['high', 'y']]);
    });

    it('reads the entry of a stream that is deleted at once', () => {
      const redis = new OneRedis();
      const client = blocked(redis, place, 'XREAD BLOCK 0 STREAMS s $');
      say(redis, 'XADD s 1-1 f v', 'DEL s');
      expect(client.heard).to.deep.equal([[['s', [['1-1', ['f', 'v']]]]]]);
    });

    for (const ending of ['DEL s', 'FLUSHALL', 'SWAPDB 0 1', 'PEXPIRE s 1'])
      it(`hears that its group is gone after ${ending}`, () => {
        const redis = new OneRedis();
        say(redis, 'XGROUP CREATE s g $ MKSTREAM');
        const client = blocked(redis, place, 'XREADGROUP GROUP g ann BLOCK 0 STREAMS s >');
        say(redis, ending);
        redis.until(() => client.heard.length > 0);
        expect(client.bytes[0]).to.match(/^-NOGROUP /);
      });

    it('is served by what a swap brings into its database', () => {
      const redis = new OneRedis();
      const client = blocked(redis, place, 'BZPOPMIN z 5');
      expect(say(redis, 'SELECT 1', 'ZADD z 1 m', 'SWAPDB 0 1', 'SELECT 0', 'EXISTS z').at(-1)).to.equal(0);
      expect(client.heard).to.deep.equal([['z', 'm', '1']]);
    });

    it('is served by what another blocked client moves', () => {
      const redis = new OneRedis();
      const mover = blocked(redis, 2, 'BLMOVE a b LEFT RIGHT 5');
      const client = blocked(redis, place, 'BLPOP b 5');
      expect(say(redis, 'RPUSH a x', 'EXISTS a b')).to.deep.equal([1, 0]);
      expect([mover.heard, client.heard]).to.deep.equal([['x'], [['b', 'x']]]);
    });

    it('gets an element that is there, however short its timeout', () => {
      const redis = new OneRedis();
      say(redis, 'RPUSH q x');
      expect(blocked(redis, place, 'BLPOP q 0.001').heard).to.deep.equal([['q', 'x']]);
    });

    it('takes nothing once it has hung up, or its time is over', () => {
      const redis = new OneRedis();
      const late = blocked(redis, place, 'BLPOP q 0.05');
      blocked(redis, place, 'BLPOP q 0').hangUp();
      expect(say(redis, 'RPUSH q x', 'LLEN q')).to.deep.equal([1, 1]);
      expect(late.heard).to.deep.equal([null]);
    });
  });

describe('an element that is added and deleted at once', () => {
  const hasWaiter = (redis: OneRedis): boolean => waitersOf(redis.members[0].state.replicas[0]) !== undefined;
  const addAndDelete = (redis: OneRedis) => redis.clientAt(redis.members[0]).say('ZADD k 1 m', 'UNLINK k');

  it('goes to a client whose wait has reached the owner', () => {
    const redis = new OneRedis();
    const client = blocked(redis, 1, 'BZPOPMIN k 2');
    expect(hasWaiter(redis)).to.equal(true);
    expect([addAndDelete(redis), client.say()]).to.deep.equal([[1, 0], [['k', 'm', '1']]]);
  });

  it('is missed by a client whose machine has not sent the wait yet', () => {
    const redis = new OneRedis();
    redis.members[1].process.pause(150);
    const client = blocked(redis, 1, 'BZPOPMIN k 2');
    expect(hasWaiter(redis)).to.equal(false);
    expect([addAndDelete(redis), client.say()]).to.deep.equal([[1, 1], [null]]);
  });

  it('is missed by a waiting client whose machine is silent, which gets the next one (W15)', () => {
    const redis = new OneRedis();
    const client = blocked(redis, 1, 'BZPOPMIN k 0');
    expect(hasWaiter(redis)).to.equal(true);
    redis.members[1].process.pause(PROBE_MS_MAX + 100);
    redis.wait(50);
    expect(addAndDelete(redis)).to.deep.equal([1, 1]);
    say(redis, 'ZADD k 2 next');
    expect(client.say()).to.deep.equal([['k', 'next', '2']]);
  });
});

describe('clients that are blocked at several machines', () => {
  const blockedInTurn = (redis: OneRedis, places: readonly number[]): readonly Talker[] =>
    places.map((place) => blocked(redis, place, 'BLPOP q 0'));
  const elementsOf = (clients: readonly Talker[]): string =>
    clients.map(({ heard }) => heard[0]?.[1]).join('');

  it('are served in the order in which they blocked', () => {
    const redis = new OneRedis();
    const clients = blockedInTurn(redis, [1, 0, 2, 1, 0]);
    say(redis, 'RPUSH q a b c', 'RPUSH q d', 'RPUSH q e');
    expect(elementsOf(clients)).to.equal('abcde');
  });

  it('all read an entry, also if it is too long to be copied for all at once', () => {
    const redis = new OneRedis();
    const clients = Array.from({ length: 70 }, () => redis.clientAt(redis.members[1]));
    for (const client of clients) client.send('XREAD BLOCK 0 STREAMS s $');
    redis.wait(100);
    const value = 'v'.repeat(1 << 20);
    say(redis, `XADD s 1-1 f ${value}`);
    redis.until(() => clients.every(({ heard }) => heard.length > 0));
    for (const { bytes } of clients) expect(bytes.join('').includes(value)).to.equal(true);
  });

  it('keep that order through a failover', () => {
    const redis = new OneRedis();
    const clients = blockedInTurn(redis, [2, 1, 2, 1]);
    const pusher = redis.clientAt(redis.members[1]);
    redis.cluster.crashSlave(redis.members[0]);
    redis.wait(5_000);
    pusher.say('RPUSH q a b c d');
    redis.wait(50);
    expect(elementsOf(clients)).to.equal('abcd');
  });

  it('are passed over while their machine is silent, and served when it is back', () => {
    const redis = new OneRedis();
    const clients = blockedInTurn(redis, [1, 0]);
    const pusher = redis.clientAt(redis.members[0]);
    redis.members[1].process.pause(PROBE_MS_MAX + 50);
    pusher.say('RPUSH q a');
    redis.wait(100);
    pusher.say('RPUSH q b');
    redis.wait(50);
    expect(elementsOf(clients)).to.equal('ba');
  });

  it('get the element that an owner has taken for them just before it died', () => {
    const redis = new OneRedis();
    const [owner, follower] = redis.members;
    const [client] = blockedInTurn(redis, [1]);
    const logEnd = (): number => follower.state.replicas[0].log.end.seq;
    const before = logEnd();
    redis.clientAt(owner).send('RPUSH q a');
    redis.until(() => logEnd() > before);
    redis.cluster.crashSlave(owner);
    expect(client.heard).to.deep.equal([]);
    redis.until(() => client.heard.length > 0);
    expect([client.heard, redis.clientAt(follower).say('LLEN q')]).to.deep.equal([[['q', 'a']], [0]]);
  });
});
