/**
 * Flow control for one connection (`connection.ts`): decides how many commands it may dispatch now, based on its
 * unanswered commands and unread replies. A stalled connection resumes only when it is below half its limits.
 *
 * A client that has not logged in (a "stranger") is throttled: it may send one command at a time, takes turns with
 * other such clients, and must read its replies.
 */
import { LARGE_COMMAND_BYTES } from '../admission.ts';
import type { ReplyQueue } from '../../../resp/reply-queue.ts';
import { ConnectionThrottle, type PortThrottle } from '../../../../common/io/throttle/throttle.ts';
import { ConcurrencyLimit } from '../../../../common/wire/concurrency-limit.ts';
import type { WireRequest } from '../../../resp/request.ts';
import type { ClientLimits } from '../../../resp/client-limits.ts';
import type { QueryBuffer } from '../query-buffer.ts';
import { LargeCommand, type LargeCommands } from './large-commands.ts';
import type { ConnectionLimits, OpenCommands, Work } from './shared.ts';

/** The target limit for the total size of a batch's deferred replies, as estimated from recent replies. */
const BATCH_OUTPUT_BYTES = 32 * 1024 * 1024;

/**
 * If replies take longer than this, the connection accepts fewer commands at a time. Normal replies are much faster; a
 * failover takes about this long.
 */
const LONG_MS = 1_000;

/**
 * How much of a stalled client's input is read, to see whether it has hung up. More is read while a long wait polls for
 * that. Node's own sockets lose what is unread when the client resets its connection.
 */
const READ_AHEAD_BYTES = { usual: 64 << 10, polled: 8 << 20 };

interface BackpressureDeps {
  readonly limits: ConnectionLimits;
  readonly clientMemory: { readonly isRoomy: boolean };
  readonly throttle: PortThrottle;
  readonly large: LargeCommands;
  readonly guard: { readonly limits: ClientLimits; cutForOutput(client: Listener, why: string): void };
}

interface Listener {
  readonly outputBytes: number;
  readonly subscriptions: number;
}

interface Sender {
  /** The bytes queued in an open transaction. */
  readonly keptBytes: number;
  /** Whether the client is in a blocking command, which may wait for ever. */
  readonly isBlocked: boolean;
}

export class Backpressure {
  /** Whether the client's command is in a wait that polls for its hang-up. */
  isPolled = false;
  readonly #replies: ReplyQueue<WireRequest>;
  readonly #queryBuffer: QueryBuffer;
  readonly #open: OpenCommands;
  readonly #deps: BackpressureDeps;
  readonly #concurrencyLimit: ConcurrencyLimit;
  /** The bytes of push messages that may not have been read yet. */
  #pushed = 0;
  /**
   * The size of the largest unread push message. Two such messages may exceed the limit, so that a client can read one
   * while the next arrives.
   */
  #largestPushed = 0;
  #pace: ConnectionThrottle | undefined;
  /** Created at the connection's first large command. */
  #large: LargeCommand | undefined;

  constructor(
    replies: ReplyQueue<WireRequest>,
    queryBuffer: QueryBuffer,
    open: OpenCommands,
    deps: BackpressureDeps,
  ) {
    this.#replies = replies;
    this.#queryBuffer = queryBuffer;
    this.#open = open;
    this.#deps = deps;
    this.#concurrencyLimit = new ConcurrencyLimit(deps.limits.commandsMax, LONG_MS);
  }

  /** Records how long a deferred command took. */
  onAnswered(tookMs: number): void {
    this.#concurrencyLimit.onAnswered(tookMs, this.#replies.length);
  }

  /** Whether it is this connection's turn. If not, `resume` is called when it is. */
  hasTurn(isStranger: boolean, resume: Work): boolean {
    if (!this.#isThrottled(isStranger)) return true;
    this.#pace ??= new ConnectionThrottle(this.#deps.throttle, resume);
    return this.#pace.admits();
  }

  /**
   * Whether a throttled client has too many unread replies: half the output limit, which is the least that can keep a
   * connection stalled.
   */
  isHoarding(isStranger: boolean, outputBytes: number): boolean {
    return this.#isThrottled(isStranger) && outputBytes >= this.#deps.limits.outputPauseBytes / 2;
  }

  #isThrottled(isStranger: boolean): boolean {
    return isStranger || this.#deps.limits.isPublic === true;
  }

  /** The limits for the next batch. Before login a batch is one command, so nothing is parsed until AUTH has run. */
  batchMax(isStranger: boolean): { readonly commands: number; readonly bytes: number } {
    const commands = this.#isThrottled(isStranger) ? 1 : this.#commandsMax() - this.#replies.length;
    return { commands, bytes: this.#open.bytesMax - this.#replies.requestBytes };
  }

  /**
   * Updates the admission control for large commands; call this when commands arrive or are answered. If the client
   * must wait, `resume` is called when it is admitted. A connection from another server never waits: that server has
   * already admitted the command, and many clients share the connection. For a blocked client, input after the blocking
   * command is not counted.
   */
  noteLarge({ keptBytes, isBlocked }: Sender, isServer: boolean, resume: Work): void {
    const replies = this.#replies;
    const bytes = (isBlocked ? 0 : this.#queryBuffer.expectedBytes + keptBytes) + replies.requestBytes;
    if (bytes <= LARGE_COMMAND_BYTES && this.#open.largeBytes === 0) return;
    const large = (this.#large ??= new LargeCommand(this.#deps.large, resume));
    if (bytes > LARGE_COMMAND_BYTES) large.weigh(bytes, this.#queryBuffer.announced > 0 && !isServer);
    else large.endBehind({ next: replies.next - Number(isBlocked), written: replies.written });
    if (replies.requestBytes > LARGE_COMMAND_BYTES) large.take();
    this.#open.largeBytes = large.bytes;
    this.#open.note(replies);
  }

  get awaitsAdmission(): boolean {
    return this.#large?.isWaiting === true;
  }

  close(): void {
    this.#large?.end();
    this.#open.largeBytes = 0;
  }

  /** Whether enough outstanding commands have been answered to accept another. */
  hasServers(isStalled: boolean): boolean {
    const { length, requestBytes } = this.#replies;
    if (this.#open.isOverBudget(length) || this.#pace?.isWaiting === true || this.awaitsAdmission)
      return false;
    if (length === 0) return true;
    const share = isStalled ? 0.5 : 1;
    return length < this.#commandsMax() * share && requestBytes < this.#open.bytesMax * share;
  }

  /**
   * Whether unread output allows another command to run. Also true if too much input is buffered to wait any longer.
   */
  hasReader(outputBytes: number, isStalled: boolean): boolean {
    const { limits, clientMemory } = this.#deps;
    if (outputBytes < limits.outputPauseBytes * (isStalled ? 0.5 : 1)) return true;
    if (this.#open.isForMany) return false;
    return this.#queryBuffer.bytes >= limits.requestBytesMax || !clientMemory.isRoomy;
  }

  /** Whether a stalled connection's socket is read. With `hasServers`, only its unread replies stall it. */
  readsAhead(hasServers: boolean, isStranger: boolean): boolean {
    if (this.#open.isForMany) return false;
    if (this.isPolled) return this.#queryBuffer.bytes < READ_AHEAD_BYTES.polled;
    return hasServers || (!isStranger && this.#queryBuffer.bytes < READ_AHEAD_BYTES.usual);
  }

  /** Counts the bytes of a push message. If too many are unread, ends the connection and returns false. */
  admitsPush(client: Listener, more: number): boolean {
    const { outputBytes, subscriptions } = client;
    const { guard, limits } = this.#deps;
    this.#pushed = Math.min(this.#pushed, outputBytes) + more;
    const large = more > LARGE_COMMAND_BYTES ? more : 0;
    this.#largestPushed = Math.max(large, Math.min(this.#largestPushed, outputBytes));
    const bytesMax = subscriptions > 0 ? guard.limits.pubsub.hardBytes : limits.pushedBytesMax;
    if (this.#pushed <= bytesMax + 2 * this.#largestPushed) return true;
    guard.cutForOutput(client, 'it does not read the messages that it has subscribed to');
    return false;
  }

  #commandsMax(): number {
    const fitting = Math.floor(BATCH_OUTPUT_BYTES / this.#replies.usualReplyBytes);
    return Math.max(1, Math.min(this.#concurrencyLimit.size, fitting, this.#open.commandsMax));
  }
}
