/**
 * Several coordination servers that keep the metadata log among themselves: who leads, who stands by, and who steps
 * aside.
 */
import { expect } from 'chai';

import { slaveId, storeId, type StoreId } from '../../../src/common/ids.ts';
import { type VoterReply, Voter, type Question } from '../../../src/common/metadata-log/voter.ts';
import { BEGINNING } from '../../../src/common/metadata-log/votes.ts';
import type { Registration } from '../../../src/common/message/control.ts';
import type { ServerHello } from '../../../src/common/message/servers.ts';
import { createMemoryStore } from '../../../src/storage/memory/memory-store.ts';
import { instant, type Instant } from '../../../src/common/time.ts';
import type { View } from '../../../src/common/view.ts';
import { ElectionTimer } from '../../../src/coordination/election/election-timer.ts';
import { Leadership } from '../../../src/coordination/election/leadership.ts';
import { timed } from '../../simulation/disk.ts';

const CLUSTER = 'our cluster';

const store = (name: string): StoreId => storeId(Buffer.from(name).toString('hex').padStart(32, '0'));

/** What is said between two servers takes so long, and each commit. */
const TRIP_MS = 1;

interface Event {
  readonly at: number;
  readonly happen: () => void;
}

/** As `slave/io/control-link.ts` and the server's shell have it. */
const REPLY_MS = 4_000;

interface ServerPosition {
  readonly failureTimeoutMs?: number;
  /** Their directories are empty. Otherwise each has a vote, and they have had a leader before. */
  readonly areNew?: boolean;
  readonly chances?: Readonly<Record<string, number>>;
}

/** Servers with a link to each other. */
class Bench {
  readonly #names: readonly string[];
  readonly #servers = new Map<string, Leadership>();
  readonly #voters = new Map<string, Voter>();
  readonly #events: Event[] = [];
  /** What the first says does not reach the second. */
  readonly cuts = new Set<string>();
  readonly story: string[] = [];
  /** How long messages take, and what the servers know of their own lateness. */
  tripMs = TRIP_MS;
  slackMs = 0;
  flushMs = TRIP_MS;
  /** How long each slave waited before it was sent on. */
  readonly sentOn = new Map<string, number>();
  readonly #slaves = new Map<number, { readonly name: string; readonly since: number }>();
  readonly #clusterId: string | undefined;
  #now = 0;

  constructor(names: string, { failureTimeoutMs = 600, areNew = false, chances = {} }: ServerPosition = {}) {
    this.#names = [...names];
    this.#clusterId = areNew ? undefined : CLUSTER;
    for (const name of this.#names)
      this.#servers.set(name, this.#server(name, failureTimeoutMs, chances[name]));
    for (const name of this.#names) for (const other of this.#others(name)) this.#sayHello(name, other);
    for (const name of this.#names) this.#look(name);
  }

  get #instant(): Instant {
    return instant(this.#now);
  }

  #others(name: string): readonly string[] {
    return this.#names.filter((other) => other !== name);
  }

  /** The link that one opens to another has the number of the one that opens it. */
  #linkOf(name: string): number {
    return this.#names.indexOf(name);
  }

  #at(name: string): Leadership {
    const server = this.#servers.get(name);
    if (server === undefined) throw new Error(`there is no ${name}`);
    return server;
  }

  #server(name: string, failureTimeoutMs: number, chance = 0): Leadership {
    const lists = [this.#names.map(store)];
    const disk = timed(createMemoryStore(), (then) => this.#later(then, this.flushMs));
    const clusterId = this.#clusterId;
    const before = { term: 1, at: { term: 1, number: 1 }, lists, isWhole: true };
    const own = new Voter(store(name), disk, clusterId === undefined ? {} : before);
    this.#voters.set(name, own);
    const leadership: Leadership = new Leadership({
      own,
      clusterId,
      leader: name,
      beside: slaveId(name),
      votersMax: 5,
      chance,
      slackMs: () => this.slackMs,
      startedAt: this.#instant,
      serverPosition: () => ({ place: this.#linkOf(name), servers: this.#names.length }),
      isWanted: () => false,
      ask: (link, question) => this.#ask(name, this.#names[link] ?? '', question),
      callbacks: {
        leads: () => leadership.commit([], () => this.story.push(`${name} leads`)),
        deposed: () => this.story.push(`${name} steps aside`),
        hears: (isLed) => {
          for (const other of this.#others(name))
            this.#say(name, other, () =>
              this.#at(other).onLeaderContact(this.#linkOf(name), isLed, this.#instant),
            );
        },
      },
    });
    const view = { clusterId, slaves: new Map(), settings: { failureTimeoutMs } };
    // The rest of a view is for others.
    if (clusterId !== undefined) leadership.follow(view as unknown as View);
    return leadership;
  }

  #sayHello(name: string, other: string): void {
    const voter = this.#voters.get(name);
    if (voter === undefined) return;
    const serverHello = {
      kind: 'server-hello',
      clusterId: this.#clusterId,
      isLed: false,
      voter: { store: voter.store, mark: voter.durable, proof: '' },
    } as unknown as ServerHello; // The rest of it is for others.
    this.#at(other).onServer(this.#linkOf(name), { serverHello, machine: name, name }, this.#instant);
  }

  #ask(name: string, other: string, question: Question): void {
    const answer = (given: VoterReply): void =>
      this.#say(other, name, () => this.#at(name).onVoterReply(this.#linkOf(other), given, this.#instant));
    this.#say(name, other, () => this.#at(other).onVoterRequest(name, question, answer, this.#instant));
  }

  #say(from: string, to: string, happen: () => void): void {
    this.#later(() => {
      if (!this.cuts.has(from + to)) happen();
    }, this.tripMs);
  }

  termOf(name: string): number | undefined {
    return this.#voters.get(name)?.mark.term;
  }

  /** Only `witness` sees its link end. */
  resign(name: string, witness: string): void {
    const sick = { sick: 'network' };
    const view = { clusterId: CLUSTER, slaves: new Map([[name, sick]]), settings: { failureTimeoutMs: 600 } };
    this.#at(name).follow(view as unknown as View);
    this.#at(name).tick(this.#instant);
    this.#at(witness).onServerLost(name, this.#instant);
  }

  /** A slave comes to a server. `clusterId`: to which it belongs. */
  register(server: string, name: string, clusterId?: string): void {
    const link = this.#names.length + this.#slaves.size;
    this.#slaves.set(link, { name, since: this.#now });
    const mark = { term: 0, at: BEGINNING, lists: [], isWhole: false };
    const voter = { store: store(name), mark, proof: '' };
    // The rest of a registration is for others.
    const registration = {
      kind: 'register',
      slave: name,
      clusterId,
      voter,
    } as unknown as Registration;
    this.#at(server).onRegistration(link, { registration, machine: name }, this.#instant);
  }

  #sendOn(server: string): void {
    const then = instant(this.#now - REPLY_MS);
    for (const link of this.#at(server).slavesToRedirect(then, this.#instant)) {
      const { name, since } = this.#slaves.get(link) ?? { name: '', since: 0 };
      this.#at(server).onLinkClosed(link, this.#instant);
      this.sentOn.set(name, this.#now - since);
    }
  }

  #look(name: string): void {
    this.#sendOn(name);
    this.#later(() => this.#look(name), this.#at(name).tick(this.#instant));
  }

  #later(happen: () => void, ms = TRIP_MS): void {
    this.#events.push({ at: this.#now + ms, happen });
  }

  run(until: number): void {
    for (;;) {
      const [next] = [...this.#events].sort((a, b) => a.at - b.at);
      if (next === undefined || next.at > until) break;
      this.#events.splice(this.#events.indexOf(next), 1);
      this.#now = next.at;
      next.happen();
    }
    this.#now = until;
  }
}

describe('several coordination servers', () => {
  it('keep their leader, however short a window is', () => {
    for (const failureTimeoutMs of [30, 200, 600]) {
      const bench = new Bench('PQR', { failureTimeoutMs });
      bench.run(20_000);
      expect(bench.story, `${failureTimeoutMs} ms`).to.deep.equal(['P leads']);
    }
  });

  it('keep their leader on a starved machine, and elect another there when he is gone', () => {
    const bench = new Bench('PQR');
    bench.run(1_000);
    Object.assign(bench, { tripMs: 1_500, slackMs: 4_000 });
    bench.run(30_000);
    expect(bench.story).to.deep.equal(['P leads']);
    for (const cut of ['PQ', 'PR', 'QP', 'RP']) bench.cuts.add(cut);
    bench.run(60_000);
    expect(bench.story).to.deep.equal(['P leads', 'P steps aside', 'Q leads']);
  });

  it('have another leader when theirs hears nobody, and he steps aside', () => {
    const bench = new Bench('PQR');
    bench.run(1_000);
    // P can still be heard.
    bench.cuts.add('QP').add('RP');
    bench.run(10_000);
    expect(bench.story).to.deep.equal(['P leads', 'P steps aside', 'Q leads']);
  });

  it('have another one soon when theirs is gone, and take him back as one of them', () => {
    const bench = new Bench('PQR');
    bench.run(1_000);
    for (const cut of ['PQ', 'PR', 'QP', 'RP']) bench.cuts.add(cut);
    bench.run(2_500);
    expect(bench.story).to.deep.equal(['P leads', 'Q leads']);
    bench.cuts.clear();
    bench.run(10_000);
    expect(bench.story).to.deep.equal(['P leads', 'Q leads', 'P steps aside']);
  });

  for (const flushMs of [40, 90, 200, 400, 800])
    it(`elect another one if their disks take ${flushMs} ms`, () => {
      const bench = new Bench('PQR', { chances: { Q: 0.998, R: 0.001 } });
      bench.run(1_000);
      bench.flushMs = flushMs;
      for (const cut of ['PQ', 'PR', 'QP', 'RP']) bench.cuts.add(cut);
      bench.run(Math.max(12_000, 50 * flushMs));
      expect(bench.story.filter((line) => /[QR] leads/.test(line))).to.have.length(1);
    });

  it('do not stand on the vote of a leader that has resigned', () => {
    const bench = new Bench('PQR');
    bench.run(1_000);
    bench.resign('P', 'Q');
    // R has not noticed yet.
    bench.run(1_500);
    expect(bench.termOf('Q')).to.equal(2);
    bench.run(2_500);
    expect([bench.story, bench.termOf('Q')]).to.deep.equal([['P leads', 'P steps aside', 'Q leads'], 3]);
  });

  it('do not split their votes twice in the same way', () => {
    // The turns of Q and R come at the same moment.
    const bench = new Bench('PQR', { chances: { Q: 0.998, R: 0.001 } });
    bench.run(1_000);
    for (const cut of ['PQ', 'PR', 'QP', 'RP']) bench.cuts.add(cut);
    bench.run(5_000);
    expect(bench.story.filter((line) => /[QR] leads/.test(line))).to.have.length(1);
  });
});

it('a coordination server does not wait for the turn of the first one if that has led', () => {
  const standsWithout = (leader: string, place: number): number => {
    const electionTimer = new ElectionTimer(instant(0), 0);
    electionTimer.heard(leader, instant(0), 1_000);
    electionTimer.lost(leader, instant(0));
    return electionTimer.standsAt(instant(0), { place, first: 'P' });
  };
  expect([standsWithout('P', 1), standsWithout('P', 2)]).to.deep.equal([30, 180]);
  expect([standsWithout('R', 0), standsWithout('R', 1)]).to.deep.equal([30, 180]);
});

describe('several coordination servers without a metadata log', () => {
  it('begin a cluster when a new slave comes', () => {
    const bench = new Bench('PQR', { areNew: true });
    bench.register('P', 'x');
    bench.run(2_000);
    expect(bench.story).to.deep.equal(['P leads']);
  });

  it('begin none when a slave that belongs to one waits at another of them', () => {
    const bench = new Bench('PQR', { areNew: true });
    bench.register('Q', 'a', CLUSTER);
    bench.register('P', 'x');
    bench.run(1_500);
    expect(bench.sentOn.has('a')).to.equal(true);
    bench.register('P', 'a', CLUSTER);
    bench.run(50_000);
    expect(bench.story).to.deep.equal([]);
  });

  it('let the slaves of a cluster meet at one of them', () => {
    const bench = new Bench('PQR', { areNew: true });
    bench.register('P', 'a', CLUSTER);
    bench.register('Q', 'b', CLUSTER);
    bench.run(6_000);
    expect(bench.sentOn.get('a')).to.be.within(4_000, 4_500);
    expect(bench.sentOn.get('b')).to.be.within(1_000, 1_500);
  });
});
