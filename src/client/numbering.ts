/**
 * Idempotent retries, by sequence numbers for writes. A server recognises a numbered write when it comes again, so it takes
 * effect once, however often the client has to send it (`PIAZZA ONCE`, protocol O1 to O3).
 *
 *     SET k v  ─►  PIAZZA ONCE 8a…f1 7 1766239200000 SET k v
 *                              writer id, sequence number, deadline
 *
 * Redis does not support this, and Piazza does not support it for writes to several partitions. Such writes are
 * sent unwrapped, and their outcome is unknown if no reply arrives. This file does no I/O, and reads no clock.
 */
import { isNotNumbered } from '../redis/commands/piazza/once.ts';
import type { Reply } from '../common/reply.ts';
import type { Args } from './args.ts';

/** A source of sequence numbers, with one write in flight at a time. */
export interface SequenceSource {
  readonly id: string;
  number: number;
}

/** Added to a write's deadline, to allow for clock skew and for the duration of the last attempt. */
const MARGIN_MS = 30_000;

/**
 * The longest time for which a write is retried. Adding twice `MARGIN_MS` gives the furthest deadline that servers
 * accept.
 */
const RETRY_MS_MAX = 60_000;

export class WriteNumbering {
  readonly #newId: () => string;
  readonly #idle: SequenceSource[] = [];
  /** The lower-case names of commands that are not numbered. */
  readonly #plain = new Set(['piazza']);
  /**
   * How far the server's clock is ahead of ours. Undefined until asked, and `never` if the server does not number
   * writes.
   */
  #aheadMs: number | 'never' | undefined;

  constructor(newId: () => string) {
    this.#newId = newId;
  }

  get isKnown(): boolean {
    return this.#aheadMs !== undefined;
  }

  /** Learns the server's time from the reply to a bare `PIAZZA ONCE`. Any reply but a number turns numbering off. */
  learn(reply: Reply, now: number): void {
    this.#aheadMs = typeof reply === 'number' ? reply - now : 'never';
  }

  /**
   * Handles a server's refusal to number a write. Returns true if a retry may succeed, because the cause was clock
   * skew, and the server has sent its time.
   */
  mayGoOn(refusal: string, args: Args, now: number): boolean {
    const time = /^NOTONCE (\d+) /.exec(refusal)?.[1];
    if (time !== undefined) this.learn(Number(time), now);
    // Remember commands that can never be numbered. Other refusals may be temporary.
    if (isNotNumbered(refusal)) this.#plain.add(nameOf(args));
    return time !== undefined;
  }

  isPlain(args: Args): boolean {
    return this.#aheadMs === 'never' || this.#plain.has(nameOf(args));
  }

  /** Borrows a writer for one write. Call `giveBack` when the write has ended. */
  take(): SequenceSource {
    const writer = this.#idle.pop() ?? { id: this.#newId(), number: 0 };
    writer.number += 1;
    return writer;
  }

  giveBack(writer: SequenceSource): void {
    this.#idle.push(writer);
  }

  numbered(
    args: Args,
    { id, number }: SequenceSource,
    { now, timeoutMs }: { now: number; timeoutMs: number },
  ): Args {
    const aheadMs = typeof this.#aheadMs === 'number' ? this.#aheadMs : 0;
    const until = Math.ceil(now + aheadMs + Math.min(timeoutMs, RETRY_MS_MAX) + MARGIN_MS);
    return ['PIAZZA', 'ONCE', id, `${number}`, `${until}`, ...args];
  }
}

const nameOf = ([arg = '']: Args): string => String(arg).toLowerCase();
