/**
 * Lets a client's reads outlast a failover, although it sends writes behind them without waiting (E12).
 *
 * A read is not sent again if a write is behind it: that may be done, and the read would show it (E8). So that never comes about:
 *
 *     a write while reads are open    waits for their answers
 *     a read while writes are open    goes as a transaction, so it is numbered and its answer is kept. It would wait for them anyway
 *
 * A partition keeps only short answers, and only so many (E7). So a read stays a read if its answer is likely to be long, and
 * a client waits for its own writes while the gateway has many open.
 *
 * Invariant: nothing numbered is forwarded while a read of the same client is open.
 */
import { ANSWER_BYTES_MAX, ANSWERS_MIN } from '../common/kept-answers.ts';
import type { Reply } from '../common/reply.ts';
import type { CommandSpec } from '../redis/commands/registry.ts';
import type { Ticket } from '../redis/protocol/answer-queue.ts';
import { decodeReply } from '../redis/protocol/scanner.ts';
import { weightOf } from '../redis/protocol/writer.ts';
import type { Pausable } from '../redis/session/client/client-pause.ts';
import { after } from './commands/tickets.ts';
import { refusalOf } from './refusal.ts';

/** The open commands of all clients of a gateway whose answers the partition must keep. */
export interface KeptCount {
  open: number;
}

/** The rest is for clients that have no write open, since those never wait. */
const KEPT_MAX = (ANSWERS_MIN * 3) / 4;

/** After a long answer, a command must have so many short ones before it goes as a transaction again. */
const SHORT_ANSWERS_MIN = 1_000;

/** What one client has forwarded. A read that goes as a transaction counts as a write. */
export class OpenReads {
  readonly #client: Pausable;
  readonly #kept: KeptCount;
  /** How many short answers each command still needs. One that has had no answer yet needs one. */
  readonly #shortAnswersDue = new Map<CommandSpec, number>();
  #reads = 0;
  #writes = 0;
  #isHeldBack = false;
  /** Its last write got NOREPLICAS, and so would a read that is numbered. */
  #lacksReplicas = false;

  constructor(client: Pausable, kept: KeptCount) {
    this.#client = client;
    this.#kept = kept;
  }

  get mayWrite(): boolean {
    return this.#reads === 0 && (this.#writes === 0 || this.#kept.open < KEPT_MAX);
  }

  /** Holds the client back, and returns true, if its next write must wait. */
  holdsWrite(): boolean {
    this.#isHeldBack = !this.mayWrite;
    if (this.#isHeldBack) this.#client.holdBack();
    return this.#isHeldBack;
  }

  /** Whether this read goes as a transaction. The answer to one that lists elements may be too long for one piece. */
  isNumbered(spec: CommandSpec): boolean {
    if (this.#lacksReplicas || spec.group === 'search') return false;
    return this.#writes > 0 && this.mayWrite && !spec.lists && this.#shortAnswersDue.get(spec) === 0;
  }

  read(ticket: Ticket): Ticket {
    this.#reads += 1;
    return after(this.#onRead, ticket);
  }

  /** `isKept`: its answer may be another than OK. */
  write(ticket: Ticket, isKept: boolean): Ticket {
    this.#writes += 1;
    if (isKept) this.#kept.open += 1;
    return after(isKept ? this.#onKept : this.#onWritten, ticket);
  }

  /** Notes how long the answers to this read are. */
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
    const due = this.#shortAnswersDue.get(spec) ?? 1;
    // The transaction puts a list around it.
    const isLong = weight + weightOf([]) > ANSWER_BYTES_MAX;
    if (isLong || due > 0) this.#shortAnswersDue.set(spec, isLong ? SHORT_ANSWERS_MIN : due - 1);
  }

  readonly #onRead = (): void => {
    this.#reads -= 1;
    this.#letGo();
  };

  readonly #onKept = (reply?: Reply, raw?: Buffer): void => {
    this.#kept.open -= 1;
    this.#onWritten(reply, raw);
  };

  readonly #onWritten = (_?: Reply, raw?: Buffer): void => {
    this.#lacksReplicas = raw !== undefined && refusalOf(raw, true) === 'NOREPLICAS';
    this.#writes -= 1;
    this.#letGo();
  };

  #letGo(): void {
    if (!this.#isHeldBack || !this.mayWrite) return;
    this.#isHeldBack = false;
    this.#client.letGo();
  }
}

const ARRAY = 0x2a;

/** As the slave weighs it, where each element of a list counts for more than its bytes. */
function weightOfRaw(raw: Buffer): number {
  return weightOf(raw[0] === ARRAY && raw.length <= ANSWER_BYTES_MAX ? decodeReply(raw) : raw);
}
