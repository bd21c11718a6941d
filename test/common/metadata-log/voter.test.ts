import { expect } from 'chai';

import { storeId } from '../../../src/common/ids.ts';
import { type VoterReply, type MetadataLogPart, Voter } from '../../../src/common/metadata-log/voter.ts';
import { BEGINNING, type Position } from '../../../src/common/metadata-log/votes.ts';
import { createMemoryStore, type MemoryStore } from '../../../src/storage/memory/memory-store.ts';
import type { Change } from '../../../src/common/store/ordered-store.ts';

const STORE = storeId('a'.repeat(32));
const LISTS = [[STORE]];

const at = (term: number, number: number): Position => ({ term, number });

const put = (key: string, value: string): Change => ({
  kind: 'put',
  key: Buffer.from(key),
  value: Buffer.from(value),
});

/** A change of leader P, which is under this term. */
const change = (after: Position, next: Position, ...changes: readonly Change[]): MetadataLogPart => ({
  kind: 'metadata',
  term: next.term,
  leader: 'P',
  after,
  at: next,
  lists: LISTS,
  isWhole: false,
  changes,
});

const whole = (next: Position, ...changes: readonly Change[]): MetadataLogPart => ({
  ...change(BEGINNING, next, ...changes),
  isWhole: true,
});

class Bench {
  disk: MemoryStore;
  voter: Voter;

  constructor(disk = createMemoryStore()) {
    this.disk = disk;
    this.voter = new Voter(STORE, disk);
  }

  /** What has been answered so far. */
  ask(question: Parameters<Voter['hear']>[0]): readonly VoterReply[] {
    const replies: VoterReply[] = [];
    this.voter.hear(question, (reply) => replies.push(reply));
    return replies;
  }

  flush(): void {
    while (this.disk.pending > 0) this.disk.completeNext();
  }

  /** The reply when its disk is done. */
  hear(question: Parameters<Voter['hear']>[0]): VoterReply | undefined {
    const replies = this.ask(question);
    this.flush();
    expect(replies.length).to.be.at.most(1);
    return replies[0];
  }

  supports(term: number, leader: string): boolean {
    const reply = this.hear({ kind: 'support', term, leader });
    return reply?.kind === 'supported' && reply.isGiven;
  }

  /** Where it stands after this change. */
  take(part: MetadataLogPart): Position | undefined {
    const reply = this.hear(part);
    return reply?.kind === 'kept' ? reply.mark.at : undefined;
  }

  read(key: string): string | undefined {
    return this.disk.get(Buffer.from(key))?.toString();
  }

  restart(): Bench {
    return new Bench(this.disk.crash());
  }
}

describe('a voter of the metadata log', () => {
  it('supports one leader for each term, also after a restart', () => {
    const bench = new Bench();
    expect(bench.supports(2, 'P')).to.equal(true);
    expect(bench.supports(2, 'Q')).to.equal(false);
    expect(bench.supports(1, 'Q')).to.equal(false);
    const restarted = bench.restart();
    expect(restarted.supports(2, 'Q')).to.equal(false);
    expect(restarted.supports(2, 'P')).to.equal(true);
    expect(restarted.supports(3, 'Q')).to.equal(true);
  });

  it('takes a change only on top of the one that it has', () => {
    const bench = new Bench();
    expect(bench.take(change(BEGINNING, at(1, 1), put('m', 'lost')))).to.deep.equal(BEGINNING);
    expect(bench.take(whole(at(1, 1), put('m', 'one')))).to.deep.equal(at(1, 1));
    expect(bench.take(change(at(1, 2), at(1, 3), put('m', 'three')))).to.deep.equal(at(1, 1));
    expect(bench.read('m')).to.equal('one');
    expect(bench.take(change(at(1, 1), at(1, 2), put('m', 'two')))).to.deep.equal(at(1, 2));
    expect(bench.read('m')).to.equal('two');
  });

  it('takes a change that comes twice only once', () => {
    const bench = new Bench();
    bench.take(whole(at(1, 1)));
    const second = change(at(1, 1), at(1, 2), put('m', 'two'));
    bench.take(second);
    bench.take(change(at(1, 2), at(1, 3), put('m', 'three')));
    expect(bench.take(second)).to.deep.equal(at(1, 3));
    expect(bench.read('m')).to.equal('three');
  });

  it('takes nothing of an older term than the one that it supports', () => {
    const bench = new Bench();
    bench.take(whole(at(1, 1), put('m', 'one')));
    bench.supports(2, 'Q');
    expect(bench.take(change(at(1, 1), at(1, 2), put('m', 'two')))).to.deep.equal(at(1, 1));
    expect(bench.take(whole(at(1, 5), put('m', 'five')))).to.deep.equal(at(1, 1));
    expect(bench.read('m')).to.equal('one');
  });

  it('answers only what its disk has', () => {
    const bench = new Bench();
    const replies = [
      bench.ask({ kind: 'support', term: 1, leader: 'P' }),
      bench.ask(whole(at(1, 1))),
      bench.ask(change(at(1, 1), at(1, 2))),
      // It has nothing to write for this one, but refuses it because of what is not durable yet.
      bench.ask({ kind: 'support', term: 1, leader: 'Q' }),
    ];
    const counts = [replies.map(({ length }) => length)];
    while (bench.disk.pending > 0) {
      bench.disk.completeNext();
      counts.push(replies.map(({ length }) => length));
    }
    expect(counts).to.deep.equal([
      [0, 0, 0, 0],
      [1, 0, 0, 0],
      [1, 1, 0, 0],
      [1, 1, 1, 1],
    ]);
  });

  it('has forgotten after a power failure what it has not answered', () => {
    const bench = new Bench();
    bench.take(whole(at(1, 1), put('m', 'one')));
    bench.ask(change(at(1, 1), at(1, 2), put('m', 'two')));
    const { voter, disk } = bench.restart();
    expect([voter.mark.at, disk.get(Buffer.from('m'))?.toString()]).to.deep.equal([at(1, 1), 'one']);
  });

  it('is sent the whole metadata log, which replaces whatever it had', () => {
    const bench = new Bench();
    bench.take(whole(at(1, 1), put('m', 'one'), put('sa', 'a slave')));
    expect(bench.take(whole(at(2, 7), put('m', 'two'), put('p0', 'a partition')))).to.deep.equal(at(2, 7));
    expect(['m', 'p0', 'sa'].map((key) => bench.read(key))).to.deep.equal(['two', 'a partition', undefined]);
  });

  it('hands out its metadata log to the server that it supports', () => {
    const [from, to] = [new Bench(), new Bench()];
    from.take(whole(at(1, 3), put('m', 'one'), put('zz', 'the last')));
    from.supports(2, 'Q');
    expect(from.hear({ kind: 'fetch', term: 1 })).to.equal(undefined);
    const part = from.hear({ kind: 'fetch', term: 2 });
    expect(part).to.deep.include({ kind: 'metadata', term: 2, at: at(1, 3), lists: LISTS, isWhole: true });
    if (part?.kind !== 'metadata') return;
    expect(to.take(part)).to.deep.equal(at(1, 3));
    expect([to.read('m'), to.read('zz')]).to.deep.equal(['one', 'the last']);
  });

  it('is sure of a leader until it supports a later one', () => {
    const bench = new Bench();
    bench.supports(2, 'P');
    const sure = { kind: 'is-sure', term: 2, number: 7 };
    expect(bench.hear({ kind: 'sure', term: 2, number: 7 })).to.deep.equal(sure);
    bench.supports(3, 'Q');
    const reply = bench.hear({ kind: 'sure', term: 2, number: 8 });
    expect(reply?.kind === 'kept' && reply.mark.term).to.equal(3);
  });
});

describe('a voter that was released', () => {
  const others = [[storeId('b'.repeat(32))]];

  function released(): Bench {
    const bench = new Bench();
    bench.take(whole(at(2, 1), put('m', 'one'), put('sa', 'a slave')));
    bench.hear({ kind: 'released', term: 2, at: at(2, 3), lists: others });
    return bench;
  }

  it('deletes the metadata log, and remembers who has replaced it', () => {
    const { disk, voter } = released().restart();
    expect(voter.mark).to.deep.include({ term: 2, at: at(2, 3), lists: others, isWhole: false });
    expect([disk.get(Buffer.from('m')), disk.get(Buffer.from('sa'))]).to.deep.equal([undefined, undefined]);
  });

  it('may be named again, and is then sent the whole metadata log', () => {
    const bench = released();
    expect(bench.take(change(at(2, 3), at(2, 4), put('m', 'four')))).to.deep.equal(at(2, 3));
    expect(bench.voter.mark.isWhole).to.equal(false);
    // Nothing may have changed since it was released.
    expect(bench.take(whole(at(2, 3), put('m', 'three')))).to.deep.equal(at(2, 3));
    expect([bench.voter.mark.isWhole, bench.read('m')]).to.deep.equal([true, 'three']);
  });

  it('is not released by what is said late', () => {
    const bench = new Bench();
    bench.take(whole(at(2, 5), put('m', 'five')));
    bench.hear({ kind: 'released', term: 2, at: at(2, 3), lists: others });
    bench.hear({ kind: 'released', term: 1, at: at(2, 9), lists: others });
    expect([bench.voter.mark.isWhole, bench.read('m')]).to.deep.equal([true, 'five']);
  });
});

describe('the records of a voter', () => {
  it('stay its own: whose directory it is, and what it has promised', () => {
    const [from, to] = [new Bench(), new Bench()];
    from.disk.commit([put('d', 'from')], () => undefined);
    to.disk.commit([put('d', 'to')], () => undefined);
    from.take(whole(at(1, 1), put('c', 'before d'), put('j', 'between'), put('l', 'behind k')));
    const part = from.voter.whole(from.voter.mark.term, 'P');
    expect(part.changes.map((one) => 'key' in one && one.key.toString())).to.deep.equal(['c', 'j', 'l']);
    to.supports(1, 'P');
    to.take(part);
    expect(to.read('d')).to.equal('to');
    to.hear({ kind: 'released', term: 1, at: at(1, 2), lists: LISTS });
    expect(['d', 'c', 'j', 'l'].map((key) => to.read(key))).to.deep.equal([
      'to',
      undefined,
      undefined,
      undefined,
    ]);
    expect(to.restart().supports(1, 'Q')).to.equal(false);
  });
});
