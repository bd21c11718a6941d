/**
 * Idempotent retries, by sequence numbers for writes. A server recognises a numbered write when it comes again, so it takes
 * effect once, however often the client has to send it (`PIAZZA ONCE`, protocol O1 to O3).
 *
 *     SET k v  ─►  PIAZZA ONCE 8a…f1 7 1766239200000 SET k v
 *                              writer, number, until when it may be done
 *
 * Redis knows nothing of this, and Piazza numbers no command that concerns several slots. Such commands are sent as they
 * are, and after silence their outcome is not known. This file knows neither connections nor clocks.
 */
import { isNotNumbered } from '../redis/commands/piazza/once.ts';
import type { Reply } from '../common/reply.ts';
import type { Words } from './words.ts';

/** Has one write on its way at a time. */
export interface Writer {
  readonly id: string;
  number: number;
}

/** Clocks may differ by a part of this, and the last attempt may take as long. */
const MARGIN_MS = 30_000;

/** With the margin on both sides, this is what a server accepts. */
const RETRY_MS_MAX = 60_000;

export class Numbering {
  readonly #newId: () => string;
  readonly #idle: Writer[] = [];
  /** Commands that are not numbered, in small letters. */
  readonly #plain = new Set(['piazza']);
  /** How far the server's clock is ahead of ours. Undefined: not asked yet. `never`: the server numbers nothing. */
  #aheadMs: number | 'never' | undefined;

  constructor(newId: () => string) {
    this.#newId = newId;
  }

  get isKnown(): boolean {
    return this.#aheadMs !== undefined;
  }

  /** Takes the answer to `PIAZZA ONCE` without arguments. An error is not one. */
  learn(reply: Reply, now: number): void {
    this.#aheadMs = typeof reply === 'number' ? reply - now : 'never';
  }

  /**
   * A server has refused to number a write. Returns whether it may do so at the next try: clocks have changed, and the server
   * has told the time.
   */
  mayGoOn(refusal: string, words: Words, now: number): boolean {
    const time = /^NOTONCE (\d+) /.exec(refusal)?.[1];
    if (time !== undefined) this.learn(Number(time), now);
    // Any other reason may be over soon.
    if (isNotNumbered(refusal)) this.#plain.add(nameOf(words));
    return time !== undefined;
  }

  isPlain(words: Words): boolean {
    return this.#aheadMs === 'never' || this.#plain.has(nameOf(words));
  }

  /** A writer for one write. It must be given back when that has ended. */
  take(): Writer {
    const writer = this.#idle.pop() ?? { id: this.#newId(), number: 0 };
    writer.number += 1;
    return writer;
  }

  giveBack(writer: Writer): void {
    this.#idle.push(writer);
  }

  numbered(
    words: Words,
    { id, number }: Writer,
    { now, timeoutMs }: { now: number; timeoutMs: number },
  ): Words {
    const aheadMs = typeof this.#aheadMs === 'number' ? this.#aheadMs : 0;
    const until = Math.ceil(now + aheadMs + Math.min(timeoutMs, RETRY_MS_MAX) + MARGIN_MS);
    return ['PIAZZA', 'ONCE', id, `${number}`, `${until}`, ...words];
  }
}

const nameOf = ([word = '']: Words): string => String(word).toLowerCase();
