/** What a slave looks after when nobody asks: all of it bounded, none of it needed for safety. */
import { expect } from 'chai';

import { epoch } from '../../../src/common/ids.ts';
import type { Change } from '../../../src/common/store/ordered-store.ts';
import { unheardPeers } from '../../../src/slave/housekeeping/housekeeping.ts';
import {
  cluster,
  configuration,
  exchange,
  FILL_MS,
  K1,
  K2,
  P,
  SETTINGS,
  type SlaveBench,
} from '../../support/fakes/slave-bench.ts';

function alone(logKeepBytes = 0): SlaveBench {
  const [a] = cluster(configuration(3, 'a'), { logKeepBytes }, 'a') as [SlaveBench];
  return a;
}

const pair = (): readonly [SlaveBench, SlaveBench] =>
  cluster(configuration(3, 'ab'), {}, 'ab') as [SlaveBench, SlaveBench];

function later(bench: SlaveBench, ms: number): void {
  bench.wait(ms);
  bench.tick();
  bench.persist();
}

/** Long enough for a checkpoint; then promises are given anew, and there is another tick. */
function pass(benches: readonly SlaveBench[]): void {
  for (const bench of benches) later(bench, FILL_MS);
  exchange(benches);
  for (const bench of benches) later(bench, 100);
  exchange(benches);
}

const committed = (bench: SlaveBench): readonly Change[] =>
  bench.effects.flatMap((effect) => (effect.kind === 'commit' ? effect.changes : []));

describe('the kept log', () => {
  it('gives way when the disk has little room', () => {
    const a = alone(1 << 20);
    for (let count = 0; count < 10; count += 1) a.run(`SET ${K1} ${'x'.repeat(1_000)}`);
    pass([a]);
    expect(a.state.records.bytes).to.be.above(10_000);
    a.feed({ kind: 'space', isLow: false, roomBytes: 12_000 });
    pass([a]);
    expect(a.state.records.bytes).to.be.within(1_000, 3_000);
  });
});

describe('filling tables', () => {
  it('waits, so that a later write of a key replaces an earlier one first', () => {
    const a = alone();
    a.run(`SET ${K1} x`);
    later(a, FILL_MS);
    a.run(`SET ${K1} y`);
    later(a, 0);
    expect(a.replica.table.checkpointed.seq).to.equal(1);
    later(a, FILL_MS);
    expect(a.replica.table.checkpointed.seq).to.equal(2);
    expect(a.replica.table.memtables.size).to.equal(0);
  });

  it('does not wait when much lies in memory', () => {
    const a = alone();
    later(a, FILL_MS);
    a.ask(`SET ${K1} ${'x'.repeat(16 << 20)}`, `SET ${K2} ${'x'.repeat(16 << 20)}`);
    a.persist();
    later(a, 0);
    expect(a.replica.table.memtables.size).to.equal(0);
  });

  it('does not wait when overwritten values pile up in the log', () => {
    const a = alone();
    later(a, FILL_MS);
    const set = `SET ${K1} ${'x'.repeat(4 << 20)}`;
    let most = 0;
    for (let count = 0; count < 30; count += 1) {
      a.run(set);
      later(a, 0);
      most = Math.max(most, a.replica.log.end.seq - a.replica.log.base.seq);
    }
    expect(most).to.be.within(8, 10);
  });

  it('does not wait when a table has many keys, and takes a slice of them in each tick', () => {
    const a = alone();
    later(a, FILL_MS);
    a.run(`MSET ${Array.from({ length: 13_000 }, (_, count) => `{${K1}}${count} x`).join(' ')}`);
    let ticks = 0;
    for (; a.tables.pending === 0 && ticks < 100; ticks += 1) a.tick();
    expect(ticks).to.equal(8);
    a.persist();
    expect(a.replica.table.memtables.size).to.equal(0);
  });

  it('does not begin a second fill while one is under way', () => {
    const a = alone();
    a.run(`SET ${K1} x`);
    a.wait(FILL_MS);
    a.tick();
    a.ask(`SET ${K2} y`);
    a.wait(FILL_MS);
    a.tick();
    a.persist();
    later(a, FILL_MS);
    expect(a.replica.table.checkpointed.seq).to.equal(2);
  });
});

describe('the log that is kept', () => {
  it('is dropped, in memory and on the disk, as soon as the table has it and more is kept than is wanted', () => {
    const a = alone();
    for (const value of ['x', 'y']) {
      a.run(`SET ${K1} ${value}`);
      later(a, FILL_MS);
      later(a, FILL_MS);
    }
    expect(a.replica.log.base.seq).to.equal(1);
    expect(committed(a).some(({ kind }) => kind === 'delete-range')).to.equal(true);
    expect(a.restart().replica.log.end.seq).to.equal(2);
  });

  it('is kept for those who return', () => {
    const a = alone(1 << 20);
    a.run(`SET ${K1} x`);
    later(a, FILL_MS);
    later(a, FILL_MS);
    expect(a.replica.log.base.seq).to.equal(0);
  });

  it('is kept for a learner from where it began', () => {
    const a = alone();
    a.control({
      kind: 'grow',
      epoch: epoch(4),
      partition: P,
      base: epoch(3),
      members: configuration(4, 'ac').members,
      ownerNonce: 'a.1',
    });
    a.run(`SET ${K1} x`);
    later(a, FILL_MS);
    later(a, FILL_MS);
    expect(a.replica.log.base.seq).to.equal(0);
    a.control({ kind: 'drop-grow', partition: P, epoch: epoch(4) });
    a.run(`SET ${K1} y`);
    later(a, FILL_MS);
    later(a, FILL_MS);
    expect(a.replica.log.base.seq).to.equal(1);
  });
});

describe('the search for expired keys', () => {
  it('removes what is over, through the log like any write', () => {
    const [a, b] = pair();
    a.ask(`SET ${K1} x PX 300`);
    exchange([a, b]);
    for (let time = 0; time < 3; time += 1) pass([a, b]);
    expect(b.replica.table.applied.seq).to.equal(2);
    expect([a, b].map(({ replica }) => replica.table.count)).to.deep.equal([0, 0]);
  });

  it('does not wait until a key is in the store', () => {
    const [a, b] = pair();
    a.ask(`SET ${K1} x PX 100`);
    exchange([a, b]);
    later(a, 100);
    later(a, 100);
    expect([a.replica.table.checkpointed.seq, a.replica.log.end.seq]).to.deep.equal([0, 2]);
  });

  it('is the business of the authority alone', () => {
    const [a, b] = pair();
    a.ask(`SET ${K1} x PX 300`);
    exchange([a, b]);
    for (const bench of [a, b]) later(bench, FILL_MS);
    a.wait(1_000);
    a.tick();
    expect(a.replica.log.end.seq, 'its promises ran out').to.equal(1);
  });
});

describe('what the coordination server is shown', () => {
  it('counts keys and partitions, not more often than twice a second', () => {
    const [a, b] = pair();
    a.ask(`SET ${K1} x`, `SET ${K2} y`);
    exchange([a, b]);
    a.tick();
    exchange([a, b]);
    for (const bench of [a, b]) {
      bench.told = [];
      later(bench, 500);
      later(bench, 20);
    }
    expect(a.toldOf('report')).to.deep.equal([
      {
        kind: 'report',
        ownPartitions: 1,
        ownKeys: 2,
        ownBytes: 260,
        previousPartitions: 0,
        previousBytes: 0,
        previousKeys: 0,
        isLowOnSpace: false,
        commands: 2,
        copiedBytes: 0,
        writeTimes: { writes: 1, loggedUs: 0, storedUs: 0, committedUs: 0 },
      },
    ]);
    expect(b.toldOf('report')[0]).to.include({ ownKeys: 0, previousPartitions: 1, previousKeys: 2 });
  });

  it('is as of the last checkpoint if a count would read many keys from the disk', () => {
    const a = alone();
    a.run(`SET ${K1} v`);
    pass([a]);
    Object.assign(a.tables, { lacksIndex: true });
    for (let index = 0; index < 9; index += 1) a.run(`SET {${K1}}${index} v`);
    later(a, 500);
    expect(a.toldOf('report').at(-1)).to.include({ ownKeys: 1 });
    pass([a]);
    later(a, 500);
    expect(a.toldOf('report').at(-1)).to.include({ ownKeys: 10 });
  });

  it('is told to nobody while it is not registered', () => {
    const a = alone();
    a.feed({ kind: 'control-closed' });
    later(a, 1_000);
    expect(a.toldOf('report')).to.deep.equal([]);
  });
});

describe('a peer that is not heard', () => {
  it('is named when it has answered nothing for a window, and no more when it does', () => {
    const [a] = pair();
    a.wait(200);
    for (let waited = 0; waited <= SETTINGS.failureTimeoutMs; waited += 200) {
      a.tick();
      expect(unheardPeers(a.state)).to.deep.equal([]);
      a.wait(200);
    }
    a.tick();
    expect(unheardPeers(a.state)).to.deep.equal(['b']);
    a.from('b', { kind: 'pong', echo: a.now, items: [{ partition: P, epoch: epoch(3) }] });
    expect(unheardPeers(a.state)).to.deep.equal([]);
  });

  it('is not named by a slave that stood still itself, and has asked only once since', () => {
    const [a] = pair();
    a.wait(10 * SETTINGS.failureTimeoutMs);
    a.tick();
    expect(unheardPeers(a.state)).to.deep.equal([]);
  });

  it('is not named for a partition that is fenced: nothing is asked there (F2)', () => {
    const [a] = pair();
    a.fence(7);
    a.persist();
    a.wait(10 * SETTINGS.failureTimeoutMs);
    a.tick();
    expect(unheardPeers(a.state)).to.deep.equal([]);
  });
});
