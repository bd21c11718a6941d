/**
 * The connections of one server (`server.ts`): admits them, limits their number, and closes them.
 *
 * Invariants
 *   1. There are at most `connectionsMax` connections. A client that `connection-limit.ts` does not admit gets an error
 *      and is disconnected, unless a client that has not logged in can be evicted instead. `maxclients` further limits
 *      the clients, but not other servers (`excess-connection.ts`).
 *   2. `handler.closed` is called once for each `handler.opened`, also when the server closes.
 */
import { hostIn, isLocal } from '../../../../common/address.ts';
import { decoded } from '../../../../common/text/decoded.ts';
import { Deque } from '../../../../common/util/deque.ts';
import { EMPTY } from '../../../../common/util/empty.ts';
import type { Log } from '../../../../common/io/log.ts';
import { RateLimitedLog } from '../../../../common/io/rate-limited-log.ts';
import type { ClientSocket } from '../../../../common/io/sockets/socket.ts';
import { PortThrottle } from '../../../../common/io/throttle/throttle.ts';
import { clientsMaxOf } from './open-files.ts';
import { ExcessConnection, tooManyClients } from './excess-connection.ts';
import type { Encryption } from './tls-or-plain.ts';
import { isKeyword } from '../../../resp/parse/keyword.ts';
import { CLIENTS_MAX } from '../../../../common/limits.ts';
import { ClientGuard, isServer } from './client-guard.ts';
import type { Latencies } from '../../../../common/latencies.ts';
import { SERVER } from '../../../acl/user.ts';
import { ClientMemory, type HoldingLimits } from '../client-memory.ts';
import { IdleClients } from '../idle-clients.ts';
import { hasPlace, type Places } from '../connection-limit.ts';
import type { Request } from '../../../resp/request.ts';
import { encodeReply, SegmentPool } from '../../../resp/writer.ts';
import { RespConnection, type RespHandler } from './connection.ts';
import { LargeCommands } from './large-commands.ts';
import { type Arrival, InFlight, type ConnectionLimits, type Traffic, TickEnd } from './shared.ts';
import type { ConnectionDeps } from './connection-deps.ts';
import { DEPARTURE_MS_MAX, Departures } from '../departures.ts';
import type { InputClock } from '../input-end.ts';
import { idleClock, until } from '../../../../common/io/clock.ts';
import type { Clock } from '../../../../common/runner.ts';
import { HANDSHAKE_MS_MAX } from '../../../../common/io/cluster-secret.ts';

export interface RespLimits extends ConnectionLimits, HoldingLimits {
  readonly connectionsMax: number;
}

export interface ClientsOptions {
  readonly handler: RespHandler;
  /** Notes how long commands took that were not answered at once. */
  readonly latencies?: Latencies;
  /** Logs why clients are cut off. */
  readonly log?: Pick<Log, 'warn'> | undefined;
  /** Gives the id of the next client. By default, ids count up from 1. */
  readonly nextId?: (() => number) | undefined;
  /** Without this, all connections are plain text. */
  readonly encryption?: Encryption | undefined;
}

/** How long a rejected client gets to read its error, and how many rejected clients may be connected at once. */
const REFUSED_MS = 1_000;
const REFUSED_MAX = 16;

const tooMany = encodeReply(tooManyClients, 2);

/** Extra connections beyond `maxclients`, for other servers and for connections that may turn out to be a server's. */
const SURPLUS_MAX = 256;

const IDLE_LOOK_MS = 500;

/** The system's queues of new connections are empty after this many turns without one: a turn may poll them once. */
const QUIET_TURNS = 3;

/** The properties of the port at which a client arrived. */
interface Entrance extends Omit<Arrival, 'id'> {
  /** Whether clients must use TLS. */
  readonly isEncrypted: boolean;
}

const threadsClock: Clock & InputClock = { idleMs: () => performance.nodeTiming.idleTime, ...idleClock };

export class Clients {
  readonly connections = new Map<number, RespConnection>();
  readonly guard: ClientGuard<RespConnection>;
  #connectionsMax: number;
  /** `maxclients`. If undefined, only the total of connections is limited, whether of clients or servers. */
  #clientsMax: number | undefined;
  readonly #surplus = new Map<RespConnection, ExcessConnection>();
  readonly #openedAt = new WeakMap<RespConnection, number>();
  #idleLook: NodeJS.Timeout | undefined;
  /** Whether servers must authenticate with the cluster's secret. */
  readonly #hasSecret: boolean;
  readonly #deps: ConnectionDeps<RespConnection>;
  readonly #cuts: RateLimitedLog | undefined;
  readonly #refusals: RateLimitedLog | undefined;
  /** The last clients that were turned away. */
  readonly #refused = new Deque<ClientSocket>();
  /** How many clients each host has. */
  readonly #taken = new Map<string, number>();
  readonly #nextId: () => number;
  accepted = 0;
  rejected = 0;
  readonly traffic: Traffic = { read: 0, reads: 0, written: 0 };
  #emptied: () => void = () => undefined;
  /** Called before any input is handled. */
  beforeInput: () => void = () => undefined;
  /** How many more new connections may have waited through a standstill, and the turns since the last of them. */
  readonly #stale = { left: 0, quietTurns: 0 };

  constructor(limits: RespLimits, options: ClientsOptions, turn = new TickEnd(), clock = threadsClock) {
    const { handler, latencies, encryption, log, nextId } = options;
    this.#nextId = nextId ?? (() => this.accepted);
    const cut = (connection: RespConnection, why: string): void => this.#cut(connection, why);
    this.#cuts = log && new RateLimitedLog(log);
    this.#refusals = log && new RateLimitedLog(log);
    this.#hasSecret = encryption !== undefined;
    this.#connectionsMax = limits.connectionsMax;
    const all = { [Symbol.iterator]: () => this.connections.values() };
    this.guard = new ClientGuard(limits, all, cut);
    this.#deps = {
      limits,
      guard: this.guard,
      handler,
      pool: new SegmentPool(),
      turn,
      clock,
      departures: new Departures(clock),
      beforeInput: () => this.beforeInput(),
      throttle: new PortThrottle(),
      inFlight: new InFlight(limits, turn),
      large: new LargeCommands(limits.largeBytesMax, turn),
      latencies,
      traffic: this.traffic,
      clientMemory: new ClientMemory(limits, all, cut),
      cut,
      closed: (connection) => {
        this.#remove(connection);
      },
    };
  }

  /** Resolves when the commands of clients that have sent and closed are answered, or have had their time. */
  finishDepartures(): Promise<void> {
    return until(() => !this.#deps.departures.areAny, DEPARTURE_MS_MAX);
  }

  get max(): number {
    return this.#clientsMax ?? this.#connectionsMax;
  }

  limit(wanted: number, files: number): number {
    this.#connectionsMax = clientsMaxOf(files, Math.max(CLIENTS_MAX, wanted + SURPLUS_MAX));
    this.#clientsMax = Math.min(wanted, this.#connectionsMax);
    return this.#clientsMax;
  }

  limitBulks(bulkBytesMax: number): void {
    const { limits } = this.#deps;
    limits.request = { ...limits.request, bulkBytesMax };
  }

  closeIdleAfter(ms: number): void {
    clearInterval(this.#idleLook);
    if (ms === 0) return;
    const idle = new IdleClients<RespConnection>();
    this.#idleLook = setInterval(() => {
      for (const connection of idle.among(this.connections.values(), performance.now(), ms))
        connection.destroy();
    }, IDLE_LOOK_MS);
  }

  /**
   * Closes the connections of all clients, and drops their commands (E14). So it does with the connections that the
   * system has queued, of which there are at most `queuedMax`.
   */
  dropAll(queuedMax: number): void {
    for (const connection of this.connections.values()) {
      if (isServer(connection)) continue;
      connection.giveUp();
      connection.destroy();
    }
    this.#stale.left = queuedMax;
    this.#stale.quietTurns = 0;
    this.#deps.turn.add(this.#countQuietTurn);
  }

  readonly #countQuietTurn = (): void => {
    if ((this.#stale.quietTurns += 1) > QUIET_TURNS) this.#stale.left = 0;
    else this.#deps.turn.add(this.#countQuietTurn);
  };

  accept(socket: ClientSocket, entrance: Entrance): void {
    this.beforeInput();
    if (this.#stale.left > 0) {
      this.#stale.left -= 1;
      this.#stale.quietTurns = 0;
      return socket.destroy();
    }
    const host = hostIn(socket.remoteAddress);
    const places = {
      max: this.#connectionsMax,
      taken: this.connections.size,
      takenByHost: this.#taken.get(host) ?? 0,
    };
    if (!this.#hasRoom(isLocal(host, hostIn(socket.localAddress)), places)) {
      return this.turnAway(socket, entrance);
    }
    this.accepted += 1;
    this.#take(host, 1);
    if (this.#isFull) this.#expelStranger((one) => this.#isLingering(one));
    const excess = this.#isFull ? this.#newExcess() : undefined;
    const deps = excess === undefined ? this.#deps : { ...this.#deps, handler: excess };
    const connection = new RespConnection(
      { id: this.#nextId(), isForReads: entrance.isForReads, isForNode: entrance.isForNode },
      socket,
      deps,
    );
    this.connections.set(connection.id, connection);
    this.#openedAt.set(connection, performance.now());
    if (excess !== undefined) this.#surplus.set(connection, excess);
    connection.start();
    deps.handler.opened(connection);
  }

  /** Whether there are `maxclients` clients. */
  get #isFull(): boolean {
    const max = this.#clientsMax ?? Infinity;
    if (this.connections.size < max) return false;
    const isClient = (one: RespConnection): boolean => one.user !== SERVER && !this.#surplus.has(one);
    return [...this.connections.values()].filter(isClient).length >= max;
  }

  /** Whether the connection has had enough time to log in. A newer connection may be about to authenticate. */
  #isLingering(connection: RespConnection): boolean {
    return (
      !this.#surplus.has(connection) &&
      performance.now() - (this.#openedAt.get(connection) ?? 0) > HANDSHAKE_MS_MAX
    );
  }

  #newExcess(): ExcessConnection {
    const isGreeting = (first: Request | undefined): boolean => isKeyword(first?.args[0] ?? EMPTY, 'piazza');
    return new ExcessConnection({
      handler: this.#deps.handler,
      isServer: (connection, first) => (this.#hasSecret ? connection.isFromServer : isGreeting(first)),
      onRefused: () => (this.rejected += 1),
    });
  }

  /** Tells the client that there are too many clients. `why` is the system error that accepting more would cause. */
  turnAway(socket: ClientSocket, { isEncrypted }: Entrance, why?: string): void {
    this.rejected += 1;
    turnAway(socket, isEncrypted, () => this.#hurry(socket));
    if (why !== undefined) this.onRefused(why);
  }

  /**
   * Tracks a refused client that has been sent its error. Each holds a file descriptor, so the oldest is closed if
   * there are many.
   */
  #hurry(refused: ClientSocket): void {
    this.#refused.push(refused);
    if (this.#refused.length > REFUSED_MAX) this.#refused.shift()?.destroy();
  }

  onRefused(why: string): void {
    this.#refusals?.warn(
      why === 'EMFILE' || why === 'ENFILE'
        ? `a client was turned away, because too many files are open (${why})`
        : `clients cannot be accepted at the moment (${why})`,
    );
  }

  /** Whether there is room for one more client, if need be by closing one that has not logged in. */
  #hasRoom(isNear: boolean, places: Places): boolean {
    if (hasPlace(isNear, places)) return true;
    return hasPlace(isNear, { ...places, taken: places.taken - 1 }) && this.#expelStranger();
  }

  /** Closes the client that has been here longest without logging in. Returns false if there is none. */
  #expelStranger(mayGo: (connection: RespConnection) => boolean = () => true): boolean {
    for (const connection of this.connections.values()) {
      const isProven = this.#hasSecret && connection.isFromServer;
      if (connection.user !== undefined || isProven || !mayGo(connection)) continue;
      connection.destroy();
      this.#remove(connection);
      return true;
    }
    return false;
  }

  #remove(connection: RespConnection): void {
    // An evicted connection has already been removed by the time its socket closes.
    if (!this.connections.delete(connection.id)) return;
    this.#take(hostIn(connection.remoteAddress), -1);
    (this.#surplus.get(connection) ?? this.#deps.handler).closed(connection);
    this.#surplus.delete(connection);
    if (this.connections.size === 0) this.#emptied();
  }

  #take(host: string, places: number): void {
    const taken = (this.#taken.get(host) ?? 0) + places;
    if (taken === 0) this.#taken.delete(host);
    else this.#taken.set(host, taken);
  }

  /** Resolves when the handler has been told of the end of every connection. */
  close(): Promise<void> {
    clearInterval(this.#idleLook);
    this.guard.close();
    return new Promise((resolve) => {
      this.#emptied = resolve;
      if (this.connections.size === 0) resolve();
      for (const connection of this.connections.values()) connection.finish();
    });
  }

  #cut(connection: RespConnection, why: string): void {
    const { id, remoteAddress, user, name } = connection;
    const who = `${decoded(user?.name ?? 'not logged in')}${name === '' ? '' : `, ${name}`}`;
    this.#cuts?.warn(`client ${id} at ${remoteAddress} (${who}) was cut off: ${why}`);
    connection.destroy();
  }
}

/**
 * Sends the error and closes the connection. A TLS client can read it only after the handshake, so it is told at its
 * first request.
 */
function turnAway(socket: ClientSocket, isEncrypted: boolean, told: () => void): void {
  const cut = setTimeout(() => socket.destroy(), REFUSED_MS);
  let isTold = false;
  const tell = (): void => {
    if (isTold) return;
    isTold = true;
    socket.write([tooMany]);
    socket.end();
  };
  socket.open({
    received: tell,
    ended: () => undefined,
    drained: () => undefined,
    finished: told,
    closed: () => clearTimeout(cut),
  });
  if (!isEncrypted) tell();
}
