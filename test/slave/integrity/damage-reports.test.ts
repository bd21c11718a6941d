/** A slave whose tables are damaged goes on, and lets nothing come of the damage (K2, K3). */
import { expect } from 'chai';

import { NO_MAXMEMORY } from '../../../src/common/maxmemory.ts';
import { damageReportOf } from '../../../src/slave/integrity/damage-reports.ts';
import { ServingScene } from '../../support/fakes/serving-scene.ts';
import {
  cluster,
  configuration,
  exchange,
  K1,
  K2,
  K3,
  P,
  type SlaveBench,
} from '../../support/fakes/slave-bench.ts';
import { hide, scrub, spoil } from '../../support/fakes/table-damage.ts';
import { fillTable, grow, grown, pair, valueAt } from '../migration/growing.ts';

const codeOf = (reply: string | undefined): string | undefined => reply?.split(' ')[0];

const effectsOf = ({ effects }: SlaveBench, kind: string): number =>
  effects.filter((effect) => effect.kind === kind).length;

describe('the last replica of a partition, with a damaged record', () => {
  let scene: ServingScene;
  let bench: SlaveBench;
  const say = (line: string): string => scene.say(line).join();

  beforeEach(() => {
    scene = new ServingScene();
    ({ bench } = scene);
    fillTable(bench, [`SET ${K1} 1000 EX 60`, `SET ${K2} intact`]);
    spoil(bench, K1);
  });

  it('reads what is intact, and names the way out for the rest', () => {
    expect(say(`GET ${K1}`)).to.match(/^-DAMAGED .*backup --salvage.*nothing was done$/);
    expect(say(`GET ${K2}`)).to.equal('$6 intact');
    for (const line of [
      `GET ${K3}`,
      `SET ${K3} x`,
      'DBSIZE',
      'KEYS *',
      'SCAN 0',
      'FLUSHALL',
      'CLUSTER COUNTKEYSINSLOT 1',
    ])
      expect(codeOf(say(line)), line).to.equal('-DAMAGED');
  });

  it('leaves a plain read of it to the usual way, and tells of it without another input', () => {
    expect(scene.plain('GET', K1)).to.equal('');
    scene.slave.review();
    scene.say();
    expect(bench.toldOf('damaged').map(({ partitions }) => partitions)).to.deep.equal([[P]]);
  });

  it('does not believe a miss that it has remembered', () => {
    hide(bench, K2);
    expect(say(`GET ${K2}`)).to.equal('$-1');
    scrub(bench);
    expect([scene.plain('GET', K2), codeOf(say(`GET ${K2}`))]).to.deep.equal(['', '-DAMAGED']);
  });

  it('lets no script catch the damage and write', () => {
    const script = `redis.call('set','{${K1}}x','half');pcall(redis.pcall,'get',KEYS[1])`;
    const { seq } = bench.replica.log.end;
    expect(codeOf(say(`EVAL ${script} 1 ${K1}`))).to.equal('-DAMAGED');
    expect(bench.replica.log.end.seq).to.equal(seq);
  });

  it('is found by the sweep, which removes nothing', () => {
    bench.wait(61_000);
    Object.assign(bench.state.scrub, { dueAt: Infinity });
    bench.tick();
    expect([bench.replica.table.isDamaged, bench.state.host.expiredKeys]).to.deep.equal([true, 0]);
  });

  it('is found by a checkpoint, which stores nothing, and the write stays readable', () => {
    expect(bench.run(`SET ${K1} new`)).to.equal('OK');
    const { checkpointed } = bench.replica.table;
    bench.feed({ kind: 'checkpoint', partitions: [P] });
    bench.fill();
    expect(bench.replica.table).to.include({ checkpointed, isDamaged: true });
    expect(say(`GET ${K1}`)).to.equal('$3 new');
  });

  it('does a whole write or none while it counts for maxmemory', () => {
    const maxmemory = { ...NO_MAXMEMORY, bytes: 1 << 30 };
    bench.control({ kind: 'users', version: 9, lines: [], maxmemory });
    expect(bench.run(`MSET {${K1}}a 1 ${K1} 2 {${K1}}b 3`)).to.equal('OK');
    expect(bench.replica.table.isDamaged).to.equal(true);
    expect(say(`MGET {${K1}}a ${K1} {${K1}}b`)).to.equal('*3 $1 1 $1 2 $1 3');
  });

  it('starts again as damaged, with all of its WAL, and says so when it registers', () => {
    bench.run(`SET ${K3} logged`);
    const again = bench.restart();
    expect(damageReportOf(again.state)?.partitions).to.deep.equal([P]);
    expect(again.replica.log.end).to.deep.equal(bench.replica.log.end);
  });
});

describe('a slave whose WAL is damaged on disk', () => {
  function mend(bench: SlaveBench): void {
    bench.feed({ kind: 'log-damaged', why: 'a file is damaged' });
    for (let round = 0; round < 3; round += 1) {
      bench.persist();
      bench.wait(500);
      bench.tick();
    }
    bench.persist();
  }

  it('makes a checkpoint, drops all records, and goes on', () => {
    const { bench } = new ServingScene();
    bench.run(`SET ${K1} logged`);
    mend(bench);
    expect([bench.state.records.bytes, bench.state.host.damage]).to.deep.equal([0, undefined]);
    expect([`GET ${K1}`, `SET ${K2} later`].map((line) => bench.run(line))).to.deep.equal(['logged', 'OK']);
    expect(bench.restart().replica.log.end.seq).to.equal(bench.replica.log.end.seq);
  });

  it('drops records that a learner lacks, and feeds it from memory', () => {
    const [a, c] = pair();
    grow(a);
    a.run(`SET ${K1} logged`);
    mend(a);
    expect([a.state.records.bytes, a.replica.log.base.seq]).to.deep.equal([0, a.replica.log.end.seq - 1]);
    exchange([a, c]);
    expect([grown(a).length, valueAt(c, K1)]).to.deep.equal([1, 'logged']);
  });

  it('keeps an entry that is not committed, until it is', () => {
    const [a, b] = cluster(configuration(3, 'ab'), {}, 'ab') as [SlaveBench, SlaveBench];
    a.ask(`SET ${K1} waiting`);
    mend(a);
    expect(a.state.records.bytes).to.be.above(0);
    exchange([a, b]);
    mend(a);
    expect(a.state.records.bytes).to.equal(0);
  });
});

describe('a damaged slave with another member', () => {
  let a: SlaveBench;
  let b: SlaveBench;

  beforeEach(() => {
    [a, b] = cluster(configuration(3, 'ab'), {}, 'ab') as [SlaveBench, SlaveBench];
    a.ask(`SET ${K1} 1000`, `SET ${K2} intact`);
    exchange([a, b]);
    for (const bench of [a, b]) bench.fill();
    exchange([a, b]);
    for (const bench of [a, b]) bench.fill();
    exchange([a, b]);
  });

  const run = (text: string): string | undefined => {
    const [ticket = 0] = a.ask(text);
    exchange([a, b]);
    return codeOf(a.replies.get(ticket));
  };

  it('lets clients wait for the next owner, until it hears that there is none', () => {
    spoil(a, K1);
    expect([`INCR ${K1}`, `GET ${K2}`, `SET ${K3} x`].map(run)).to.deep.equal([
      'TRYAGAIN',
      'TRYAGAIN',
      'TRYAGAIN',
    ]);
    a.control({ kind: 'irreplaceable', partitions: [P] });
    expect([`INCR ${K1}`, `GET ${K2}`].map(run)).to.deep.equal(['DAMAGED', 'intact']);
  });

  it('goes on following, without a checkpoint', () => {
    b.feed({ kind: 'damaged', why: 'a page is damaged' });
    const { checkpointed } = b.replica.table;
    expect([`SET ${K3} x`, `SET ${K3} y`].map(run)).to.deep.equal(['OK', 'OK']);
    b.fill();
    expect([b.replica.table.checkpointed, b.replica.log.end]).to.deep.equal([
      checkpointed,
      a.replica.log.end,
    ]);
  });

  it('takes no more entries when it holds too much, but still stores a fence', () => {
    Object.assign(b.state.host, { limits: { ...b.state.host.limits, damagedBytes: 4_096 } });
    b.feed({ kind: 'damaged', why: 'a page is damaged' });
    const write = (): string | undefined => {
      b.tick();
      return run(`SET ${K3} ${'x'.repeat(1_000)}`);
    };
    const replies = Array.from({ length: 6 }, write);
    expect([replies[0], replies[5]]).to.deep.equal(['OK', undefined]);
    const { end } = b.replica.log;
    a.wait(1_000);
    a.tick();
    exchange([a, b]);
    b.fence(4);
    b.persist();
    expect([b.replica.log.end, b.toldOf('fenced').length]).to.deep.equal([end, 1]);
  });

  it('finds out at once which tables are concerned by what the store has found', () => {
    hide(b, K1);
    b.feed({ kind: 'damaged', why: 'a page is damaged' });
    b.tick();
    expect(b.toldOf('damaged').map(({ partitions }) => partitions)).to.deep.equal([[], [P]]);
  });

  it('abandons a checkpoint that its store has dropped, and then checks that table', () => {
    run(`SET ${K3} x`);
    run(`SET ${K3} y`);
    hide(b, K1);
    b.feed({ kind: 'checkpoint', partitions: [P] });
    b.feed({ kind: 'damaged', why: 'a page is damaged' });
    b.tick();
    expect([b.tables.pending, b.replica.table.isDamaged]).to.deep.equal([1, false]);
    Object.assign(b.tables, { isDroppingCommits: true });
    b.tick();
    expect(b.replica.table).to.include({ checkpointing: undefined, isDamaged: true });
  });

  it('sets its data aside only when it is told to', () => {
    b.control({ kind: 'rebuild' });
    b.feed({ kind: 'damaged', why: 'a page is damaged' });
    expect(effectsOf(b, 'rebuild')).to.equal(0);
    b.control({ kind: 'rebuild' });
    expect(effectsOf(b, 'rebuild')).to.equal(1);
  });
});
