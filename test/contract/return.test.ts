/**
 * A slave that was a member, was left out, and comes back: it lacks only what changed, and nothing that was
 * deleted or overwritten meanwhile reappears.
 */
import { expect } from 'chai';

import { epoch } from '../../src/common/ids.ts';
import { isWithholding } from '../../src/slave/replication/flow-control.ts';
import { growOf, isRetired } from '../../src/slave/replication/replica.ts';
import { valueAt } from '../slave/migration/growing.ts';
import { MemoryBacklog } from '../support/fakes/backlog-files.ts';
import {
  cluster,
  configuration,
  exchange,
  K1,
  K2,
  K3,
  P,
  type SlaveBench,
  wireView,
} from '../support/fakes/slave-bench.ts';
import {
  asked,
  checkpointAndTrim,
  expectWhole,
  giveUp,
  grow,
  KEEP,
  leftOut,
  offer,
  separated,
  talk,
  told,
} from './return-scenes.ts';

describe('a slave that comes back to a partition', () => {
  it('is sent only what changed since it was left out', () => {
    const [a, c] = separated();
    leftOut(c);
    expect(isRetired(c.replica)).to.equal(true);
    grow(a);
    expect(talk(a, c)).to.equal(0);
    expectWhole(a, c);
  });

  it('also when it was down meanwhile', () => {
    const [a, gone] = separated();
    checkpointAndTrim(gone);
    const c = gone.restart();
    c.open('a');
    c.register(configuration(4, 'a'));
    grow(a);
    expect(talk(a, c)).to.equal(0);
    expectWhole(a, c);
  });

  it('also when it was left out and stopped before its first checkpoint', () => {
    const [a, gone] = separated();
    const c = leftOut(gone).restart();
    expect(c.replica.table.checkpointed.seq).to.equal(0);
    c.open('a');
    c.register(configuration(4, 'a'));
    grow(a);
    expect(talk(a, c)).to.equal(0);
    expectWhole(a, c);
  });

  it('keeps nothing of what it had logged and what never became history', () => {
    const [a, c] = cluster(configuration(3, 'ac'), KEEP, 'ac') as [SlaveBench, SlaveBench];
    a.ask(`SET ${K1} old`);
    exchange([a, c]);
    a.ask(`SET ${K2} lost`);
    exchange([a, c], (_, { message }) => message.kind === 'ack');
    leftOut(c);
    expect(c.replica.log.end.seq).to.equal(c.replica.committed);
    expect(valueAt(c, K2)).to.equal(undefined);
  });

  it('is copied anew when the log does not reach back so far', () => {
    const [a, c] = separated({ logKeepBytes: 0 });
    leftOut(c);
    checkpointAndTrim(a);
    expect(a.replica.log.base.seq).to.be.above(c.replica.committed);
    grow(a);
    expect(talk(a, c)).to.equal(1);
    expectWhole(a, c);
  });

  it('is copied anew when what it has is no part of the history', () => {
    const [a, c] = asked();
    const { seq } = c.replica.table.applied;
    offer(a, { epoch: epoch(2), seq });
    expect(a.lastSent('copy-begin')).to.include({ mode: 'anew' });
    expect(talk(a, c)).to.equal(1);
    expectWhole(a, c);
  });

  it('begins from what it then has, if it gave up what it had offered', () => {
    const [a, c] = asked();
    const { applied } = c.replica.table;
    giveUp(c);
    offer(a, applied);
    expect(a.lastSent('copy-begin')).to.include({ mode: 'onward' });
    expect(talk(a, c)).to.equal(1);
    expectWhole(a, c);
  });

  it('is copied anew when it began so, whatever its owner had decided since', () => {
    const [a, c] = asked();
    const { applied } = c.replica.table;
    giveUp(c);
    offer(a, { epoch: epoch(0), seq: 0 });
    for (const { message } of a.sent.splice(0)) c.from('a', message);
    // The same offer as before, for a second time, and late.
    offer(a, applied);
    expect(a.lastSent('copy-begin')).to.include({ mode: 'onward' });
    expect(talk(a, c)).to.be.above(0);
    expectWhole(a, c);
  });

  it('says nothing before what it had is in its store: half a return is none', () => {
    const [a, c] = separated();
    leftOut(c);
    grow(a);
    for (const message of a.sent.splice(0)) if (message.to === 'c') c.from('a', message.message);
    c.persist();
    for (const message of c.sent.splice(0)) a.from('c', message.message);
    for (const message of a.sent.splice(0)) if (message.to === 'c') c.from('a', message.message);
    while (c.disk.pending > 0) c.disk.completeNext();
    expect(c.sentOf('copy-state')).to.deep.equal([]);
    c.persist();
    expect(c.sentOf('copy-state')).to.have.length(1);
  });

  it('never offers half a copy', () => {
    const [a, c] = cluster(configuration(4, 'a'), KEEP, 'ac') as [SlaveBench, SlaveBench];
    a.run(`SET ${K1} old`);
    grow(a, 5);
    exchange([a, c], (_, { message }) => message.kind === 'copy-state' && message.next === 1);
    expect(c.picture.role).to.equal('learner');
    c.announce(configuration(6, 'a'));
    c.persist();
    expect(isRetired(c.replica)).to.equal(false);
    expect(valueAt(c, K1)).to.equal(undefined);
  });

  it('nor when its owner begins again', () => {
    const [a, c] = cluster(configuration(4, 'a'), KEEP, 'ac') as [SlaveBench, SlaveBench];
    a.run(`MSET ${K2} new`);
    a.run(`MSET ${K3} new`);
    grow(a, 5);
    exchange([a, c], (_, { message }) => message.kind === 'copy-part');
    grow(a, 6);
    expect(talk(a, c)).to.equal(1);
    expectWhole(a, c, 6);
  });

  it('keeps what it held for five minutes, and not while its disk is short of room', () => {
    const [, c] = separated();
    const [, poor] = separated();
    leftOut(c).wait(290_000);
    c.tick();
    expect(isRetired(c.replica)).to.equal(true);
    c.wait(20_000);
    c.tick();
    c.persist();
    expect(isRetired(c.replica)).to.equal(false);
    expect(valueAt(c, K2)).to.equal(undefined);
    leftOut(poor).feed({ kind: 'space', isLow: true });
    poor.tick();
    expect(isRetired(poor.replica)).to.equal(false);
  });

  it('keeps what it held while it is sick, and five minutes longer', () => {
    const [, c] = separated();
    const setSick = (sick: 'network' | undefined): void => {
      const view = wireView(configuration(4, 'a'));
      const slaves = view.slaves.map((record) => (record.id === 'c' ? { ...record, sick } : record));
      c.control({ kind: 'view', epoch: view.epoch, slaves, gone: [], configurations: [] });
    };
    leftOut(c);
    setSick('network');
    c.wait(900_000);
    c.tick();
    setSick(undefined);
    c.wait(290_000);
    c.tick();
    expect(isRetired(c.replica)).to.equal(true);
    giveUp(c);
  });

  it('takes a long log no faster than its tables do, while its own log goes on', () => {
    const [a, c] = separated({ logKeepBytes: 64 << 20 });
    leftOut(c);
    a.state.host.limits = { ...a.state.host.limits, streamBytes: 100_000 };
    for (let batch = 0; batch < 50; batch += 1)
      a.run(`MSET ${Array.from({ length: 1_000 }, (_, at) => `{${K1}}${batch}:${at} x`).join(' ')}`);
    grow(a);
    talk(a, c);
    expect(c.replica.table.memtables.active.size).to.be.within(24_576, 35_000);
    expect([isWithholding(c.replica), c.replica.durable]).to.deep.equal([true, c.replica.log.end.seq]);
    // Its checkpoint takes half a minute, and its owner waits.
    for (let second = 0; second < 30; second += 1) {
      c.replica.table.hasLeftovers = true;
      for (const bench of [c, a]) bench.wait(1_000);
      c.tick();
      talk(a, c);
      a.tick();
    }
    expect([isWithholding(c.replica), growOf(a.replica)?.stage]).to.deep.equal([true, 'catching-up']);
    c.replica.table.hasLeftovers = false;
    for (let round = 0; round < 2; round += 1) {
      told(c);
      talk(a, c);
    }
    expect(isWithholding(c.replica)).to.equal(false);
    expectWhole(a, c);
  });

  it('is told a long log a piece at a time', () => {
    const [a, c] = separated();
    leftOut(c);
    const value = 'v'.repeat(1 << 20);
    for (let count = 0; count < 12; count += 1) a.run(`SET ${K3} ${value}`);
    a.run(`SET ${K3} new`);
    grow(a);
    let most = 0;
    exchange([a, c], (_, { message }) => {
      if (message.kind === 'append') most = Math.max(most, message.items.length);
      return false;
    });
    expect(most).to.be.within(1, 8);
    expectWhole(a, c);
  });
});

describe('a slave that has missed more than the log in memory', () => {
  let disk: MemoryBacklog;
  let isFailing: boolean;

  function setStage(owner: SlaveBench, stage: 'dead' | 'alive'): void {
    const view = wireView(configuration(4, 'a'));
    const slaves = view.slaves.map((record) => (record.id === 'c' ? { ...record, stage } : record));
    owner.control({ kind: 'view', epoch: view.epoch, slaves, gone: [], configurations: [] });
  }

  function writeMore(owner: SlaveBench): void {
    for (let count = 0; count < 70; count += 1) {
      owner.run(`APPEND ${K1} ${count}`);
      owner.fill();
    }
    owner.run(`DEL ${K1}`);
    checkpointAndTrim(owner);
  }

  function away(backlogSizeBytes = 0): readonly [SlaveBench, SlaveBench] {
    isFailing = false;
    disk = new MemoryBacklog(() => isFailing);
    const [a, c] = separated({ logKeepBytes: 0, backlog: { backlogFiles: disk, backlogSizeBytes } });
    leftOut(c);
    setStage(a, 'dead');
    writeMore(a);
    setStage(a, 'alive');
    expect(a.replica.log.base.seq).to.be.above(c.replica.committed + 69);
    return [a, c];
  }

  it('holds nothing in the memory of its owner while it is sent the backlog', () => {
    const [a, c] = away();
    grow(a);
    exchange([a, c], (_, { message }) => message.kind === 'ack');
    const { seq } = a.replica.log.end;
    for (const value of ['newer', 'new']) a.run(`SET ${K3} ${value}`);
    a.feed({ kind: 'checkpoint', partitions: [P] });
    a.persist();
    told(a);
    expect([a.replica.log.base.seq, growOf(a.replica)?.stage]).to.deep.equal([seq + 1, 'catching-up']);
  });

  it('is sent the backlog also if it was neither dead nor sick', () => {
    disk = new MemoryBacklog(() => false);
    const [a, c] = separated({ logKeepBytes: 0, backlog: { backlogFiles: disk, backlogSizeBytes: 0 } });
    leftOut(c);
    writeMore(a);
    grow(a);
    expect(talk(a, c)).to.equal(0);
    expectWhole(a, c);
  });

  it('ends with all the data', () => {
    const [a, c] = away();
    grow(a);
    expect(talk(a, c)).to.equal(0);
    expectWhole(a, c);
    a.wait(301_000);
    a.tick();
    expect(disk.bytes, 'when nobody is away').to.equal(0);
  });

  for (const [what, backlogSizeBytes, trouble] of [
    ['has overflowed', 1_000, () => expect(disk.bytes).to.be.within(500, 1_000)],
    ['is damaged', 0, () => (isFailing = true)],
    ['is deleted', 0, () => disk.files.clear()],
    ['has yielded to a disk that fills', 0, () => (disk.isFull = true)],
  ] as const)
    it(`is copied anew if the backlog ${what}`, () => {
      const [a, c] = away(backlogSizeBytes);
      trouble();
      told(a);
      grow(a);
      expect(talk(a, c)).to.equal(1);
      expectWhole(a, c);
    });

  it('is copied anew if its last entry is of another history', () => {
    const [a, c] = away();
    grow(a);
    exchange([a, c], (from) => from === 'c');
    offer(a, { epoch: epoch(2), seq: c.replica.table.applied.seq });
    expect(a.lastSent('copy-begin')).to.include({ mode: 'anew' });
  });

  describe('and is interrupted on the way', () => {
    /** It has taken a part of the backlog. */
    function halfway(): readonly [SlaveBench, SlaveBench] {
      const [a, c] = away();
      const before = c.replica.committed;
      a.state.host.limits = { ...a.state.host.limits, streamBytes: 1 };
      grow(a);
      exchange([a, c], (_, { message }) => message.kind === 'ack' && c.replica.committed > before + 20);
      expect(c.replica.committed).to.be.within(before + 21, a.replica.committed - 20);
      return [a, c];
    }

    function expectResumed(a: SlaveBench, c: SlaveBench, base: number): void {
      const { applied } = c.replica.table;
      grow(a, 7, base);
      expect(talk(a, c)).to.equal(0);
      expect(c.replica.table.incarnation, `wiped at ${applied.seq}`).to.equal(0);
      expectWhole(a, c, 7);
    }

    it('goes on from there when its owner begins again', () => {
      const [a, c] = halfway();
      expectResumed(a, c, 4);
    });

    it('is not adopted for a late acknowledgement of what it has cut off since', () => {
      const [a, c] = halfway();
      const late = {
        partition: P,
        epoch: epoch(4),
        seq: a.replica.log.end.seq,
        echo: a.state.host.now,
        isGap: false,
      };
      a.wait(1);
      grow(a, 7);
      exchange([a, c], (_, { message }) => message.kind === 'append');
      a.from('c', { kind: 'ack', items: [late] });
      expect(growOf(a.replica)?.stage).to.equal('catching-up');
    });

    it('goes on after its own restart', () => {
      const [a, gone] = halfway();
      const c = gone.restart();
      c.open('a');
      c.register(configuration(4, 'a'));
      expectResumed(a, c, 4);
    });

    it('goes on when a later configuration leaves it out', () => {
      const [a, c] = halfway();
      a.fence(6);
      a.persist();
      for (const bench of [a, c]) bench.announce(configuration(6, 'a'));
      exchange([a, c]);
      expect(isRetired(c.replica)).to.equal(true);
      expectResumed(a, c, 6);
    });
  });

  it('is given up if the backlog fails on the way', () => {
    const [a, c] = away();
    grow(a);
    exchange([a, c], (_, { message }) => {
      isFailing ||= message.kind === 'ack';
      return false;
    });
    expect(a.told.at(-1)).to.include({ kind: 'grow-dropped' });
  });
});
