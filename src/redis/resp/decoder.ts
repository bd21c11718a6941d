/**
 * Turns the bytes of one reply, as the scanner found it, into a `Reply`.
 *
 * RESP has more types than `Reply`. A boolean becomes 1 or 0; push messages become arrays; a verbatim string
 * becomes its text. An integer beyond 2^53 becomes a Buffer with its digits, so that it is not rounded. Attributes are
 * skipped.
 *
 * Bytes that are no valid reply give a `Failure` that begins with MALFORMED, a code that no server sends. Bulk strings
 * are slices of `raw`: copy them if you keep them for long.
 */
import { noteProgress } from '../../common/progress.ts';
import { Double, Failure, Members, Pairs, type Reply, Simple } from '../../common/reply.ts';
import { DEPTH_MAX, isLine, lengthAt, SIGN } from './sign.ts';

export const MALFORMED = 'MALFORMED';

/** The character that replaces invalid UTF-8 in a decoded string. */
const NO_TEXT = '\u{FFFD}';

const CR = 0x0d;
const LF = 0x0a;

/** `txt:` or `mkd:`, in front of the text of a verbatim string. */
const VERBATIM_PREFIX_BYTES = 4;

export function decodeReply(raw: Buffer): Reply {
  const decoder = new Decoder(raw);
  const reply = decoder.value(0);
  const why = decoder.end();
  return why === undefined ? reply : new Failure(`${MALFORMED} ${why}`);
}

class Decoder {
  readonly #raw: Buffer;
  #at = 0;
  /** The first decoding error. Once it is set, decoded values are meaningless. */
  #why: string | undefined;

  constructor(raw: Buffer) {
    this.#raw = raw;
  }

  end(): string | undefined {
    if (this.#why === undefined && this.#at < this.#raw.length) this.#fail('there are bytes after the reply');
    return this.#why;
  }

  value(depth: number): Reply {
    // A loop, not a recursion, because any number of attributes may follow each other.
    while (this.#raw[this.#at] === SIGN.attribute && this.#why === undefined) this.#attribute(depth);
    return this.#why === undefined ? this.#bare(depth) : undefined;
  }

  #bare(depth: number): Reply {
    noteProgress();
    const at = this.#at;
    const stop = this.#line();
    if (stop === -1) return this.#fail('it is incomplete');
    switch (this.#raw[at]) {
      case SIGN.simple:
        return new Simple(this.#raw.toString('utf8', at + 1, stop));
      case SIGN.error:
        return new Failure(this.#raw.toString('utf8', at + 1, stop));
      case SIGN.integer:
      case SIGN.bigNumber:
      case SIGN.double:
      case SIGN.boolean:
      case SIGN.null:
        return isLine(this.#raw, at, stop) ? this.#scalar(at, stop) : this.#fail('an invalid value');
      default:
        return this.#counted(this.#raw[at], lengthAt(this.#raw, at + 1, stop), depth);
    }
  }

  #attribute(depth: number): void {
    const at = this.#at;
    const stop = this.#line();
    const count = stop === -1 ? undefined : lengthAt(this.#raw, at + 1, stop);
    if (count === undefined) this.#fail('an invalid length');
    else if (depth >= DEPTH_MAX && count > 0) this.#fail('nested too deeply');
    else this.#map(count, depth);
  }

  #fail(why: string): undefined {
    this.#why ??= why;
    return undefined;
  }

  /** Skips the current line. Returns the position of its carriage return, or -1. */
  #line(): number {
    const stop = this.#raw.indexOf(CR, this.#at);
    if (stop === -1 || this.#raw[stop + 1] !== LF) return -1;
    this.#at = stop + 2;
    return stop;
  }

  #scalar(at: number, stop: number): Reply {
    const text = this.#raw.toString('latin1', at + 1, stop);
    switch (this.#raw[at]) {
      case SIGN.null:
        return undefined;
      case SIGN.boolean:
        return text === 't' ? 1 : 0;
      case SIGN.double:
        return new Double(Number(text.replace('inf', 'Infinity')));
      default: {
        const value = Number(text);
        // Adding 0 turns -0, which JavaScript treats as a different value, into 0.
        return Number.isSafeInteger(value) ? value + 0 : this.#raw.subarray(at + 1, stop);
      }
    }
  }

  #counted(sign: number | undefined, count: number | undefined, depth: number): Reply {
    if (count === undefined) return this.#fail('an invalid length');
    switch (sign) {
      case SIGN.bulk:
        return this.#bulk(count);
      case SIGN.verbatim:
        return this.#bulk(count)?.subarray(VERBATIM_PREFIX_BYTES);
      case SIGN.bulkError:
        return new Failure((this.#bulk(count)?.toString('utf8') ?? '').replaceAll(/[\r\n]+/g, ' '));
      default:
        return this.#aggregate(sign, count, depth);
    }
  }

  #aggregate(sign: number | undefined, count: number, depth: number): Reply {
    if (depth >= DEPTH_MAX && count > 0) return this.#fail('nested too deeply');
    switch (sign) {
      case SIGN.array:
      case SIGN.push:
        return count === -1 ? undefined : this.#array(count, depth);
      case SIGN.set:
        return count === -1 ? undefined : new Members(this.#array(count, depth));
      case SIGN.map:
        return count === -1 ? undefined : this.#map(count, depth);
      default:
        return this.#fail('an unknown type of reply');
    }
  }

  #bulk(length: number): Buffer | undefined {
    if (length === -1) return undefined;
    const from = this.#at;
    const end = from + length;
    if (end + 2 > this.#raw.length) return this.#fail('it is incomplete');
    if (this.#raw[end] !== CR || this.#raw[end + 1] !== LF)
      return this.#fail('a bulk string longer than its length');
    this.#at = end + 2;
    return this.#raw.subarray(from, end);
  }

  #array(count: number, depth: number): readonly Reply[] {
    const elements: Reply[] = [];
    for (let index = 0; index < count && this.#why === undefined; index += 1) {
      elements.push(this.value(depth + 1));
    }
    return elements;
  }

  #map(count: number, depth: number): Reply {
    const entries: [string | Buffer, Reply][] = [];
    for (let index = 0; index < count && this.#why === undefined; index += 1) {
      const name = this.#name(depth + 1);
      entries.push([name, this.value(depth + 1)]);
    }
    return new Pairs(entries);
  }

  /** Decodes a map key, as a string where possible. An aggregate key is returned in its RESP encoding. */
  #name(depth: number): string | Buffer {
    const from = this.#at;
    const name = this.value(depth);
    if (name instanceof Buffer) {
      const text = name.toString('utf8');
      return text.includes(NO_TEXT) ? name : text;
    }
    if (typeof name === 'number') return String(name);
    if (name instanceof Simple || name instanceof Failure) return name.text;
    if (name instanceof Double) return String(name.value);
    return this.#raw.toString('latin1', from, this.#at);
  }
}
