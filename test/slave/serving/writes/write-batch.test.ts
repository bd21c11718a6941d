/** Collections on pages, as a slave keeps them. */
import { expect } from 'chai';

import { runOn } from '../../../../src/redis/commands/run.ts';
import { type Write, WriteSet } from '../../../../src/redis/keyspace/write-set.ts';
import { cutAfter } from '../../../../src/slave/replication/history.ts';
import { cluster, configuration, K1, K2, type SlaveBench } from '../../../support/fakes/slave-bench.ts';
import { LIMITS } from '../../../../src/slave/limits.ts';
import { ServingScene } from '../../../support/fakes/serving-scene.ts';
import { SlaveDispatcher } from '../../../support/fakes/slave-dispatcher.ts';

const ARGS = Array.from({ length: 500 }, (_, index) => `word-${index}`);

/** All records of its table, also those that no client sees. */
function recordsOf(bench: SlaveBench): number {
  bench.fill();
  return bench.replica.table.count;
}

/** Time in which it removes what nobody needs. */
function tidy(bench: SlaveBench): void {
  for (let round = 0; round < 20; round += 1) {
    bench.wait(100);
    bench.tick();
    bench.persist();
  }
}

describe('a collection on pages', () => {
  let scene: ServingScene;
  const say = (line: string): string => scene.say(line).join('|');

  beforeEach(() => {
    scene = new ServingScene();
    for (let round = 0; round < 10; round += 1) say(`RPUSH ${K1} ${ARGS.join(' ')}`);
  });

  it('is one key for its clients, and a change writes few of its pages', () => {
    expect(recordsOf(scene.bench)).to.be.greaterThan(40);
    expect([say('DBSIZE'), say(`LLEN ${K1}`)]).to.deep.equal([':1', ':5000']);
    expect(say('KEYS *')).to.equal(`*1 $${K1.length} ${K1}`);
    say(`RPUSH ${K1} one-more`);
    expect(scene.bench.replica.table.memtables.size).to.be.lessThan(5);
  });

  for (const command of [`DEL ${K1}`, `SET ${K1} x`, `LTRIM ${K1} 1 0`, `PEXPIRE ${K1} 50`, 'FLUSHALL'])
    it(`leaves nothing behind after ${command.replace(K1, 'key')}`, () => {
      recordsOf(scene.bench);
      say(command);
      tidy(scene.bench);
      expect(recordsOf(scene.bench)).to.equal(command.startsWith('SET') ? 1 : 0);
    });

  it('keeps its pages when its key gets another name, and loses them when that is written over', () => {
    const before = recordsOf(scene.bench);
    say(`RENAME ${K1} ${K2}`);
    tidy(scene.bench);
    expect([recordsOf(scene.bench), say(`LINDEX ${K2} -1`)]).to.deep.equal([before, '$8 word-499']);
    say(`RPUSH ${K1} x`);
    say(`RENAME ${K1} ${K2}`);
    tidy(scene.bench);
    expect(recordsOf(scene.bench)).to.equal(1);
  });

  it('leaves nothing behind if it was only there for a moment, in a transaction', () => {
    const before = recordsOf(scene.bench);
    const push = `RPUSH ${K2} ${ARGS.join(' ')}`;
    scene.say('MULTI', push, push, `DEL ${K2}`, 'EXEC');
    tidy(scene.bench);
    expect(recordsOf(scene.bench)).to.equal(before);
  });
});

describe('the writes of one step', () => {
  it('are left for the next ones when they are too much for one commit', () => {
    const scene = new ServingScene();
    const { state, disk } = scene.bench;
    Object.assign(state.host, { limits: { ...LIMITS, stepBytes: 1_000 } });
    const commits: number[] = [];
    const commit = disk.commit.bind(disk);
    disk.commit = (changes, done) => {
      const bytes = changes.map((change) => (change.kind === 'put' ? change.value.length : 0));
      commits.push(Math.max(...bytes));
      commit(changes, done);
    };
    const replies = scene.say(
      ...Array.from({ length: 20 }, (_, index) => `SET {f}${index} ${'x'.repeat(300)}`),
    );
    expect(replies).to.deep.equal(Array(20).fill('+OK'));
    expect(Math.max(...commits)).to.be.within(1_000, 1_500);
    expect(scene.say('GET {f}0', 'DBSIZE')[1]).to.equal(':20');
  });
});

describe('the count of expired keys', () => {
  for (const line of [
    'EXPIRE a -1',
    'PEXPIREAT a 1',
    'SET a 2 EXAT 1',
    'GETEX a PXAT 1',
    "EVAL redis.call('expire','a',0) 1 a",
  ])
    it(`has a key that ${line} deletes, and no key that is not there`, () => {
      const dispatcher = new SlaveDispatcher();
      dispatcher.say('SET a 1', line, line, 'SET a 1', 'DEL a');
      expect(dispatcher.bench.state.host.expiredKeys).to.equal(1);
    });
});

const FILLER = 'x'.repeat(500);

/** An owner whose list `K1` is on pages, and begins with `a` and `b`. */
function ownerOfList(): SlaveBench {
  const [owner] = cluster(configuration(3, 'a'), {}, 'a') as [SlaveBench];
  owner.run(`RPUSH ${K1} a b ${Array.from({ length: 20 }, () => FILLER).join(' ')}`);
  expect(owner.state.keptCollections.bytes).to.be.above(0);
  return owner;
}

/** Writes as the end of a cross-partition transaction does: with effects that were computed elsewhere. */
function writeElsewhere(owner: SlaveBench, line: string): void {
  const { run, args } = owner.request(line);
  const write: Write = (_, writeSet) => {
    const trial = new WriteSet(writeSet);
    const reply = runOn(trial, run, args);
    writeSet.replay({ effects: trial.effects });
    return reply;
  };
  owner.feed({ kind: 'requests', requests: [owner.request(line, { run: { kind: 'write', write } })] });
}

describe("an owner's kept collections", () => {
  it('do not change the reply to a read that waits behind a write (D6)', () => {
    const owner = ownerOfList();
    const [, read = 0] = owner.ask(`LSET ${K1} 0 c`, `LRANGE ${K1} 0 1`, `LSET ${K1} 1 later`);
    owner.persist();
    expect(owner.replies.get(read)).to.equal('c b');
  });

  it('are not used after the log was cut, though the key has the same record again (D8)', () => {
    const owner = ownerOfList();
    const { seq } = owner.replica.log.end;
    owner.ask(`LSET ${K1} 0 cut`);
    cutAfter(owner.replica, seq, owner.state.host);
    writeElsewhere(owner, `LSET ${K1} 0 new`);
    expect(owner.run(`LPOP ${K1}`)).to.equal('new');
  });
});
