/** Growing, at the owner: nothing falls between the snapshot and the log, and nobody is adopted who lacks anything. */
import { expect } from 'chai';

import { START } from '../../../src/slave/log/position.ts';
import { epoch, key } from '../../../src/common/ids.ts';
import { stamp } from '../../../src/common/time.ts';
import { onceOfClient } from '../../../src/slave/log/dedup-table.ts';
import type { PeerMessage } from '../../../src/slave/peers/messages.ts';
import { isHeldBack } from '../../../src/slave/migration/sender.ts';
import {
  cluster,
  configuration,
  exchange,
  K1,
  K2,
  K3,
  P,
  type SlaveBench,
  WALL_AT_START,
} from '../../support/fakes/slave-bench.ts';
import { grow, pair, but, grown, valueAt, manyNames, fillTable } from './growing.ts';

describe('an owner that is told to grow', () => {
  it('makes the learner a member that holds everything, and says so', () => {
    const [a, c] = pair();
    grow(a);
    exchange([a, c]);
    expect(a.replica.configuration).to.deep.equal(configuration(4, 'ac'));
    expect(grown(a)).to.deep.equal([{ kind: 'grown', partition: P, configuration: configuration(4, 'ac') }]);
    expect(c.picture).to.include({ role: 'follower', isInSync: true });
    expect(valueAt(c, K1)).to.equal('one');
  });

  it('goes on serving while it copies, and the learner gets what was written meanwhile', () => {
    const [a, c] = pair();
    grow(a);
    exchange([a, c], but('copy-part'));
    expect(a.run(`SET ${K2} two`)).to.equal('OK');
    expect(a.run(`SET ${K1} anew`)).to.equal('OK');
    exchange([a, c], but('copy-part'));
    a.wait(600);
    a.tick();
    exchange([a, c]);
    expect(a.replica.configuration.epoch).to.equal(4);
    expect([valueAt(c, K1), valueAt(c, K2)]).to.deep.equal(['anew', 'two']);
  });

  it('gives up a learner that gets no further, and says so', () => {
    const [a, c] = pair();
    grow(a);
    exchange([a, c], but('copy-part'));
    for (let time = 0; time < 20; time += 1) {
      a.wait(490);
      a.tick();
    }
    expect(a.toldOf('grow-dropped')).to.deep.equal([]);
    a.wait(490);
    a.tick();
    expect(a.toldOf('grow-dropped')).to.deep.equal([
      { kind: 'grow-dropped', partition: P, epoch: 4, why: 'c makes no progress' },
    ]);
    expect(a.picture.grow).to.equal(undefined);
    expect(a.picture.phase).to.equal('open');
  });

  it('waits for a learner that is busy, but not for ever', () => {
    const [a, c] = pair();
    grow(a);
    exchange([a, c], but('copy-part'));
    const droppedAfter = (seconds: number): number => {
      for (let time = 0; time < 4 * seconds; time += 1) {
        a.state.host.busy.note('c', a.state.host.now);
        a.wait(250);
        a.tick();
      }
      return a.toldOf('grow-dropped').length;
    };
    expect([droppedAfter(120), droppedAfter(15)]).to.deep.equal([0, 1]);
  });

  it('counts the bytes of keys and values that it sends', () => {
    const [a, c] = pair();
    expect(a.state.host.copiedBytes).to.equal(0);
    grow(a);
    exchange([a, c]);
    const sent = a.state.host.copiedBytes;
    expect(sent).to.be.above(0);
    a.wait(600);
    a.tick();
    expect(a.toldOf('report').at(-1)).to.include({ copiedBytes: sent });
  });

  it('takes no acknowledgement for one of this lesson before it has begun', () => {
    const [a] = pair();
    for (let count = 0; count < 3; count += 1) a.run(`SET ${K2} ${count}`);
    a.fill();
    grow(a);
    const item = { partition: P, epoch: epoch(3), seq: 1, echo: 0, isGap: false };
    a.from('c', { kind: 'ack', items: [item] });
    expect(a.picture.grow?.learner.acked).to.equal(0);
    expect(a.sentOf('append')).to.deep.equal([]);
  });

  it('sends the log before the first part, so that nothing falls between them', () => {
    const [a, c] = pair();
    grow(a);
    a.ask(`SET ${K2} two`);
    for (const { message } of a.sent.splice(0)) c.from('a', message);
    c.persist();
    for (const { message } of c.sent.splice(0)) a.from('c', message);
    expect(a.sent.map(({ message }) => message.kind)).to.deep.equal(['append', 'copy-part']);
  });

  it('needs the newcomer for every write that is not acknowledged yet, from the moment it has adopted it (G2)', () => {
    const [a, c] = pair();
    grow(a);
    exchange([a, c], but('probe'));
    expect(a.replica.configuration.epoch).to.equal(4);
    const [ticket = 0] = a.ask(`SET ${K2} two`);
    a.persist();
    expect(a.replies.has(ticket)).to.equal(false);
    a.wait(600);
    a.tick();
    exchange([a, c]);
    expect(a.replies.get(ticket)).to.equal('OK');
    expect(c.replica.log.end.seq).to.equal(2);
  });

  it('answers no write without the newcomer that comes while the larger list is on its way to the disk (G2)', () => {
    const [a, c] = pair();
    grow(a);
    while (a.picture.grow?.stage !== 'adopting') {
      for (const { message } of a.sent.splice(0)) c.from('a', message);
      c.persist();
      expect(c.sent, 'the learner answers').to.not.be.empty;
      for (const { message } of c.sent.splice(0)) a.from('c', message);
    }
    const [ticket = 0] = a.ask(`SET ${K2} two`);
    a.persist();
    expect(a.replica.configuration.epoch).to.equal(4);
    expect(a.replies.has(ticket)).to.equal(false);
    exchange([a, c]);
    expect(a.replies.get(ticket)).to.equal('OK');
  });

  it('tells the learner the time, so that it remembers clients as long as their writes may come again (E6)', () => {
    const [a, c] = pair();
    const own = {
      once: onceOfClient({ writer: 'client-1', number: 1 }),
      until: stamp(WALL_AT_START + 60_000),
    };
    a.feed({ kind: 'requests', requests: [a.request(`INCR ${K2}`, { own })] });
    a.persist();
    grow(a);
    exchange([a, c]);
    a.ask(`SET ${K3} three`);
    exchange([a, c]);
    a.ask(`SET ${K3} four`);
    exchange([a, c]);
    c.fill();
    expect(c.replica.table.dedupTable.judge(own.once)).to.deep.equal({ kind: 'done', reply: 1 });
  });

  it('adopts the larger list only when that is durable', () => {
    const [a, c] = pair();
    grow(a);
    exchange([a, c], but('copy-part'));
    a.wait(600);
    a.tick();
    exchange([a, c], but('copy-state'));
    c.persist();
    for (const { message } of c.sent.splice(0)) a.from('c', message);
    const state = { partition: P, epoch: epoch(3), grow: epoch(4), next: 1 };
    a.from('c', { kind: 'copy-state', isOnward: false, base: START, ...state });
    expect(a.replica.configuration.epoch).to.equal(3);
    expect(grown(a)).to.deep.equal([]);
    a.persist();
    expect(grown(a)).to.have.length(1);
    expect(a.restart().replica.configuration.epoch).to.equal(4);
  });

  it('adopts nobody who has the snapshot and lacks a write', () => {
    const [a, c] = pair();
    grow(a);
    exchange([a, c], but('copy-part'));
    a.run(`SET ${K2} two`);
    a.sent = a.sent.filter(({ message }) => message.kind !== 'append');
    a.wait(600);
    a.tick();
    exchange([a, c], but('append'));
    expect(a.picture.grow?.stage).to.equal('catching-up');
    expect(grown(a)).to.deep.equal([]);
  });

  it('sends again what was lost on the way, at most once in the time of a promise', () => {
    const [a, c] = pair();
    grow(a);
    exchange([a, c], but('append', 'copy-part'));
    a.ask(`SET ${K2} two`, `SET ${K3} three`);
    exchange([a, c], but('append', 'copy-part'));
    a.wait(600);
    a.tick();
    exchange([a, c]);
    for (let time = 0; time < 5; time += 1) a.tick();
    expect(a.sentOf('append', 'c')).to.have.length(1);
    exchange([a, c]);
    expect(grown(a)).to.have.length(1);
    expect(c.replica.log.end.seq).to.equal(2);
  });

  it('begins again when the first message was lost', () => {
    const [a, c] = pair();
    grow(a);
    a.sent = [];
    a.wait(600);
    a.tick();
    exchange([a, c]);
    expect(grown(a)).to.have.length(1);
  });

  it('copies many records in parts, one after the other', () => {
    const [a, c] = pair();
    const names = manyNames(4_200);
    fillTable(
      a,
      names.map((name) => `SET ${name} x`),
    );
    grow(a);
    const parts: number[] = [];
    exchange([a, c], (_from, { message }) => {
      if (message.kind === 'copy-part') parts.push(message.part.number);
      return false;
    });
    expect(parts).to.deep.equal([0, 1, 2]);
    expect(c.replica.table.count).to.equal(names.length + 1);
  });
});

describe('a former member that offers what it has (G4)', () => {
  const lesson = { partition: P, epoch: epoch(3), grow: epoch(4) };
  let a: SlaveBench;

  const offer = (number: number, seq: number): PeerMessage & { kind: 'copy-begin' } => {
    a.from('c', { kind: 'copy-offer', ...lesson, has: { epoch: epoch(number), seq } });
    return a.lastSent('copy-begin');
  };

  /** The learner says how it has begun. Returns what it is sent then. */
  const begun = (isOnward: boolean, seq: number): readonly string[] => {
    a.sent = [];
    a.from('c', { kind: 'copy-state', ...lesson, next: 0, isOnward, base: { epoch: epoch(3), seq } });
    return a.sent.map(({ message }) => message.kind);
  };

  beforeEach(() => {
    [a] = cluster(configuration(3, 'a'), { logKeepBytes: 1 << 20 }, 'ac') as [SlaveBench];
    for (let count = 1; count <= 3; count += 1) a.run(`SET ${K1} ${count}`);
    grow(a);
  });

  it('gets the log alone, if that is part of the history', () => {
    expect(offer(3, 2)).to.deep.include({ mode: 'onward', base: { epoch: 3, seq: 2 } });
    expect(begun(true, 2)).to.deep.equal(['append']);
  });

  it('begins anew if its entry is of another epoch, or not committed', () => {
    expect(offer(2, 2).mode).to.equal('anew');
    a.ask(`SET ${K1} 4`);
    expect(offer(3, 4).mode).to.equal('anew');
  });

  it('gets a snapshot if it has begun anew, whatever a late offer has made of the plan', () => {
    expect(offer(3, 2).mode).to.equal('onward');
    expect(begun(false, 3)).to.deep.equal(['copy-part']);
  });
});

describe('a part of a snapshot that is sent twice', () => {
  const stateOf = (next: number): PeerMessage => ({
    kind: 'copy-state',
    isOnward: false,
    base: START,
    partition: P,
    epoch: epoch(3),
    grow: epoch(4),
    next,
  });

  /** The first of two parts is read, keys of it are deleted, and it is read again: now it is the last. */
  function readTwice(): {
    readonly benches: readonly [SlaveBench, SlaveBench];
    readonly left: readonly string[];
    readonly parts: readonly PeerMessage[];
  } {
    const [a, c] = pair();
    const names = manyNames(2_600);
    fillTable(
      a,
      names.map((name) => `SET ${name} x`),
    );
    grow(a);
    exchange([a, c], but('copy-part', 'copy-state'));
    a.from('c', stateOf(0));
    fillTable(
      a,
      names.filter((_, index) => index % 3 === 0).map((name) => `DEL ${name}`),
    );
    a.wait(600);
    a.tick();
    const sent = a.sentOf('copy-part');
    const parts = [...sent.slice(0, 1), ...sent.slice(-1)];
    a.sent = a.sent.filter(({ message }) => message.kind !== 'copy-part');
    return { benches: [a, c], left: names.filter((_, index) => index % 3 !== 0), parts };
  }

  for (const [taken, which] of ['the first', 'the second'].entries()) {
    it(`leaves no gap behind it when the learner took ${which}`, () => {
      const { benches, left, parts } = readTwice();
      const [a, c] = benches;
      expect(parts.length).to.equal(2);
      // Before the log: a part that is behind what it has applied would be refused.
      c.from('a', ...parts.slice(taken, taken + 1));
      expect(c.picture.learning?.next, 'it is taken').to.equal(1);
      exchange(benches);
      a.wait(600);
      a.tick();
      exchange(benches);
      expect(grown(a)).to.have.length(1);
      expect(left.filter((name) => valueAt(c, key(Buffer.from(name))) === undefined)).to.deep.equal([]);
    });
  }
});

describe('new writes, while a learner catches up', () => {
  /** Nearly caught up: it lacks one write, whose acknowledgement does not come. */
  function nearly(): readonly [SlaveBench, SlaveBench] {
    const [a, c] = pair();
    grow(a);
    exchange([a, c], but('copy-part'));
    a.run(`SET ${K2} two`);
    a.wait(600);
    a.tick();
    exchange([a, c], but('append'));
    a.wait(20);
    a.tick();
    return [a, c];
  }

  it('wait a moment, so that a steady stream cannot keep it from being caught up (G1)', () => {
    const [a] = nearly();
    expect(isHeldBack(a.replica)).to.equal(true);
    const [ticket = 0] = a.ask(`SET ${K3} three`);
    a.persist();
    expect(a.replies.has(ticket)).to.equal(false);
    expect(a.replica.log.end.seq).to.equal(2);
  });

  it('wait no longer than that moment, and then go on undisturbed for a while', () => {
    const [a] = nearly();
    const [ticket = 0] = a.ask(`SET ${K3} three`);
    a.wait(100);
    a.tick();
    a.persist();
    expect(a.replies.get(ticket)).to.equal('OK');
    a.wait(20);
    a.tick();
    expect(isHeldBack(a.replica)).to.equal(false);
    a.wait(500);
    a.tick();
    expect(isHeldBack(a.replica)).to.equal(true);
  });

  it('go on when the learner is a member', () => {
    const [a, c] = nearly();
    const [ticket = 0] = a.ask(`SET ${K3} three`);
    a.wait(600);
    a.tick();
    exchange([a, c]);
    a.tick();
    exchange([a, c]);
    expect(grown(a)).to.have.length(1);
    expect(a.replies.get(ticket)).to.be.oneOf(['OK', 'TRYAGAIN']);
  });

  it('are turned away when too many wait', () => {
    const [a] = nearly();
    const tickets = a.ask(...Array.from({ length: 10_001 }, () => `SET ${K3} x`));
    expect(tickets.filter((ticket) => a.replies.get(ticket) === 'TRYAGAIN')).to.deep.equal([tickets.at(-1)]);
  });

  it('are let go by a fence, with a definite reply', () => {
    const [a] = nearly();
    const [ticket = 0] = a.ask(`SET ${K3} three`);
    a.fence(9);
    expect(a.replies.get(ticket)).to.equal('TRYAGAIN');
  });
});
