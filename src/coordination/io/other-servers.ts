/**
 * This server's outgoing links to all other coordination servers. A link begins with a `server-hello` and its reply
 * (`server-welcome`); see `message/servers.ts`. A server is identified by its store id, the random id of its data
 * directory.
 *
 *     dialling ─► hello ───► welcome, with the other end's store id ──┬─ ours: this is our own address
 *        ▲                                                            └─ another: the link stays open, and both
 *        └────────────── closed, or silent ◄──────────────────────────── ends send keep-alives
 *
 * The servers listed in `--coordination` are redialled for ever. Further servers are discovered ("met") when they
 * connect to us or another server names them, and are forgotten when they disconnect.
 */
import { isName, names } from '../../common/io/names.ts';
import { type Address, formatAddress } from '../../common/address.ts';
import { now } from '../../common/io/clock.ts';
import { type ClusterSecret, HANDSHAKE_MS_MAX } from '../../common/io/cluster-secret.ts';
import { dialLink, type Link, type LinkHandler } from '../../common/io/link.ts';
import type { Log } from '../../common/io/log.ts';
import { Redial } from '../../common/io/redial.ts';
import type { StoreId } from '../../common/ids.ts';
import type { VoterReply, Question } from '../../common/metadata-log/voter.ts';
import { decodeQuestion, encodeVoterMessage, isVoterMessage } from '../../common/metadata-log/voter-codec.ts';
import {
  decodeToServer,
  decodeToSlave,
  encodeControl,
  isOfLaterKind,
} from '../../common/message/control-codec.ts';
import { hangUpHints } from '../../common/message/control-frame.ts';
import type { ToSlave } from '../../common/message/control.ts';
import { type FromServer, SIGN_EVERY_MS, SILENCE_MS, type ToServer } from '../../common/message/servers.ts';
import type { RequestMessage } from '../../gateway/io/leader-requests.ts';
import { after, FOREVER, type Instant, NEVER } from '../../common/time.ts';
import { identityVerdictOf, isMisledToSelf } from '../election/server-identity.ts';
import { ALONE, type ServerPosition } from '../election/server-position.ts';
import { slackMs } from '../../common/clocks/io/thread-lateness.ts';

const REDIAL = { firstMs: 100, maxMs: 500 };
const DIAL_MS_MAX = 2_000;

/** A server that is stopping hangs up, too, but not this often in a row. */
const HANG_UPS_TOLD = 8;

/** A limit on known servers, far above any real deployment. */
const SERVERS_MAX = 64;

export interface ServerEvents {
  /** The messages to send first on a new link. */
  greeting(): readonly FromServer[];
  /** The periodic message that shows the others that this server is alive. */
  sign(): FromServer;
  /** The server at the address `server` has sent a request to our voter (our replica of the metadata log). */
  asked(server: string, question: Question, answer: (reply: VoterReply) => void): void;
  /** A message from `server` has arrived. `host`: the remote address of the link. */
  told(server: string, message: ToServer | ToSlave, host: string): void;
  lost(server: string): void;
  /** Called on learning that an operator has forced a new quorum that excludes this server (J13). */
  superseded(): void;
  /** Called when the set of unreachable servers (`absent`) has changed. */
  absences(): void;
}

interface Other {
  readonly address: Address;
  /** Whether the server was discovered at run time, rather than listed in our settings. */
  readonly isMet: boolean;
  readonly redial: Redial;
  link?: Link | undefined;
  store?: StoreId | undefined;
  /** The store id of the server expected at this host name. Stale DNS may lead to another server for a while. */
  expected?: StoreId;
  isGatewayOnly?: boolean | undefined;
  /** When the server last sent anything. */
  heardAt: Instant;
  /** How many links in a row have ended since the server last sent anything. */
  hangUps: number;
}

type ServerWelcome = ToServer & { readonly kind: 'server-welcome' };

/** Another configured server. `store`: the store id of the server that last answered at its address. */
export type ListedServer = Readonly<Pick<Other, 'address' | 'store'>>;

interface OtherServersOptions {
  readonly own: StoreId;
  /** All configured coordination servers, possibly including this server. */
  readonly servers: readonly Address[];
  /** This server's index in `servers`, judged by its own addresses; -1 if it is not listed. */
  readonly place: number;
  readonly secret: ClusterSecret | undefined;
  readonly log: Log;
  readonly events: ServerEvents;
}

export class OtherServers {
  readonly #options: OtherServersOptions;
  readonly #others = new Map<string, Other>();
  /** The unreachable servers by address, each with its last known store id. */
  readonly #absent = new Map<string, StoreId | undefined>();
  #begunAt: Instant = FOREVER;
  #place: number;
  #refusal: string | undefined;
  #signedAt: Instant = NEVER;
  #isClosed = false;

  constructor(options: OtherServersOptions) {
    this.#options = options;
    this.#place = options.place;
  }

  /** This server's position in the configured list. An unlisted server comes last. */
  get serverPosition(): ServerPosition {
    const { 0: first, length: servers } = this.#options.servers;
    if (first === undefined) return ALONE;
    return { place: this.#place < 0 ? servers : this.#place, servers, first: formatAddress(first) };
  }

  /** The addresses of servers whose link has ended, and of those in the list that have never answered. */
  get absent(): ReadonlyMap<string, StoreId | undefined> {
    return this.#absent;
  }

  /** The store ids of the connected servers. */
  get stores(): readonly StoreId[] {
    return [...this.#others.values()].flatMap(({ link, store }) => (link && store) ?? []);
  }

  /** The addresses of the servers to which there is a link, without those that are only gateways. */
  get reachedServers(): readonly string[] {
    return [...this.#others].flatMap(([name, { link, store, isGatewayOnly }]) =>
      link !== undefined && store !== undefined && isGatewayOnly !== true ? [name] : [],
    );
  }

  /** How many servers are listed or discovered. One that is known under several addresses counts once. */
  get known(): number {
    return new Set([...this.#others].map(([name, { store }]) => store ?? name)).size;
  }

  get listed(): readonly ListedServer[] {
    return this.#listed;
  }

  get #listed(): readonly Other[] {
    return [...this.#others.values()].filter(({ isMet }) => !isMet);
  }

  begin(): void {
    this.#begunAt = now();
    this.#options.servers.forEach((address, place) => {
      if (place !== this.#place) this.#add(address, false);
    });
  }

  close(): void {
    this.#isClosed = true;
    for (const other of [...this.#others.values()]) this.#forget(other);
  }

  /** Starts to dial a discovered server, unless its store id is known already. */
  meet(store: StoreId, address: Address): void {
    const isKnown = [...this.#others.values()].some((other) => other.store === store);
    if (!isKnown && store !== this.#options.own && this.#others.size < SERVERS_MAX) this.#add(address, true);
  }

  /**
   * The host at which we have reached the server with this store id. Its outgoing links may come from another address.
   */
  hostOf(store: StoreId): string | undefined {
    return [...this.#others.values()].find((other) => other.store === store)?.address.host;
  }

  tellAll(message: FromServer): void {
    const frame = encodeControl(message);
    for (const { link } of this.#others.values()) link?.send(frame);
  }

  /** Does nothing if there is no link to the server. */
  tell(server: string, message: FromServer | RequestMessage): void {
    this.#others.get(server)?.link?.send(encodeControl(message));
  }

  #add(address: Address, isMet: boolean): void {
    const name = formatAddress(address);
    if (this.#isClosed || this.#others.has(name)) return;
    const redial = new Redial(REDIAL, () => this.#dial(name, other));
    const other: Other = { address, isMet, redial, heardAt: now(), hangUps: 0 };
    this.#others.set(name, other);
    this.#dial(name, other);
  }

  #forget(other: Other): void {
    this.#others.delete(formatAddress(other.address));
    other.redial.stop();
    other.link?.close();
  }

  #dial(name: string, other: Other): void {
    const handler = (link: Link): LinkHandler => this.#onOpened(link, name, other);
    const { secret } = this.#options;
    const timeouts = { timeoutMs: DIAL_MS_MAX, handshakeMs: HANDSHAKE_MS_MAX };
    dialLink({ ...other.address, ...timeouts, secret, handler }).catch(() => this.#dialLater(name, other));
  }

  /**
   * Schedules a redial of a listed server. A discovered server is forgotten instead; it will connect to us on return.
   */
  #dialLater(name: string, other: Other): void {
    if (this.#others.get(name) !== other) return;
    if (other.isMet) this.#forget(other);
    else other.redial.later();
  }

  #onOpened(link: Link, name: string, other: Other): LinkHandler {
    // The other server may have been forgotten during the dial, as when this server stops and closes its store.
    if (this.#others.get(name) === other) {
      other.link = link;
      other.heardAt = now();
      for (const message of this.#options.events.greeting()) link.send(encodeControl(message));
    } else link.close();
    return {
      frames: (_, frames) => {
        other.heardAt = now();
        other.hangUps = 0;
        for (const frame of frames) this.#onFrame(link, name, other, frame);
      },
      closed: (_, why) => {
        if (other.link !== link) return;
        this.#explainSilence(name, other, why);
        other.link = undefined;
        if (other.store !== undefined) this.#miss(name, other);
        this.#options.events.lost(name);
        this.#dialLater(name, other);
      },
    };
  }

  #explainSilence(name: string, other: Other, why: string): void {
    other.hangUps += 1;
    if (other.hangUps !== HANG_UPS_TOLD) return;
    const hints = (this.#options.secret === undefined ? hangUpHints.secret : '') + hangUpHints.release;
    this.#options.log.warn(`the coordination server at ${name}: ${why} without an answer${hints}`);
  }

  #miss(name: string, other: Other): void {
    if (this.#others.get(name) !== other || this.#absent.has(name)) return;
    const { isMet, store, isGatewayOnly } = other;
    // Gateways come and go, and the cluster does not depend on them.
    if (isGatewayOnly === true) return;
    // A discovered server that is also listed is reported absent only under its listed name.
    const isListed = [...this.#others.values()].some((one) => !one.isMet && one.store === store);
    if (isMet && (isListed || this.#absent.size >= SERVERS_MAX)) return;
    this.#absent.set(name, store);
    this.#options.events.absences();
  }

  #missNoMore(name: string, store: StoreId): void {
    const back = [...this.#absent].filter(([address, known]) => address === name || known === store);
    for (const [address] of back) this.#absent.delete(address);
    if (back.length > 0) this.#options.events.absences();
  }

  #onFrame(link: Link, name: string, other: Other, frame: Buffer): void {
    if (!link.isOpen) return;
    if (isVoterMessage(frame)) {
      const question = decodeQuestion(frame);
      if (question === undefined) return link.destroy('it sent an invalid message');
      return this.#options.events.asked(name, question, (reply) => link.send(encodeVoterMessage(reply)));
    }
    const message = decodeToSlave(frame) ?? decodeToServer(frame);
    if (message === undefined) {
      if (!isOfLaterKind(frame)) link.destroy('it sent an invalid message');
      return;
    }
    if (message.kind === 'refused') return this.#onRefused(name, message);
    if (message.kind === 'server-welcome') {
      if (this.#isMisled(link, other, message))
        return this.#hangUp(other, message.store, 'its name leads to another server');
      this.#onWelcome(other, message);
    }
    if (other.link === link)
      this.#options.events.told(name, message, link.remoteAddress ?? other.address.host);
  }

  /** Records which server answered at a host name. Returns true if the link should be dropped (I18). */
  #isMisled(link: Link, other: Other, welcome: ServerWelcome): boolean {
    if (welcome.store === this.#options.own) return false;
    const { host } = other.address;
    const servers = { dialled: other, listed: this.#listed };
    const verdict = identityVerdictOf(welcome, servers, {
      isName: isName(host),
      noteProven: () => link.noteProven(),
      notePlausible: () => link.notePlausible(),
      hasUntried: () => names.hasUntried(host, link.remoteAddress ?? ''),
    });
    if (verdict === 'expected') other.expected = welcome.store;
    return verdict === 'misled';
  }

  /** Drops a link that has reached the wrong server, so that the name is dialled again. */
  #hangUp(other: Other, store: StoreId, why: string): void {
    if (other.store === store) other.store = undefined;
    other.link?.destroy(why);
  }

  /** Logs each reason only once, although the other server refuses every attempt. */
  #onRefused(name: string, { why, mustResign }: ToSlave & { kind: 'refused' }): void {
    if (mustResign === true) this.#options.events.superseded();
    if (why !== this.#refusal)
      this.#options.log.warn(`the coordination server at ${name} refused this one: ${why}`);
    this.#refusal = why;
  }

  #onWelcome(other: Other, { store, others, isGatewayOnly }: ServerWelcome): void {
    other.redial.reset();
    other.isGatewayOnly = isGatewayOnly;
    other.store = store;
    this.#missNoMore(formatAddress(other.address), store);
    if (store === this.#options.own) return this.#onSelf(other);
    // One server may be known under several addresses.
    const isTwice = [...this.#others.values()].some((one) => one !== other && one.store === store);
    if (isTwice && other.isMet) return this.#forget(other);
    for (const { store: known, host, port } of others) this.meet(known, { host, port });
  }

  /** Handles a link that has reached this server itself. */
  #onSelf(other: Other): void {
    const name = formatAddress(other.address);
    const place = this.#options.servers.findIndex((address) => formatAddress(address) === name);
    if (isMisledToSelf({ dialled: place, own: this.#place }, { isName: isName(other.address.host) }))
      return this.#hangUp(other, this.#options.own, 'its name leads to this server');
    this.#forget(other);
    if (this.#place < 0) this.#place = place;
  }

  /** Sends keep-alives when they are due, and drops silent links. It has no timer: the periodic check calls it. */
  giveSigns(): void {
    if (now() < after(this.#signedAt, SIGN_EVERY_MS)) return;
    this.#signedAt = now();
    const silenceMs = SILENCE_MS + slackMs();
    for (const [name, other] of this.#others) {
      const { link, heardAt, isMet, store } = other;
      if (!isMet && store === undefined && now() > after(this.#begunAt, silenceMs)) this.#miss(name, other);
      if (now() > after(heardAt, silenceMs)) link?.destroy('it is silent');
      else link?.send(encodeControl(this.#options.events.sign()));
    }
  }
}
