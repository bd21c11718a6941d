/**
 * Random histories of servers that lead and directories that keep the metadata log: crashes, lost disks, lost links,
 * late disks.
 *
 * What a leader was told is durable must be in the metadata log of every later leader, at its place. With several
 * servers, each has links to all slaves and to the others, and leads whenever it can: nothing but the voters stands
 * between them.
 */
import { expect } from 'chai';

import { storeId } from '../../../src/common/ids.ts';
import { Voter } from '../../../src/common/metadata-log/voter.ts';
import { areMajority } from '../../../src/common/metadata-log/votes.ts';
import { below, prng } from '../../../src/common/util/prng.ts';
import { createMemoryStore } from '../../../src/storage/memory/memory-store.ts';
import { instant } from '../../../src/common/time.ts';
import { Election } from '../../../src/coordination/election/election.ts';

const SLAVES = 5;
const STEPS = 1_500;
const SEEDS = 60;
const FAILURE_TIMEOUT_MS = 500;

const lengthKey = Buffer.from('m');
const entryKey = (place) => Buffer.from(`p${String(place).padStart(6, '0')}`);

class History {
  now = instant(0);
  told = [];
  /** Of the leader that was told so. */
  term = 0;
  /** How many directories were lost. */
  lost = 0;
  #random;
  #stores = 0;
  #made = 0;
  slaves = [];
  pace = 1;
  servers = [];
  /** What is on its way. */
  net = [];

  constructor(seed, servers) {
    this.#random = prng(seed);
    this.pace = [2, 5, 20][seed % 3];
    for (let i = 0; i < SLAVES; i += 1) this.slaves.push(this.#machine());
    for (let i = 0; i < servers; i += 1) this.servers.push({ ...this.#machine(), links: new Map() });
    this.servers.forEach((server, place) => this.#start(server, place === 0));
  }

  between(least, most) {
    return least + below(this.#random, most - least + 1);
  }

  chance(percent) {
    return this.#random.next() * 100 < percent;
  }

  #machine() {
    return { store: this.#name(), disk: createMemoryStore(), isUp: true, life: 0 };
  }

  #name() {
    return storeId((this.#stores += 1).toString(16).padStart(32, '0'));
  }

  #start(server, mayFound = false) {
    server.isUp = true;
    server.life += 1;
    server.known = undefined;
    server.voter = new Voter(server.store, server.disk);
    const election = new Election(server.voter, `${server.store}.${server.life}`, {
      leads: () => this.#leads(server, election),
      // Not in the middle of what it is doing.
      deposed: () => this.net.push({ link: Symbol('end'), happen: () => this.#end(server, election) }),
    });
    server.election = election;
    if (mayFound) election.found();
  }

  #end(server, leading) {
    if (server.election === leading) this.#crash(server);
  }

  #leads(server, leading) {
    // Somebody with a later term was here already.
    if (!server.isUp) return;
    const length = Number(server.disk.get(lengthKey) ?? 0);
    server.metadata = Array.from({ length }, (_, place) => server.disk.get(entryKey(place))?.toString());
    this.write(server, leading);
  }

  write(server, leading = server.election) {
    const { life, metadata } = server;
    const length = metadata.push(`${(this.#made += 1)}`);
    const changes = [
      { kind: 'put', key: entryKey(length - 1), value: Buffer.from(metadata[length - 1]) },
      { kind: 'put', key: lengthKey, value: Buffer.from(`${length}`) },
    ];
    leading.commit(changes, () => {
      expect(server.life).to.equal(life);
      this.#tell(metadata.slice(0, length), leading.term);
      server.known = length;
    });
  }

  /** A leader was told that so much of its metadata log is durable. The news may come late, when another one leads. */
  #tell(metadata, term) {
    const [shorter, longer] = term < this.term ? [metadata, this.told] : [this.told, metadata];
    expect(longer.slice(0, shorter.length), 'one metadata log').to.deep.equal(shorter);
    if (term < this.term) return;
    this.told = metadata;
    this.term = term;
  }

  #crash(machine) {
    if (!machine.isUp) return;
    machine.isUp = false;
    machine.life += 1;
    machine.disk = machine.disk.crash(this.between(0, machine.disk.pending));
    for (const server of this.servers) {
      if (machine === server || server.links.has(machine)) this.#hangUp(server, machine);
    }
    if (machine.links !== undefined) machine.links.clear();
  }

  #hangUp(server, slave) {
    if (server.links.delete(slave) && server.isUp) server.election.closed(slave.store);
  }

  /** A slave has a link to each server: so two of them can ask it at a time. */
  #connect(slave, server) {
    if (!slave.isUp || !server.isUp || server.links.has(slave)) return;
    slave.voter ??= new Voter(slave.store, slave.disk);
    const [life, serverLife] = [slave.life, server.life];
    const link = Symbol('link');
    server.links.set(slave, link);
    const carry = (happen) => this.net.push({ link, happen });
    const isOpen = () => server.links.get(slave) === link;
    server.election.opened(slave.store, slave.voter.mark, (question) =>
      carry(() => {
        if (slave.life !== life || !isOpen()) return;
        slave.voter.hear(question, (reply) =>
          carry(() => {
            if (server.life === serverLife && isOpen())
              server.election.answered(slave.store, reply, this.now);
          }),
        );
      }),
    );
  }

  /** Whether a majority of the voters is left without this directory. What they have is the leader's business. */
  #canLose(machine) {
    const [leader] = this.servers
      .filter(({ isUp, election }) => isUp && election.isLeading)
      .sort((a, b) => b.election.term - a.election.term);
    if (leader?.election.isSettled !== true || leader.election.lists.length > 1) return false;
    const left = [...this.slaves, ...this.servers].filter((one) => one !== machine);
    return areMajority(leader.election.lists, (voter) => left.some(({ store }) => store === voter));
  }

  #lose(machine) {
    if (!this.#canLose(machine)) return false;
    this.#crash(machine);
    machine.disk = createMemoryStore();
    machine.store = this.#name();
    machine.voter = undefined;
    return true;
  }

  step() {
    this.now = instant(this.now + this.between(0, 30));
    const all = [...this.slaves, ...this.servers];
    const machine = all[this.between(0, all.length - 1)];
    if (this.chance(70) && machine.disk.pending > 0) machine.disk.completeNext();
    this.#deliver();
    if (!machine.isUp && this.chance(20)) this.#restart(machine);
    const server = this.servers[this.between(0, this.servers.length - 1)];
    const others = all.filter((one) => one !== server);
    if (this.chance(30)) this.#connect(others[this.between(0, others.length - 1)], server);
    if (server.isUp && this.chance(20)) this.#tick(server);
    if (server.isUp && server.election.isLeading) this.#lead(server);
  }

  /** Links keep their order, and each has its own speed. */
  #deliver() {
    for (let count = this.between(0, 4); count > 0 && this.net.length > 0; count -= 1) {
      const { link } = this.net[this.between(0, this.net.length - 1)];
      const [next] = this.net.splice(
        this.net.findIndex((one) => one.link === link),
        1,
      );
      next.happen();
    }
  }

  #lead(server) {
    if (this.chance(this.pace)) this.write(server);
    if (server.known === undefined || !this.chance(5)) return;
    const known = this.told.length;
    const { life } = server;
    server.election.confirmLeadership(() => {
      if (server.life === life) expect(server.known, 'its word').to.be.at.least(known);
    });
  }

  trouble() {
    const all = [...this.slaves, ...this.servers];
    const machine = all[this.between(0, all.length - 1)];
    if (this.chance(1.5)) this.#crash(machine);
    if (this.chance(1)) for (const server of this.servers) this.#hangUp(server, machine);
    if (this.chance(3) && this.#lose(machine)) this.lost += 1;
  }

  #restart(machine) {
    if (machine.election === undefined) {
      machine.isUp = true;
      machine.voter = new Voter(machine.store, machine.disk);
    } else this.#start(machine);
  }

  #tick(server) {
    const { election } = server;
    const candidates = [server, ...server.links.keys()].map(({ store }) => ({
      voter: store,
      machine: store,
      zone: undefined,
      isServer: this.servers.some((one) => one.store === store),
      isLeaving: false,
    }));
    election.nominate({ candidates, votersMax: 5, failureTimeoutMs: 2 * FAILURE_TIMEOUT_MS });
    if (this.told.length === 0 && server === this.servers[0]) election.found();
    election.tick(this.now);
  }
}

function run(seed, servers) {
  const history = new History(seed, servers);
  for (let step = 0; step < STEPS; step += 1) {
    history.step();
    history.trouble();
  }
  const before = history.told.length;
  let quiet = 0;
  for (; quiet < 5_000 && history.told.length < before + 5; quiet += 1) history.step();
  // Two servers would have to hear each other, too.
  if (servers === 1) expect(history.told.length, 'it goes on').to.be.at.least(before + 5);
  return history;
}

describe('the metadata log of the coordination server', () => {
  for (const servers of [1, 2, 3]) {
    it(`is one, whatever is lost, with ${servers} servers`, () => {
      let lost = 0;
      for (let seed = 1; seed <= SEEDS; seed += 1) {
        try {
          lost += run(seed, servers).lost;
        } catch (error) {
          error.message = `seed ${seed}: ${error.message}`;
          throw error;
        }
      }
      expect(lost).to.be.above(SEEDS);
    });
  }
});
