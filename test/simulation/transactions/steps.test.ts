/** The rules of cross-partition transactions, each in the order of steps that needs it. */
import { expect } from 'chai';

import { drawOn } from '../../../src/common/memory/drawing.ts';
import { greetingOf } from '../../../src/gateway/greeting.ts';
import { errorIn, multi } from './clients.ts';
import { type Call, Scene } from './scene.ts';

/** Any gateway may end an attempt whose locks are so old. */
const ORPHANED_MS = 1_600;

const increment = (scene: Scene): Call => scene.send(1, ...multi(['INCR', scene.a], ['INCR', scene.b]));
const valuesIn = (scene: Scene): unknown => scene.say('MGET', scene.a, scene.b);

function restartGateway({ ring }: Scene): void {
  const { cluster } = ring;
  cluster.crashServer(cluster.servers[1]);
  cluster.startServer(cluster.servers[1]);
  ring.pass(ORPHANED_MS);
}

describe('a transaction over two partitions', () => {
  afterEach(() => drawOn(undefined));

  it('is whole if its gateway dies after the decision, and absent if the next start dies before', () => {
    const scene = new Scene();
    for (const [step, key] of [
      ['finish', scene.b],
      ['decide', scene.a],
    ] as const) {
      scene.hold(step, key);
      increment(scene);
      restartGateway(scene);
      expect(valuesIn(scene)).to.deep.equal(['1', '1']);
    }
    scene.ring.passUntil('all transactions end', () => scene.ring.openRecords);
  });

  it('is not decided late, when its locks are gone', () => {
    const scene = new Scene();
    const decide = scene.hold('decide', scene.a);
    const call = increment(scene);
    scene.ring.passUntil('the lock is released', () => scene.ring.openRecords);
    decide.release();
    expect(call.wait()).to.deep.equal([1, 1]);
    expect(valuesIn(scene)).to.deep.equal(['1', '1']);
  });

  it('keeps its locks for longer while its gateway is connected', () => {
    const scene = new Scene();
    const decide = scene.hold('decide', scene.a);
    const call = increment(scene);
    scene.ring.pass(ORPHANED_MS);
    expect(scene.ring.openRecords).to.not.deep.equal([]);
    decide.release();
    expect(call.wait()).to.deep.equal([1, 1]);
  });

  for (const [pauseMs, outcome] of [
    [100, '1,1'],
    [14_000, 'UNCERTAIN'],
  ] as const)
    it(`runs once if the reply to its decision is lost, and its gateway asks after ${pauseMs} ms`, () => {
      const scene = new Scene();
      const decide = scene.hold('decide', scene.a);
      const call = increment(scene);
      const [, gateway] = scene.ring.gateways;
      gateway.process.pause(pauseMs);
      gateway.breakLinks(scene.ring.membersOf(scene.a)[0]);
      decide.release();
      expect(errorIn(call.wait()) ?? `${call.reply}`).to.include(outcome);
      expect(valuesIn(scene)).to.deep.equal(['1', '1']);
    });

  it('is answered when it is finished, and nobody uses its locked key before', () => {
    const scene = new Scene();
    const finish = scene.hold('finish', scene.b);
    const calls = [increment(scene), scene.send(0, ['GET', scene.b]), scene.send(0, ['INCR', scene.b])];
    expect(calls.filter((call) => 'reply' in call)).to.deep.equal([]);
    finish.release();
    expect(calls.map((call) => call.wait())).to.deep.equal([[1, 1], '1', 2]);
  });

  it('keeps its decision through a flush of the host, and makes a flush of the other partition wait', () => {
    const scene = new Scene();
    scene.say('SET', scene.a, 'v');
    const finish = scene.hold('finish', scene.b);
    scene.send(1, ['RENAME', scene.a, scene.b]);
    const flushes = [scene.a, scene.b].map((key, start) =>
      scene.send(scene.ring.membersOf(key)[0], greetingOf({ id: 'f'.repeat(32), start: start + 1 }, true), [
        'PIAZZA',
        'FLUSH',
        scene.ring.partitionOf(key),
      ]),
    );
    expect(flushes.map(({ reply }) => reply)).to.deep.equal([1, undefined]);
    expect(scene.ring.openRecords.filter((record) => record.startsWith('d'))).to.not.deep.equal([]);
    finish.release();
    expect(flushes[1].wait()).to.equal(1);
    expect(valuesIn(scene)).to.deep.equal([null, null]);
  });

  for (const isFinished of [true, false])
    it(`is not seen in half by a read during which it is ${isFinished ? 'finished' : 'decided'}`, () => {
      const scene = new Scene();
      const read = scene.hold('read', scene.a);
      const call = scene.send(0, ...multi(['GET', scene.a], ['GET', scene.b]));
      if (!isFinished) scene.hold('finish', scene.b);
      increment(scene);
      read.release();
      expect(call.wait()).to.deep.equal(['1', '1']);
    });

  it('is not seen in half at a follower that has only logged its lock', () => {
    const scene = new Scene('two-phase');
    const { ring, a, b } = scene;
    const [owner, follower] = ring.membersOf(b);
    const lock = scene.hold('lock', b);
    scene.hold('finish', b);
    increment(scene);
    const { log } = follower.state.replicas[ring.partitionOf(b)];
    const { seq } = log.end;
    lock.release();
    ring.world.runUntil(ring.world.now + 100, () => log.end.seq > seq);
    ring.cluster.peers.lag(owner, follower, { until: ring.world.now + 400, ms: 400, isOfData: true });
    ring.pass(80);
    expect(scene.say('GET', a)).to.equal('1');
    expect(scene.send(follower, ['READONLY'], ['GET', b]).wait()).to.not.equal(null);
  });

  it('keeps a locked key from expiring', () => {
    const scene = new Scene();
    scene.say('SET', scene.b, 'v', 'PX', 300);
    const finish = scene.hold('finish', scene.b);
    const call = scene.send(1, ...multi(['INCR', scene.a], ['PERSIST', scene.b]));
    scene.ring.pass(600);
    expect(scene.say('KEYS', scene.b)).to.deep.equal([scene.b]);
    finish.release();
    expect(call.wait()).to.deep.equal([1, 1]);
  });

  it('keeps a key of its host in scans while the decision that prolongs it is uncommitted', () => {
    const scene = new Scene();
    scene.say('SET', scene.a, 'v', 'PX', 400);
    const [owner, follower] = scene.ring.membersOf(scene.a);
    const decide = scene.hold('decide', scene.a);
    const call = scene.send(1, ...multi(['PERSIST', scene.a], ['INCR', scene.b]));
    scene.ring.cluster.peers.lag(owner, follower, {
      until: scene.ring.world.now + 50,
      ms: 300,
      isOfData: true,
    });
    decide.release();
    scene.ring.pass(150);
    expect(scene.say('KEYS', scene.a)).to.deep.equal([scene.a]);
    expect(call.wait()).to.deep.equal([1, 1]);
  });

  it('keeps a locked key from eviction, and finishes although the memory is full', () => {
    const scene = new Scene();
    scene.say('SET', scene.b, 1);
    const finish = scene.hold('finish', scene.b);
    const call = increment(scene);
    scene.ring.cluster.coordination.order({ kind: 'maxmemory', change: { bytes: 1, policy: 'allkeys-lru' } });
    scene.ring.pass(100);
    expect(errorIn(scene.say('SET', `{${scene.b}}more`, 'v'))).to.match(/^OOM/);
    expect(scene.say('KEYS', scene.b)).to.deep.equal([scene.b]);
    finish.release();
    expect(call.wait()).to.deep.equal([1, 2]);
  });

  it('finishes in spite of a veto', () => {
    const scene = new Scene('two-phase');
    const finish = scene.hold('finish', scene.b);
    const call = increment(scene);
    scene.ring.membersOf(scene.b)[1].feed({ kind: 'control', message: { kind: 'veto', isOn: true } });
    finish.release();
    expect(call.wait()).to.deep.equal([1, 1]);
  });

  it('keeps a blocked client from a locked destination, and lets it go on afterwards', () => {
    const scene = new Scene();
    const { a, b } = scene;
    const blocked = scene.send(0, ['BLMOVE', `{${b}}source`, b, 'LEFT', 'RIGHT', 0]);
    const finish = scene.hold('finish', b);
    scene.send(1, ...multi(['INCR', a], ['RPUSH', b, 'first']));
    scene.say('RPUSH', `{${b}}source`, 'second');
    finish.release();
    expect(blocked.wait()).to.equal('second');
    expect(scene.say('LRANGE', b, 0, -1)).to.deep.equal(['first', 'second']);
  });

  it('goes before the rest of its pipeline if it is a script that turns out to need the other partition', () => {
    const scene = new Scene();
    const script = "redis.call('SET', KEYS[1], redis.call('INCR', ARGV[1]))";
    const lock = scene.hold('lock', scene.b);
    const call = scene.send(0, ['EVAL', script, 1, scene.a, scene.b], ['INCR', scene.a]);
    lock.release();
    expect(call.wait()).to.equal(2);
  });

  for (const [source, call] of [
    ['new stream ids', "redis.call('XADD', KEYS[1], '*', 'field', 1)"],
    ['the time', "at .. table.concat(redis.call('TIME'))"],
    ['random numbers', 'math.random(1e9)'],
    ['random members', "redis.call('SPOP', KEYS[2])"],
  ])
    it(`is a script that names keys after ${source}, and leaves no lock`, () => {
      const scene = new Scene();
      scene.say('SADD', scene.b, ...Array.from({ length: 5_000 }, (_, at) => at));
      const script = `local keys = {} for at = 1, 20 do keys[at] = 'k' .. ${call} redis.call('INCR', keys[at]) end return keys`;
      const keys = scene.say('EVAL', script, 2, scene.a, scene.b);
      expect(scene.ring.openRecords.filter((record) => record.startsWith('l'))).to.deep.equal([]);
      expect(keys).to.have.length(20);
      expect(scene.say('KEYS', 'k*')).to.have.members(keys);
      expect(scene.say('MGET', ...keys)).to.deep.equal(Array(20).fill('1'));
    });

  it('keeps a counter from changing while its script fetches the keys that are named after it', () => {
    const scene = new Scene();
    const script =
      "local id = redis.call('INCR', KEYS[2]) redis.call('SET', '{' .. KEYS[2] .. '}' .. id, 1) return id";
    const decide = scene.hold('decide', scene.a);
    const calls = [scene.send(1, ['EVAL', script, 2, scene.a, scene.b]), scene.send(0, ['INCR', scene.b])];
    decide.release();
    expect(calls.map((call) => call.wait())).to.deep.equal([1, 2]);
  });

  it('is decided only in a second attempt if its reply exceeds its share of the memory', () => {
    const scene = new Scene();
    const { a, b } = scene;
    const value = 'v'.repeat(50_000);
    scene.say('SET', a, value);
    drawOn({ refusalMark: { bytes: 1 << 20 }, fits: () => true });
    const first = scene.hold('finish', b);
    const send = (read, name): Call => scene.send(1, ...multi([read, a], ['INCR', `{${b}}${name}`]));
    const calls = [send('GET', 1), send('GET', 2), send('STRLEN', 3)];
    const decisions = () => new Set(scene.ring.openRecords.filter((record) => record.startsWith('d')));
    expect(decisions().size, 'a decision beyond its share is refused').to.equal(0);
    first.release();
    expect(calls.map((call) => call.wait())).to.deep.equal([
      [value, 1],
      [value, 1],
      [value.length, 1],
    ]);
  });

  it('gives a script the present time if its keys do not depend on it', () => {
    const scene = new Scene();
    const { a, b } = scene;
    const now = "local time = redis.call('TIME') local now = time[1] * 1000 + math.floor(time[2] / 1000)";
    const links = Array.from({ length: 40 }, (_, at) => [`{${b}}${at}`, `{${b}}${at + 1}`]);
    scene.say('MSET', ...links.flat());
    const follow = `${now} local found = ARGV[1] for _ = 0, 40 do found = redis.call('GET', found) end return now - found`;
    const elapsed = scene.send(1, ['EVAL', follow, 2, a, b, `{${b}}0`]);
    scene.say('EVAL', `${now} redis.call('SET', KEYS[2], now)`, 2, `{${a}}host`, `{${b}}40`);
    expect(elapsed.wait()).to.be.at.least(0);
  });

  it('does not hold up by its claims a transaction behind which it queues again', () => {
    const scene = new Scene();
    const { a, b } = scene;
    const undeclared = `{${b}}more`;
    const script =
      "redis.call('INCR', KEYS[1]) redis.call('INCR', KEYS[2]) return redis.call('INCR', ARGV[1])";
    const own = scene.hold('decide', a);
    const call = scene.send(1, ['EVAL', script, 2, a, b, undeclared]);
    increment(scene);
    const other = scene.hold('decide', a);
    scene.send(0, ['MSET', `{${a}}host`, 1, undeclared, 1]);
    own.release();
    scene.ring.pass(60);
    other.release();
    scene.ring.pass(300);
    expect(call.reply).to.equal(2);
  });

  it('pops no element for a blocked client that has left during its attempt', () => {
    const scene = new Scene();
    scene.say('RPUSH', scene.b, 'job');
    const lock = scene.hold('lock', scene.b);
    scene.abandon('BLPOP', scene.a, scene.b, 0);
    lock.release();
    expect(scene.say('LRANGE', scene.b, 0, -1)).to.deep.equal(['job']);
  });

  it('does not begin if its client has left before its turn', () => {
    const scene = new Scene();
    const finish = scene.hold('finish', scene.b);
    scene.send(0, ['MSET', scene.a, 1, scene.b, 1]);
    scene.abandon('MSET', scene.a, 2, scene.b, 2);
    finish.release();
    scene.ring.pass(200);
    expect(valuesIn(scene)).to.deep.equal(['1', '1']);
  });

  it('runs each call of a script that declares no key, and names its first key at random', () => {
    const scene = new Scene();
    const script = "local name = 'k' .. math.random(1e9) redis.call('SET', name, 1) return name";
    const names = Array.from({ length: 20 }, (_, at) => scene.send(at % 2, ['EVAL', script, 0]).wait());
    expect(scene.say('KEYS', '*')).to.have.members([...new Set(names)]);
  });

  it('goes before a younger one once it has been refused', () => {
    const scene = new Scene();
    const finish = scene.hold('finish', scene.b);
    increment(scene);
    const older = scene.send(0, ...multi(['INCR', scene.a], ['INCR', scene.b]));
    const retry = scene.hold('lock', scene.b);
    scene.ring.pass(50);
    finish.release();
    const younger = increment(scene);
    retry.release();
    expect([older.wait(), younger.wait()]).to.deep.equal([
      [2, 2],
      [3, 3],
    ]);
  });
});
