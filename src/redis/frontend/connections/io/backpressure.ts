/**
 * Flow control for one connection (`connection.ts`): decides how many commands it may dispatch now, based on its
 * unanswered commands and unread replies. A stalled connection resumes only when it is below half its limits.
 *
 * A client that has not logged in (a "stranger") is throttled: it may send one command at a time, takes turns with
 * other such clients, and must read its replies.
 */
import { LARGE_COMMAND_BYTES } from '../admission.ts';
import type { AnswerQueue } from '../../../resp/answer-queue.ts';
import { Pace, type Throttle } from '../../../../common/io/throttle/throttle.ts';
import { Intake } from '../../../../common/wire/intake.ts';
import type { WireRequest } from '../../../resp/request.ts';
import type { ClientLimits } from '../../../resp/client-limits.ts';
import type { Inbox } from '../inbox.ts';
import { LargeCommand, type LargeCommands } from './large-commands.ts';
import type { ConnectionLimits, Open, Work } from './shared.ts';

/** The target limit for the total size of a batch's deferred replies, as estimated from recent replies. */
const BATCH_OUTPUT_BYTES = 32 * 1024 * 1024;

/**
 * If replies take longer than this, the connection accepts fewer commands at a time. Normal replies are much faster; a
 * failover takes about this long.
 */
const LONG_MS = 1_000;

interface BackpressureDeps {
  readonly limits: ConnectionLimits;
  readonly holdings: { readonly isRoomy: boolean };
  readonly throttle: Throttle;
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
  readonly #answers: AnswerQueue<WireRequest>;
  readonly #inbox: Inbox;
  readonly #open: Open;
  readonly #deps: BackpressureDeps;
  readonly #intake: Intake;
  /** The bytes of push messages that may not have been read yet. */
  #pushed = 0;
  /**
   * The size of the largest unread push message. Two such messages may exceed the limit, so that a client can read one
   * while the next arrives.
   */
  #largestPushed = 0;
  #pace: Pace | undefined;
  /** Created at the connection's first large command. */
  #large: LargeCommand | undefined;

  constructor(answers: AnswerQueue<WireRequest>, inbox: Inbox, open: Open, deps: BackpressureDeps) {
    this.#answers = answers;
    this.#inbox = inbox;
    this.#open = open;
    this.#deps = deps;
    this.#intake = new Intake(deps.limits.commandsMax, LONG_MS);
  }

  /** Records how long a deferred command took. */
  onAnswered(tookMs: number): void {
    this.#intake.onAnswered(tookMs, this.#answers.length);
  }

  /** Whether it is this connection's turn. If not, `resume` is called when it is. */
  hasTurn(isStranger: boolean, resume: Work): boolean {
    if (!this.#isThrottled(isStranger)) return true;
    this.#pace ??= new Pace(this.#deps.throttle, resume);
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
    const commands = this.#isThrottled(isStranger) ? 1 : this.#commandsMax() - this.#answers.length;
    return { commands, bytes: this.#open.bytesMax - this.#answers.requestBytes };
  }

  /**
   * Updates the admission control for large commands; call this when commands arrive or are answered. If the client
   * must wait, `resume` is called when it is admitted. A connection from another server never waits: that server has
   * already admitted the command, and many clients share the connection. For a blocked client, input after the blocking
   * command is not counted.
   */
  noteLarge({ keptBytes, isBlocked }: Sender, isServer: boolean, resume: Work): void {
    const answers = this.#answers;
    const bytes = (isBlocked ? 0 : this.#inbox.expectedBytes + keptBytes) + answers.requestBytes;
    if (bytes <= LARGE_COMMAND_BYTES && this.#open.largeBytes === 0) return;
    const large = (this.#large ??= new LargeCommand(this.#deps.large, resume));
    if (bytes > LARGE_COMMAND_BYTES) large.weigh(bytes, this.#inbox.announced > 0 && !isServer);
    else large.endBehind({ next: answers.next - Number(isBlocked), written: answers.written });
    if (answers.requestBytes > LARGE_COMMAND_BYTES) large.take();
    this.#open.largeBytes = large.bytes;
    this.#open.note(answers);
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
    const { length, requestBytes } = this.#answers;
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
    const { limits, holdings } = this.#deps;
    if (outputBytes < limits.outputPauseBytes * (isStalled ? 0.5 : 1)) return true;
    if (this.#open.isForMany) return false;
    return this.#inbox.bytes >= limits.requestBytesMax || !holdings.isRoomy;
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
    const fitting = Math.floor(BATCH_OUTPUT_BYTES / this.#answers.usualAnswerBytes);
    return Math.max(1, Math.min(this.#intake.size, fitting, this.#open.commandsMax));
  }
}
