/**
 * A gateway's port in a world: the production connections, and its watch for a standstill, on simulated sockets.
 *
 * As in Linux, a socket keeps what has arrived while its process stands still, a connection waits in the backlog, and
 * bytes that are sent to a client that has closed bring a reset.
 */
import type { ClientSocket, SocketEvents } from '../../src/common/io/sockets/socket.ts';
import type { Reply } from '../../src/common/reply.ts';
import { sampleEveryMs, Standstill } from '../../src/gateway/standstill.ts';
import { Clients } from '../../src/redis/frontend/connections/io/clients.ts';
import { respLimits } from '../../src/redis/frontend/connections/io/server.ts';
import { TickEnd } from '../../src/redis/frontend/connections/io/shared.ts';
import { decodeReply, ReplyScanner } from '../../src/redis/resp/scanner.ts';
import { encodeCommand } from '../../src/redis/resp/writer.ts';
import type { GatewayDispatcher } from './gateway-dispatcher.ts';
import { LongTurns } from './long-turns.ts';
import { clockOf, type Process } from './process.ts';

/** The time that bytes take in either direction, and a turn of the event loop. */
const WIRE_MS = 0.3;
const TURN_MS = 0.05;

const BACKLOG = 16;

/** Other connections of a simulated gateway are numbered from 1. */
const FIRST_ID = 1_000_000;

export class Port {
  readonly gateway: GatewayDispatcher;
  standstills = 0;
  readonly #clients: Clients;
  #accepted = 0;

  /** For the present start of the gateway. With few `commandsMax`, most of a pipeline waits in its connection. */
  constructor(gateway: GatewayDispatcher, failureTimeoutMs: number, commandsMax: number) {
    this.gateway = gateway;
    const { process } = gateway;
    const { dispatcher, inPlace } = gateway;
    const handler = {
      opened: dispatcher.opened.bind(dispatcher),
      commands: dispatcher.commands.bind(dispatcher),
      takeInPlace: gateway.isStandalone ? undefined : inPlace.take.bind(inPlace),
      closed: dispatcher.closed.bind(dispatcher),
    };
    const options = { handler, nextId: () => FIRST_ID + (this.#accepted += 1) };
    const turn = new TickEnd((work) => process.in(TURN_MS, work));
    // Work takes no simulated time.
    const time = { idleMs: () => process.clock.monotonic(), ...clockOf(process) };
    this.#clients = new Clients({ ...respLimits, commandsMax }, options, turn, time);
    const { clock } = process;
    const clocks = {
      monotonic: () => clock.monotonic(),
      wall: () => clock.wall(),
      uptime: () => clock.uptime(),
      idleMs: time.idleMs,
      work: [],
    };
    const standstill = new Standstill(clocks, failureTimeoutMs, () => {
      this.standstills += 1;
      this.#clients.dropAll(BACKLOG);
      gateway.dropCommandLinks();
    });
    this.#clients.beforeInput = gateway.beforeSend = () => standstill.check();
    gateway.longTurns = new LongTurns({
      isRecent: () => standstill.isAfterLongTurn,
      lookForEnds: () => this.#clients.connections.forEach((connection) => connection.lookForEnd()),
      atTurnEnd: (work) => process.in(TURN_MS, work),
      linkOf: (name) => gateway.openLink(name),
    });
    const sample = (): void => {
      standstill.sample();
      process.in(sampleEveryMs(failureTimeoutMs), sample);
    };
    sample();
  }

  connect(): Wire {
    const wire = new Wire(this.gateway.process);
    wire.carry(() => this.#clients.accept(wire.socket, { isForReads: false, isEncrypted: false }));
    return wire;
  }
}

/** The client's end of a connection. */
export class Wire {
  readonly heard: Reply[] = [];
  readonly socket: ClientSocket;
  /** Whether the client has closed the connection, or has heard that the server did. */
  isClosed = false;
  readonly #process: Process;
  readonly #scanner = new ReplyScanner();
  #events: SocketEvents | undefined;
  /** What the server has not read yet. */
  readonly #unread: (Buffer | 'end')[] = [];
  #isPaused = false;
  #isDestroyed = false;
  /** When the system has last carried bytes, and when it has got the client's end. */
  #dataAt = 0;
  #endAt: number | undefined;

  constructor(process: Process) {
    this.#process = process;
    this.socket = {
      remoteAddress: '10.0.0.9:1',
      localAddress: '10.0.0.1:1',
      isFromServer: true,
      keepsInput: true,
      waitingBytes: 0,
      silenceBeforeEndMs: () => this.#endAt && Math.max(0, this.#endAt - this.#dataAt),
      open: (events) => void (this.#events = events),
      write: (pieces) => this.#toClient(Buffer.concat(pieces)),
      pause: () => void (this.#isPaused = true),
      resume: () => {
        if (this.#isPaused) process.in(TURN_MS, () => this.#read());
        this.#isPaused = false;
      },
      end: () => this.#destroy(),
      destroy: () => this.#destroy(),
    };
  }

  /** Sends the commands in one write. */
  send(lines: readonly string[]): this {
    const bytes = Buffer.concat(lines.map((line) => encodeCommand(line.split(' '))));
    return this.#toServer(bytes);
  }

  close(): void {
    this.isClosed = true;
    this.#toServer('end');
  }

  carry(arrive: () => void): void {
    this.#process.world.in(WIRE_MS, () => this.#process.to(arrive));
  }

  #toServer(piece: Buffer | 'end'): this {
    const { world } = this.#process;
    world.in(WIRE_MS, () => (piece === 'end' ? (this.#endAt = world.now) : (this.#dataAt = world.now)));
    this.carry(() => {
      this.#unread.push(piece);
      this.#read();
    });
    return this;
  }

  #read(isReset = false): void {
    while (!this.#isDestroyed && (!this.#isPaused || isReset) && this.#unread.length > 0) {
      const piece = this.#unread.shift();
      if (piece === 'end') this.#events.ended();
      else this.#events.received({ bytes: piece, at: 0, end: piece.length });
    }
  }

  #toClient(bytes: Buffer): void {
    this.#dataAt = this.#process.world.now;
    this.#process.world.in(WIRE_MS, () => {
      if (this.isClosed) return this.carry(() => this.#onReset());
      this.#scanner.push(bytes);
      for (let next = this.#scanner.next(); next?.kind === 'reply'; next = this.#scanner.next())
        this.heard.push(decodeReply(next.raw));
    });
  }

  #onReset(): void {
    this.#read(true);
    this.#destroy();
  }

  #destroy(): void {
    if (this.#isDestroyed) return;
    this.#isDestroyed = true;
    this.#process.in(TURN_MS, () => this.#events?.closed());
    this.#process.world.in(2 * WIRE_MS, () => void (this.isClosed = true));
  }
}
