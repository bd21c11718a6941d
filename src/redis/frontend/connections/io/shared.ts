/** What all connections of a server share: their limits, a list of work for the end of the turn, and a budget of bytes. */
import { beforeOutput } from '../../../../common/io/sockets/sockets.ts';
import type { RequestLimits } from '../../../resp/request.ts';
import { SharedBudget, BudgetShare } from '../shares.ts';

export interface ConnectionLimits {
  /**
   * The maximum number of dispatched commands whose replies are not yet written. The active connections share this
   * limit (`shares.ts`); a single active connection may use all of it.
   */
  readonly commandsMax: number;
  /** The maximum size of the unanswered commands. A single larger command is accepted when nothing else is waiting. */
  readonly requestBytesMax: number;
  /** Bytes of unanswered commands, over all connections. */
  readonly processRequestBytesMax: number;
  /**
   * When a client has this many bytes of unread replies, its next commands wait, as long as those commands total less
   * than `requestBytesMax`.
   */
  readonly outputPauseBytes: number;
  /** The amount of unread published messages at which a client is cut off. */
  readonly pushedBytesMax: number;
  /** The threshold for slow commands, until configured limits (`resp/client-limits.ts`) replace it. */
  readonly slowMs: number;
  /** Bytes of large commands that are under way at a time, over all connections (`../admission.ts`). */
  readonly largeBytesMax: number;
  request: RequestLimits;
  /** The limits for commands from other servers, which have accepted them already. Defaults to `request`. */
  readonly serverRequest?: RequestLimits;
  /** Set if anybody can log in on this port. Then all clients are throttled, even after login. */
  readonly isPublic?: boolean;
}

export const requestLimitsOf = (
  { request, serverRequest = request }: ConnectionLimits,
  isServer: boolean,
): RequestLimits => (isServer ? serverRequest : request);

/** A new connection. `isForReads` is set if it arrived on the read-only port, and `isForNode` on the node port. */
export interface Arrival {
  readonly id: number;
  readonly isForReads: boolean;
  readonly isForNode?: boolean | undefined;
}

/** The bytes read and written for all clients since the start. With TLS, the plaintext is counted. */
export interface Traffic {
  read: number;
  /** How often bytes have arrived. */
  reads: number;
  written: number;
}

export type Work = () => void;

/**
 * Masks microsecond timestamps to small integers, which V8 does not allocate. They wrap after 18 minutes, far longer
 * than any command takes.
 */
export const MICROS = 2 ** 30 - 1;

export const micros = (ms: number): number => (1_000 * ms) & MICROS;

/**
 * Work that is done once, at the end of this turn of the event loop. So a socket is written to only once, however many
 * of its commands are answered in the turn.
 */
export class TickEnd {
  readonly #schedule: (work: Work) => void;
  #due = new Set<Work>();

  constructor(schedule = beforeOutput) {
    this.#schedule = schedule;
  }

  add(work: Work): void {
    if (this.#due.size === 0) {
      this.#schedule(() => {
        this.run();
      });
    }
    this.#due.add(work);
  }

  /** Does the work that is due now. What is added in the meantime is done in the next turn. */
  run(): void {
    const due = this.#due;
    this.#due = new Set();
    for (const work of due) work();
  }
}

/**
 * The minimum share of unanswered commands and bytes per connection. This keeps typical pipelines in one batch, since
 * splitting them costs CPU time.
 */
const COMMANDS_LEAST = 16;
const BYTES_LEAST = 64 * 1024;

/** Commands without a reply, over all connections. When the limit of bytes is reached, no client is read. */
export class InFlight {
  readonly commands: SharedBudget;
  readonly bytes: SharedBudget;
  readonly #max: number;
  readonly #turn: TickEnd;
  #waiting = new Set<Work>();

  constructor({ commandsMax, requestBytesMax, processRequestBytesMax }: ConnectionLimits, turn: TickEnd) {
    this.commands = new SharedBudget(commandsMax, COMMANDS_LEAST);
    this.bytes = new SharedBudget(requestBytesMax, BYTES_LEAST);
    this.#max = processRequestBytesMax;
    this.#turn = turn;
  }

  get exhausted(): boolean {
    return this.bytes.open >= this.#max;
  }

  /** To be called when something was answered. */
  wake(): void {
    // Waiting clients go on at half the limit. Otherwise a client would be resumed for a single command and paused
    // again.
    if (this.#waiting.size === 0 || this.bytes.open > this.#max / 2) return;
    for (const work of this.#waiting) this.#turn.add(work);
    this.#waiting = new Set();
  }

  /** Schedules `work` for when the budget has room again. */
  wait(work: Work): void {
    this.#waiting.add(work);
  }

  /** Cancels the wait of a connection that has closed. */
  forget(work: Work): void {
    this.#waiting.delete(work);
  }
}

/** The commands of one connection that have no reply yet, and how many it may have. */
export class OpenCommands {
  /** Whether this is another server's link. That server has already shared the capacity among its clients. */
  isForMany = false;
  /**
   * Whether this is a pub/sub link from another server. It is read even when the budget is used up, because it carries
   * the acknowledgements that unanswered commands wait for.
   */
  isAwaited = false;
  /**
   * The size of the connection's large command. Admission control limits it separately; if it counted towards the
   * budget, it would stall all other clients.
   */
  largeBytes = 0;
  readonly #inFlight: InFlight;
  readonly #commands: BudgetShare;
  readonly #bytes: BudgetShare;

  constructor(inFlight: InFlight) {
    this.#inFlight = inFlight;
    this.#commands = new BudgetShare(inFlight.commands);
    this.#bytes = new BudgetShare(inFlight.bytes);
  }

  get commandsMax(): number {
    return this.isForMany ? this.#inFlight.commands.max : Math.floor(this.#commands.most);
  }

  get bytesMax(): number {
    return this.isForMany ? this.#inFlight.bytes.max : this.#bytes.most;
  }

  /**
   * Whether the connection must wait because the shared budget is used up. `replies` counts its own unwritten replies.
   */
  isOverBudget(replies: number): boolean {
    // Exempt an idle server link, to avoid a deadlock: the budget may be held by this process' gateway clients, whose
    // commands must pass through that link.
    return this.#inFlight.exhausted && !this.isAwaited && !(this.isForMany && replies === 0);
  }

  /** To be called whenever a command is added or answered. */
  note({ pending, requestBytes }: { readonly pending: number; readonly requestBytes: number }): void {
    this.#commands.note(pending);
    this.#bytes.note(Math.max(0, requestBytes - this.largeBytes));
    this.#inFlight.wake();
  }
}
