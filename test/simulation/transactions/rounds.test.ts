/** The rules of gateways and of the conductor, each in the order of steps that needs it. */
import { expect } from 'chai';

import { decoded } from '../../../src/common/wire/layout.ts';
import { usersFrom } from '../../../src/redis/acl/users.ts';
import { BATCH } from '../../../src/redis/rounds/batches.ts';
import { CONDUCTING } from '../../../src/redis/rounds/records.ts';
import { errorIn, multi } from './clients.ts';
import { type Held, heldCommands, heldMessages } from './held.ts';
import { awaitNoLocks, increment, increments, isAnswered, NEXT, valuesIn } from './scene-commands.ts';
import { Scene } from './scene.ts';

const READ_BOTH = "return {redis.call('GET', KEYS[1]), redis.call('GET', KEYS[2])}";

const holdBatch = ({ ring }: Scene): Held =>
  heldCommands(ring.conductor, (args) => `${args[1]}` === 'BATCH' && decoded(BATCH, args[2]).jobs.length > 0);

function restartConductor({ ring }: Scene): void {
  const { cluster, conductor } = ring;
  cluster.crashSlave(conductor);
  ring.pass(1_000);
  cluster.startSlave(conductor);
}

describe('a wave', () => {
  it('shows no write before an earlier one of another partition', () => {
    const scene = new Scene();
    const { a, b } = scene;
    const first = heldCommands(scene.ownerOf(b), ([name]) => `${name}` === 'SET');
    const call = scene.send(1, ['SET', b, 1], ['SET', a, 1]);
    expect(scene.say('GET', a)).to.equal(null);
    first.release();
    expect([call.wait(), valuesIn(scene)]).to.deep.equal(['OK', ['1', '1']]);
  });

  it('keeps the later commands behind a script that turns out to need another partition', () => {
    const scene = new Scene();
    const script = "redis.call('SET', KEYS[1], redis.call('INCR', ARGV[1]))";
    expect(scene.send(0, ['EVAL', script, 1, scene.a, scene.b], ['INCR', scene.a]).wait()).to.equal(2);
  });

  it('lets no FT._ADDHASH pass without the right to FT.ADD, alone or in a transaction', () => {
    const scene = new Scene();
    const { a, b, ring } = scene;
    const users = usersFrom(['user other on nopass ~* &* +@all -ft.add']);
    for (const server of [...ring.slaves, ...ring.gateways]) server.setUsers(users);
    const send = (...commands) => scene.send(0, ['AUTH', 'other', 'any'], ...commands).wait();
    const adding = [
      ['INCR', a],
      ['FT._ADDHASH', b, 0, 1, 'FIELDS', 'count', 0],
    ];
    expect(errorIn(send(...adding))).to.match(/^NOPERM/);
    expect(errorIn(send(...multi(...adding))[1])).to.match(/^ERR .*transaction/);
    expect(scene.say('EXISTS', b)).to.equal(0);
  });

  it('takes the lanes while the conductor does not answer', () => {
    const scene = new Scene();
    const { a, b } = scene;
    holdBatch(scene);
    const stuck = increment(scene);
    const call = scene.send(1, ['SET', `{${a}}1`, 1], ['SET', `{${b}}1`, 1], ['SET', `{${a}}2`, 1]);
    scene.ring.pass(scene.ring.cluster.settings.requestTimeoutMs / 2);
    expect([call.reply, isAnswered(stuck)]).to.deep.equal(['OK', false]);
  });

  it('does not begin if its client has left before its turn', () => {
    const scene = new Scene();
    const run = scene.hold('run', scene.b);
    scene.send(0, ['MSET', scene.a, 1, scene.b, 1]);
    scene.abandon('MSET', scene.a, 2, scene.b, 2);
    run.release();
    scene.ring.pass(200);
    expect(valuesIn(scene)).to.deep.equal(['1', '1']);
  });

  it('runs each call of a script that declares no key, and names its first key at random', () => {
    const scene = new Scene();
    const script = "local name = 'k' .. math.random(1e9) redis.call('SET', name, 1) return name";
    const names = Array.from({ length: 10 }, (_, at) => scene.say('EVAL', `${script} -- ${at}`, 0));
    expect(scene.say('KEYS', '*')).to.have.members([...new Set(names)]);
  });

  it('runs a script that declares no key, and names another one at its owner than at its gateway', () => {
    const scene = new Scene();
    const { ring } = scene;
    const pairs = [...'abcdefgh'].flatMap((one, _, all) => all.map((other) => [one, other]));
    const [early, late] = pairs.find(
      ([one, other]) =>
        scene.ownerOf(one) === scene.ownerOf(other) && ring.partitionOf(one) !== ring.partitionOf(other),
    );
    scene.send(0, ['INCR', late], ['INCR', late]).wait();
    const script =
      "return redis.call('INCR', redis.call('TIME')[1] + 0 < ARGV[1] + 0 and ARGV[2] or ARGV[3])";
    const held = heldCommands(scene.ownerOf(early), (args) => `${args[1]}` === 'AT');
    const call = scene.send(0, ['EVAL', script, 0, Number(scene.say('TIME')[0]) + 2, early, late]);
    ring.pass(2_100);
    held.release();
    expect([call.wait(), scene.say('GET', late)]).to.deep.equal([3, '3']);
  });

  for (const isFinished of [true, false])
    it(`of reads does not see half of a round that is ${isFinished ? 'finished' : 'decided'} meanwhile`, () => {
      const scene = new Scene();
      const read = heldCommands(scene.ownerOf(scene.a), (args) => `${args[1]}` === 'WRITTEN');
      const call = scene.send(0, ['MGET', scene.a, scene.b]);
      const finish = isFinished ? undefined : scene.hold('header', scene.b);
      increment(scene);
      read.release();
      scene.ring.pass(50);
      finish?.release();
      expect(call.wait()).to.deep.equal(['1', '1']);
    });
});

describe('a batch', () => {
  it('runs once if its answer is lost with its link', () => {
    const scene = new Scene();
    const run = scene.hold('run', scene.b);
    const call = increment(scene);
    scene.ring.gateways[1].breakLinks(scene.ring.conductor);
    run.release();
    expect([call.wait(), valuesIn(scene)]).to.deep.equal([
      [1, 1],
      ['1', '1'],
    ]);
  });

  it('is answered by the next conductor if the last one has died after its decision', () => {
    const scene = new Scene();
    const run = scene.hold('run', scene.b);
    const call = increment(scene);
    for (const link of scene.ring.conductor.connections) link.reaches = () => false;
    scene.hold('header', scene.b);
    run.release();
    scene.ring.pass(100);
    restartConductor(scene);
    expect([call.wait(), valuesIn(scene)]).to.deep.equal([
      [1, 1],
      ['1', '1'],
    ]);
  });

  for (const when of ['before', 'after'])
    it(`does not run if it comes late, ${when} the next one with its jobs`, () => {
      const scene = new Scene();
      const late = holdBatch(scene);
      const call = increment(scene);
      const next = holdBatch(scene);
      scene.ring.gateways[1].breakLinks(scene.ring.conductor);
      scene.ring.passUntil('the jobs are sent again', () => (next.hasAny ? [] : ['no batch']));
      for (const batch of when === 'before' ? [late, next] : [next, late]) {
        batch.release();
        scene.ring.pass(100);
      }
      expect([call.wait(), valuesIn(scene)]).to.deep.equal([
        [1, 1],
        ['1', '1'],
      ]);
    });
});

describe('a tangled job', () => {
  it('changes the time to live of a long string', () => {
    const scene = new Scene();
    const { a, b } = scene;
    const value = 'v'.repeat(4_097);
    scene.say('SET', b, value);
    const beside = (...command) => scene.send(0, ['EVAL', NEXT, 2, a, a], command).wait();
    expect([beside('EXPIRE', b, 600), beside('PERSIST', b)]).to.deep.equal([1, 1]);
    expect([beside('GETEX', b, 'EX', 900), beside('GET', b), beside('TTL', b)]).to.deep.equal([
      value,
      value,
      900,
    ]);
  });

  it('finds a watched key changed by an earlier job of its round', () => {
    const scene = new Scene();
    const run = scene.hold('run', scene.a);
    scene.send(0, ['MSET', `{${scene.a}}1`, 1, `{${scene.b}}1`, 1]);
    const calls = [1, 2].map(() => scene.send(0, ['WATCH', scene.b], ...increments(scene)));
    run.release();
    expect(calls.map((call) => call.wait())).to.deep.equal([[1, 1], null]);
  });

  it("finds a watched key changed by its pipeline's write behind WATCH, and not by one before", () => {
    const scene = new Scene();
    const [watch, write] = [
      ['WATCH', scene.b],
      ['INCR', scene.b],
    ];
    expect(scene.send(0, watch, write, ...increments(scene)).wait()).to.equal(null);
    expect(scene.send(0, ['INCR', scene.a], write, watch, ...increments(scene)).wait()).to.deep.equal([2, 3]);
  });

  for (const [source, call] of [
    ['new stream ids', "redis.call('XADD', KEYS[1], '*', 'field', 1)"],
    ['the time', "at .. table.concat(redis.call('TIME'))"],
    ['random numbers', 'math.random(1e9)'],
    ['random members', "redis.call('SPOP', KEYS[2])"],
  ])
    it(`may name keys after ${source}`, () => {
      const scene = new Scene();
      scene.say('SADD', scene.b, ...Array.from({ length: 1_500 }, (_, at) => at));
      const script = `local keys = {} for at = 1, 20 do keys[at] = 'k:' .. ${call} redis.call('INCR', keys[at]) end return keys`;
      const keys = scene.say('EVAL', script, 2, scene.a, scene.b);
      expect(keys).to.have.length(20);
      expect(scene.say('KEYS', 'k:*')).to.have.members(keys);
      expect(scene.say('MGET', ...keys)).to.deep.equal(Array(20).fill('1'));
    });
});

describe('a decision', () => {
  it('is not made while a seal is missing', () => {
    const scene = new Scene();
    scene.hold('run', scene.b);
    expect(errorIn(increment(scene).wait())).to.match(/^CLUSTERDOWN/);
    expect(valuesIn(scene)).to.deep.equal([null, null]);
  });

  it("does not take an earlier step's outcome, which comes again, for the seal's", () => {
    const scene = new Scene();
    const { a, b, ring } = scene;
    const lent = heldMessages(
      ring.cluster,
      ({ kind }, from) => kind === 'round' && from === scene.ownerOf(b),
    );
    const run = scene.hold('run', b);
    const call = scene.send(1, ['EVAL', NEXT, 2, a, b]);
    for (const held of [lent, lent, run]) {
      held.release();
      ring.pass(30);
    }
    expect(call.wait()).to.equal(1);
  });

  it('leaves out a transaction that has met a limit at one owner, and no other command of its pipeline', () => {
    const scene = new Scene();
    const { a, b } = scene;
    const tooLarge = multi(['INCR', a], ['BF.RESERVE', `{${b}}huge`, '0.000000001', 1 << 30]);
    const call = scene.send(0, ...increments(scene), ...tooLarge, ['INCR', a]);
    expect([call.wait(), errorIn(call.replies.at(-2)).split(' ')[0]]).to.deep.equal([2, 'LIMIT']);
  });

  it('is told to no client and no owner before it is committed', () => {
    const scene = new Scene();
    increment(scene).wait();
    const commits = scene.holdCommits(CONDUCTING);
    const call = increment(scene);
    scene.ring.pass(300);
    const read = scene.send(0, ['GET', scene.a]);
    expect([call, read].map(isAnswered)).to.deep.equal([false, false]);
    commits.release();
    expect([call.wait(), read.wait()]).to.deep.equal([[2, 2], '2']);
  });

  it('reaches an owner that has missed its header, after rounds without that owner', () => {
    const scene = new Scene();
    const finish = scene.hold('header', scene.b);
    increment(scene);
    expect(scene.say('EVAL', NEXT, 2, scene.a, scene.besideLedger)).to.equal(2);
    finish.end();
    awaitNoLocks(scene);
    expect(valuesIn(scene)).to.deep.equal(['1', '1']);
  });

  it('is lost with its conductor if it was not committed, and its job runs once', () => {
    const scene = new Scene();
    const commits = scene.holdCommits(CONDUCTING);
    const call = increment(scene);
    commits.end();
    restartConductor(scene);
    expect([call.wait(), valuesIn(scene)]).to.deep.equal([
      [1, 1],
      ['1', '1'],
    ]);
  });

  it('is finished by the next conductor, without any client', () => {
    const scene = new Scene();
    const finish = scene.hold('header', scene.b);
    increment(scene).wait();
    restartConductor(scene);
    finish.end();
    awaitNoLocks(scene);
    expect(valuesIn(scene)).to.deep.equal(['1', '1']);
  });
});

describe('a round that only reads', () => {
  it('begins anew if a hold has not stood', () => {
    const scene = new Scene();
    const { a, b } = scene;
    const lend = scene.hold('lend', b);
    const call = scene.send(1, ['EVAL_RO', READ_BOTH, 2, a, b]);
    scene.dropHold(a);
    for (const key of [a, b]) scene.say('SET', key, 1);
    lend.release();
    expect(call.wait()).to.deep.equal(['1', '1']);
  });

  it('shows no write before that is committed', () => {
    const scene = new Scene();
    const commits = scene.holdCommits(scene.ring.partitionOf(scene.b));
    scene.send(0, ['SET', scene.b, 1]);
    const call = scene.send(1, ['EVAL_RO', READ_BOTH, 2, scene.a, scene.b]);
    expect([isAnswered(call), scene.ring.locks.length]).to.deep.equal([false, 2]);
    commits.release();
    expect(call.wait()).to.deep.equal([null, '1']);
  });

  it('counts the keys of one instant', () => {
    const scene = new Scene();
    const { a, b } = scene;
    scene.say('SET', a, 1);
    const cut = scene.hold('cut', b);
    const count = scene.send(1, ['DBSIZE']);
    const move = scene.send(0, ['DEL', a], ['SET', b, 1]);
    cut.release();
    expect([count.wait(), move.wait()]).to.deep.equal([1, 'OK']);
  });
});

describe('a round that counts all keys and writes', () => {
  it('begins anew if the hold of a partition that it does not write has not stood', () => {
    const scene = new Scene();
    const { a, b, besideLedger } = scene;
    const cut = scene.hold('cut', b);
    const call = scene.send(1, ...multi(['DBSIZE'], ['SET', besideLedger, 1]));
    scene.dropHold(a);
    for (const key of [a, b]) scene.send(0, ['SET', key, 1]);
    cut.release();
    expect(call.wait()).to.deep.equal([2, 'OK']);
  });

  it('begins anew if a hold has ended before another partition was sealed', () => {
    const scene = new Scene();
    const { a, b } = scene;
    const run = scene.hold('run', b);
    const call = scene.send(1, ...multi(['DBSIZE'], ['SET', b, 1]));
    scene.dropHold(a);
    expect(scene.send(0, ['SET', a, 1]).reply).to.equal('OK');
    run.release();
    expect(call.wait()).to.deep.equal([1, 'OK']);
  });

  it('leaves other keys available, and those that it only reads readable, while partition 0 is lost', () => {
    const scene = new Scene();
    const { a, b, ring } = scene;
    const lost = ring.membersOf(scene.besideLedger);
    const kept = [a, b].find((key) => !lost.includes(scene.ownerOf(key)));
    const [read, other] = [`{${kept}}read`, `{${kept}}other`];
    const document = `{${kept}}document`;
    scene.say('MSET', read, 'r', other, 'o');
    scene.say('JSON.SET', document, '$', 1);
    scene.hold('header', kept);
    expect(
      scene.send(0, ...multi(['DBSIZE'], ['GET', read], ['JSON.GET', document], ['MSET', a, 1, b, 1])).wait(),
    ).to.deep.equal([3, 'r', '1', 'OK']);
    for (const slave of lost) ring.cluster.crashSlave(slave);
    ring.pass(5_000);
    expect([scene.say('GET', other), scene.say('GET', read)]).to.deep.equal(['o', 'r']);
    expect(scene.send(0, ['SET', other, 'new'], ['GET', read]).replies).to.deep.equal(['OK', 'r']);
    expect(scene.say('JSON.GET', document)).to.equal('1');
    const lone = scene.send(scene.ownerOf(kept), ['SET', other, 'newer'], ['GET', read]);
    expect(lone.replies).to.deep.equal(['OK', 'r']);
    for (const command of [
      ['GET', kept],
      ['SET', read, 'new'],
    ])
      expect(errorIn(scene.say(...command))).to.match(/a key is (sealed|held)/);
  });

  it('seals no partition that it has only counted', () => {
    const scene = new Scene();
    for (const key of [scene.a, scene.b]) scene.hold('header', key);
    expect(scene.send(0, ...multi(['DBSIZE'], ['SET', scene.a, 1])).wait()).to.deep.equal([0, 'OK']);
    const sealed = scene.ring.locks.flatMap((lock) => /^seal of partition (\d+)/.exec(lock)?.[1] ?? []);
    expect([...new Set(sealed)]).to.deep.equal([`${scene.ring.partitionOf(scene.a)}`]);
  });
});

describe('a forfeit of partition 0', () => {
  it('drops the seals that wait for a decision, and frees their keys', () => {
    const scene = new Scene();
    const { a, b, ring } = scene;
    const lost = ring.membersOf(scene.besideLedger);
    const kept = [a, b].find((key) => !lost.includes(scene.ownerOf(key)));
    scene.say('SET', kept, 'before');
    const finish = scene.hold('header', kept);
    expect(scene.say('MSET', a, 1, b, 1)).to.equal('OK');
    for (const slave of lost) ring.cluster.crashSlave(slave);
    ring.pass(5_000);
    ring.cluster.coordination.order({ kind: 'forfeit', partitions: [0] });
    ring.pass(1_000);
    finish.release();
    for (const slave of lost) ring.cluster.startSlave(slave);
    ring.heal();
    awaitNoLocks(scene);
    expect([scene.say('GET', kept), scene.say('MSET', a, 2, b, 2)]).to.deep.equal(['before', 'OK']);
  });
});
