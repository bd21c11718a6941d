/**
 * How many commands a connection (`connection.ts`) may hand over now. That depends on how many are unanswered, and on how much of
 * its replies the client has not read. After a stall, half of the room must be free again.
 *
 * A stranger, who has not logged in, is throttled: it gets one command at a time, in turn with the others, and must read its replies.
 */
import { LARGE_COMMAND_BYTES } from '../admission.ts';
import type { AnswerQueue } from '../answer-queue.ts';
import { Pace, type Throttle } from '../../../common/io/throttle/throttle.ts';
import { Intake } from '../../../common/wire/intake.ts';
import type { WireRequest } from '../request.ts';
import type { ClientLimits } from '../client-limits.ts';
import type { Inbox } from '../inbox.ts';
import { LargeCommand, type LargeCommands } from './large-commands.ts';
import type { ConnectionLimits, Open, Work } from './shared.ts';

/**
 * The most output that late answers to a batch should produce. Their size is not known beforehand, so it is estimated from
 * recent ones.
 */
const BATCH_OUTPUT_BYTES = 32 * 1024 * 1024;

/**
 * Answers that take longer than this make the connection accept fewer commands at a time. Normally clients wait less;
 * in a failover they wait about this long.
 */
const LONG_MS = 1_000;

interface BackpressureDeps {
  readonly limits: ConnectionLimits;
  readonly holdings: { readonly isRoomy: boolean };
  readonly throttle: Throttle;
  readonly large: LargeCommands;
  readonly guard: { readonly limits: ClientLimits };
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
   * The largest unread push message. Two of this size are allowed beyond the limit: one being read while the next
   * arrives.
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

  /** Whether a throttled client leaves too many replies unread. A smaller amount never stalls a connection. */
  isHoarding(isStranger: boolean, outputBytes: number): boolean {
    return this.#isThrottled(isStranger) && outputBytes >= this.#deps.limits.outputPauseBytes / 2;
  }

  #isThrottled(isStranger: boolean): boolean {
    return isStranger || this.#deps.limits.isPublic === true;
  }

  /** The most that the next batch may have. What a stranger sends after AUTH is not read before that has been answered. */
  batchMax(isStranger: boolean): { readonly commands: number; readonly bytes: number } {
    const commands = this.#isThrottled(isStranger) ? 1 : this.#commandsMax() - this.#answers.length;
    return { commands, bytes: this.#open.bytesMax - this.#answers.requestBytes };
  }

  /**
   * Updates the admission of large commands. Call it when commands arrive or are answered. If the client has to wait,
   * `resume` is called afterwards. Another server's link never waits: its command was admitted there, and many others
   * are queued behind it. A blocked client keeps its admission only for the commands before the blocking one.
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

  /** Whether the client has read enough for another answer, or cannot be expected to. */
  hasReader(outputBytes: number, isStalled: boolean): boolean {
    const { limits, holdings } = this.#deps;
    if (outputBytes < limits.outputPauseBytes * (isStalled ? 0.5 : 1)) return true;
    if (this.#open.isForMany) return false;
    return this.#inbox.bytes >= limits.requestBytesMax || !holdings.isRoomy;
  }

  /** Counts the bytes of a push message. Returns false if too many are unread. */
  admitsPush(more: number, outputBytes: number, isSubscriber: boolean): boolean {
    const { guard, limits } = this.#deps;
    this.#pushed = Math.min(this.#pushed, outputBytes) + more;
    const large = more > LARGE_COMMAND_BYTES ? more : 0;
    this.#largestPushed = Math.max(large, Math.min(this.#largestPushed, outputBytes));
    const bytesMax = isSubscriber ? guard.limits.pubsub.hardBytes : limits.pushedBytesMax;
    return this.#pushed <= bytesMax + 2 * this.#largestPushed;
  }

  #commandsMax(): number {
    const fitting = Math.floor(BATCH_OUTPUT_BYTES / this.#answers.usualAnswerBytes);
    return Math.max(1, Math.min(this.#intake.size, fitting, this.#open.commandsMax));
  }
}
