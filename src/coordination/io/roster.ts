/**
 * Lists all coordination servers and slaves for the status and the probes: where they run, and whether they respond.
 *
 * To learn which processes respond right now, the leader sends each a leadership check: a request to confirm the
 * leader's term (J8).
 */
import { type Address, formatAddress } from '../../common/address.ts';
import type { SlaveId, StoreId } from '../../common/ids.ts';
import { machineClock, now } from '../../common/io/clock.ts';
import { packageVersion } from '../../common/io/version.ts';
import type { VoterReply, Question } from '../../common/metadata-log/voter.ts';
import type { DeadGateway } from '../../common/message/admin.ts';
import type { ServerHello } from '../../common/message/servers.ts';
import type { Usage, UsageReport } from '../../common/message/usage.ts';
import type { View } from '../../common/view.ts';
import { HERE } from '../election/candidates.ts';
import type { Leadership } from '../election/leadership.ts';
import { DeadGateways } from '../reporting/dead-gateways.ts';
import type { Contact, Contacts, ServerContact } from '../reporting/machines.ts';
import { Usages } from '../reporting/usages.ts';
import type { LinkId, State } from '../state.ts';
import type { ControlLinks } from './control-links.ts';
import type { ListedServer } from './other-servers.ts';

/**
 * The maximum number of remembered servers, far above any real deployment. Beyond it, the oldest entry is forgotten.
 */
const REMEMBERED_MAX = 64;

export type Asked = Question & { readonly kind: 'sure' };

interface RosterOptions {
  readonly own: StoreId;
  /** The address at which other servers reach this server. */
  readonly address: () => Address;
  readonly beside: SlaveId | undefined;
  readonly zone: string | undefined;
  readonly isGatewayOnly: boolean;
  /** Whether `host` is a name or an address of the local host. */
  readonly isOwnHost: (host: string) => boolean;
  readonly leadership: Leadership;
  readonly links: () => ControlLinks;
  readonly listed: () => readonly ListedServer[];
  /** This process's resource usage. */
  readonly usage: () => Usage | undefined;
}

/** A server as it was when it last connected. */
interface Seen {
  readonly address: string;
  readonly host: string;
  readonly version: string;
  readonly beside: SlaveId | undefined;
  readonly zone: string | undefined;
  readonly state: 'standby' | 'gateway';
}

const followingState = (isGatewayOnly = false): Seen['state'] => (isGatewayOnly ? 'gateway' : 'standby');

const ABSENT = { voter: undefined, isHeard: false, isUpToDate: false } as const;

export class Roster {
  readonly #options: RosterOptions;
  readonly #version = packageVersion();
  readonly #usages = new Usages();
  readonly #deadGateways = new DeadGateways();
  readonly #seen = new Map<StoreId, Seen>();
  /** The last leadership check that was answered on each link. */
  readonly #replies = new Map<LinkId, Omit<Asked, 'kind'>>();

  constructor(options: RosterOptions) {
    this.#options = options;
  }

  get own(): StoreId {
    return this.#options.own;
  }

  onServer(link: LinkId, hello: ServerHello): void {
    const { peerPort, beside, zone, version } = hello;
    const { store } = hello.voter;
    if (store === this.own) return;
    const links = this.#options.links();
    const address = formatAddress({ host: links.addressOf(link) ?? '', port: peerPort });
    if (hello.isGatewayOnly === true) {
      const forClients = { host: hello.advertise ?? links.addressOf(link) ?? '', port: hello.port };
      this.#deadGateways.onConnected(link, formatAddress(forClients));
    }
    this.#seen.delete(store);
    const host = this.#hostAt(links.machineOf(link));
    this.#seen.set(store, {
      address,
      host,
      beside,
      zone,
      version,
      state: followingState(hello.isGatewayOnly),
    });
    const [oldest] = this.#seen.keys();
    if (oldest !== undefined && this.#seen.size > REMEMBERED_MAX) this.#seen.delete(oldest);
  }

  answered(link: LinkId, reply: VoterReply): void {
    // A check with the number 0 only tells a non-voting server who leads, so its reply is ignored.
    if (reply.kind === 'is-sure' && reply.number > 0) this.#replies.set(link, reply);
  }

  reported(link: LinkId, report: UsageReport): void {
    this.#usages.heard(link, report, { now: now(), wall: machineClock.wall() });
  }

  onStopping(link: LinkId): void {
    this.#deadGateways.onStopping(link);
  }

  get deadGateways(): readonly DeadGateway[] {
    return this.#deadGateways.listAt(now());
  }

  closed(link: LinkId): void {
    this.#deadGateways.onClosed(link, now());
    this.#usages.closed(link);
    this.#replies.delete(link);
  }

  /** Sends the leadership check (J8) to everybody who is connected. Call this only while this server leads. */
  askAll(): Asked {
    const { leadership, links } = this.#options;
    leadership.confirmLeadership(() => undefined);
    const { term, lastCheck: number } = leadership.election;
    const question = { kind: 'sure', term, number } as const;
    for (const [link] of leadership.callers.all) links().ask(link, question);
    return question;
  }

  /**
   * All servers and slaves, and whether each has answered the leadership check `question`. If no check is given, every
   * connected process counts as responsive and up to date.
   */
  contacts({ view, sessions }: State, question?: Asked): Contacts {
    const slaves = [...view.slaves.values()].map(({ id, host }) => {
      const contact = this.#contactAt(sessions.get(id)?.link, question);
      return [id, contact ?? { host: this.#hostNamed(host), ...ABSENT }] as const;
    });
    const { lists } = this.#options.leadership.election;
    return {
      servers: [this.#self(question), ...this.#others(view, question)],
      slaves: new Map(slaves),
      lists,
    };
  }

  #self(question: Asked | undefined): ServerContact {
    const { own, beside, zone, isGatewayOnly, leadership } = this.#options;
    const address = this.#options.address();
    // `question` is set for a health probe, which polls every few milliseconds and does not need the resource usage.
    const usage = question === undefined ? this.#options.usage() : undefined;
    return {
      usage: usage && { ...usage, clockOffsetMs: 0 },
      address: formatAddress(address),
      state: leadership.election.isLeading ? 'leads' : followingState(isGatewayOnly),
      beside,
      zone,
      host: address.host,
      version: this.#version,
      voter: own,
      isHeard: true,
      isUpToDate: this.#isUpToDate(own, question),
    };
  }

  /** The connected servers, under their listed names if they have one, followed by the listed servers that are down. */
  #others(view: View, question: Asked | undefined): readonly ServerContact[] {
    const missing = new Set(this.#options.listed());
    // A server may have connected twice, by our host name and by our IP address, and may close either link.
    const servers = this.#options.leadership.callers.all.filter(([, one]) => one.registration === undefined);
    const links = new Map(servers.map(([link, { voter }]) => [voter?.store, link]));
    const connected = [...this.#seen].flatMap(
      ([store, { address, beside, zone, version, state }]): ServerContact[] => {
        const contact = this.#contactAt(links.get(store), question);
        if (contact === undefined) return [];
        const entries = [...missing].filter(
          (one) => one.store === store || formatAddress(one.address) === address,
        );
        for (const entry of entries) missing.delete(entry);
        const name = entries[0] === undefined ? address : formatAddress(entries[0].address);
        return [{ ...contact, address: name, state, beside, zone, version }];
      },
    );
    return [...connected, ...[...missing].map((listed) => this.#down(listed, view))];
  }

  #down({ address, store }: ListedServer, view: View): ServerContact {
    const seen = store && this.#seen.get(store);
    const { host, beside } = seen ?? this.#guessed(address, view);
    return { address: formatAddress(address), state: 'down', host, beside, zone: seen?.zone, ...ABSENT };
  }

  /**
   * Guesses the host of a server that has not connected since our start, and which slave runs in its process. If this
   * server is a `piazza-server`, the other server is assumed to be a `piazza-server` too.
   */
  #guessed(address: Address, { slaves }: View): Pick<Seen, 'host' | 'beside'> {
    const { host, port } = address;
    if (this.#options.beside === undefined) return { host: this.#hostNamed(host), beside: undefined };
    const slave = [...slaves.values()].find((one) => one.host === host && one.peerPort === port + 1);
    return { host: formatAddress(address), beside: slave?.id };
  }

  /** Undefined if the link is gone. */
  #contactAt(link: LinkId | undefined, question: Asked | undefined): Contact | undefined {
    const caller = link === undefined ? undefined : this.#options.leadership.callers.get(link);
    if (link === undefined || caller === undefined) return undefined;
    const reply = this.#replies.get(link);
    const voter = caller.voter?.store;
    return {
      host: this.#hostAt(caller.machine),
      voter,
      usage: this.#usages.of(link, now()),
      isHeard: question === undefined || (reply?.term === question.term && reply.number >= question.number),
      isUpToDate: voter !== undefined && this.#isUpToDate(voter, question),
    };
  }

  #isUpToDate(voter: StoreId, question: Asked | undefined): boolean {
    return question === undefined || this.#options.leadership.election.hasConfirmed(voter, question.number);
  }

  #hostAt(machine: string): string {
    return machine === HERE ? this.#options.address().host : machine;
  }

  #hostNamed(host: string): string {
    return this.#options.isOwnHost(host) ? this.#options.address().host : host;
  }
}
