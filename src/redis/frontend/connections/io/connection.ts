/**
 * The connection of one client: turns bytes into batches of commands, and writes the answers in order.
 *
 *      socket ──► parser ──► batch ──► handler ──► answers in order ──► writer ──► socket
 *         ▲         ▲          │
 *         │         └─ waits ◄─┤ while the client does not read its answers
 *         └──── not read ◄─────┘ while too much is unanswered
 *
 * Many libraries write a whole pipeline before they read any answer. So when a client is not reading, we keep reading
 * its socket and queue its commands, which are usually smaller than their answers. If too many are queued, they run
 * anyway, and `holdings.ts` bounds the memory of the answers. A connection from another server is simply paused,
 * because servers always read.
 *
 * The handler runs the commands, and `backpressure.ts` decides how many it gets at a time. This file also deals with
 * invalid input.
 *
 * Invariants
 *   1. The handler answers every command that it is given, in order and during the same call, with a reply or a ticket.
 *      Or it holds a command back, with all after it, and is given them again later.
 *   2. While there is no room for another command, what has arrived stays in the parser.
 *   3. A paused client socket resumes once its pending commands are answered, whether or not the client reads.
 *   4. After `destroy`, or once the connection has closed, answers are ignored.
 */
import type { Mark } from '../../../../common/mark.ts';
import type { User } from '../../../keyspace/rights.ts';
import { SERVER } from '../../../acl/user.ts';
import { EMPTY } from '../../../../common/util/empty.ts';
import { invariant } from '../../../../common/invariant.ts';
import type { Reply } from '../../../../common/reply.ts';
import type { CommandFigures } from '../../info/command-figures.ts';
import { AnswerQueue, silent, type Ticket, unheard } from '../../../resp/answer-queue.ts';
import type { Diversion } from '../diversion.ts';
import type { Holder } from '../holdings.ts';
import type { ClientSocket } from '../../../../common/io/sockets/socket.ts';
import type { Input } from '../../../../common/wire/in-place.ts';
import { copyOfPart } from '../../../../common/util/short-copy.ts';
import { WireRequest } from '../../../resp/request.ts';
import { failureOf, Inbox, type Offence } from '../inbox.ts';
import { RespWriter } from '../../../resp/writer.ts';
import { Backpressure } from './backpressure.ts';
import { Batch, restartTiming } from './batch.ts';
import { CommandLogs, NO_WORDS } from './command-logs.ts';
import type { Dismiss, Handler } from './handler.ts';
import { Outlet } from './outlet.ts';
import { type Arrival, Open, requestLimitsOf, type Traffic, type Work } from './shared.ts';
import type { ConnectionDeps } from './connection-deps.ts';
import type { SuspendedCommand } from '../../../resp/suspension/suspended-command.ts';

/** How much of a held-back client's input is read to see whether it has hung up. */
const READ_AHEAD_BYTES = 8 << 20;

export type RespHandler = Handler<RespConnection>;

export class RespConnection implements Holder {
  readonly id: number;
  /** The version of RESP that the client chose with HELLO. The handler sets it before it answers. */
  protocol: 2 | 3 = 2;
  /** Set by the handler. */
  database = 0;
  name = '';
  libName = '';
  libVersion = '';
  readonly remoteAddress: string;
  readonly localAddress: string;
  readonly openedAtMs: number = Date.now();
  /** Set by the handler, which knows the names of commands. */
  lastCommand = '';
  /** The number of commands dispatched so far. */
  commandCount = 0;
  /** The logged-in user; undefined before login. Set by the handler. */
  user: User | undefined;
  /** The statistics for commands that do not take the fast path. Set by the handler. */
  figures: CommandFigures | undefined;
  /** Called when a command is refused because it is too large. Set by the handler. */
  onOversized: (() => void) | undefined;
  /** Called in each turn in which a deferred answer has come. Set by the handler. */
  onAnswered: (() => void) | undefined;
  /** Whether the client connected to a read-only port. */
  readonly isForReads: boolean;
  /** Whether the client has asked for reads from replicas. */
  readOnly: boolean;
  /** The number of channels and patterns to which the client has subscribed. */
  subscriptions = 0;
  /** How many of the next replies are not to be sent. */
  muted = 0;
  isNoEvict = false;
  isNoTouch = false;
  /** While set, receives the replies of a transaction's commands in place of the connection. Set by the handler. */
  diversion: Diversion | undefined;
  mark: Mark | undefined;
  isSuspended = false;
  suspended: SuspendedCommand | undefined;
  readonly tellOrigins = (): void => this.#answers.tellOrigins();

  readonly #socket: ClientSocket;
  readonly #deps: ConnectionDeps<RespConnection>;
  readonly #logs: CommandLogs<RespConnection>;
  readonly #inbox: Inbox;
  readonly #writer: RespWriter;
  readonly #outlet: Outlet;
  readonly #answers: AnswerQueue<WireRequest>;
  readonly #backpressure: Backpressure;
  readonly open: Open;
  readonly #work: Work = () => this.#onTurn();
  #stage: 'open' | 'closing' | 'closed' = 'open';
  readonly #batch = new Batch();
  /** Set while the client is blocked: its blocking command, and the function that ends the wait. */
  #blocked: { readonly command: WireRequest | undefined; readonly dismiss: Dismiss } | undefined;
  /** The amount of output at which the rest of the current batch is held back for a moment. */
  #outputEnough = Infinity;
  #isLast = false;
  /** The bytes that the handler holds for this client between commands, such as a queued transaction. */
  keptBytes = 0;
  #gathered = 0;
  #readBytes = 0;
  /** Whether the socket is not read because there is no room for more commands. */
  #stalled = false;
  /** Whether the client has ended its side of the connection. */
  #inputOver = false;

  constructor({ id, isForReads }: Arrival, socket: ClientSocket, deps: ConnectionDeps<RespConnection>) {
    this.id = id;
    this.isForReads = this.readOnly = isForReads;
    this.#socket = socket;
    this.#deps = deps;
    this.remoteAddress = socket.remoteAddress;
    this.localAddress = socket.localAddress;
    this.#logs = new CommandLogs<RespConnection>(this, deps);
    this.#inbox = new Inbox(deps.limits.request);
    this.#writer = new RespWriter(deps.pool);
    this.#outlet = new Outlet(socket, this.#writer, deps);
    this.#answers = new AnswerQueue(this.#writer, (...settled) => this.#onSettling(...settled));
    this.#answers.onMeasured = (command, bytes) => this.#logs.noteSizes(command, bytes);
    this.open = new Open(deps.inFlight);
    this.#backpressure = new Backpressure(this.#answers, this.#inbox, this.open, deps);
  }

  /**
   * Whether the client is a server of the cluster. Always true if the cluster has no secret to authenticate servers.
   */
  get isFromServer(): boolean {
    return this.#socket.isFromServer;
  }

  get traffic(): Traffic {
    return { read: this.#readBytes, written: this.#outlet.writtenBytes };
  }

  /** The number of deferred commands without an answer. */
  get pending(): number {
    return this.#answers.pending;
  }

  /** The bytes of received but undispatched input, plus `keptBytes`. */
  get inputBytes(): number {
    return this.#gathered;
  }

  /** Bytes of answers that the operating system has not taken yet. */
  get outputBytes(): number {
    return this.#outlet.waitingBytes + this.#answers.heldBytes;
  }

  /** Like `outputBytes`, but 0 once the connection is closed. */
  get unreadBytes(): number {
    return this.#stage === 'closed' ? 0 : this.outputBytes;
  }

  /**
   * When the client's last command was handled, or when it connected if there was none. Uses the clock of `openedAtMs`.
   */
  get lastActiveAtMs(): number {
    return Date.now() - (performance.now() - this.#batch.claimedAt);
  }

  /** Answers the next command at once. */
  reply(reply: Reply): void {
    if (this.diversion !== undefined) return this.diversion.reply(reply);
    if (!this.#claimNow(reply) || this.#isSwallowed()) return;
    this.#answers.reply(reply, this.protocol, this.#batch.last);
  }

  /**
   * Like `reply`, with bytes already encoded for this connection's version of RESP. The bytes must not change
   * afterwards. They may include push messages, so they are sent even if the client wants no replies.
   */
  replyRaw(bytes: Buffer): void {
    if (this.diversion !== undefined) return this.diversion.replyRaw(bytes);
    if (!this.#claimNow(undefined, bytes)) return;
    this.#isSwallowed();
    this.#answers.replyRaw(bytes);
  }

  /**
   * Sends a push message after the answers to all commands so far, including pending ones, but ahead of a blocked
   * command's answer.
   */
  push(bytes: Buffer): void {
    if (this.#stage !== 'open' || !this.#backpressure.admitsPush(this, bytes.length)) return;
    this.#answers.push(bytes);
    this.#deps.turn.add(this.#work);
  }

  /** The number of the next answer. While commands are being handled, this is the answer to the current one. */
  get nextAnswer(): number {
    return this.#answers.next;
  }

  /** The number of the first answer that is not written yet. */
  get firstUnwritten(): number {
    return this.#answers.written;
  }

  /**
   * Sends a push message at once, ahead of the pending answers. The message must also follow the answer with the number
   * `behind`, so if that answer is still pending, the message is sent again after the pending answers. A RESP2 client
   * would mistake an early message for an answer, so it gets only the later copy.
   */
  pushFirst(bytes: Buffer, behind: number): void {
    if (this.#stage !== 'open' || !this.#backpressure.admitsPush(this, bytes.length)) return;
    const isFirst = this.#answers.overtake(bytes);
    if (!isFirst || behind >= this.#answers.written) this.#answers.replyRaw(bytes);
    this.#flush();
  }

  /** Sends a push message as soon as all answers before number `answer` have been written. */
  pushBefore(bytes: Buffer, answer: number): void {
    if (this.#stage !== 'open' || !this.#backpressure.admitsPush(this, bytes.length)) return;
    this.#answers.insertBefore(answer, bytes);
    this.#flush();
  }

  /**
   * Sends a gateway an out-of-band notice about its blocked clients, ahead of the pending answers. Unlike push
   * messages, notices need no output limit, since they result only from the gateway's own commands.
   */
  notify(bytes: Buffer): void {
    if (this.#stage !== 'open') return;
    this.#answers.notify(bytes);
    this.#deps.turn.add(this.#work);
  }

  /**
   * Defers the next command's answer, and returns a ticket for it. Later answers wait until that ticket is answered.
   */
  defer(blocks = false): Ticket {
    if (this.diversion !== undefined) return this.diversion.defer();
    const command = this.#claim();
    if (command === undefined) return unheard;
    const ticket = this.#answers.defer(this.protocol, command);
    if (blocks && this.protocol === 3) this.#answers.noteBlocking();
    this.open.note(this.#answers);
    return this.#isSwallowed() ? silent(ticket) : ticket;
  }

  /**
   * Holds back all further answers until the returned function is called. Meanwhile `bytes` count as unanswered input.
   */
  withhold(bytes: number): () => void {
    if (this.diversion !== undefined) return this.diversion.withhold();
    if (this.#stage !== 'open') return () => undefined;
    const ticket = this.#answers.defer(this.protocol, new WireRequest(NO_WORDS, bytes));
    this.open.note(this.#answers);
    return () => ticket.answerRaw(EMPTY);
  }

  /** Registers a command that the handler parsed directly from the input, as the next to be answered or deferred. */
  accept(args: readonly Buffer[], size: number): void {
    this.#batch.begin([new WireRequest(args, size)]);
    this.commandCount += 1;
  }

  /**
   * Holds back the next command and all later ones until `resume`, and stops reading the socket. A blocking command
   * passes `dismiss`: then the socket is still read, and `dismiss` is called if the client hangs up, so that no element
   * is popped for a dead client.
   */
  suspend(dismiss?: Dismiss): void {
    if (this.diversion !== undefined) return this.diversion.suspend();
    this.isSuspended = true;
    this.#blocked = dismiss && { command: this.#batch.last, dismiss };
    if (this.#inputOver || this.#stage !== 'open') dismiss?.(this.#inputOver);
  }

  /** Polls a held-back client. Each call lets one more chunk be read, since the end comes after all that was sent. */
  hasHungUp(): boolean {
    if (this.#stage === 'open' && this.#inbox.bytes < READ_AHEAD_BYTES) this.#socket.resume();
    return this.#inputOver;
  }

  /**
   * Called before a large reply to a read. If other large replies must go first, holds the command back and returns
   * true.
   */
  awaitsRoom(bytes: number): boolean {
    return this.user !== SERVER && this.#deps.large.replies.holds(this, bytes);
  }

  /** Restarts the timing of a blocking command. As in Redis, time spent blocked does not count as execution time. */
  restartClock(): void {
    restartTiming(this.#blocked?.command);
  }

  resume(): void {
    if (this.diversion !== undefined) return this.diversion.resume();
    if (!this.isSuspended) return;
    this.isSuspended = false;
    this.#blocked = undefined;
    this.#deps.turn.add(this.#work);
  }

  /**
   * Takes no more commands, writes all answers to those so far, including deferred ones, and then ends the connection.
   * Anything that is answered after this call, such as the rest of a batch, is dropped.
   */
  closeAfterReplies(): void {
    if (this.#stage !== 'open') return;
    this.#stage = 'closing';
    // What still arrives is read and ignored, so that we notice when the client has gone.
    this.#socket.resume();
    this.#blocked?.dismiss(false);
    this.#deps.turn.add(this.#work);
  }

  /** The current command is the last one. Those after it are dropped. */
  closeAfterThis(): void {
    if (this.diversion === undefined) this.#isLast = true;
    else this.diversion.isLast = true;
  }

  /** Whether the handler should go on with the next command: the connection has not ended and is not held back. */
  get isOpen(): boolean {
    return this.#stage === 'open' && !this.isSuspended && this.outputBytes < this.#outputEnough;
  }

  get isBlocked(): boolean {
    return this.#blocked !== undefined;
  }

  get isClosing(): boolean {
    return this.#stage !== 'open';
  }

  /** Called when the server closes: writes the known answers, drops the rest, and ends the connection. */
  finish(): void {
    if (this.#stage === 'closed' || this.#outlet.isEnding) return;
    this.#stage = 'closing';
    this.#socket.resume();
    this.#blocked?.dismiss(false);
    this.#outlet.end();
    this.#outlet.linger();
  }

  /**
   * Ends the connection at once. Answers that the client has not received are lost, and it cannot know what was done.
   */
  destroy(): void {
    this.#release();
    this.#socket.destroy();
  }

  /** Starts reading. This is not part of the constructor, so that the handler can be told of the connection first. */
  start(): void {
    this.#socket.open({
      received: (input) => this.#onReceived(input),
      ended: () => {
        this.#inputOver = true;
        if (this.#blocked !== undefined) this.#blocked.dismiss(true);
        else if (!this.#stalled) this.closeAfterReplies();
      },
      drained: () => {
        if (this.#stalled || this.#outlet.hasBacklog) this.#deps.turn.add(this.#work);
      },
      finished: () => this.#outlet.linger(),
      closed: () => {
        this.#release();
        this.#deps.closed(this);
      },
    });
  }

  #onReceived(input: Input): void {
    this.#deps.traffic.read += input.end - input.at;
    this.#readBytes += input.end - input.at;
    if (this.#stage !== 'open') return;
    this.#takeInPlace(input);
    this.#answerInPlace(input);
    if (input.at < input.end) {
      const { bytes, at, end } = input;
      this.#inbox.push(this.#socket.keepsInput ? bytes.subarray(at, end) : copyOfPart(bytes, at, end));
      if (!this.#stalled) this.#pump();
      else if (this.isSuspended && !this.isBlocked) this.#socket.pause();
    }
    this.#flush();
    this.#count();
    this.#wakeIfRoom();
  }

  /** Answers commands straight from the input buffer, up to the first for which that is not possible. */
  #answerInPlace(input: Input): void {
    const { handler } = this.#deps;
    if (handler.answerInPlace === undefined || this.#logs.needsEachCommand) return;
    while (input.at < input.end && this.#isCaughtUp()) {
      const startedAt = performance.now();
      const start = input.at;
      const count = handler.answerInPlace(this, input, this.#writer.room());
      if (count === 0) return;
      this.#batch.claimedAt = startedAt;
      this.commandCount += count;
      this.#answers.written += count;
      this.#logs.noteTogether(input, start, performance.now() - startedAt);
    }
  }

  /** Hands over commands straight from the input buffer, up to the first for which that is not possible. */
  #takeInPlace(input: Input): void {
    while (input.at < input.end && this.#inbox.isEmpty && !this.#stalled && this.#hasRoom())
      if (this.#deps.handler.takeInPlace?.(this, input) !== true) return;
  }

  /** Whether the client has no pending answers and no queued input, and has not turned replies off. */
  #isCaughtUp(): boolean {
    const isIdle = this.#answers.length === 0 && this.#inbox.isEmpty && !this.isSuspended && !this.#stalled;
    return isIdle && this.muted === 0 && this.outputBytes < this.#deps.limits.outputPauseBytes;
  }

  #onTurn(): void {
    this.onAnswered?.();
    if (this.pending === 0) this.suspended?.interrupt('drained');
    this.#flush();
    this.#deps.holdings.answered(this.#answers.takeNewlyHeld());
    if (this.open.largeBytes > 0) this.#noteLarge();
    if (!this.#stalled || this.#stage !== 'open') return;
    this.#pump();
    this.#flush();
    this.#count();
    this.#wakeIfRoom();
  }

  /** Schedules a stalled connection if a write has freed room. It resumes in the next turn, to be fair to others. */
  #wakeIfRoom(): void {
    if (this.#stalled && this.#hasRoom()) this.#deps.turn.add(this.#work);
  }

  #onSettling(command: WireRequest, reply: Reply, raw: Buffer | undefined): void {
    this.open.note(this.#answers);
    this.#deps.turn.add(this.#work);
    if (command.args === NO_WORDS) return;
    this.#backpressure.onAnswered(this.#logs.noteDeferred(command, reply, raw));
  }

  /** Dispatches the buffered commands for as long as backpressure allows. */
  #pump(): void {
    while (this.#hasRoom() && this.#backpressure.hasTurn(this.user === undefined, this.#work)) {
      this.#passOn();
      this.#noteLarge();
      if (this.#inbox.isRead && !this.isSuspended && !this.#backpressure.awaitsAdmission) return this.#goOn();
    }
    if (this.#stage === 'open') this.#stall();
  }

  /** Dispatches one batch. */
  #passOn(): void {
    const isStranger = this.user === undefined;
    this.#inbox.limitTo(requestLimitsOf(this.#deps.limits, this.user === SERVER));
    const next = this.#inbox.take(this.#backpressure.batchMax(isStranger), isStranger);
    if ('kind' in next) this.#refuse(next);
    else if (next.length > 0) this.#give(next);
  }

  #noteLarge(): void {
    if (this.#stage !== 'closed') this.#backpressure.noteLarge(this, this.user === SERVER, this.#work);
  }

  #give(batch: readonly WireRequest[]): void {
    this.#batch.begin(batch);
    this.#outputEnough = this.outputBytes + this.#deps.limits.outputPauseBytes;
    this.#deps.handler.commands(this, batch);
    const claimed = this.#batch.end();
    this.commandCount += claimed;
    const isOver = claimed === batch.length || this.#stage !== 'open';
    invariant(
      isOver || !this.isOpen,
      'each command of a batch is answered, deferred or held back before the next batch',
    );
    if (!isOver) this.#inbox.putBack(batch.slice(claimed));
    this.#outputEnough = Infinity;
  }

  #claim(): WireRequest | undefined {
    if (this.#stage !== 'open') return undefined;
    const command = this.#batch.claim();
    if (this.#isLast) this.closeAfterReplies();
    return command;
  }

  /**
   * Takes a command that is answered at once. Returns false if the connection has ended, so that no reply can be sent.
   */
  #claimNow(reply: Reply, raw?: Buffer): boolean {
    const command = this.#claim();
    if (command === undefined) return false;
    this.#logs.noteTime(command, this.#batch.lap(), reply, raw);
    return true;
  }

  /** Whether the client does not want the reply to this command. */
  #isSwallowed(): boolean {
    if (this.muted === 0) return false;
    this.muted -= 1;
    return true;
  }

  /** Answers input that is not a valid command, or is too large. */
  #refuse(parsed: Offence): void {
    if (parsed.kind !== 'broken') this.onOversized?.();
    this.#answers.reply(failureOf(parsed), this.protocol);
    if (parsed.kind === 'broken') this.closeAfterReplies();
  }

  #hasRoom(): boolean {
    return this.#hasServers() && this.#backpressure.hasReader(this.outputBytes, this.#stalled);
  }

  #hasServers(): boolean {
    return this.#stage === 'open' && !this.isSuspended && this.#backpressure.hasServers(this.#stalled);
  }

  #stall(): void {
    if (this.#backpressure.isHoarding(this.user === undefined, this.outputBytes))
      return this.#deps.cut(this, 'it does not read its replies');
    this.#stalled = true;
    if (this.#blocked !== undefined || (this.#hasServers() && !this.open.isForMany))
      return this.#socket.resume();
    this.#socket.pause();
    if (this.#deps.inFlight.exhausted) this.#deps.inFlight.wait(this.#work);
  }

  #goOn(): void {
    if (!this.#stalled) return;
    this.#stalled = false;
    this.#socket.resume();
    if (this.#inputOver) this.closeAfterReplies();
  }

  #count(): void {
    const bytes = this.#stage === 'open' ? this.#inbox.bytes + this.keptBytes : 0;
    if (bytes === this.#gathered) return;
    const grown = bytes - this.#gathered;
    this.#gathered = bytes;
    this.#deps.holdings.gathered(grown);
    if (grown > 0 && !this.#stalled) this.#deps.guard.checkInput(this);
  }

  #flush(): void {
    if (this.#stage === 'closed' || this.#deps.guard.stops(this)) return;
    if (this.#outlet.send()) this.#deps.turn.add(this.#work);
    if (this.#stage === 'closing' && this.#answers.length === 0) this.#outlet.end();
  }

  /** Releases the resources shared with other connections. Later answers are ignored. */
  #release(): void {
    this.#outlet.close();
    if (this.#stage === 'closed') return;
    this.#stage = 'closed';
    this.#count();
    this.#deps.inFlight.forget(this.#work);
    this.#answers.close();
    this.#backpressure.close();
    this.open.note(this.#answers);
  }
}
