/** How what is prepared becomes history, or does not, and who is told what. */
import { expect } from 'chai';

import { uncertain, type UncertainCause } from '../../../src/common/fault.ts';
import { epoch } from '../../../src/common/ids.ts';
import type { Reply } from '../../../src/common/reply.ts';
import { after, FOREVER, NEVER } from '../../../src/common/time.ts';
import {
  advance,
  cutAfter,
  giveUpBeyond,
  giveUpLate,
  merge,
  DivergedLog,
} from '../../../src/slave/replication/history.ts';
import { decodeItems } from '../../../src/slave/log/entry.ts';
import type { Waiting } from '../../../src/slave/replication/replica.ts';
import { lookup } from '../../../src/slave/tables/tables.ts';
import { entries, entry, put, remove } from '../../support/entries.ts';
import { K1, K2, member, SlaveBench, textOf } from '../../support/fakes/slave-bench.ts';
import { type Progress, progressOf } from '../../../src/slave/replication/progress.ts';
import { newOwner } from '../../../src/slave/replication/role.ts';

/** A replica with a log of these epochs, of which so much is history. */
class HistoryBench {
  readonly bench = new SlaveBench('a');
  readonly replica = this.bench.replica;
  readonly host = this.bench.state.host;
  #tickets = 0;

  constructor(log: string, committed = 0) {
    for (const one of entries(log)) this.replica.log.append(one);
    this.replica.durable = this.replica.log.end.seq;
    advance(this.replica, committed, this.host);
    // An authority, so that replies tell of state.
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

  get replies(): readonly (readonly [number, string])[] {
    return this.host.out.replies.map(({ ticket, reply }) => [ticket, textOf(reply)]);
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
    const bench = new HistoryBench('3 3');
    bench.replica.log.append(entry(3, 3, 3, [put(K1, 'x')]));
    bench.replica.log.append(entry(4, 3, 3, [remove(K1), put(K2, 'y')]));
    advance(bench.replica, 99, bench.host);
    expect(bench.replica.committed).to.equal(4);
    expect(bench.replica.table.applied).to.deep.equal({ epoch: 3, seq: 4 });
    expect(
      [K1, K2].map((name) => lookup(bench.host.tables, bench.replica.table, name)?.value.toString()),
    ).to.deep.equal([undefined, 'y']);
    advance(bench.replica, 1, bench.host);
    expect(bench.replica.committed).to.equal(4);
  });

  it('answers those whose entry it reaches, in order, and leaves the others', () => {
    const bench = new HistoryBench('3 3 3');
    for (const seq of [1, 1, 2, 3]) bench.wait(seq);
    advance(bench.replica, 2, bench.host);
    expect(bench.replies.map(([ticket]) => ticket)).to.deep.equal([1, 2, 3]);
  });

  it('forgets what was prepared, but not what was prepared on top of it', () => {
    const bench = new HistoryBench('3');
    const { replica } = bench;
    for (const seq of [2, 3]) replica.log.append(entry(seq, 3, 3, [put(K1, `${seq}`)]));
    replica.prepared.effectsAt(3).set(K1, put(K1, '3'));
    advance(replica, 2, bench.host);
    expect(replica.prepared.has(K1)).to.equal(true);
    advance(replica, 3, bench.host);
    expect(replica.prepared.has(K1)).to.equal(false);
  });

  it('runs a read that waited only now', () => {
    const bench = new HistoryBench('3');
    const read = (): Reply => 'ready'.length;
    bench.wait(1, { read, isLogged: false });
    advance(bench.replica, 1, bench.host);
    expect(bench.replies).to.deep.equal([[1, '5']]);
  });

  it('tells a write that it happened, whoever the authority is now; but nothing of state without authority (P4)', () => {
    const bench = new HistoryBench('3');
    bench.wait(1);
    bench.wait(1, { isLogged: false });
    bench.replica.authorityUntil = NEVER;
    bench.meet(progressOf(member('b'), bench.host.now));
    advance(bench.replica, 1, bench.host);
    expect(bench.replies, 'its leases may be renewed').to.deep.equal([[1, '1']]);
    bench.replica.fence = epoch(4);
    giveUpLate(bench.replica, bench.host);
    expect(bench.replies).to.deep.equal([
      [1, '1'],
      [2, 'TRYAGAIN'],
    ]);
  });
});

describe('cutting', () => {
  it('leaves a mark that outlives a restart', () => {
    const bench = new HistoryBench('1 2 2');
    cutAfter(bench.replica, 1, bench.host);
    expect(bench.end).to.equal('1.1');
    expect(bench.replica.durable).to.equal(1);
    expect(bench.logged).to.deep.equal(['cut 1.1']);
  });

  it('never touches history', () => {
    const bench = new HistoryBench('3 3 3', 2);
    expect(() => {
      cutAfter(bench.replica, 1, bench.host);
    }).to.throw(DivergedLog, 'cannot truncate the log after entry 1: it is committed up to 2');
    cutAfter(bench.replica, 2, bench.host);
    expect(bench.end).to.equal('3.2');
  });

  it('does nothing behind the end', () => {
    const bench = new HistoryBench('3');
    cutAfter(bench.replica, 1, bench.host);
    expect(bench.logged).to.deep.equal([]);
  });

  it('answers those who waited for what is gone: uncertain if it was logged', () => {
    const bench = new HistoryBench('3 3');
    bench.wait(1);
    bench.wait(2);
    bench.wait(2, { isLogged: false });
    cutAfter(bench.replica, 1, bench.host);
    expect(bench.replies).to.deep.equal([
      [2, 'UNCERTAIN'],
      [3, 'TRYAGAIN'],
    ]);
    expect(bench.replica.waiting.length).to.equal(1);
  });

  it('forgets what was prepared', () => {
    const bench = new HistoryBench('3 3');
    bench.replica.prepared.effectsAt(2).set(K1, put(K1, '2'));
    cutAfter(bench.replica, 1, bench.host);
    expect(bench.replica.prepared.isEmpty).to.equal(true);
  });
});

describe('merging', () => {
  it('passes over what is there and takes what follows', () => {
    const bench = new HistoryBench('2 2');
    expect(merge(bench.replica, entries('2 2 2'), bench.host)).to.equal(true);
    expect(bench.end).to.equal('2.3');
    expect(bench.logged).to.deep.equal(['2.3']);
  });

  it('cuts off what contradicts, once, before it takes the other', () => {
    const bench = new HistoryBench('1 2 2 2');
    expect(merge(bench.replica, [entry(2, 3, 1), entry(3, 3, 3)], bench.host)).to.equal(true);
    expect(bench.end).to.equal('3.3');
    expect(bench.logged).to.deep.equal(['cut 1.1', '3.2', '3.3']);
  });

  it('refuses a gap, and entries of another history', () => {
    const bench = new HistoryBench('2 2');
    expect(merge(bench.replica, [entry(4, 2, 2)], bench.host)).to.equal(false);
    expect(merge(bench.replica, [entry(3, 3, 1)], bench.host)).to.equal(false);
    expect(bench.end).to.equal('2.2');
  });

  it('refuses what contradicts what is only in the table', () => {
    const bench = new HistoryBench('2 2 2', 3);
    bench.replica.log.dropUpTo(2);
    expect(merge(bench.replica, [entry(2, 3, 2)], bench.host)).to.equal(false);
    expect(bench.end).to.equal('2.3');
  });

  it('never contradicts history', () => {
    const bench = new HistoryBench('2 2', 2);
    expect(() => merge(bench.replica, [entry(2, 3, 2)], bench.host)).to.throw(DivergedLog);
  });
});

describe('giving up', () => {
  it('ends a wait at its deadline: uncertain for what was logged, a definite no for what was not (W2)', () => {
    const bench = new HistoryBench('3');
    bench.meet(progressOf(member('b'), bench.host.now));
    bench.wait(1);
    bench.wait(1, { isLogged: false });
    bench.wait(1, { at: after(bench.host.now, 1_000) });
    bench.host.now = after(bench.host.now, bench.host.requestTimeoutMs - 1);
    giveUpLate(bench.replica, bench.host);
    expect(bench.replies).to.deep.equal([]);
    bench.host.now = after(bench.host.now, 1);
    giveUpLate(bench.replica, bench.host);
    expect(bench.replies).to.deep.equal([
      [1, 'UNCERTAIN'],
      [2, 'CLUSTERDOWN'],
    ]);
    expect(bench.replica.waiting.length).to.equal(1);
  });

  it('gives more time to members that are slow, and still promise to go on with it', () => {
    const bench = new HistoryBench('3');
    const copy = progressOf(member('b'), bench.host.now);
    bench.meet(copy);
    bench.wait(1);
    bench.host.now = after(bench.host.now, 4 * bench.host.requestTimeoutMs - 1);
    copy.confirmedAt = bench.host.now;
    giveUpLate(bench.replica, bench.host);
    expect(bench.replies).to.deep.equal([]);
    bench.host.now = after(bench.host.now, 1);
    giveUpLate(bench.replica, bench.host);
    expect(bench.replies).to.deep.equal([[1, 'UNCERTAIN']]);
  });

  const vain: readonly (readonly [
    cause: UncertainCause,
    change: (bench: HistoryBench, copy: Progress) => void,
  ])[] = [
    ['copy-silent', () => undefined],
    ['copy-slow', ({ host }, copy) => (copy.confirmedAt = host.now)],
    ['disk-slow', ({ replica }) => (replica.durable = 0)],
    ['changed-hands', ({ replica }) => Object.assign(replica.role, { phase: 'catching-up' })],
  ];
  for (const [cause, change] of vain) {
    it(`says what a write has waited for in vain: ${cause}`, () => {
      const bench = new HistoryBench('3');
      const copy = progressOf(member('b'), bench.host.now);
      bench.meet(copy);
      bench.wait(1);
      bench.host.now = after(bench.host.now, 4 * bench.host.requestTimeoutMs);
      change(bench, copy);
      giveUpLate(bench.replica, bench.host);
      expect(bench.host.out.replies.map(({ reply }) => reply)).to.deep.equal([uncertain(cause)]);
    });
  }

  it('keeps those in order who wait for what is left', () => {
    const bench = new HistoryBench('3 3 3');
    for (const seq of [1, 3, 2, 3]) bench.wait(seq);
    giveUpBeyond(bench.replica, 2, bench.host);
    expect([...bench.replica.waiting].map(({ ticket }) => ticket)).to.deep.equal([1, 3]);
  });
});
