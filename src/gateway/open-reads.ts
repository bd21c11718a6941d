/**
 * Lets a client's reads survive a failover, even if it pipelines writes behind them (E12).
 *
 * After a failover, the gateway resends unanswered commands. Writes are numbered, so a duplicate gets its cached reply.
 * But a plain read would run again, and might see a write that the client sent after it (E8). Two rules avoid this:
 *
 *   - A write behind unanswered reads waits for their replies.
 *   - A read behind unanswered writes is wrapped in a transaction, so that it gets a sequence number and its reply is
 *     cached. This adds no delay, since the read would wait for those writes anyway.
 *
 * A partition's reply cache holds only a limited number of short replies (E7). So a read whose reply is likely to be
 * long is not wrapped. And while the gateway has many writes in flight, a client's next write waits for its earlier
 * writes.
 *
 * Invariant: no write or wrapped read is forwarded while a plain read of the same client is unanswered.
 */
import { REPLY_BYTES_MAX, REPLIES_MIN } from '../common/reply-cache-limits.ts';
import type { Reply } from '../common/reply.ts';
import type { CommandSpec } from '../redis/commands/registry.ts';
import type { Ticket } from '../redis/resp/reply-queue.ts';
import { decodeReply } from '../redis/resp/scanner.ts';
import { weightOf } from '../redis/resp/writer.ts';
import { after } from './commands/tickets.ts';
import { refusalOf } from './refusal.ts';
import {
  suspend,
  type Suspendable,
  type SuspendedCommand,
} from '../redis/resp/suspension/suspended-command.ts';

/** The number of this gateway's unanswered commands whose replies need room in the partition's reply cache. */
export interface KeptCount {
  open: number;
}

/**
 * The limit for `KeptCount`. The last quarter of the reply cache is left for clients with no write in flight, which
 * never wait.
 */
const KEPT_MAX = (REPLIES_MIN * 3) / 4;

/** After a long reply, a command needs this many short replies before it is sent as a transaction again. */
const SHORT_REPLIES_MIN = 1_000;

/** Tracks one client's unanswered forwarded commands. A read that is wrapped in a transaction counts as a write. */
export class OpenReads {
  readonly #client: Suspendable;
  readonly #kept: KeptCount;
  /** How many short replies each command still needs before it may be sent as a transaction; initially one. */
  readonly #shortRepliesDue = new Map<CommandSpec, number>();
  #reads = 0;
  #writes = 0;
  #write: SuspendedCommand | undefined;
  /**
   * Set if the client's last write got NOREPLICAS. A read that is wrapped in a transaction would get that error too.
   */
  #lacksReplicas = false;

  constructor(client: Suspendable, kept: KeptCount) {
    this.#client = client;
    this.#kept = kept;
  }

  get mayWrite(): boolean {
    return this.#reads === 0 && (this.#writes === 0 || this.#kept.open < KEPT_MAX);
  }

  /** Holds the client back, and returns true, if its next write must wait. */
  holdsWrite(): boolean {
    this.#write = this.mayWrite ? undefined : suspend(this.#client);
    return this.#write !== undefined;
  }

  /**
   * Whether to wrap this read in a transaction. Reads that list elements are never wrapped, since their replies may
   * come in parts.
   */
  isNumbered(spec: CommandSpec): boolean {
    if (this.#lacksReplicas || spec.group === 'search') return false;
    return this.#writes > 0 && this.mayWrite && !spec.lists && this.#shortRepliesDue.get(spec) === 0;
  }

  read(ticket: Ticket): Ticket {
    this.#reads += 1;
    return after(this.#onRead, ticket);
  }

  /**
   * Tracks a forwarded write. `isKept`: the reply may be something other than OK, and so needs room in the reply cache.
   */
  write(ticket: Ticket, isKept: boolean): Ticket {
    this.#writes += 1;
    if (isKept) this.#kept.open += 1;
    return after(isKept ? this.#onKept : this.#onWritten, ticket);
  }

  /** Wraps a read's ticket to record whether the reply is too long for the reply cache. */
  measuring(spec: CommandSpec, ticket: Ticket): Ticket {
    return {
      answer: (reply) => {
        this.#note(spec, weightOf(reply));
        ticket.answer(reply);
      },
      answerRaw: (raw) => {
        this.#note(spec, weightOfRaw(raw));
        ticket.answerRaw(raw);
      },
    };
  }

  #note(spec: CommandSpec, weight: number): void {
    const due = this.#shortRepliesDue.get(spec) ?? 1;
    // A transaction wraps the reply in a list.
    const isLong = weight + weightOf([]) > REPLY_BYTES_MAX;
    if (isLong || due > 0) this.#shortRepliesDue.set(spec, isLong ? SHORT_REPLIES_MIN : due - 1);
  }

  readonly #onRead = (): void => {
    this.#reads -= 1;
    this.#resume();
  };

  readonly #onKept = (reply?: Reply, raw?: Buffer): void => {
    this.#kept.open -= 1;
    this.#onWritten(reply, raw);
  };

  readonly #onWritten = (_?: Reply, raw?: Buffer): void => {
    this.#lacksReplicas = raw !== undefined && refusalOf(raw, true) === 'NOREPLICAS';
    this.#writes -= 1;
    this.#resume();
  };

  #resume(): void {
    const write = this.#write;
    if (write === undefined || !this.mayWrite) return;
    this.#write = undefined;
    write.resume();
  }
}

const ARRAY = 0x2a;

/** The size of a reply as the slave computes it, with an overhead for each element of a list. */
function weightOfRaw(raw: Buffer): number {
  return weightOf(raw[0] === ARRAY && raw.length <= REPLY_BYTES_MAX ? decodeReply(raw) : raw);
}
