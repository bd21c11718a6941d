/** The follower: it takes what the owner of its epoch sends, in order, and says "durable" not a moment early. */
import { expect } from 'chai';

import { epoch } from '../../../src/common/ids.ts';
import { stamp } from '../../../src/common/time.ts';
import type { CatchUpItem, PeerMessage } from '../../../src/slave/peers/messages.ts';
import type { Entry } from '../../../src/slave/log/entry.ts';
import { entries, entry, put } from '../../support/entries.ts';
import { configuration, K1, P, SlaveBench } from '../../support/fakes/slave-bench.ts';

/** A follower `b` of an owner `a` whose messages are written by hand. */
class Copy {
  readonly bench: SlaveBench;

  constructor(bench = new SlaveBench('b', { logKeepBytes: 1 << 20 }), number = 3) {
    this.bench = bench;
    bench.open('a');
    bench.register(configuration(number, 'ab'));
  }

  probe(sentAt = 1, number = 3): void {
    const item = { partition: P, configuration: configuration(number, 'ab'), stamp: stamp(0) };
    this.bench.from('a', { kind: 'probe', sentAt, items: [item] });
  }

  catchUp(found: readonly Entry[], more: Partial<CatchUpItem> = {}): void {
    const end = found.at(-1) ?? this.bench.replica.log.end;
    const round = this.bench.picture.rounds;
    const head = { partition: P, epoch: epoch(3), round, sentAt: this.bench.now };
    this.bench.from('a', {
      kind: 'catch-up',
      item: { ...head, entries: found, end: { epoch: end.epoch, seq: end.seq }, ...more },
    });
  }

  append(one: Entry, { committed = 0, number = 3, from = 'a' } = {}): void {
    const item = { partition: P, epoch: epoch(number), committed, entry: one };
    this.bench.from(from, { kind: 'append', sentAt: 50, items: [item] });
  }

  get acks(): readonly string[] {
    return this.bench
      .sentOf('ack')
      .flatMap(({ items }) => items.map(({ seq, isGap }) => (isGap ? `gap ${seq}` : `${seq}`)));
  }

  get end(): string {
    const { end } = this.bench.replica.log;
    return `${end.epoch}.${end.seq}`;
  }
}

/** One that was probed, and has caught up with these entries, durably. */
function caughtUp(found: readonly Entry[] = []): Copy {
  const copy = new Copy();
  copy.probe();
  copy.bench.persist();
  copy.catchUp(found);
  copy.bench.persist();
  copy.bench.sent = [];
  return copy;
}

describe('a follower that is probed', () => {
  it('tells where it stands when all that it has is durable', () => {
    const copy = caughtUp(entries('3 3'));
    copy.append(entry(3, 3, 3));
    copy.probe(2);
    expect(copy.bench.sentOf('position')).to.deep.equal([]);
    copy.bench.persist();
    const { echo, items } = copy.bench.lastSent('position');
    expect(echo).to.equal(2);
    expect(items[0]).to.deep.include({ epoch: 3, end: { epoch: 3, seq: 3 }, committed: 0 });
  });

  it('adopts the configuration that the probe tells, durably, before it answers', () => {
    const copy = caughtUp();
    copy.probe(2, 5);
    expect(copy.bench.replica.configuration.epoch).to.equal(5);
    expect(copy.bench.sentOf('position')).to.deep.equal([]);
    copy.bench.persist();
    expect(copy.bench.lastSent('position').items[0]?.epoch).to.equal(5);
    expect(copy.bench.restart().replica.configuration.epoch).to.equal(5);
  });

  it('refuses one older than its fence (N2)', () => {
    const copy = caughtUp();
    copy.bench.fence(6);
    copy.bench.persist();
    copy.probe(2, 5);
    copy.bench.persist();
    expect(copy.bench.replica.configuration.epoch).to.equal(3);
    expect(copy.bench.sentOf('position')).to.deep.equal([]);
  });

  it('refuses one from who is not its owner, or that names another store of its own (N3)', () => {
    const copy = caughtUp();
    copy.bench.open('c');
    const item = { partition: P, configuration: configuration(5, 'ab'), stamp: stamp(0) };
    copy.bench.from('c', { kind: 'probe', sentAt: 2, items: [item] });
    const strange = { epoch: epoch(5), members: configuration(5, 'ac').members, ownerNonce: 'a.1' };
    copy.bench.from('a', { kind: 'probe', sentAt: 2, items: [{ ...item, configuration: strange }] });
    expect(copy.bench.replica.configuration.epoch).to.equal(3);
  });

  it('takes no append until it is caught up again', () => {
    const copy = caughtUp();
    copy.probe(2);
    copy.append(entry(1, 3, 0));
    expect(copy.acks).to.deep.equal(['gap 0']);
    expect(copy.end).to.equal('0.0');
  });
});

describe('a follower that catches up', () => {
  it('takes what it lacks, loses what it has too much, and says so when that is durable (F6)', () => {
    const copy = caughtUp(entries('1 1 1'));
    copy.probe(2);
    copy.bench.persist();
    copy.catchUp([entry(2, 2, 1)]);
    expect(copy.end).to.equal('2.2');
    expect(copy.acks).to.deep.equal([]);
    copy.bench.persist();
    expect(copy.acks).to.deep.equal(['2']);
    expect(copy.bench.restart().replica.log.end).to.include({ epoch: 2, seq: 2 });
  });

  it('loses a tail that never became history, though nothing is sent in its stead', () => {
    const copy = caughtUp(entries('1 1 1'));
    copy.probe(2);
    copy.bench.persist();
    copy.catchUp([], { end: { epoch: epoch(1), seq: 1 } });
    copy.bench.persist();
    expect(copy.end).to.equal('1.1');
    expect(copy.acks).to.deep.equal(['1']);
    expect(copy.bench.restart().replica.log.end.seq).to.equal(1);
  });

  it('is caught up only with the last message of a catch-up that came in several', () => {
    const copy = caughtUp();
    copy.probe(2);
    copy.bench.persist();
    copy.catchUp(entries('3 3'), { end: undefined });
    expect(copy.bench.picture.isInSync).to.equal(false);
    copy.catchUp([entry(3, 3, 3)]);
    expect(copy.bench.picture.isInSync).to.equal(true);
    expect(copy.end).to.equal('3.3');
  });

  it('reports a gap while no catch-up answers its position, though nothing is written', () => {
    const copy = caughtUp(entries('3'));
    const waitMs = 4 * copy.bench.state.host.leaseMs;
    copy.probe(2);
    copy.bench.persist();
    copy.bench.wait(waitMs);
    copy.bench.tick();
    expect(copy.acks).to.deep.equal([]);
    copy.bench.wait(1);
    copy.bench.tick();
    expect(copy.acks).to.deep.equal(['gap 1']);
    copy.catchUp([]);
    copy.bench.persist();
    copy.bench.wait(waitMs + 1);
    copy.bench.tick();
    expect(copy.acks).to.deep.equal(['gap 1', '1']);
  });

  it('cuts nothing for a catch-up that comes twice', () => {
    const copy = caughtUp(entries('3'));
    copy.append(entry(2, 3, 3));
    copy.catchUp([], { end: { epoch: epoch(3), seq: 1 } });
    expect(copy.end).to.equal('3.2');
  });

  it('cuts nothing for an old catch-up that comes behind a probe that came twice', () => {
    const copy = caughtUp(entries('3'));
    const { rounds } = copy.bench.picture;
    copy.append(entry(2, 3, 3));
    copy.bench.persist();
    copy.probe();
    copy.bench.persist();
    copy.catchUp([], { round: rounds, end: { epoch: epoch(3), seq: 1 } });
    expect(copy.end).to.equal('3.2');
    expect(copy.bench.picture.isInSync).to.equal(false);
  });

  it('takes no catch-up under another epoch, from another slave, or that nobody asked for', () => {
    const copy = new Copy();
    copy.catchUp(entries('3'), { round: 0 });
    copy.probe();
    copy.bench.persist();
    copy.catchUp(entries('3'), { epoch: epoch(2) });
    expect(copy.bench.picture.isInSync).to.equal(false);
    expect(copy.end).to.equal('0.0');
  });

  it('takes no catch-up whose entries do not reach its log', () => {
    const copy = caughtUp(entries('3'));
    copy.probe(2);
    copy.bench.persist();
    copy.catchUp([entry(5, 3, 3)]);
    expect(copy.bench.picture.isInSync).to.equal(false);
    expect(copy.end).to.equal('3.1');
  });
});

describe('a follower that is sent a write', () => {
  it('acknowledges it when it is durable, and that is a promise too (P3)', () => {
    const copy = caughtUp();
    copy.bench.replica.given.clear();
    copy.append(entry(1, 3, 0));
    expect(copy.acks).to.deep.equal([]);
    copy.bench.persist();
    expect(copy.bench.lastSent('ack').items).to.deep.equal([
      { partition: P, epoch: 3, seq: 1, echo: 50, isGap: false },
    ]);
    expect([...copy.bench.replica.given.keys()]).to.deep.equal(['a']);
  });

  it('answers one that it has already as if it were new', () => {
    const copy = caughtUp();
    copy.append(entry(1, 3, 0));
    copy.bench.persist();
    copy.append(entry(1, 3, 0));
    copy.bench.persist();
    expect(copy.acks).to.deep.equal(['1', '1']);
    expect(copy.end).to.equal('3.1');
  });

  it('says that there is a gap, and what it durably has', () => {
    const copy = caughtUp(entries('3'));
    copy.append(entry(3, 3, 3));
    expect(copy.acks).to.deep.equal(['gap 1']);
  });

  it('takes none from who is not the owner, nor under another epoch', () => {
    const copy = caughtUp();
    copy.bench.open('c');
    copy.append(entry(1, 3, 0), { from: 'c' });
    copy.append(entry(1, 2, 0), { number: 2 });
    copy.append(entry(1, 4, 0), { number: 4 });
    expect(copy.end).to.equal('0.0');
  });

  it('takes none once it is fenced, and does not acknowledge what becomes durable behind the fence', () => {
    const copy = caughtUp();
    copy.append(entry(1, 3, 0));
    copy.bench.fence(6);
    copy.append(entry(2, 3, 3));
    copy.bench.persist();
    expect(copy.acks).to.deep.equal([]);
    expect(copy.bench.toldOf('fenced')[0]?.answers[0]?.end).to.deep.equal({ epoch: 3, seq: 1 });
  });

  it('applies only what the owner calls history, and only what is durable here', () => {
    const copy = caughtUp();
    copy.append(entry(1, 3, 0, [put(K1, 'x')]), { committed: 1 });
    expect(copy.bench.replica.committed).to.equal(0);
    copy.bench.persist();
    expect(copy.bench.replica.committed).to.equal(1);
    expect(copy.bench.replica.table.applied.seq).to.equal(1);
  });

  it('applies what was committed before its own disk had it, without being told again', () => {
    const copy = caughtUp();
    copy.append(entry(1, 3, 0, [put(K1, 'x')]));
    copy.bench.from('a', { kind: 'commit', items: [{ partition: P, epoch: epoch(3), committed: 1 }] });
    expect(copy.bench.replica.table.applied.seq).to.equal(0);
    copy.bench.persist();
    expect(copy.bench.replica.table.applied.seq).to.equal(1);
  });

  it('does not believe a commit of another epoch, or beyond its own disk', () => {
    const copy = caughtUp(entries('3'));
    const commit = (number: number, committed: number): PeerMessage => ({
      kind: 'commit',
      items: [{ partition: P, epoch: epoch(number), committed }],
    });
    copy.bench.from('a', commit(2, 1));
    expect(copy.bench.replica.committed).to.equal(0);
    copy.append(entry(2, 3, 3));
    copy.bench.from('a', commit(3, 2));
    expect(copy.bench.replica.committed).to.equal(1);
  });
});

describe('a follower that is asked for its log', () => {
  const fetch = (copy: Copy, after: number, number = 3): void => {
    copy.bench.from('a', { kind: 'fetch', partition: P, epoch: epoch(number), after });
  };

  it('gives what lies behind a place', () => {
    const copy = caughtUp(entries('3 3 3'));
    fetch(copy, 1);
    const { item } = copy.bench.lastSent('fetched');
    expect(item.entries.map(({ seq }) => seq)).to.deep.equal([2, 3]);
    expect(item.isTooOld).to.equal(false);
  });

  it('gives what it has if it does not reach back so far', () => {
    const copy = caughtUp(entries('3 3 3'));
    copy.bench.replica.log.dropUpTo(2);
    fetch(copy, 1);
    expect(copy.bench.lastSent('fetched').item.entries.map(({ seq }) => seq)).to.deep.equal([3]);
  });

  it('gives nothing to who is not its owner, or under another epoch', () => {
    const copy = caughtUp(entries('3'));
    fetch(copy, 0, 2);
    copy.bench.fence(6);
    fetch(copy, 0);
    expect(copy.bench.sentOf('fetched')).to.deep.equal([]);
  });
});
