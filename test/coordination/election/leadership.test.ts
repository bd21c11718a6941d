import { expect } from 'chai';

import { slaveId, storeId, type StoreId } from '../../../src/common/ids.ts';
import { type VoterReply, Voter, type Question } from '../../../src/common/metadata-log/voter.ts';
import { BEGINNING, type VoterState } from '../../../src/common/metadata-log/votes.ts';
import type { Registration } from '../../../src/common/message/control.ts';
import { createMemoryStore, type MemoryStore } from '../../../src/storage/memory/memory-store.ts';
import { instant } from '../../../src/common/time.ts';
import type { SlaveRecord, View } from '../../../src/common/view.ts';
import { OtherServers } from '../../../src/coordination/io/other-servers.ts';
import type { LeadershipOptions } from '../../../src/coordination/election/election-context.ts';
import { Leadership } from '../../../src/coordination/election/leadership.ts';
import type { Source } from '../../../src/coordination/election/election.ts';
import { ALONE } from '../../../src/coordination/election/server-position.ts';

const OURS = 'our cluster';

const store = (name: string): StoreId => storeId(Buffer.from(name).toString('hex').padStart(32, '0'));
const nameOf = (voter: StoreId): string => Buffer.from(voter, 'hex').toString().replaceAll('\0', '');

/** Of a directory that keeps the metadata log for these, each with a vote. */
const markOf = (term: number, names: string): VoterState => ({
  term,
  at: { term, number: 1 },
  lists: [[...names].map(store)],
  isWhole: true,
});

const NEVER_KEPT: VoterState = { term: 0, at: BEGINNING, lists: [], isWhole: false };

interface Slave {
  readonly clusterId?: string;
  readonly mark?: VoterState;
}

/** A server whose disks are fast, and the voters of its slaves. */
class Bench {
  readonly leadership: Leadership;
  readonly sources: Source[] = [];
  /** Who was asked what. */
  readonly asked: string[] = [];
  readonly #disks: MemoryStore[] = [];
  readonly #voters: (Voter | undefined)[] = [];
  readonly #slaves = new Map<string, SlaveRecord>();
  /** Questions on their way. */
  readonly #net: (() => void)[] = [];
  #now = instant(0);

  constructor(mark?: VoterState, more: Partial<LeadershipOptions> = {}) {
    this.leadership = new Leadership({
      own: this.#voter('P', mark),
      clusterId: mark && OURS,
      leader: 'P.1',
      votersMax: 5,
      startedAt: instant(0),
      serverPosition: () => ALONE,
      chance: 0,
      obstacle: () => this.obstacle,
      isWanted: () => false,
      ask: (link, question) => this.#ask(link, question),
      callbacks: {
        leads: (source) => {
          this.sources.push(source);
          this.leadership.commit([], () => undefined);
        },
        deposed: () => this.asked.push('deposed'),
        hears: () => undefined,
      },
      ...more,
    });
  }

  #voter(name: string, mark?: VoterState): Voter {
    const disk = createMemoryStore();
    this.#disks.push(disk);
    return new Voter(store(name), disk, mark);
  }

  #ask(link: number, question: Question): void {
    const voter = this.#voters[link];
    if (voter === undefined) return;
    this.asked.push(`${nameOf(voter.store)}: ${question.kind}`);
    this.#net.push(() =>
      voter.hear(question, (reply) => this.leadership.onVoterReply(link, reply, this.#now)),
    );
  }

  /** A slave registers; its voter has its name. */
  register(name: string, { clusterId, mark = NEVER_KEPT }: Slave, now = 0): number {
    const link = this.#voters.push(this.#voter(name, mark)) - 1;
    const slave = slaveId(name);
    const voter = { store: store(name), mark, proof: '' };
    // The rest of a registration is for others.
    const registration = {
      kind: 'register',
      slave,
      store: store(name),
      clusterId,
      voter,
    } as Registration;
    this.#now = instant(now);
    this.leadership.onRegistration(link, { registration, machine: '' }, this.#now);
    this.flush();
    return link;
  }

  /** A server connects that is only a gateway. */
  connectGateway(name: string, mark = NEVER_KEPT): void {
    const link = this.#voters.push(this.#voter(name, mark)) - 1;
    const voter = { store: store(name), mark, proof: '' };
    const serverHello = { voter, isLed: false, isGatewayOnly: true };
    this.leadership.onServer(link, { serverHello, machine: name, name }, this.#now);
    this.flush();
  }

  /** The link has ended: whatever is asked over it is lost. */
  hangUp(link: number, now = 0): void {
    this.#voters[link] = undefined;
    this.leadership.onLinkClosed(link, instant(now));
  }

  obstacle: string | undefined;

  /** What the coordinator says of its slaves. */
  follow(...names: readonly string[]): void {
    const record = { stage: 'alive' } as SlaveRecord;
    for (const name of names) this.#slaves.set(name, { ...record, id: slaveId(name), store: store(name) });
    const [clusterId, slaves] = [OURS, this.#slaves];
    this.leadership.follow({ clusterId, slaves, settings: { failureTimeoutMs: 500 } } as unknown as View);
  }

  /** Looks every 200 ms until then. */
  look(from: number, until: number): void {
    for (let now = from; now <= until; now += 200) {
      this.#now = instant(now);
      this.leadership.tick(this.#now);
      this.flush();
    }
  }

  flush(): void {
    for (;;) {
      const arrived = this.#net.splice(0);
      const busy = this.#disks.filter(({ pending }) => pending > 0);
      if (arrived.length + busy.length === 0) return;
      for (const happen of arrived) happen();
      for (const disk of busy) disk.completeNext();
    }
  }

  get voters(): string {
    return this.leadership.election.lists.map((list) => list.map(nameOf).join('')).join(' ');
  }
}

describe('a coordination server without a metadata log', () => {
  it('founds a new cluster after a second', () => {
    const bench = new Bench();
    bench.register('a', {});
    bench.look(0, 999);
    expect(bench.sources).to.deep.equal([]);
    bench.look(1_000, 1_000);
    expect(bench.sources).to.deep.equal(['nobody']);
  });

  it('founds none if a damaged metadata log was set aside in its directory', () => {
    const bench = new Bench(undefined, { hasLostMetadataLog: true });
    bench.register('a', {});
    bench.look(0, 120_000);
    expect(bench.sources).to.deep.equal([]);
  });

  it('founds none while a slave is here that belongs to a cluster', () => {
    const bench = new Bench();
    const link = bench.register('a', { clusterId: OURS });
    bench.look(0, 60_000);
    expect(bench.sources).to.deep.equal([]);
    expect(bench.leadership.quorumStatus.trouble).to.include(
      'our directory has no metadata log, and none of a has a replica of it',
    );
    // It hangs up now and then, and comes back.
    bench.leadership.onLinkClosed(link, instant(60_000));
    bench.look(60_200, 60_800);
    expect(bench.sources).to.deep.equal([]);
    bench.register('x', {}, 61_000);
    bench.look(61_000, 120_800);
    expect(bench.sources).to.deep.equal(['nobody']);
  });

  it('founds none while it hears a leader that has not connected to it yet', () => {
    const bench = new Bench(undefined, { isWanted: () => true });
    for (let now = 0; now < 5_000; now += 400) {
      bench.leadership.onVoterRequest(
        'R',
        { kind: 'sure', term: 1, number: 0 },
        () => undefined,
        instant(now),
      );
      bench.look(now, now);
    }
    expect(bench.sources).to.deep.equal([]);
  });

  it('counts only the servers in the list while it has not found itself there', () => {
    const servers = ['p', 'q', 'r'].map((host) => ({ host, port: 17_000 }));
    // The rest of the options is for dialling.
    const others = new OtherServers({ servers, place: -1 } as unknown as ConstructorParameters<
      typeof OtherServers
    >[0]);
    const bench = new Bench(undefined, { serverPosition: () => others.serverPosition });
    expect(bench.leadership.trouble).to.include('a majority of the 3 is up');
  });

  it('goes on with the metadata log of its slaves when a majority of the voters is here', () => {
    const bench = new Bench();
    const slave = { clusterId: OURS, mark: markOf(3, 'Oab') };
    bench.register('a', slave);
    bench.look(0, 60_000);
    expect(bench.sources).to.deep.equal([]);
    bench.register('b', slave, 60_100);
    expect(bench.sources).to.deep.equal(['others']);
  });
});

describe('a coordination server with a metadata log', () => {
  it('leads at once when it has a majority of the votes', () => {
    const bench = new Bench(markOf(3, 'P'));
    bench.look(0, 0);
    expect(bench.sources).to.deep.equal(['own']);
  });

  it('asks a voter that has called twice over the link that is left', () => {
    const bench = new Bench(markOf(3, 'Pab'));
    const slave = { clusterId: OURS, mark: markOf(3, 'Pab') };
    bench.register('a', slave);
    bench.hangUp(bench.register('a', slave));
    bench.look(0, 200);
    expect(bench.sources).to.deep.equal(['own']);
  });

  it('says how many votes are missing, also while its voters change', () => {
    const lists = [[...'PPabc'].map(store), [...'Pab'].map(store)];
    const mark = { ...markOf(3, 'P'), lists };
    const bench = new Bench(mark);
    bench.look(0, 0);
    expect(bench.leadership.quorumStatus.trouble).to.include('2 of 5 votes');
    bench.register('c', { clusterId: OURS, mark });
    expect(bench.leadership.quorumStatus.trouble).to.include('1 of 3 votes');
  });

  it('never asks voters of another cluster anything', () => {
    const bench = new Bench(markOf(3, 'Pab'));
    bench.register('a', { clusterId: 'another', mark: markOf(3, 'Pab') });
    bench.register('x', { clusterId: 'another', mark: markOf(9, 'x') });
    bench.look(0, 10_000);
    expect([bench.sources, bench.asked]).to.deep.equal([[], []]);
    bench.register('b', { clusterId: OURS, mark: markOf(3, 'Pab') }, 10_000);
    bench.follow('a', 'b', 'x');
    bench.look(10_200, 20_000);
    expect(bench.sources).to.deep.equal(['own']);
    expect(new Set(bench.asked.map(([voter]) => voter))).to.deep.equal(new Set('b'));
  });

  it('does not believe a stranger that claims to have a newer one', () => {
    const bench = new Bench(markOf(3, 'P'));
    bench.register('x', { clusterId: OURS, mark: markOf(99, 'x') });
    bench.look(0, 200);
    expect(bench.sources).to.deep.equal(['own']);
    // Not even if the cluster takes it for one of its slaves.
    bench.follow('x');
    bench.look(400, 5_000);
    expect([bench.voters, bench.asked.includes('deposed')]).to.deep.equal(['P', false]);
  });
});

it('supports no other server while it hears a leader (J9)', () => {
  const bench = new Bench(markOf(1, 'PQR'));
  const replies: VoterReply[] = [];
  const ask = (server: string, question: Question, now: number): void => {
    bench.leadership.onVoterRequest(server, question, (reply) => replies.push(reply), instant(now));
    bench.flush();
  };
  ask('Q', { kind: 'support', term: 2, leader: 'Q.1' }, 0);
  ask('Q', { kind: 'sure', term: 2, number: 1 }, 100);
  ask('R', { kind: 'support', term: 3, leader: 'R.1' }, 200);
  expect(replies.at(-1)).to.include({ kind: 'supported', isGiven: false });
  ask('R', { kind: 'support', term: 3, leader: 'R.1' }, 60_000);
  expect(replies.at(-1)).to.include({ kind: 'supported', isGiven: true });
});

it('gives its metadata log more voters', () => {
  const bench = new Bench(markOf(0, 'P'));
  bench.register('a', { clusterId: OURS });
  bench.look(0, 0);
  bench.follow('a');
  bench.look(200, 1_000);
  expect(bench.voters).to.equal('PPa');
});

it('does not campaign while there is an obstacle, and names it as its trouble', () => {
  const bench = new Bench(markOf(0, 'P'));
  bench.obstacle = 'servers of another protocol are running';
  bench.look(0, 2_000);
  expect(bench.leadership.election.isLeading).to.equal(false);
  expect([bench.leadership.trouble, bench.leadership.rescue(instant(2_000))]).to.deep.equal([
    bench.obstacle,
    bench.obstacle,
  ]);
  bench.obstacle = undefined;
  bench.look(2_200, 3_000);
  expect(bench.leadership.election.isLeading).to.equal(true);
});

describe('a server that is only a gateway', () => {
  function leadingAlone(): Bench {
    const bench = new Bench();
    for (const name of 'abc') bench.register(name, {});
    bench.follow(...'abc');
    bench.look(0, 5_000);
    return bench;
  }

  it('gets no vote, leaves a single server its extra votes, and hears who leads', () => {
    const bench = leadingAlone();
    expect(bench.voters).to.equal('PPabc');
    bench.connectGateway('G');
    bench.look(5_200, 10_000);
    expect(bench.voters).to.equal('PPabc');
    expect(bench.asked).to.include('G: sure');
  });

  it('makes no majority with which the first of three servers could found a cluster', () => {
    const bench = new Bench(undefined, { serverPosition: () => ({ place: 0, servers: 3 }) });
    bench.register('a', {});
    bench.connectGateway('G');
    bench.look(0, 10_000);
    expect(bench.sources).to.deep.equal([]);
  });
});
