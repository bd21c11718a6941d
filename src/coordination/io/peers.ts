/**
 * This server's connections to the other coordination servers. Each pair of servers has two links:
 *
 *     their link to us ─► Standbys    carries our state while we are the leader
 *     our link to them ─► Standby     carries their state while they are the leader
 *
 * Both links carry election messages (`election/leadership.ts`).
 */
import { randomBytes } from 'node:crypto';

import { type Address, formatAddress } from '../../common/address.ts';
import type { EpochHistory } from '../../common/metadata-log/forced-quorum.ts';
import type { SlaveId, StoreId } from '../../common/ids.ts';
import { now, wallNow } from '../../common/io/clock.ts';
import type { ClusterSecret } from '../../common/io/cluster-secret.ts';
import type { Log } from '../../common/io/log.ts';
import { serverName } from '../../status/text/quorum-text.ts';
import { proverOf } from '../../common/io/store-key.ts';
import { packageVersion } from '../../common/io/version.ts';
import type { OwnDirectory } from '../../common/metadata-log/io/own-directory.ts';
import type { Voter } from '../../common/metadata-log/voter.ts';
import { areMajority } from '../../common/metadata-log/votes.ts';
import { serverHelloClaim } from '../../common/message/claims.ts';
import type { ServerHello, FromServer, ServerPorts } from '../../common/message/servers.ts';
import type { Usage } from '../../common/message/usage.ts';
import { MEMBERS_MAX } from '../../common/wire/configuration-check.ts';
import { meshNameOfGateway } from '../../gateway/io/mesh-links.ts';
import { ServerHistories } from '../election/divergence.ts';
import type { Leadership } from '../election/leadership.ts';
import { serverRefusalOf } from '../election/server-admission.ts';
import type { LinkId } from '../state.ts';
import { Standbys, type StandbysOptions, type OtherGateway } from './standbys.ts';
import type { ControlLinks } from './control-links.ts';
import { type ListedServer, OtherServers } from './other-servers.ts';
import { LOST, Standby, type StandbyEvents } from './standby.ts';
import type { HeardDeclarations } from '../settings/io/declarations.ts';
import type { Declarations } from '../settings/machine-files.ts';
import { rereadForwardedRequestOf } from './forwarded-requests.ts';
import type { RunningCommands } from '../../redis/acl/running-commands.ts';
import type { Reply } from '../../common/reply.ts';
import { noteSlackElsewhere, ownSlackMs } from '../../common/clocks/io/thread-lateness.ts';
import type { ServerPosition } from '../election/server-position.ts';

export interface PeersOptions {
  readonly own: OwnDirectory;
  readonly voter: Voter;
  readonly servers: readonly Address[];
  readonly place: number;
  /** The address at which other servers reach this server. */
  readonly address: string;
  readonly isGatewayOnly: boolean;
  readonly beside: SlaveId | undefined;
  readonly zone: string | undefined;
  readonly secret: ClusterSecret | undefined;
  readonly log: Log;
  readonly links: () => ControlLinks;
  readonly leadership: () => Leadership;
  readonly clusterId: () => string | undefined;
  readonly history: () => EpochHistory | undefined;
  readonly isRegistered: (slave: SlaveId) => boolean;
  readonly ports: () => ServerPorts;
  readonly usage: () => Usage | undefined;
  readonly running: RunningCommands;
  readonly declarations: HeardDeclarations;
  /** Called when the ACL users defined in any server's config files have changed. */
  readonly declared: (all: Declarations) => void;
  /** Called when another server has sent a request to our voter (our replica of the metadata log). */
  readonly asked: () => void;
  /** Our link to another server has ended. */
  readonly lost: () => void;
  /** Another server has answered us, so `gateways` may have changed. */
  readonly reached: () => void;
  /** Called when the set of unreachable servers (`absent`) has changed. */
  readonly absences: () => void;
  readonly info: StandbysOptions['info'];
  readonly events: Omit<StandbyEvents, 'tell'>;
}

const NONCE_BYTES = 12;

/** What a machine that stops needs of the other servers (F8). */
export type Others = Pick<Peers, 'areMajority' | 'isAnySaving' | 'announceSaving'>;

export class Peers {
  /**
   * The random name under which this server's gateway exchanges pub/sub messages with other servers. Clients never
   * learn the name, so a connection that presents it must come from a server. Undefined if there is no gateway.
   */
  readonly meshName: string | undefined;
  readonly #options: PeersOptions;
  readonly standbys: Standbys;
  readonly standby: Standby;
  readonly #others: OtherServers;
  /** The reasons for refusing servers that have been logged already. */
  readonly #strangers = new Set<string>();
  /** Each slave that runs in the process of another server, with that server's store id. */
  readonly #besides = new Map<SlaveId, StoreId>();
  readonly #histories: ServerHistories;
  #isLed = false;
  #isSaving = false;
  /** The version of the users that is in force at this server. */
  #users = 0;

  constructor(options: PeersOptions) {
    this.#options = options;
    this.#histories = new ServerHistories(options.history);
    const nonce = randomBytes(NONCE_BYTES).toString('hex');
    this.meshName = options.beside === undefined ? meshNameOfGateway(nonce) : undefined;
    const { own, servers, place, secret, log, links, leadership, ports, info, events } = options;
    this.standbys = new Standbys({
      own: own.store,
      isGatewayOnly: options.isGatewayOnly,
      entry: place < 0 ? undefined : options.address,
      ports,
      info,
      send: (link, message) => links().send(link, message),
      hostOf: (link) => links().addressOf(link) ?? '',
      ownHostOf: (link) => links().ownAddressOf(link),
    });
    this.standby = new Standby({
      ...events,
      users: (users) => {
        events.users(users);
        options.running.whenCurrent(() => {
          this.#users = users.version;
          this.#others.tellAll(this.#sign());
        });
      },
      tell: (server, message) => this.#others.tell(server, message),
    });
    this.#others = new OtherServers({
      own: own.store,
      servers,
      place,
      secret,
      log,
      events: {
        greeting: () => [this.#serverHello(), { kind: 'declares', ...options.declarations.own }],
        absences: options.absences,
        superseded: () => leadership().resign(now()),
        sign: () => this.#sign(),
        asked: (server, question, answer) => {
          leadership().onVoterRequest(server, question, answer, now());
          this.refuseDiverged();
          this.#options.asked();
        },
        told: (server, message, host) => {
          this.standby.told(server, message, host);
          if (message.kind === 'server-welcome') options.reached();
        },
        lost: (server) => {
          leadership().onServerLost(server, now());
          this.standby.lost(server);
          this.#options.lost();
        },
      },
    });
  }

  get serverPosition(): ServerPosition {
    return this.#others.serverPosition;
  }

  /** The addresses of unreachable servers, and for each address the slave in the same process. */
  get absent(): { readonly addresses: readonly string[]; readonly beside: ReadonlyMap<string, SlaveId> } {
    const { absent } = this.#others;
    const beside = new Map<string, SlaveId>();
    for (const [slave, own] of this.#besides)
      for (const [address, store] of absent) if (store === own) beside.set(address, slave);
    return { addresses: [...absent.keys()], beside };
  }

  /**
   * Whether the other connected servers have a majority of the votes. A link in either direction counts, since after a
   * restart one of the two opens later. A server that is about to stop does not count.
   */
  get areMajority(): boolean {
    const here = new Set([...this.standbys.stores, ...this.#others.stores]);
    for (const store of this.standbys.saving) here.delete(store);
    return areMajority(this.#options.voter.mark.lists, (voter) => here.has(voter));
  }

  /** Whether another machine needs the cluster for its last dump. A silent one loses its link, and does not count. */
  get isAnySaving(): boolean {
    return this.standbys.saving.some((store) => this.#others.stores.includes(store));
  }

  /** Tells all other servers whether this machine needs the cluster for its last dump. */
  announceSaving(isSaving: boolean): void {
    this.#isSaving = isSaving;
    this.#others.tellAll(this.#sign());
  }

  get listed(): readonly ListedServer[] {
    return this.#others.listed;
  }

  /** How many other servers this server knows of, from its options or from another server. */
  get known(): number {
    return this.#others.known;
  }

  /** The gateways of the other servers that serve clients. The host is undefined until we have reached the server. */
  get gateways(): readonly (OtherGateway & { readonly host: string | undefined })[] {
    return this.standbys.gateways.map((one) => ({ ...one, host: this.#others.hostOf(one.store) }));
  }

  /** The store id of the listed server that this server follows, or followed until its own election. */
  get followedStore(): StoreId | undefined {
    const { standby, listed } = this;
    return listed.find(({ address }) => formatAddress(address) === standby.leader?.server)?.store;
  }

  /** To be called when all ports are open. */
  begin(): void {
    this.#others.begin();
  }

  close(): void {
    if (this.#options.isGatewayOnly) this.#others.tellAll({ ...this.#sign(), isStopping: true });
    this.#others.close();
  }

  /** Tells all other servers whether this server is in contact with a leader. */
  hears(isLed: boolean): void {
    this.#isLed = isLed;
    this.#others.tellAll(this.#sign());
  }

  giveSigns(): void {
    this.#others.giveSigns();
  }

  #sign(): FromServer & { readonly kind: 'hears' } {
    const usage = this.#options.usage();
    // Without links this server may be shutting down, so do not read its store, which may be closed.
    const history = this.#others.stores.length === 0 ? undefined : this.#options.history();
    return {
      kind: 'hears',
      isLed: this.#isLed,
      users: this.#users,
      history,
      slackMs: this.#options.leadership().election.isLeading ? ownSlackMs() : 0,
      report: usage && { usage, wallMs: wallNow() },
      isSaving: this.#isSaving,
    };
  }

  /** Handles a message on a link that another server has opened to us. */
  onServer(link: LinkId, message: FromServer): void {
    const leadership = this.#options.leadership();
    if (message.kind === 'server-hello' && this.#isRefused(link, message)) return;
    // Every keep-alive is checked, since the other server may receive a forced log after it has connected.
    if (message.kind === 'hears' && this.#histories.isAheadOf(message.history))
      return this.#options.links().close(link);
    if (message.kind === 'declares') {
      this.#options.declarations.heard(link, message);
      return this.#noteDeclarations();
    }
    this.standbys.heard(link, message);
    if (message.kind === 'hears') {
      this.#histories.heard(link, message.history);
      noteSlackElsewhere(message.slackMs);
      leadership.onLeaderContact(link, message.isLed, now());
    }
    if (message.kind === 'server-hello') this.#onHello(link, message);
  }

  #onHello(link: LinkId, message: ServerHello): void {
    const leadership = this.#options.leadership();
    const place = this.standbys.placeOf(link);
    // This server has dialled itself.
    if (place === undefined) return;
    this.#histories.heard(link, message.history);
    const name = message.beside ?? formatAddress(place);
    if (message.isGatewayOnly !== true)
      this.#options.declarations.onServer(link, { store: place.store, name, start: message.start });
    const machine = this.#options.links().machineOf(link);
    leadership.onServer(
      link,
      { serverHello: message, machine, name: serverName(formatAddress(place)) },
      now(),
    );
    if (message.beside !== undefined && this.#besides.size < MEMBERS_MAX)
      this.#besides.set(message.beside, place.store);
    this.#others.meet(place.store, place);
  }

  closed(link: LinkId): void {
    this.#histories.closed(link);
    this.standbys.closed(link);
    this.#options.declarations.closed(link);
    this.#noteDeclarations();
  }

  /** Sends this server's new declaration of users to the leader and to all other servers. */
  declare(): void {
    this.#others.tellAll({ kind: 'declares', ...this.#options.declarations.own });
    this.#noteDeclarations();
  }

  /**
   * Asks all reachable servers to reread their users files. A server that stops responding is left out of the result,
   * as if it were down.
   */
  async askToReread(step: 'DIGEST' | 'DECLARE'): Promise<ReadonlyMap<string, Reply | undefined>> {
    const ask = async (server: string) =>
      [server, await this.standby.ask({ server }, rereadForwardedRequestOf(step), 'ACL LOAD')] as const;
    const replies = await Promise.all(this.#others.reachedServers.map(ask));
    return new Map(replies.filter(([, reply]) => reply !== LOST));
  }

  #noteDeclarations(): void {
    this.#options.declared(this.#options.declarations.all);
  }

  #isRefused(link: LinkId, serverHello: ServerHello): boolean {
    const { address, clusterId, history, isRegistered, leadership, links: linksNow, log } = this.#options;
    const stored = { clusterId: clusterId(), history: history() };
    const refusal = serverRefusalOf(serverHello, { address, isRegistered, isLed: this.#isLed, ...stored });
    if (refusal === undefined) return false;
    const { why, resigns } = refusal;
    if (resigns === 'this-server') leadership().resign(now());
    const links = linksNow();
    if (!this.#strangers.has(why))
      log.warn(`the coordination server at ${links.addressOf(link) ?? 'an unknown address'} ${why}`);
    this.#strangers.add(why);
    const mustResign = resigns === 'other-server';
    links.send(link, {
      kind: 'refused',
      why: `this server ${why}`,
      isFinal: true,
      ...(mustResign && { mustResign }),
    });
    links.close(link);
    return true;
  }

  /**
   * Disconnects servers whose metadata logs have changes that our log lost in a `force-quorum`. Such servers may have
   * connected before the quorum was forced here, or before we received the forced log.
   */
  refuseDiverged(): void {
    for (const link of this.#histories.linksAhead) this.#options.links().close(link);
  }

  #serverHello(): ServerHello {
    const { own, voter, clusterId, history, ports, beside, zone, isGatewayOnly } = this.#options;
    const { store, start } = own;
    const serverHello: ServerHello = {
      kind: 'server-hello',
      clusterId: clusterId(),
      history: history(),
      start: `${start}`,
      isLed: this.#isLed,
      ...ports(),
      version: packageVersion(),
      voter: { store, mark: voter.durable, proof: '' },
      beside,
      zone,
      meshName: this.meshName,
      isGatewayOnly,
    };
    const proof = proverOf(own.secret)(serverHelloClaim(serverHello)).toString('base64');
    return { ...serverHello, voter: { ...serverHello.voter, proof } };
  }
}
