/**
 * A client's connection to a slave, with the slave's own order of replies: they leave as their commands came.
 *
 *     commands ──► in order, some time later ──► the slave ──► replies, in order ──► some time later
 *
 * Broken, whatever is under way in either direction is lost, and both ends hear of it. Each reply is shown to
 * whoever judges it in the moment that the server gives it, which may be before it can leave.
 */
import { Listing, type Reply } from '../../src/common/reply.ts';
import type { Ticket } from '../../src/redis/resp/reply-queue.ts';
import { type CommandContext, contextOf, DEFAULT_CONTEXT } from '../../src/redis/commands/context.ts';
import type { Request } from '../../src/redis/resp/request.ts';
import { decodeReply, ReplyScanner } from '../../src/redis/resp/scanner.ts';
import { encodeCommand, encodeReply } from '../../src/redis/resp/writer.ts';
import type { DispatcherConnection } from '../../src/redis/frontend/session/dispatcher.ts';
import type { Frame } from './packet-loss.ts';
import type { World } from './world.ts';
import type { Process } from './process.ts';
import { capturable } from '../support/fakes/capturable.ts';

interface Owed {
  isKnown: boolean;
  reply: Reply;
  raw?: Buffer | undefined;
  readonly protocol: 2 | 3;
  /** Messages that leave right behind it. */
  behind?: Buffer[];
}

/** `protocol`: in which version of RESP the reply was asked for. */
export type ReplyHandler = (reply: Reply, protocol: 2 | 3) => void;

/** TCP sends a lost FIN again. */
const RETRANSMISSION_MS = 500;

const nothing = (): void => undefined;

export class Connection implements DispatcherConnection {
  readonly id: number;
  readOnly = false;
  database = 0;
  isOpen = true;
  protocol: 2 | 3 = 2;
  lastCommand = '';
  commandCount = 0;
  readonly traffic = { read: 0, written: 0 };
  subscriptions = 0;
  muted = 0;
  name = '';
  libName = '';
  libVersion = '';
  readonly remoteAddress = '';
  readonly localAddress = '';
  readonly openedAtMs = 0;
  readonly lastActiveAtMs = 0;
  readonly inputBytes = 0;
  readonly outputBytes = 0;
  isForReads = false;
  user: DispatcherConnection['user'];
  isNoTouch = false;
  #context = DEFAULT_CONTEXT;
  readonly isFromServer = true;
  /** How many commands were answered, or will be. */
  nextReply = 0;
  // In this world no client subscribes, quits or pauses others.
  readonly replyRaw = nothing;
  keptBytes = 0;
  readonly closeAfterReplies = nothing;
  readonly closeAfterThis = nothing;
  /** What was taken out of the bytes is in hand already. */
  readonly accept = nothing;
  readonly hasRoom = (): boolean => !this.isSuspended;
  isSuspended = false;
  suspended: DispatcherConnection['suspended'];
  /** How many deferred commands have no reply yet. */
  pending = 0;
  /** When it was last let go, by the world's clock. */
  resumedAt = 0;
  /** The command that its server has in hand, and who is shown the reply to it. */
  inHand: readonly Buffer[] = [];
  answered: (args: readonly Buffer[], reply: Reply, cameAt: number, isRaw?: boolean) => void = () =>
    undefined;
  /** Is shown each reply as bytes, in their order. */
  written: ((bytes: Buffer) => void) | undefined;
  /** Hears what a slave tells a gateway unasked. */
  notified: (bytes: Buffer) => void = () => undefined;
  /** Its server has closed it, and the other end hears so. */
  ended: () => void = () => undefined;
  /** A server that stands still for a moment gives its replies when that is over. */
  leavesAt: () => number = () => 0;
  /** Whether what is sent now gets there; what once did not holds up everything behind it. */
  reaches: (isReply: boolean) => boolean = () => true;
  /** How long lost packets hold it up. */
  delayOf: (isReply: boolean, frame: Frame) => number = () => 0;
  readonly #world: World;
  readonly #heard: ReplyHandler;
  /** Commands that have come and were not taken yet, and who takes them. */
  readonly #waiting: Request[] = [];
  #server: { readonly process: Process; readonly handle: (request: Request) => void } | undefined;
  readonly #owed: Owed[] = [];
  readonly #arrivals: [number, number] = [0, 0];
  readonly #stuck: [boolean, boolean] = [false, false];

  /** `id`: its server gives it to no other connection. */
  constructor(id: number, world: World, heard: ReplyHandler) {
    this.id = id;
    this.#world = world;
    this.#heard = heard;
    capturable(this);
  }

  get context(): CommandContext {
    return (this.#context = contextOf(this, this.#context));
  }

  get isClosing(): boolean {
    return !this.isOpen;
  }

  get isStuck(): boolean {
    return this.#stuck.includes(true);
  }

  /** Whether everything that was asked so far is answered. */
  get isCaughtUp(): boolean {
    return this.#owed.length === 0;
  }

  /** A command has come. If `handle` holds the connection back without taking it, it gets the same one again later. */
  receive(args: readonly Buffer[], process: Process, handle: (request: Request) => void): void {
    this.#server = { process, handle };
    this.#waiting.push({ args, raw: encodeCommand(args) });
    this.#takeWaiting();
  }

  #takeWaiting(): void {
    const { process, handle } = this.#server;
    while (this.#waiting.length > 0 && this.isOpen && !this.isSuspended) {
      if (process.isPaused) return process.to(() => this.#takeWaiting());
      const { nextReply } = this;
      handle(this.#waiting[0]);
      if (this.nextReply > nextReply || !this.isSuspended) this.#waiting.shift();
    }
  }

  suspend(): void {
    this.isSuspended = true;
  }

  resume(): void {
    if (!this.isSuspended) return;
    this.isSuspended = false;
    this.resumedAt = this.#world.now;
    this.#server?.process.in(0, () => this.#takeWaiting());
  }

  /** What nobody has asked for is on its way at once. */
  push(bytes: Buffer): void {
    const scanner = new ReplyScanner();
    scanner.push(bytes);
    for (let next = scanner.next(); next?.kind === 'reply'; next = scanner.next()) {
      const message = decodeReply(next.raw);
      this.#later(1, () => this.#heard(message, this.protocol));
    }
  }

  pushFirst(bytes: Buffer): void {
    this.push(bytes);
  }

  notify(bytes: Buffer): void {
    this.#later(
      1,
      () => this.notified(bytes),
      () => bytes.length,
    );
  }

  pushBefore(bytes: Buffer, reply: number): void {
    const before = this.#owed[Math.min(reply, this.nextReply) - this.firstUnwritten - 1];
    if (before === undefined) this.push(bytes);
    else (before.behind ??= []).push(bytes);
  }

  get firstUnwritten(): number {
    return this.nextReply - this.#owed.length;
  }

  reply(reply: Reply): void {
    this.nextReply += 1;
    this.answered(this.inHand, reply, this.#world.now);
    this.#owed.push({ isKnown: true, reply, protocol: this.protocol });
    this.#flush();
  }

  defer(): Ticket {
    const owed: Owed = { isKnown: false, reply: undefined, protocol: this.protocol };
    const { inHand } = this;
    const cameAt = this.#world.now;
    this.nextReply += 1;
    this.pending += 1;
    this.#owed.push(owed);
    const answer = (reply: Reply, raw?: Buffer): void => {
      this.answered(inHand, reply, cameAt, raw !== undefined);
      if (!owed.isKnown) this.pending -= 1;
      owed.isKnown = true;
      owed.reply = reply;
      owed.raw = raw;
      this.#flush();
      if (this.pending === 0) this.suspended?.interrupt('drained');
    };
    return { answer, answerRaw: (raw) => answer(decodeReply(raw), raw) };
  }

  /** Brings something to the slave, behind what was brought before. */
  carry(arrive: () => void, bytes = 0): void {
    this.#later(0, arrive, () => bytes);
  }

  #flush(): void {
    for (let [first] = this.#owed; first?.isKnown === true; [first] = this.#owed) {
      const { raw, protocol } = first;
      const reply =
        first.reply instanceof Listing ? decodeReply(encodeReply(first.reply, protocol)) : first.reply;
      this.#owed.shift();
      this.written?.(raw ?? encodeReply(reply, protocol));
      this.#later(
        1,
        () => this.#heard(reply, protocol),
        () => (raw ?? encodeReply(reply, protocol)).length,
      );
      for (const bytes of first.behind ?? []) this.push(bytes);
    }
  }

  #later(direction: 0 | 1, happen: () => void, bytes = (): number => 0): void {
    const from = direction === 1 ? Math.max(this.#world.now, this.leavesAt()) : this.#world.now;
    const delayMs = this.delayOf(direction === 1, { bytes, behind: this.#arrivals[direction] });
    const due = from + delayMs + this.#world.between(1, 20) / 10;
    const arrival = Math.max(this.#arrivals[direction], due);
    this.#arrivals[direction] = arrival;
    this.#world.at(arrival, () => {
      if (!this.isOpen) return;
      this.#stuck[direction] ||= !this.reaches(direction === 1);
      if (!this.#stuck[direction]) happen();
    });
  }
}

/** The server closes the connection so much later, and the other end hears of it as soon as the network allows. */
export function endAtServer(
  server: { readonly process: Process; hangUp(connection: Connection): void },
  connection: Connection,
  inMs: number,
): void {
  server.process.world.in(inMs, () => {
    server.hangUp(connection);
    if (connection.reaches(true)) connection.ended();
    else endAtServer(server, connection, RETRANSMISSION_MS);
  });
}
