/** Coordination servers and the voters of their slaves, with links made of timers: machines come and go, and votes follow. */
import { slaveId, storeId, type StoreId } from '../../../src/common/ids.ts';
import { type VoterReply, Voter, type Question } from '../../../src/common/metadata-log/voter.ts';
import type { Registration } from '../../../src/common/message/control.ts';
import type { ServerHello } from '../../../src/common/message/servers.ts';
import { createMemoryStore } from '../../../src/storage/memory/memory-store.ts';
import { instant, type Instant } from '../../../src/common/time.ts';
import type { View } from '../../../src/common/view.ts';
import { Leadership } from '../../../src/coordination/election/leadership.ts';
import { timed } from '../../simulation/disk.ts';
import { World } from '../../simulation/world.ts';

const CLUSTER = 'our cluster';

/** Long enough for every change of leader and voters. */
const REST_MS = 10_000;

const store = (name: string): StoreId => storeId(Buffer.from(name).toString('hex').padStart(32, '0'));
const nameOf = (voter: StoreId): string => Buffer.from(voter, 'hex').toString().replaceAll('\0', '');

/** Directories have letters: capitals are of servers. Slave a is on the machine of P, b on that of Q, and so on. */
const SERVERS = 'PQRSTUV';
const SLAVES = 'abcdefg';

interface Options {
  /** The servers in `--coordination`. */
  readonly list: string;
  /** The votes in the metadata log that these directories have. */
  readonly votes: string;
  /** Former voters, which have deleted their metadata log, and so name no cluster (J7). */
  readonly released?: string;
  readonly isOneHost?: boolean;
  /** Each server runs in one process with its slave. */
  readonly isBeside?: boolean;
  readonly votersMax?: number;
  /** A letter for the zone of each machine. */
  readonly zones?: string;
}

interface Link {
  readonly from: string;
  readonly to: string;
}

export class ServerGroup {
  /** For servers that start from now on. */
  list: string;
  /** Directories that stand at the address of another. */
  readonly addresses = new Map<string, string>();
  /** Who has begun to lead, and who had the metadata log. */
  readonly reigns: string[] = [];
  readonly #options: Options;
  readonly #world = new World(1);
  readonly #voters = new Map<string, Voter>();
  readonly #servers = new Map<string, Leadership>();
  readonly #slaves = new Set<string>();
  readonly #links = new Map<number, Link>();
  readonly #isLed = new Map<string, boolean>();
  #lastLink = 0;

  constructor(options: Options) {
    this.#options = options;
    this.list = options.list;
  }

  /** The server that leads, and can change the metadata log. */
  get leader(): string | undefined {
    return [...this.#servers].find(([, { election }]) => election.isSettled)?.[0];
  }

  /** As the leader has them, sorted. */
  get votes(): string | undefined {
    const lists = this.#servers.get(this.leader ?? '')?.election.lists;
    return lists?.map((list) => list.map(nameOf).sort().join('')).join(' ');
  }

  hasMetadataLog(name: string): boolean {
    return this.#voterOf(name).durable.isWhole;
  }

  start(names: string): this {
    for (const name of names) {
      if (SLAVES.includes(name)) this.#slaves.add(name);
      else this.#startServer(name);
    }
    return this.#rest();
  }

  kill(names: string): this {
    for (const name of names) {
      this.#servers.delete(name);
      this.#slaves.delete(name);
      this.#isLed.delete(name);
    }
    for (const [link, { from, to }] of this.#links)
      if (names.includes(from) || names.includes(to)) this.#close(link);
    return this.#rest();
  }

  get #now(): Instant {
    return instant(this.#world.now);
  }

  #rest(): this {
    for (const end = this.#world.now + REST_MS; this.#world.now < end;) {
      this.#connect();
      this.#world.runUntil(this.#world.now + 100);
    }
    return this;
  }

  #voterOf(name: string): Voter {
    const { votes } = this.#options;
    const disk = timed(createMemoryStore(), (then) => this.#world.in(1, then));
    const mark = { term: 1, at: { term: 1, number: 1 }, lists: [[...votes].map(store)], isWhole: true };
    const without = this.#isReleased(name) ? { ...mark, isWhole: false } : {};
    const voter =
      this.#voters.get(name) ?? new Voter(store(name), disk, votes.includes(name) ? mark : without);
    this.#voters.set(name, voter);
    return voter;
  }

  #isReleased(name: string): boolean {
    return this.#options.released?.includes(name) === true;
  }

  #addressOf(name: string): string {
    return this.addresses.get(name) ?? name;
  }

  #numberOf(name: string): number {
    return Math.max(SLAVES.indexOf(name), SERVERS.indexOf(this.#addressOf(name)));
  }

  /** As this server sees it. */
  #machineOf(name: string, server: string): string {
    const isHere = this.#options.isOneHost === true || this.#numberOf(name) === this.#numberOf(server);
    return isHere ? '' : `${this.#numberOf(name)}`;
  }

  #besideOf(name: string): ServerHello['beside'] {
    return this.#options.isBeside === true ? slaveId(SLAVES.charAt(this.#numberOf(name))) : undefined;
  }

  #zoneOf(name: string): string | undefined {
    return this.#options.zones?.charAt(this.#numberOf(name));
  }

  #startServer(name: string): void {
    const own = this.#voterOf(name);
    const place = (this.list + this.#addressOf(name)).indexOf(this.#addressOf(name));
    const company = { place, servers: this.list.length };
    const server: Leadership = new Leadership({
      own,
      clusterId: clusterOf(own),
      leader: `${name}.${this.#now}`,
      startedAt: this.#now,
      chance: 0,
      votersMax: this.#options.votersMax ?? 5,
      address: this.#addressOf(name),
      beside: this.#besideOf(name),
      zone: this.#zoneOf(name),
      serverPosition: () => company,
      isWanted: () => true,
      ask: (link, question) => this.#ask(link, question),
      callbacks: {
        leads: (source) => {
          this.reigns.push(`${name}: ${source}`);
          server.commit([], () => server.follow(VIEW));
        },
        deposed: () => undefined,
        hears: (isLed) => this.#hears(name, isLed),
      },
    });
    this.#servers.set(name, server);
    const look = (): void => {
      if (this.#servers.get(name) === server) this.#world.in(server.tick(this.#now), look);
    };
    look();
  }

  #hears(name: string, isLed: boolean): void {
    this.#isLed.set(name, isLed);
    for (const [link, { from, to }] of this.#links)
      if (from === name)
        this.#carry(link, () => this.#servers.get(to)?.onLeaderContact(link, isLed, this.#now));
  }

  /** Servers connect to each other. Slaves go to the leader, or else to the first server that is there. */
  #connect(): void {
    const up = [...this.#servers.keys()].sort();
    for (const from of up) for (const to of up) if (from !== to) this.#open({ from, to });
    const home = this.leader ?? up[0];
    for (const [link, { from, to }] of this.#links)
      if (this.#slaves.has(from) && to !== home) this.#close(link);
    if (home !== undefined) for (const from of this.#slaves) this.#open({ from, to: home });
  }

  #open({ from, to }: Link): void {
    if ([...this.#links.values()].some((link) => link.from === from && link.to === to)) return;
    const link = (this.#lastLink += 1);
    this.#links.set(link, { from, to });
    const own = this.#voterOf(from);
    const voter = { store: own.store, mark: own.durable, proof: '' };
    const claim = {
      clusterId: this.#isReleased(from) ? undefined : clusterOf(own),
      voter,
      zone: this.#zoneOf(from),
      isLed: this.#isLed.get(from) === true,
    };
    const [server, machine] = [this.#servers.get(to), this.#machineOf(from, to)];
    // The rest of either message is for others.
    if (this.#slaves.has(from)) {
      const registration = { ...claim, slave: from, store: own.store } as unknown as Registration;
      server?.onRegistration(link, { registration, machine }, this.#now);
    } else {
      const serverHello = { ...claim, beside: this.#besideOf(from) } as ServerHello;
      server?.onServer(link, { serverHello, machine, name: this.#addressOf(from) }, this.#now);
    }
  }

  #close(link: number): void {
    const { from = '', to = '' } = this.#links.get(link) ?? {};
    this.#links.delete(link);
    this.#servers.get(to)?.onLinkClosed(link, this.#now);
    this.#servers.get(from)?.onServerLost(to, this.#now);
  }

  #ask(link: number, question: Question): void {
    const { from = '', to = '' } = this.#links.get(link) ?? {};
    const answer = (given: VoterReply): void =>
      this.#carry(link, () => this.#servers.get(to)?.onVoterReply(link, given, this.#now));
    this.#carry(link, () => {
      if (this.#slaves.has(from)) this.#voterOf(from).hear(question, answer);
      else this.#servers.get(from)?.onVoterRequest(to, question, answer, this.#now);
    });
  }

  #carry(link: number, arrive: () => void): void {
    this.#world.in(1, () => {
      if (this.#links.has(link)) arrive();
    });
  }
}

const clusterOf = ({ mark }: Voter): string | undefined => (mark.lists.length > 0 ? CLUSTER : undefined);

/** The rest of a view is for others. */
const VIEW = {
  clusterId: CLUSTER,
  level: 1,
  settings: { failureTimeoutMs: 600 },
  slaves: new Map([...SLAVES].map((id) => [id, { id, store: store(id), stage: 'alive' }])),
} as unknown as View;
