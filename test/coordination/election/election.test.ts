/**
 * A server that looks for its metadata log, and changes its voters, while others are slow, gone, or not what they say.
 */
import { expect } from 'chai';

import { storeId, type StoreId } from '../../../src/common/ids.ts';
import { type MetadataLogPart, Voter, type Question } from '../../../src/common/metadata-log/voter.ts';
import { decodeVoterReply, encodeVoterMessage } from '../../../src/common/metadata-log/voter-codec.ts';
import { BEGINNING } from '../../../src/common/metadata-log/votes.ts';
import { createMemoryStore } from '../../../src/storage/memory/memory-store.ts';
import { instant } from '../../../src/common/time.ts';
import { Leadership } from '../../../src/coordination/election/leadership.ts';
import { Election, type Source } from '../../../src/coordination/election/election.ts';
import { ALONE } from '../../../src/coordination/election/server-position.ts';

const store = (name: string): StoreId => storeId(Buffer.from(name).toString('hex').padStart(32, '0'));
const put = (key: string, value: string) =>
  ({ kind: 'put', key: Buffer.from(key), value: Buffer.from(value) }) as const;

/** Change 5 of term 1, whole, kept by these. */
const snapshotOf = (names: string, term = 1): MetadataLogPart => ({
  kind: 'metadata',
  term,
  leader: 'O',
  after: BEGINNING,
  at: { term: 1, number: 5 },
  isWhole: true,
  lists: [[...names].map(store)],
  changes: [put('m', names)],
});

const candidate = (name: string, more = {}) => ({
  voter: store(name),
  machine: name,
  zone: undefined,
  isServer: false,
  isLeaving: false,
  ...more,
});

/** A server P, and voters that answer one turn later. */
class Bench {
  now = instant(0);
  readonly sources: Source[] = [];
  readonly disks = new Map<string, ReturnType<typeof createMemoryStore>>();
  readonly own: Voter;
  readonly election: Election;
  net: (() => void)[] = [];

  constructor(part?: MetadataLogPart) {
    this.own = this.voter('P', part);
    this.election = new Election(this.own, 'P.1', {
      leads: (source) => {
        this.sources.push(source);
        this.election.commit([], () => undefined);
      },
      deposed: () => undefined,
    });
  }

  voter(name: string, part?: MetadataLogPart): Voter {
    const disk = createMemoryStore();
    this.disks.set(name, disk);
    const voter = new Voter(store(name), disk);
    if (part !== undefined) voter.hear(part, () => undefined);
    this.flush(name);
    return voter;
  }

  open(voter: Voter, hears: (question: Question) => boolean = () => true): void {
    this.election.opened(voter.store, voter.mark, (question) =>
      this.net.push(() => {
        if (!hears(question)) return;
        voter.hear(question, (reply) =>
          this.net.push(() => this.election.answered(voter.store, reply, this.now)),
        );
      }),
    );
  }

  flush(names: string): void {
    for (const name of names) {
      const disk = this.disks.get(name);
      while (disk !== undefined && disk.pending > 0) disk.completeNext();
    }
  }

  /** All that is on its way arrives, and these disks are fast. */
  arrive(names: string): void {
    for (let turn = 0; turn < 20; turn += 1) {
      this.flush(names);
      for (const happen of this.net.splice(0)) happen();
    }
  }
}

describe('a server that looks for its metadata log', () => {
  it('stays the leader of a forced quorum when a voter returns that has seen many elections', () => {
    const bench = new Bench(snapshotOf('Pab'));
    bench.election.rescue(bench.now);
    bench.arrive('P');
    bench.open(bench.voter('a', { ...snapshotOf('Pab', 5_000), at: { term: 5_000, number: 9 } }));
    bench.election.commit([put('m', 'new')], () => undefined);
    bench.arrive('Pa');
    expect([bench.election.isLeading, bench.election.term > 5_000]).to.deep.equal([true, true]);
  });

  it('counts what a voter has, although its reply was lost with the link', () => {
    const bench = new Bench(snapshotOf('Pab'));
    const a = bench.voter('a', snapshotOf('Pab'));
    bench.election.opened(a.store, a.mark, (question) =>
      a.hear(question, (reply) => {
        if (reply.kind !== 'kept') bench.net.push(() => bench.election.answered(a.store, reply, bench.now));
      }),
    );
    bench.election.tick(bench.now);
    bench.arrive('Pa');
    let isDone = false;
    bench.election.commit([put('m', 'new')], () => (isDone = true));
    bench.arrive('Pa');
    expect([bench.sources, isDone]).to.deep.equal([['own'], false]);
    bench.election.closed(a.store);
    bench.open(a);
    expect(isDone).to.equal(true);
  });

  it('knows that others had it, also if its disk was slow to take it', () => {
    const bench = new Bench();
    for (const name of 'ab') bench.open(bench.voter(name, snapshotOf('Oab')));
    bench.election.tick(instant(0));
    bench.flush('P');
    bench.arrive('ab');
    // The metadata log has come, and our disk is busy with it until we try again.
    expect(bench.disks.get('P')?.pending).to.equal(1);
    bench.election.tick(instant(2_000));
    bench.arrive('Pab');
    expect(bench.sources).to.deep.equal(['others']);
  });

  it('counts a voter whose slave has lost its data, but not its copy of the metadata log', () => {
    const disk = createMemoryStore();
    const own = new Voter(store('P'), disk);
    own.hear(snapshotOf('Pab'), () => undefined);
    const asked: string[] = [];
    const leadership = new Leadership({
      own,
      clusterId: 'ours',
      leader: 'P.1',
      votersMax: 5,
      startedAt: instant(0),
      serverPosition: () => ALONE,
      chance: 0,
      isWanted: () => false,
      ask: (_link, { kind }) => asked.push(kind),
      callbacks: {
        leads: () => undefined,
        deposed: () => undefined,
        hears: () => undefined,
      },
    });
    const { term, at, lists } = snapshotOf('Pab');
    const voter = { store: store('a'), proof: '', mark: { term, at, lists, isWhole: true } };
    const registration = { slave: 'a', store: store('new'), clusterId: undefined, voter };
    leadership.tick(instant(0));
    leadership.onRegistration(1, { registration: registration as never, machine: '' }, instant(0));
    while (disk.pending > 0) disk.completeNext();
    expect(asked).to.deep.equal(['support']);
  });

  it('does not give it to somebody who only has the name of a slave', () => {
    const disk = createMemoryStore();
    const own = new Voter(store('P'), disk);
    own.hear(snapshotOf('P'), () => undefined);
    const asked: string[] = [];
    const leadership: Leadership = new Leadership({
      own,
      clusterId: 'ours',
      leader: 'P.1',
      votersMax: 5,
      startedAt: instant(0),
      serverPosition: () => ALONE,
      chance: 0,
      isWanted: () => false,
      ask: (_link, { kind }) => asked.push(kind),
      callbacks: {
        leads: () => leadership.commit([], () => undefined),
        deposed: () => undefined,
        hears: () => undefined,
      },
    });
    const slaves = new Map([['a', { id: 'a', store: store('a'), stage: 'alive' }]]);
    leadership.follow({ clusterId: 'ours', slaves, settings: { failureTimeoutMs: 500 } } as never);
    const mark = { term: 0, at: BEGINNING, lists: [], isWhole: false };
    const voter = { store: store('y'), proof: '', mark };
    const registration = { slave: 'a', store: store('x'), clusterId: 'ours', voter };
    leadership.onRegistration(1, { registration: registration as never, machine: '' }, instant(0));
    for (let now = 0; now < 2_000; now += 200) {
      leadership.tick(instant(now));
      while (disk.pending > 0) disk.completeNext();
    }
    expect(asked).to.deep.equal([]);
  });

  it('takes it only from the voter that it has asked', () => {
    const bench = new Bench();
    for (const name of 'ab') bench.open(bench.voter(name, snapshotOf('Oab')), ({ kind }) => kind !== 'fetch');
    bench.election.tick(instant(0));
    bench.arrive('Pab');
    bench.election.answered(store('x'), snapshotOf('x', 2), instant(0));
    bench.arrive('Pab');
    expect(bench.disks.get('P')?.get(Buffer.from('m'))?.toString()).to.equal(undefined);
  });

  it('replaces a dead voter before one that is leaving', () => {
    const bench = new Bench(snapshotOf('Pab'));
    bench.open(bench.voter('a', snapshotOf('Pab')));
    bench.open(bench.voter('c'));
    const candidates = [candidate('P'), candidate('a', { isLeaving: true }), candidate('c')];
    for (let ms = 0; ms < 10_000; ms += 100) {
      bench.now = instant(ms);
      bench.election.nominate({ candidates, votersMax: 3, failureTimeoutMs: 500 });
      bench.election.tick(bench.now);
      bench.arrive('Pac');
    }
    expect(bench.election.lists).to.deep.equal([[...'PPc'].map(store)]);
  });

  for (const key of ['', 'x'.repeat(10_000), 'd', 'k'])
    it(`takes no part of the metadata log with a key that is none of its own: '${key.slice(0, 3)}'`, () => {
      const frame = Buffer.concat(encodeVoterMessage({ ...snapshotOf('Pab'), changes: [put(key, '')] }));
      expect(decodeVoterReply(frame)).to.equal(undefined);
    });
});
