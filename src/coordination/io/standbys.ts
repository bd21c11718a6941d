/**
 * The leader's side of its standbys (the other coordination servers): sends them the state that their gateways need,
 * and runs the client requests that they forward.
 */
import { formatAddress, plainHost } from '../../common/address.ts';
import { now } from '../../common/io/clock.ts';
import { after } from '../../common/time.ts';
import type { Partition, StoreId } from '../../common/ids.ts';
import type { ToSlave } from '../../common/message/control.ts';
import {
  type ServerHello,
  type FromServer,
  type InfoPart,
  type ServerFront,
  type ServerPlace,
  type ServerPorts,
  SILENCE_MS,
  type ToServer,
} from '../../common/message/servers.ts';
import { changeBetween, type View, wireOf } from '../../common/view.ts';
import type { InfoSection } from '../../redis/frontend/info/info.ts';
import { usersMessageOf, type UsersRecord } from '../metadata-log.ts';
import { type SharedCommand, unconfirmedText } from '../membership/order.ts';
import type { LinkId } from '../state.ts';

/** The leader's state that all standbys are sent. */
export interface Court {
  readonly term: number;
  readonly view: View;
  readonly lost: ReadonlySet<Partition>;
  readonly users: UsersRecord;
}

export interface StandbysOptions {
  readonly own: StoreId;
  /** This server's address in the list of servers. Undefined if it has not found itself there. */
  readonly entry: string | undefined;
  readonly isGatewayOnly: boolean;
  readonly ports: () => ServerPorts;
  readonly send: (link: LinkId, message: ToServer | ToSlave) => void;
  /** The address from which a link comes. */
  readonly hostOf: (link: LinkId) => string;
  /** The local address of a link. */
  readonly ownHostOf: (link: LinkId) => string | undefined;
  /** The cluster-wide sections of INFO. */
  readonly info: () => readonly InfoSection[];
}

/** The gateway of another server, and that server's store id. */
export interface OtherGateway {
  readonly store: StoreId;
  readonly port: number;
  readonly meshName: string;
}

interface AttachedStandby {
  /** Undefined if the standby has no gateway, as in `piazza-server`. */
  readonly gateway: OtherGateway | undefined;
  readonly place: ServerPlace;
  readonly front: ServerFront;
  /** The version of the users that is in force at the standby. */
  users: number;
  /** Whether the standby's machine is stopping, and has yet to write its last dump. */
  isSaving: boolean;
}

const partOf = ([title, fields]: InfoSection): InfoPart => ({
  title,
  lines: fields.map(([name, value]) => ({ name, value: `${value}` })),
});

export class Standbys {
  /** The address at which the first standby has reached this server. */
  reachedAt: string | undefined;
  readonly #options: StandbysOptions;
  readonly #known = new Map<LinkId, AttachedStandby>();
  /** Callbacks that wait for a standby to confirm a version of the users. */
  readonly #heard: (() => void)[] = [];
  /** The state that standbys are sent. Undefined while this server does not lead. */
  #court: Court | undefined;

  constructor(options: StandbysOptions) {
    this.#options = options;
  }

  placeOf(link: LinkId): ServerPlace | undefined {
    return this.#known.get(link)?.place;
  }

  get stores(): readonly StoreId[] {
    return [...this.#known.values()].map(({ place }) => place.store);
  }

  /** The servers whose machines are stopping, and have yet to write their last dumps. */
  get saving(): readonly StoreId[] {
    return [...this.#known.values()].flatMap(({ place, isSaving }) => (isSaving ? [place.store] : []));
  }

  /** Where clients find the other servers. */
  get fronts(): readonly ServerFront[] {
    return [...this.#known.values()].map(({ front }) => front);
  }

  get gateways(): readonly OtherGateway[] {
    return [...this.#known.values()].flatMap(({ gateway }) => gateway ?? []);
  }

  closed(link: LinkId): void {
    this.#known.delete(link);
    this.#tellWaiting();
  }

  heard(link: LinkId, message: FromServer): void {
    if (message.kind === 'server-hello') this.#greet(link, message);
    const known = this.#known.get(link);
    if (message.kind === 'hears' && known !== undefined) {
      known.users = message.users;
      known.isSaving = message.isSaving === true;
    }
    this.#tellWaiting();
    const others = [...this.#known.values()].flatMap((other) => (other === known ? [] : [other.place]));
    const info = this.#court && this.#options.info().map(partOf);
    const { own: store, entry, isGatewayOnly } = this.#options;
    this.#options.send(link, { kind: 'server-welcome', store, others, info, entry, isGatewayOnly });
  }

  #greet(link: LinkId, serverHello: ServerHello): void {
    const { voter, port, peerPort, sentinelPort, advertise } = serverHello;
    const host = this.#options.hostOf(link);
    // This server has dialled itself, which is how it finds its own entry in the list of servers.
    if (voter.store === this.#options.own) return;
    const place = { store: voter.store, host, port: peerPort };
    const front = { host: advertise ?? plainHost(host), port, sentinelPort };
    const { meshName } = serverHello;
    const gateway = meshName === undefined ? undefined : { store: voter.store, port, meshName };
    this.#known.set(link, { place, gateway, front, users: 0, isSaving: false });
    const own = this.#options.ownHostOf(link);
    this.reachedAt ??= own && plainHost(own);
    if (this.#court !== undefined) this.#welcome([link], this.#court);
  }

  /** Sends the full state to all standbys. Call this when this server becomes the leader. */
  lead(court: Court): void {
    this.#court = court;
    this.#welcome([...this.#known.keys()], court);
  }

  rest(): void {
    this.#court = undefined;
  }

  #welcome(links: readonly LinkId[], { term, view, lost, users }: Court): void {
    const { clusterId } = view;
    this.#tell(links, usersMessageOf(users));
    this.#tell(links, { kind: 'leads', term, clusterId, view: wireOf(view), ...this.#options.ports() });
    this.#tell(links, { kind: 'lost', partitions: [...lost] });
  }

  follow(view: View, lost: ReadonlySet<Partition>): void {
    const court = this.#court;
    if (court === undefined) return;
    const links = [...this.#known.keys()];
    this.#court = { ...court, view, lost };
    if (links.length === 0) return;
    const isLostSame = lost.size === court.lost.size && [...lost].every((one) => court.lost.has(one));
    if (!isLostSame) this.#tell(links, { kind: 'lost', partitions: [...lost] });
    if (view !== court.view) this.#tell(links, { kind: 'view', ...changeBetween(court.view, view) });
  }

  setUsers(users: UsersRecord): void {
    if (this.#court === undefined) return;
    this.#court = { ...this.#court, users };
    this.tellAll(usersMessageOf(users));
  }

  tellAll(message: ToSlave): void {
    this.#tell([...this.#known.keys()], message);
  }

  /**
   * Waits for all standbys to confirm the newest version of the users. Resolves with undefined on success or, after a
   * timeout, with an error message that names the missing standbys.
   */
  async usersUnheard(kind: SharedCommand['kind']): Promise<string | undefined> {
    const { version = 0 } = this.#court?.users ?? {};
    const silent = (): readonly ServerPlace[] =>
      [...this.#known.values()].flatMap(({ place, users }) => (users < version ? [place] : []));
    const end = after(now(), SILENCE_MS);
    while (silent().length > 0 && now() < end)
      await new Promise<void>((then) => {
        this.#heard.push(then);
        setTimeout(then, end - now()).unref();
      });
    const names = silent().map(formatAddress);
    return names.length === 0 ? undefined : unconfirmedText(kind, 'coordination servers', names);
  }

  #tellWaiting(): void {
    for (const then of this.#heard.splice(0)) then();
  }

  #tell(links: readonly LinkId[], message: ToServer | ToSlave): void {
    for (const link of links) this.#options.send(link, message);
  }
}
