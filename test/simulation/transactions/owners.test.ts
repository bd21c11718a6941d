/** The rules of owners in rounds, each in the order of steps that needs it. */
import { expect } from 'chai';

import { storedIn } from '../content-invariants.ts';
import { errorIn, multi } from './clients.ts';
import { type Held } from './held.ts';
import { awaitNoLocks, increment, isAnswered, NEXT, valuesIn } from './scene-commands.ts';
import { type Call, Scene } from './scene.ts';

describe('a hold', () => {
  /** The script has borrowed `b`, and its write of `b` is held up. */
  function borrow(scene: Scene): readonly [Call, Held] {
    const run = scene.hold('run', scene.b);
    return [scene.send(1, ['EVAL', NEXT, 3, scene.b, scene.b, scene.a]), run];
  }

  it('keeps a write from a borrowed key', () => {
    const scene = new Scene();
    const [script, run] = borrow(scene);
    const lone = scene.send(0, ['INCR', scene.b]);
    run.release();
    expect([script.wait(), lone.wait()]).to.deep.equal([1, 2]);
  });

  it('that is dropped makes its round begin anew', () => {
    const scene = new Scene();
    const [script, run] = borrow(scene);
    scene.dropHold(scene.b);
    expect(scene.say('INCR', scene.b)).to.equal(1);
    run.release();
    expect(script.wait()).to.equal(2);
  });

  it('that is dropped does not come back with a repeated first step', () => {
    const scene = new Scene();
    const lend = scene.hold('lend', scene.b);
    const script = scene.send(1, ['EVAL', NEXT, 3, scene.b, scene.b, scene.a]);
    const run = scene.hold('run', scene.b);
    lend.release();
    scene.ring.pass(30);
    scene.dropHold(scene.b);
    expect(scene.say('INCR', scene.b)).to.equal(1);
    lend.release();
    run.release();
    expect(script.wait()).to.equal(2);
  });

  it('ends when the conductor stays silent', () => {
    const scene = new Scene();
    borrow(scene);
    expect(scene.say('INCR', scene.b)).to.equal(1);
  });

  it('ends when its partition is handed over', () => {
    const scene = new Scene();
    const owner = scene.ownerOf(scene.b);
    borrow(scene);
    owner.feed({ kind: 'space', isLow: true });
    scene.ring.passUntil('there is a new owner', () => (scene.ownerOf(scene.b) === owner ? [owner.id] : []));
    scene.ring.pass(50);
    expect(owner.state.replicas[scene.ring.partitionOf(scene.b)].prepared.hold).to.equal(undefined);
  });

  it('ends without a write if the pages of its keys do not fit on the disk', () => {
    const scene = new Scene();
    const owner = scene.ownerOf(scene.b);
    const keys = [scene.a, ...Array.from({ length: 100 }, (_, at) => `{${scene.b}}${at}`)];
    scene.say('MSET', ...keys.flatMap((name) => [name, '1']));
    Object.defineProperty(owner.state.host.tables, 'bytes', { value: 1 << 30 });
    owner.feed({ kind: 'space', isLow: false, roomBytes: 0, freeBytes: 100_000 });
    expect(JSON.stringify(scene.say('DEL', ...keys))).to.include('NOSPACE');
    expect(scene.say('EXISTS', ...keys)).to.equal(101);
    expect(scene.say('DEL', ...keys.slice(0, 10))).to.equal(10);
    expect([scene.say('FLUSHALL'), scene.say('DBSIZE')]).to.deep.equal(['OK', 0]);
  });

  it('is tried again after a checkpoint if only the keys before it keep its pages from fitting', () => {
    const scene = new Scene();
    const owner = scene.ownerOf(scene.b);
    Object.defineProperty(owner.state.host.tables, 'bytes', { value: 1 << 30 });
    owner.feed({ kind: 'space', isLow: false, roomBytes: 5_000_000, freeBytes: 600_000 });
    for (const batch of [1, 2, 3]) {
      const keys = [scene.a, ...Array.from({ length: 100 }, (_, at) => `{${scene.b}}${batch}:${at}`)];
      expect(scene.say('MSET', ...keys.flatMap((name) => [name, '1']))).to.equal('OK');
    }
  });

  it('outlasts a late step of an earlier round', () => {
    const scene = new Scene();
    const earlier = scene.hold('run', scene.b);
    const first = increment(scene);
    earlier.release();
    first.wait();
    const [script, run] = borrow(scene);
    earlier.release();
    scene.ring.pass(30);
    run.release();
    expect([
      script.wait(),
      scene.ring.conductor.commands.rounds.conductor.meter.usage.abandoned,
    ]).to.deep.equal([2, 0]);
  });

  it('keeps a key from expiring', () => {
    const scene = new Scene();
    const { a, b } = scene;
    scene.say('SET', b, 'v', 'PX', 120);
    const lend = scene.hold('lend', a);
    const call = scene.send(1, ['EVAL', "return redis.call('PERSIST', KEYS[2])", 2, a, b]);
    const reads = [
      ['GET', b],
      ['SCAN', 0, 'COUNT', 100],
    ].map((read, gateway) => scene.send(gateway, read));
    expect(reads.map(isAnswered)).to.deep.equal([false, true]);
    lend.release();
    expect([call, ...reads].map((one) => one.wait())).to.deep.equal([1, 'v', ['0', [b]]]);
  });

  it('keeps a lent key in the listing of a later cut', () => {
    const scene = new Scene();
    const { a, b } = scene;
    scene.say('SET', b, 'v', 'PX', 120);
    const cut = scene.hold('cut', b);
    const script = "return {redis.call('EXISTS', KEYS[2]), redis.call('KEYS', '*')}";
    const call = scene.send(1, ['EVAL', script, 2, a, b]);
    cut.release();
    expect(call.wait()).to.deep.equal([1, [b]]);
  });

  it('keeps a key from eviction', () => {
    const scene = new Scene();
    scene.say('SET', scene.b, 1);
    const finish = scene.hold('header', scene.b);
    increment(scene);
    scene.ring.cluster.coordination.order({ kind: 'maxmemory', change: { bytes: 1, policy: 'allkeys-lru' } });
    scene.ring.pass(100);
    expect(errorIn(scene.say('SET', `{${scene.b}}more`, 'v'))).to.match(/^OOM/);
    expect(scene.ownerOf(scene.b).state.host.evictedKeys).to.equal(0);
    finish.release();
    awaitNoLocks(scene);
  });
});

describe('a round that holds all keys, so that none can be evicted,', () => {
  for (const [kind, script] of [
    ['reads', "return redis.call('DBSIZE')"],
    ['writes', "local count = redis.call('DBSIZE') redis.call('SET', KEYS[2], 1) return count"],
  ])
    it(`ends beside a write that waits for room, if it ${kind}`, () => {
      const scene = new Scene();
      const { a, b, ring } = scene;
      scene.say('SET', `{${b}}large`, 'v'.repeat(100_000));
      const cut = scene.hold('cut', a);
      const call = scene.send(1, ['EVAL', script, 2, a, b]);
      ring.cluster.coordination.order({
        kind: 'maxmemory',
        change: { bytes: 90_000, policy: 'allkeys-lru' },
      });
      ring.pass(30);
      scene.ownerOf(b).state.share.backlogSizeBytes = 0;
      const write = scene.send(0, ['SET', `{${b}}more`, 1]);
      cut.release();
      ring.pass(300);
      expect([call.reply, write.reply]).to.deep.equal([1, 'OK']);
    });
});

describe('a seal', () => {
  it('keeps reads and writes from its keys until its finish, although its client has the reply', () => {
    const scene = new Scene();
    const finish = scene.hold('header', scene.b);
    const calls = [increment(scene), scene.send(0, ['GET', scene.b]), scene.send(1, ['INCR', scene.b])];
    expect(calls.map(isAnswered)).to.deep.equal([true, false, false]);
    finish.release();
    expect(calls.map((call) => call.wait())).to.deep.equal([[1, 1], '1', 2]);
  });

  it('keeps writes from a key that was only read, also when the hold is gone', () => {
    const scene = new Scene();
    const run = scene.hold('run', scene.a);
    const script = scene.send(1, ['EVAL', NEXT, 2, scene.b, scene.a]);
    scene.dropHold(scene.b);
    const write = scene.send(0, ['SET', scene.b, 5]);
    expect(isAnswered(write)).to.equal(false);
    run.release();
    expect([script.wait(), write.wait()]).to.deep.equal([1, 'OK']);
  });

  it('keeps a read from a key that it has only read, once that has expired', () => {
    const scene = new Scene();
    scene.say('SET', scene.b, 1, 'PX', 120);
    const run = scene.hold('run', scene.a);
    const script = scene.send(1, ['EVAL', NEXT, 2, scene.b, scene.a]);
    scene.dropHold(scene.b);
    const read = scene.send(0, ['GET', scene.b]);
    expect(isAnswered(read)).to.equal(false);
    run.release();
    expect([script.wait(), read.wait()]).to.deep.equal([2, null]);
  });

  it('weighs nothing against maxmemory, nor does the answer to its batch', () => {
    const scene = new Scene();
    const { a, b, ring } = scene;
    const keys = [a, b, scene.besideLedger].flatMap((key) => [1, 2, 3, 4].map((at) => `{${key}}${at}`));
    const value = 'v'.repeat(5_000);
    ring.cluster.coordination.order({ kind: 'maxmemory', change: { bytes: 140_000, policy: 'allkeys-lru' } });
    for (const key of keys) scene.say('SET', key, value);
    scene.say('SET', a, '1');
    const used = (): number => ring.slaves.reduce((sum, { state }) => sum + (state.share?.usedBytes ?? 0), 0);
    const before = used();
    expect(scene.say('MSET', ...keys.flatMap((key) => [key, value]))).to.equal('OK');
    expect(scene.send(0, ['INCR', a], ...keys.map((key) => ['GET', key])).wait()).to.equal(value);
    expect([before > 60_000, used()]).to.deep.equal([true, before]);
    ring.pass(500);
    expect(scene.say('EXISTS', ...keys)).to.equal(keys.length);
  });

  it('counts only when it is committed', () => {
    const scene = new Scene();
    const commits = scene.holdCommits(scene.ring.partitionOf(scene.b));
    const call = increment(scene);
    expect(isAnswered(call)).to.equal(false);
    commits.release();
    expect(call.wait()).to.deep.equal([1, 1]);
  });

  it('is not ignored by a follower that has only logged it', () => {
    const scene = new Scene('two-phase');
    const { ring, a, b } = scene;
    const [owner, follower] = ring.membersOf(b);
    const run = scene.hold('run', b);
    increment(scene);
    const finish = scene.hold('header', b);
    const { log } = follower.state.replicas[ring.partitionOf(b)];
    const { seq } = log.end;
    run.release();
    ring.world.runUntil(ring.world.now + 100, () => log.end.seq > seq);
    ring.cluster.peers.lag(owner, follower, { until: ring.world.now + 400, ms: 400, isOfData: true });
    ring.pass(80);
    expect(scene.say('GET', a)).to.equal('1');
    const read = scene.send(follower, ['READONLY'], ['GET', b]);
    finish.release();
    expect(read.wait()).to.not.equal(null);
  });

  it('is finished in spite of a veto', () => {
    const scene = new Scene('two-phase');
    const finish = scene.hold('header', scene.b);
    increment(scene);
    scene.ring.membersOf(scene.b)[1].feed({ kind: 'control', message: { kind: 'veto', isOn: true } });
    finish.release();
    expect(valuesIn(scene)).to.deep.equal(['1', '1']);
  });

  it('lets a waiting command go before the next round', () => {
    const scene = new Scene();
    const finish = scene.hold('header', scene.b);
    const calls = [increment(scene), scene.send(0, ['INCR', scene.b]), increment(scene)];
    finish.release();
    expect(calls.map((call) => call.wait())).to.deep.equal([[1, 1], 2, [2, 3]]);
  });

  it('shows a key of the wrong type to a client that is about to block on several partitions', () => {
    const scene = new Scene();
    const { a, b } = scene;
    const finish = scene.hold('header', b);
    scene.say('MSET', b, 'text', scene.besideLedger, 'text');
    const blocked = scene.send(0, ['BLPOP', a, b, 0]);
    finish.release();
    expect(errorIn(blocked.wait())).to.match(/^WRONGTYPE/);
  });

  it('shows such a key, too, if a swap brings it', () => {
    const scene = new Scene();
    const { a, b } = scene;
    scene.send(0, ['SELECT', 1], ['SET', b, 'text']).wait();
    const finish = scene.hold('header', b);
    scene.say('SWAPDB', 0, 1);
    const blocked = scene.send(0, ['BLPOP', a, b, 0]);
    finish.release();
    expect(errorIn(blocked.wait())).to.match(/^WRONGTYPE/);
  });

  it('only delays the deletion of a key that MIGRATE has sent', () => {
    const scene = new Scene();
    const { a, b, ring } = scene;
    scene.say('SET', b, 'v');
    const [[, , fingerprint]] = scene.say('MIGRATE', '', 'DUMP', '', 'redis', '', 'KEYS', b);
    const finish = scene.hold('header', b);
    scene.say('EVAL', "redis.call('SET', KEYS[1], 'x') return redis.call('GET', KEYS[2])", 2, a, b);
    const [gateway] = ring.gateways;
    const connection = gateway.accept(() => undefined);
    const deletion = ['MIGRATE', '', 'DEL', '', 'redis', fingerprint, 'KEYS', b];
    gateway.process.to(() =>
      gateway.take(
        connection,
        deletion.map((word) => Buffer.from(word, 'latin1')),
      ),
    );
    ring.pass(70);
    finish.release();
    ring.pass(70);
    expect(scene.say('GET', b)).to.equal(null);
  });

  it('keeps a blocked client from its destination, and lets it go on afterwards', () => {
    const scene = new Scene();
    const { a, b } = scene;
    const blocked = scene.send(0, ['BLMOVE', `{${b}}source`, b, 'LEFT', 'RIGHT', 0]);
    const finish = scene.hold('header', b);
    scene.send(1, ...multi(['INCR', a], ['RPUSH', b, 'first']));
    scene.say('RPUSH', `{${b}}source`, 'second');
    finish.release();
    expect(blocked.wait()).to.equal('second');
    expect(scene.say('LRANGE', b, 0, -1)).to.deep.equal(['first', 'second']);
  });
});

describe('a large value that changes its partition', () => {
  it('leaves no pages of an abandoned round', () => {
    const scene = new Scene();
    const { a, b, ring } = scene;
    for (let at = 0; at < 12; at += 1) scene.say('RPUSH', a, `${at}`.padEnd(200_000));
    const run = scene.hold('run', b);
    const call = scene.send(1, ['RENAME', a, b]);
    ring.passUntil('the pages are staged', () => (run.hasAny ? [] : ['no last step']));
    scene.dropHold(b);
    run.release();
    expect([call.wait(), scene.say('LLEN', b), scene.say('DEL', b)]).to.deep.equal(['OK', 12, 1]);
    const { table } = scene.ownerOf(b).state.replicas[ring.partitionOf(b)];
    ring.passUntil('all pages are removed', () => {
      const { length } = [...storedIn(scene.ownerOf(b).directory, table.id)];
      return table.checkpointed.seq === table.applied.seq && length === 0 ? [] : [`${length} records`];
    });
  });
});

describe('a scan in a ring', () => {
  it('lists a key while the write that prolongs it is uncommitted', () => {
    const scene = new Scene();
    const { a } = scene;
    scene.say('SET', a, 'v', 'PX', 170);
    const commits = scene.holdCommits(scene.ring.partitionOf(a));
    const call = scene.send(1, ['PERSIST', a]);
    scene.ring.pass(70);
    const scan = scene.send(0, ['SCAN', 0, 'COUNT', 100]);
    commits.release();
    expect([call.wait(), scan.wait()]).to.deep.equal([1, ['0', [a]]]);
  });
});
