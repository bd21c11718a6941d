/**
 * Control links and heartbeats: what lies between coordination servers and slaves.
 *
 * A control link keeps its order. When it breaks, the two ends may hear of it at different times, and the
 * slave makes a new one; a cut lets what is said vanish until both notice. Datagrams have weather of their own.
 * Where there are several servers, a slave has a link to one of them. When that ends, it goes to the one that was named to it
 * as the leader, or to the next.
 *
 * Whoever likes may open a link or send a datagram. What is not signed by the slave that it names is turned away here, as it
 * is by the real server (I8).
 */
import { invariant } from '../../src/common/invariant.ts';
import type { Question } from '../../src/common/metadata-log/voter.ts';
import { encodeVoterMessage } from '../../src/common/metadata-log/voter-codec.ts';
import { encodeControl } from '../../src/common/message/control-codec.ts';
import { isVoterProven, isRegistrationProven } from '../../src/common/message/claims.ts';
import type { FromSlave, ToSlave } from '../../src/common/message/control.ts';
import type { Heartbeat } from '../../src/common/wire/datagram.ts';
import type { CoordinationProcess } from './coordination.ts';
import type { Names } from './names.ts';
import { bytesIn } from './packet-loss.ts';
import { isProven } from './signatures.ts';
import type { SlaveProcess } from './slave.ts';
import type { Onlooker } from './onlooker.ts';
import { arrivalsOf, QUIET, type Cuts, type Place, type Weather } from './weather.ts';
import type { World } from './world.ts';

interface ControlLink {
  readonly number: number;
  readonly slave: SlaveProcess;
  readonly server: CoordinationProcess;
  /** When the server has accepted the slave, and when it last answered a heartbeat since. */
  registeredAt: number | undefined;
  answeredAt: number | undefined;
  isOpenAtSlave: boolean;
  isOpenAtServer: boolean;
  /** Once something did not get through, nothing behind it does. */
  isStuck: boolean;
  /** When the last message arrives in either direction, so that order is kept. */
  readonly lastArrival: { toSlave: number; toServer: number };
}

/** What a control link carries takes so much longer, until then; datagrams do not. */
interface Lag {
  readonly until: number;
  readonly toSlaveMs: number;
  readonly toServerMs: number;
}

/** Datagrams of an hour ago exist; a few seconds are enough to outlive a process. */
const LATE_DATAGRAM_TENTHS = 50_000;

/** What comes a second time comes at most so much later. */
const REPEATED_MS_MAX = 5_000;

/** After so long a dial that nobody answers is given up. */
const DIAL_MS = 2_000;

/** A server that has not accepted a slave after so long is given up, if there is another one. */
const REGISTRATION_MS = 5_000;

/** For so long after it has lost a leader, a slave gives that one less time. */
const FORMER_LEADER_MS = 500;

export class ControlNetwork {
  /** Of the datagrams. */
  weather: Weather = QUIET;
  /** A slave keeps a silent server while the others say that it leads, as in production. Otherwise links break more often. */
  asksFirst = false;
  /** Undefined: servers have addresses. */
  names: Names | undefined;
  /** The server in a slave's own process, which it asks first when it has lost the leader. */
  readonly beside = new Map<SlaveProcess, CoordinationProcess>();
  readonly #world: World;
  readonly #servers: readonly CoordinationProcess[];
  readonly #failureTimeoutMs: number;
  readonly #cuts: Cuts;
  readonly #links = new Map<number, ControlLink>();
  readonly #ofSlave = new Map<SlaveProcess, ControlLink>();
  /** At which server each link ends, or has ended. */
  readonly #serverOf = new Map<number, CoordinationProcess>();
  /** Which server each slave dials next. */
  readonly #turns = new Map<SlaveProcess, number>();
  /** The one that accepted it last gets its heartbeats. */
  readonly #home = new Map<SlaveProcess, CoordinationProcess>();
  /** When each slave last lost the link on which it was registered. */
  readonly #lostAt = new Map<SlaveProcess, number>();
  readonly lags = new Map<SlaveProcess, Lag>();
  /** Until when what a slave tells comes a second time. */
  readonly repeats = new Map<SlaveProcess, number>();
  /** Registrations and heartbeats that were signed by somebody else. */
  forged = 0;
  #numbers = 0;

  readonly #onlooker: Onlooker | undefined;

  constructor(
    world: World,
    servers: readonly CoordinationProcess[],
    {
      cuts,
      failureTimeoutMs,
      onlooker,
    }: { cuts: Cuts; failureTimeoutMs: number; onlooker?: Onlooker | undefined },
  ) {
    this.#onlooker = onlooker;
    this.#world = world;
    this.#servers = servers;
    this.#failureTimeoutMs = failureTimeoutMs;
    this.#cuts = cuts;
  }

  get #hasOthers(): boolean {
    return this.#servers.length > 1;
  }

  #next(slave: SlaveProcess): CoordinationProcess {
    const turn = this.#turns.get(slave) ?? 0;
    this.#turns.set(slave, turn + 1);
    const server = this.#servers[turn % this.#servers.length];
    invariant(server, 'there are servers');
    return server;
  }

  /** Who leads, as a server has told it. */
  #turnTo(slave: SlaveProcess, leader: Place): void {
    const place = this.#servers.findIndex(({ name }) => name === leader);
    if (place >= 0) this.#turns.set(slave, place);
  }

  /** Dials until it is connected, then registers. */
  connect(slave: SlaveProcess): void {
    if (!slave.isUp || this.#ofSlave.has(slave)) return;
    const server = this.#next(slave);
    if (
      this.names?.knows(slave, server.name) === false ||
      !server.isUp ||
      !this.#cuts.joins(slave.id, server.name)
    ) {
      const { life } = slave.process;
      this.#world.in(this.#world.between(50, 150), () => {
        if (slave.process.life === life) this.connect(slave);
      });
      return;
    }
    const link = {
      number: this.newNumber(),
      slave,
      server,
      isOpenAtSlave: true,
      isOpenAtServer: true,
      isStuck: false,
      registeredAt: undefined,
      answeredAt: undefined,
      lastArrival: { toSlave: 0, toServer: 0 },
    };
    this.#serverOf.set(link.number, server);
    this.#links.set(link.number, link);
    this.#ofSlave.set(slave, link);
    this.tell(slave, slave.registration());
    const isJustLost = this.#world.now < (this.#lostAt.get(slave) ?? -Infinity) + REGISTRATION_MS;
    const patienceMs = isJustLost && this.#home.get(slave) === server ? FORMER_LEADER_MS : REGISTRATION_MS;
    if (this.#hasOthers) this.#world.in(patienceMs, () => this.#giveUp(link));
  }

  #giveUp(link: ControlLink): void {
    if (this.#ofSlave.get(link.slave) === link && link.registeredAt === undefined) this.break(link.slave);
  }

  newNumber(): number {
    this.#numbers += 1;
    return this.#numbers;
  }

  /** Registers once more on the link that there is, or on the next. */
  register(slave: SlaveProcess): void {
    if (this.#ofSlave.has(slave)) this.tell(slave, slave.registration());
    else this.connect(slave);
  }

  tell(slave: SlaveProcess, message: FromSlave): void {
    const link = this.#ofSlave.get(slave);
    if (link === undefined) return;
    const arrives = this.#onlooker?.sent(slave.id, link.server.name, message, this.#world.now);
    this.#carry(
      link,
      'to server',
      () => encodeControl(message).length,
      () => {
        arrives?.();
        this.#arrive(link.number, message);
      },
    );
    if ((this.repeats.get(slave) ?? 0) > this.#world.now) this.#repeat(link.number, message);
  }

  #arrive(link: number, message: FromSlave): void {
    if (
      message.kind !== 'register' ||
      (isRegistrationProven(message, isProven) && isVoterProven(message, isProven))
    )
      this.#serverOf.get(link)?.feed({ kind: 'message', link, message });
    else this.forged += 1;
  }

  /** The same once more, when much has happened since: its link may have ended, and its slave too. */
  #repeat(number: number, message: FromSlave): void {
    this.#world.in(this.#world.between(1, REPEATED_MS_MAX), () => {
      // Who registers has a link of his own.
      const link = message.kind === 'register' ? this.openForStranger(this.#serverOf.get(number)) : number;
      this.tellAsStranger(link, message);
      if (link !== number) this.#world.in(this.#world.between(1, 500), () => this.hangUp(link));
    });
  }

  /** A link that belongs to no slave. What it is told is lost. */
  openForStranger(server = this.#servers[0]): number {
    const number = this.newNumber();
    if (server !== undefined) this.#serverOf.set(number, server);
    return number;
  }

  tellAsStranger(link: number, message: FromSlave): void {
    this.#serverOf.get(link)?.process.to(() => this.#arrive(link, message));
  }

  hangUp(link: number): void {
    const server = this.#serverOf.get(link);
    server?.process.to(() => server.feed({ kind: 'link-closed', link }));
  }

  hear(number: number, message: ToSlave): void {
    const link = this.#links.get(number);
    if (link === undefined) return;
    const { slave } = link;
    const arrives = this.#onlooker?.sent(link.server.name, slave.id, message, this.#world.now);
    this.#carry(
      link,
      'to slave',
      () => encodeControl(message).length,
      () => {
        arrives?.();
        if (message.kind === 'registered') {
          slave.directory.accepted(message.clusterId);
          this.#home.set(slave, link.server);
          link.registeredAt = this.#world.now;
        }
        if (message.kind === 'refused' && message.leader !== undefined) this.#turnTo(slave, message.leader);
        slave.hear(message);
      },
    );
  }

  /** The server asks the voter in a slave's directory. The reply takes the same link. */
  ask(number: number, question: Question): void {
    const link = this.#links.get(number);
    if (link === undefined) return;
    this.#carry(
      link,
      'to slave',
      () => bytesIn(encodeVoterMessage(question)),
      () => {
        const { life } = link.slave.process;
        link.slave.voter.hear(question, (reply) => {
          if (link.slave.process.life !== life) return;
          this.#carry(
            link,
            'to server',
            () => bytesIn(encodeVoterMessage(reply)),
            () => link.server.answered(number, reply),
          );
        });
      },
    );
  }

  #carry(
    link: ControlLink,
    direction: 'to server' | 'to slave',
    bytes: () => number,
    happen: () => void,
  ): void {
    const isToSlave = direction === 'to slave';
    const { slave, server } = link;
    this.#world.at(this.#arrivalOn(link, isToSlave, bytes), () => {
      const reaches = isToSlave
        ? this.#cuts.reaches(server.name, slave.id)
        : this.#cuts.reaches(slave.id, server.name);
      if (!reaches && !link.isStuck) this.#getStuck(link);
      if (link.isStuck) return;
      (isToSlave ? slave : server).process.to(() => {
        if (isToSlave ? link.isOpenAtSlave : link.isOpenAtServer) happen();
      });
    });
  }

  #arrivalOn({ slave, server, lastArrival }: ControlLink, isToSlave: boolean, bytes: () => number): number {
    const { now } = this.#world;
    const lag = this.lags.get(slave);
    const side = isToSlave ? 'toSlave' : 'toServer';
    const lagMs = lag !== undefined && lag.until > now ? lag[`${side}Ms`] : 0;
    const [from, to] = isToSlave ? [server.name, slave.id] : [slave.id, server.name];
    const delayMs = this.#cuts.delayOf(from, to, { bytes, behind: lastArrival[side] });
    lastArrival[side] = Math.max(lastArrival[side], now + 1 + lagMs + delayMs);
    return lastArrival[side];
  }

  /** What was lost is not said again on this link: sooner or later one of its ends gives it up. */
  #getStuck(link: ControlLink): void {
    link.isStuck = true;
    this.#world.in(this.#world.between(200, 2_500), () => {
      if (this.#ofSlave.get(link.slave) === link) this.break(link.slave);
    });
  }

  /** The link of a slave breaks; `isGone`: its process is no more, and nobody there hears of it. */
  break(slave: SlaveProcess, isGone = false): void {
    // Its next start begins with the first server.
    if (isGone) this.#turns.delete(slave);
    const link = this.#ofSlave.get(slave);
    if (link === undefined) return;
    this.#ofSlave.delete(slave);
    const isLateAtServer = this.#world.chance(20);
    this.#world.in(isLateAtServer ? this.#world.between(100, 2_000) : 0, () => this.#closeAtServer(link));
    // What is still answered to a process that is gone, its successor does not hear.
    if (isGone) link.isOpenAtSlave = false;
    else this.#closeAtSlave(link);
  }

  /** The server closes it, for a newer one or for good. */
  closeLink(number: number): void {
    const link = this.#links.get(number);
    if (link === undefined) return;
    link.isOpenAtServer = false;
    this.#links.delete(number);
    if (this.#ofSlave.get(link.slave) === link) {
      this.#ofSlave.delete(link.slave);
      this.#closeAtSlave(link);
    }
  }

  /** The server's process is gone. */
  breakAll(server: CoordinationProcess): void {
    for (const [slave, link] of [...this.#ofSlave]) if (link.server === server) this.break(slave);
  }

  /** The server has no more to say to anybody. */
  hangUpAll(server: CoordinationProcess): void {
    for (const link of [...this.#links.values()]) {
      if (link.server !== server) continue;
      this.closeLink(link.number);
      server.feed({ kind: 'link-closed', link: link.number });
    }
  }

  #closeAtServer(link: ControlLink): void {
    if (!link.isOpenAtServer) return;
    link.isOpenAtServer = false;
    this.#links.delete(link.number);
    link.server.process.to(() => link.server.feed({ kind: 'link-closed', link: link.number }));
  }

  #closeAtSlave(link: ControlLink): void {
    if (!link.isOpenAtSlave) return;
    link.isOpenAtSlave = false;
    const { slave } = link;
    const { life } = slave.process;
    const beside = this.beside.get(slave);
    if (link.registeredAt !== undefined) this.#lostAt.set(slave, this.#world.now);
    if (beside !== undefined && link.registeredAt !== undefined) this.#turnTo(slave, beside.name);
    slave.process.to(() => slave.feed({ kind: 'control-closed' }));
    this.#world.in(this.#world.between(50, 150), () => {
      if (slave.process.life === life) this.connect(slave);
    });
  }

  /** From here on the slave beats, as long as this life lasts. */
  beat(slave: SlaveProcess, everyMs: number): void {
    const { life } = slave.process;
    const again = (): void => {
      if (slave.process.life !== life) return;
      // Who stands still beats late; where the main loop alone hangs, the thread that beats does not know.
      if (slave.process.isPaused && !slave.isHanging && !slave.isBusy) return slave.process.to(again);
      slave.lookAround();
      this.sendHeartbeat(slave);
      this.#world.in(slave.process.clock.inWorld(everyMs), again);
    };
    again();
  }

  sendHeartbeat(slave: SlaveProcess): void {
    const { view } = slave.state;
    const server = this.#homeOf(slave);
    if (this.#hasOthers) this.#lookElsewhere(slave);
    if (view === undefined) return;
    if (this.#cuts.carriesDatagram(slave.id, server.name)) this.carryHeartbeat(slave.heartbeat(view), slave);
    else slave.beats += 1;
  }

  #homeOf(slave: SlaveProcess | undefined): CoordinationProcess {
    const server = (slave && this.#home.get(slave)) ?? this.#servers[0];
    invariant(server, 'there are servers');
    return server;
  }

  /** A server that has answered heartbeats, and has fallen silent, is given up. */
  #lookElsewhere(slave: SlaveProcess): void {
    const link = this.#ofSlave.get(slave);
    if (link?.answeredAt === undefined || this.#world.now <= link.answeredAt + this.#failureTimeoutMs) return;
    if (!this.asksFirst || this.#isContradicted(link)) this.break(slave);
  }

  /** Whether another server can be reached that does not name this one as the leader. */
  #isContradicted({ slave, server }: ControlLink): boolean {
    return this.#servers.some(
      (other) =>
        other !== server &&
        other.isUp &&
        this.#cuts.joins(slave.id, other.name) &&
        (other.isLeading || other.leadership.leaderAt(other.now) !== server.name),
    );
  }

  /** The reply to a heartbeat. */
  heard(server: CoordinationProcess, slave: SlaveProcess): void {
    if (!this.#cuts.carriesDatagram(server.name, slave.id)) return;
    this.#world.in(1, () =>
      slave.process.to(() => {
        slave.answeredAt = this.#world.now;
        const link = this.#ofSlave.get(slave);
        if (link?.server === server && link.registeredAt !== undefined) link.answeredAt = this.#world.now;
      }),
    );
  }

  /** `signer`: the slave that has signed it; undefined: somebody without its key. */
  carryHeartbeat(heartbeat: Heartbeat, signer: SlaveProcess | undefined): void {
    const from = { host: heartbeat.slave, port: signer?.process.life ?? 0 };
    const server = this.#homeOf(signer);
    for (const ms of arrivalsOf(this.#world, this.weather, 30, LATE_DATAGRAM_TENTHS)) {
      this.#world.in(ms, () => {
        if (signer === undefined) this.forged += 1;
        else server.process.to(() => server.feed({ kind: 'heartbeat', heartbeat, from }));
      });
    }
  }

  /** The reply to a heartbeat: it is not known here. */
  registerAfresh(server: CoordinationProcess, slave: SlaveProcess): void {
    if (!this.#cuts.carriesDatagram(server.name, slave.id)) return;
    slave.process.to(() => {
      // A registration may be on its way; a second one does no harm.
      if (!this.#ofSlave.has(slave)) this.connect(slave);
      else if (slave.state.isRegistered) this.tell(slave, slave.registration());
    });
  }

  /** The server dials the peer port once: a process that is gone refuses, one that cannot be reached says nothing. */
  probe(server: CoordinationProcess, slave: SlaveProcess, nonce: string): void {
    this.#world.in(1, () => {
      if (slave.isUp || !this.#cuts.joins(slave.id, server.name)) return;
      const { store } = slave.directory;
      server.process.to(() => server.feed({ kind: 'probe-refused', slave: slave.id, store, nonce }));
    });
  }

  /**
   * The server dials both ports of a slave that is to register: there and back, or until it gives up. `slave`: whoever has
   * that address.
   */
  dial(link: number, slave: SlaveProcess | undefined): void {
    const server = this.#serverOf.get(link);
    if (server === undefined) return;
    const isUp = slave?.isUp === true;
    const isReached = isUp && this.#cuts.joins(slave.id, server.name);
    const tookMs = isReached || !isUp ? this.#world.between(1, 20) / 10 : DIAL_MS;
    const trouble = isReached ? undefined : 'nobody answers at its ports';
    const { life } = server.process;
    this.#world.in(tookMs, () => {
      if (server.process.life !== life) return;
      server.process.to(() => server.feed({ kind: 'dialled', link, trouble }));
    });
  }
}
