/** How what is prepared becomes history, or does not, and who is told what. */
import { expect } from 'chai';

import { uncertain, type UncertainCause } from '../../../src/common/fault.ts';
import { epoch } from '../../../src/common/ids.ts';
import { Bug } from '../../../src/common/invariant.ts';
import type { Reply } from '../../../src/common/reply.ts';
import { after, FOREVER, NEVER } from '../../../src/common/time.ts';
import {
  advance,
  cutAfter,
  giveUpBeyond,
  giveUpLate,
  merge,
} from '../../../src/slave/replication/history.ts';
import { decodeItems } from '../../../src/slave/log/entry.ts';
import type { Waiting } from '../../../src/slave/replication/replica.ts';
import { lookup } from '../../../src/slave/tables/tables.ts';
import { entries, entry, put, remove } from '../../support/entries.ts';
import { K1, K2, member, SlaveBench, textOf } from '../../support/fakes/slave-bench.ts';
import { type Progress, progressOf } from '../../../src/slave/replication/progress.ts';
import { newOwner } from '../../../src/slave/replication/role.ts';

/** A replica with a log of these epochs, of which so much is history. */
class HistoryDeps {
  readonly bench = new SlaveBench('a');
  readonly replica = this.bench.replica;
  readonly host = this.bench.state.host;
  #tickets = 0;

  constructor(log: string, committed = 0) {
    for (const one of entries(log)) this.replica.log.append(one);
    this.replica.durable = this.replica.log.end.seq;
    advance(this.replica, committed, this.host);
    // An authority, so that answers tell of state.
    Object.assign(this.replica, { role: { ...newOwner(), phase: 'open' }, authorityUntil: FOREVER });
  }

  /** There is another member. */
  meet(peer: Progress): void {
    this.replica.peers.set(peer.member.slave, peer);
    this.replica.needed = this.replica.peers.size;
  }

  wait(seq: number, more: Partial<Waiting> = {}): number {
    this.#tickets += 1;
    this.replica.waiting.push({
      ticket: this.#tickets,
      from: this,
      at: this.host.now,
      seq,
      reply: 1,
      read: undefined,
      isLogged: true,
      ...more,
    });
    return this.#tickets;
  }

  get answers(): readonly (readonly [number, string])[] {
    return this.host.out.answers.map(({ ticket, reply }) => [ticket, textOf(reply)]);
  }

  get logged(): readonly string[] {
    return this.host.out.logItems
      .flatMap((bytes) => decodeItems(bytes) ?? [])
      .map((item) =>
        item.kind === 'entry'
          ? `${item.entry.epoch}.${item.entry.seq}`
          : `${item.kind} ${item.epoch}.${item.seq}`,
      );
  }

  get end(): string {
    const { end } = this.replica.log;
    return `${end.epoch}.${end.seq}`;
  }
}

describe('advancing', () => {
  it('applies in order, up to what is there, and never goes back', () => {
    const dispatcher = new HistoryDeps('3 3');
    dispatcher.replica.log.append(entry(3, 3, 3, [put(K1, 'x')]));
    dispatcher.replica.log.append(entry(4, 3, 3, [remove(K1), put(K2, 'y')]));
    advance(dispatcher.replica, 99, dispatcher.host);
    expect(dispatcher.replica.committed).to.equal(4);
    expect(dispatcher.replica.table.applied).to.deep.equal({ epoch: 3, seq: 4 });
    expect(
      [K1, K2].map((name) =>
        lookup(dispatcher.host.tables, dispatcher.replica.table, name)?.value.toString(),
      ),
    ).to.deep.equal([undefined, 'y']);
    advance(dispatcher.replica, 1, dispatcher.host);
    expect(dispatcher.replica.committed).to.equal(4);
  });

  it('answers those whose entry it reaches, in order, and leaves the others', () => {
    const dispatcher = new HistoryDeps('3 3 3');
    for (const seq of [1, 1, 2, 3]) dispatcher.wait(seq);
    advance(dispatcher.replica, 2, dispatcher.host);
    expect(dispatcher.answers.map(([ticket]) => ticket)).to.deep.equal([1, 2, 3]);
  });

  it('forgets what was prepared, but not what was prepared on top of it', () => {
    const dispatcher = new HistoryDeps('3');
    const { replica } = dispatcher;
    for (const seq of [2, 3]) replica.log.append(entry(seq, 3, 3, [put(K1, `${seq}`)]));
    replica.prepared.effectsAt(3).set(K1, put(K1, '3'));
    advance(replica, 2, dispatcher.host);
    expect(replica.prepared.has(K1)).to.equal(true);
    advance(replica, 3, dispatcher.host);
    expect(replica.prepared.has(K1)).to.equal(false);
  });

  it('runs a read that waited only now', () => {
    const dispatcher = new HistoryDeps('3');
    const read = (): Reply => 'ready'.length;
    dispatcher.wait(1, { read, isLogged: false });
    advance(dispatcher.replica, 1, dispatcher.host);
    expect(dispatcher.answers).to.deep.equal([[1, '5']]);
  });

  it('tells a write that it happened, whoever the authority is now; but nothing of state without authority (P4)', () => {
    const dispatcher = new HistoryDeps('3');
    dispatcher.wait(1);
    dispatcher.wait(1, { isLogged: false });
    dispatcher.replica.authorityUntil = NEVER;
    dispatcher.meet(progressOf(member('b'), dispatcher.host.now));
    advance(dispatcher.replica, 1, dispatcher.host);
    expect(dispatcher.answers, 'its leases may be renewed').to.deep.equal([[1, '1']]);
    dispatcher.replica.fence = epoch(4);
    giveUpLate(dispatcher.replica, dispatcher.host);
    expect(dispatcher.answers).to.deep.equal([
      [1, '1'],
      [2, 'TRYAGAIN'],
    ]);
  });
});

describe('cutting', () => {
  it('leaves a mark that outlives a restart', () => {
    const dispatcher = new HistoryDeps('1 2 2');
    cutAfter(dispatcher.replica, 1, dispatcher.host);
    expect(dispatcher.end).to.equal('1.1');
    expect(dispatcher.replica.durable).to.equal(1);
    expect(dispatcher.logged).to.deep.equal(['cut 1.1']);
  });

  it('never touches history', () => {
    const dispatcher = new HistoryDeps('3 3 3', 2);
    expect(() => {
      cutAfter(dispatcher.replica, 1, dispatcher.host);
    }).to.throw(Bug, '1 is history up to 2 and must not be cut');
    cutAfter(dispatcher.replica, 2, dispatcher.host);
    expect(dispatcher.end).to.equal('3.2');
  });

  it('does nothing behind the end', () => {
    const dispatcher = new HistoryDeps('3');
    cutAfter(dispatcher.replica, 1, dispatcher.host);
    expect(dispatcher.logged).to.deep.equal([]);
  });

  it('answers those who waited for what is gone: uncertain if it was logged', () => {
    const dispatcher = new HistoryDeps('3 3');
    dispatcher.wait(1);
    dispatcher.wait(2);
    dispatcher.wait(2, { isLogged: false });
    cutAfter(dispatcher.replica, 1, dispatcher.host);
    expect(dispatcher.answers).to.deep.equal([
      [2, 'UNCERTAIN'],
      [3, 'TRYAGAIN'],
    ]);
    expect(dispatcher.replica.waiting.length).to.equal(1);
  });

  it('forgets what was prepared', () => {
    const dispatcher = new HistoryDeps('3 3');
    dispatcher.replica.prepared.effectsAt(2).set(K1, put(K1, '2'));
    cutAfter(dispatcher.replica, 1, dispatcher.host);
    expect(dispatcher.replica.prepared.isEmpty).to.equal(true);
  });
});

describe('merging', () => {
  it('passes over what is there and takes what follows', () => {
    const dispatcher = new HistoryDeps('2 2');
    expect(merge(dispatcher.replica, entries('2 2 2'), dispatcher.host)).to.equal(true);
    expect(dispatcher.end).to.equal('2.3');
    expect(dispatcher.logged).to.deep.equal(['2.3']);
  });

  it('cuts off what contradicts, once, before it takes the other', () => {
    const dispatcher = new HistoryDeps('1 2 2 2');
    expect(merge(dispatcher.replica, [entry(2, 3, 1), entry(3, 3, 3)], dispatcher.host)).to.equal(true);
    expect(dispatcher.end).to.equal('3.3');
    expect(dispatcher.logged).to.deep.equal(['cut 1.1', '3.2', '3.3']);
  });

  it('refuses a gap, and entries of another history', () => {
    const dispatcher = new HistoryDeps('2 2');
    expect(merge(dispatcher.replica, [entry(4, 2, 2)], dispatcher.host)).to.equal(false);
    expect(merge(dispatcher.replica, [entry(3, 3, 1)], dispatcher.host)).to.equal(false);
    expect(dispatcher.end).to.equal('2.2');
  });

  it('refuses what contradicts what is only in the table', () => {
    const dispatcher = new HistoryDeps('2 2 2', 3);
    dispatcher.replica.log.dropUpTo(2);
    expect(merge(dispatcher.replica, [entry(2, 3, 2)], dispatcher.host)).to.equal(false);
    expect(dispatcher.end).to.equal('2.3');
  });

  it('never contradicts history', () => {
    const dispatcher = new HistoryDeps('2 2', 2);
    expect(() => merge(dispatcher.replica, [entry(2, 3, 2)], dispatcher.host)).to.throw(Bug);
  });
});

describe('giving up', () => {
  it('ends a wait at its deadline: uncertain for what was logged, a definite no for what was not (W2)', () => {
    const dispatcher = new HistoryDeps('3');
    dispatcher.meet(progressOf(member('b'), dispatcher.host.now));
    dispatcher.wait(1);
    dispatcher.wait(1, { isLogged: false });
    dispatcher.wait(1, { at: after(dispatcher.host.now, 1_000) });
    dispatcher.host.now = after(dispatcher.host.now, dispatcher.host.requestTimeoutMs - 1);
    giveUpLate(dispatcher.replica, dispatcher.host);
    expect(dispatcher.answers).to.deep.equal([]);
    dispatcher.host.now = after(dispatcher.host.now, 1);
    giveUpLate(dispatcher.replica, dispatcher.host);
    expect(dispatcher.answers).to.deep.equal([
      [1, 'UNCERTAIN'],
      [2, 'CLUSTERDOWN'],
    ]);
    expect(dispatcher.replica.waiting.length).to.equal(1);
  });

  it('gives more time to members that are slow, and still promise to go on with it', () => {
    const dispatcher = new HistoryDeps('3');
    const copy = progressOf(member('b'), dispatcher.host.now);
    dispatcher.meet(copy);
    dispatcher.wait(1);
    dispatcher.host.now = after(dispatcher.host.now, 4 * dispatcher.host.requestTimeoutMs - 1);
    copy.confirmedAt = dispatcher.host.now;
    giveUpLate(dispatcher.replica, dispatcher.host);
    expect(dispatcher.answers).to.deep.equal([]);
    dispatcher.host.now = after(dispatcher.host.now, 1);
    giveUpLate(dispatcher.replica, dispatcher.host);
    expect(dispatcher.answers).to.deep.equal([[1, 'UNCERTAIN']]);
  });

  const vain: readonly (readonly [
    cause: UncertainCause,
    change: (dispatcher: HistoryDeps, copy: Progress) => void,
  ])[] = [
    ['copy-silent', () => undefined],
    ['copy-slow', ({ host }, copy) => (copy.confirmedAt = host.now)],
    ['disk-slow', ({ replica }) => (replica.durable = 0)],
    ['changed-hands', ({ replica }) => Object.assign(replica.role, { phase: 'catching-up' })],
  ];
  for (const [cause, change] of vain) {
    it(`says what a write has waited for in vain: ${cause}`, () => {
      const dispatcher = new HistoryDeps('3');
      const copy = progressOf(member('b'), dispatcher.host.now);
      dispatcher.meet(copy);
      dispatcher.wait(1);
      dispatcher.host.now = after(dispatcher.host.now, 4 * dispatcher.host.requestTimeoutMs);
      change(dispatcher, copy);
      giveUpLate(dispatcher.replica, dispatcher.host);
      expect(dispatcher.host.out.answers.map(({ reply }) => reply)).to.deep.equal([uncertain(cause)]);
    });
  }

  it('keeps those in order who wait for what is left', () => {
    const dispatcher = new HistoryDeps('3 3 3');
    for (const seq of [1, 3, 2, 3]) dispatcher.wait(seq);
    giveUpBeyond(dispatcher.replica, 2, dispatcher.host);
    expect([...dispatcher.replica.waiting].map(({ ticket }) => ticket)).to.deep.equal([1, 3]);
  });
});
