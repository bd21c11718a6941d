/**
 * The client's side of RESP: finds the end of each reply in a stream, and decodes it.
 *
 *      +OK⏎$3⏎red⏎-MOVED 7 …⏎   ──ReplyScanner──►   [+OK⏎]  [$3⏎red⏎]  [-MOVED 7 …⏎]
 *                                                         └──decodeReply──► a `Reply`
 *
 * These are two steps, because the gateway passes most replies on without decoding them. The scanner reads RESP2 and
 * RESP3 and checks the framing. The decoder reads a single reply. Neither knows the command.
 *
 * Invariants
 *   1. Any bytes give replies, `broken`, or a wait for more. It never throws or loops forever.
 *   2. The decoder can read every reply that the scanner returns. It may refuse bytes that did not come from the
 *      scanner.
 *   3. No reply is nested more deeply than DEPTH_MAX or longer than REPLY_BYTES_MAX.
 */
import { ByteWindow, expectedWith } from './byte-window.ts';
import { DEPTH_MAX, type Form, FORMS, isLine, lengthAt, LINE_BYTES_MAX } from './sign.ts';

export { decodeReply } from './decoder.ts';
export { SIGN } from './sign.ts';

/**
 * 512 MiB, with some room for framing. Slaves refuse a command whose reply would be longer (`keyspace/reply-size.ts`).
 */
export const REPLY_BYTES_MAX = 513 * 1024 * 1024;

const CR = 0x0d;
const LF = 0x0a;

export type Scanned =
  /** `raw` is the whole reply as it arrived. It is a slice, not a copy. */
  { readonly kind: 'reply'; readonly raw: Buffer } | { readonly kind: 'broken'; readonly why: string };

export class ReplyScanner {
  readonly #window = new ByteWindow();
  /** How much of the current reply has been read, from the start of the window. */
  #offset = 0;
  /** How much of the current line has been searched for its end. */
  #searched = 0;
  /** The number of elements that are still missing, for each aggregate around the current element. */
  readonly #open: number[] = [];
  /** Where the current bulk string ends, from the start of the window, if it is known. */
  #expected = 0;
  #broken = false;

  push(chunk: Buffer): void {
    if (this.#broken) return;
    // The end of a bulk string completes the reply only if it is not part of an aggregate.
    const expected = this.#expected;
    this.#window.push(
      chunk,
      this.#open.length === 0 ? expected : expectedWith(expected - this.#offset, expected),
    );
  }

  /** The next reply. Undefined if more bytes are needed, or if the stream is broken. */
  next(): Scanned | undefined {
    while (!this.#broken) {
      const outcome = this.#element();
      if (outcome === 'on') continue;
      if (outcome !== 'more' && outcome !== 'whole') return this.#break(outcome);
      if (Math.max(this.#offset, this.#expected) > REPLY_BYTES_MAX) return this.#break('too long');
      return outcome === 'whole' ? this.#finish() : undefined;
    }
    return undefined;
  }

  /** Skips one element. Returns 'whole' if the reply ends with it, or a phrase that says what is wrong. */
  #element(): string {
    const { data, start, end } = this.#window;
    const at = start + this.#offset;
    if (at >= end) return 'more';
    const form = FORMS[data[at] ?? 0];
    if (form === undefined) return 'an unknown type of reply';

    const stop = this.#lineEnd(at + 1);
    const reached = stop === -1 ? end : stop;
    if (reached - at > LINE_BYTES_MAX) return 'a line without an end';
    if (reached + 1 >= end) return 'more';
    if (data[stop + 1] !== LF) return 'a line without \\r\\n at its end';
    if (form === 'line') return isLine(data, at, stop) ? this.#passed(stop + 2) : 'an invalid value';
    return this.#counted(form, at, stop);
  }

  #counted(form: Form, at: number, stop: number): string {
    const count = lengthAt(this.#window.data, at + 1, stop);
    if (count === undefined) return 'an invalid length';
    return form === 'bulk' ? this.#bulk(stop + 2, count) : this.#aggregate(form, stop + 2, count);
  }

  /** The position of the carriage return that ends the current line, or -1. */
  #lineEnd(from: number): number {
    const { data, start, end } = this.#window;
    let at = Math.max(from, start + this.#searched);
    while (at < end && data[at] !== CR) at += 1;
    this.#searched = at - start;
    return at < end ? at : -1;
  }

  #bulk(body: number, length: number): string {
    if (length === -1) return this.#passed(body);
    const { data, start, end } = this.#window;
    const next = body + length + 2;
    if (next > end) {
      this.#expected = next - start;
      return 'more';
    }
    if (data[next - 2] !== CR || data[next - 1] !== LF) return 'a bulk string longer than its length';
    return this.#passed(next);
  }

  #aggregate(form: Form, body: number, count: number): string {
    const elements = form === 'aggregate' ? count : 2 * count;
    // An attribute precedes a reply and does not replace it, so one more element must follow.
    if (form === 'attribute') this.#expect(1);
    if (elements <= 0) return this.#passed(body);
    if (this.#open.length >= DEPTH_MAX) return 'nested too deeply';
    this.#open.push(elements);
    this.#moveTo(body);
    return 'on';
  }

  #expect(more: number): void {
    const last = this.#open.length - 1;
    const open = this.#open[last];
    if (open === undefined) this.#open.push(1 + more);
    else this.#open[last] = open + more;
  }

  #moveTo(at: number): void {
    this.#offset = at - this.#window.start;
    this.#searched = this.#offset;
    this.#expected = 0;
  }

  /** Moves past a finished element, and closes every aggregate that this element completes. */
  #passed(at: number): string {
    this.#moveTo(at);
    while (this.#open.length > 0) {
      const left = (this.#open.pop() ?? 1) - 1;
      if (left === 0) continue;
      this.#open.push(left);
      return 'on';
    }
    return 'whole';
  }

  #finish(): Scanned {
    const window = this.#window;
    const { data, start } = window;
    const end = start + this.#offset;
    window.useUpTo(end);
    this.#moveTo(window.start);
    return { kind: 'reply', raw: data.subarray(start, end) };
  }

  #break(why: string): Scanned {
    this.#broken = true;
    this.#window.clear();
    return { kind: 'broken', why: `invalid reply: ${why}` };
  }
}
