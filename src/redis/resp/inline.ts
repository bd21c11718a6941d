/**
 * Inline commands: splits a line as a person types it into arguments, by the quoting rules of Redis.
 *
 *      SET greeting "hello\tworld\x21"      →  SET, greeting, hello⇥world!
 *      SET name 'it\'s'                     →  SET, name, it's
 *
 * Blanks separate arguments, except between quotes. A closing quote must be followed by a blank or the end of the line.
 * The parser finds the end of the line.
 */

/** The longest inline command that Redis accepts. */
export const INLINE_BYTES_MAX = 64 * 1024;

export type Split =
  | { readonly kind: 'args'; readonly args: readonly Buffer[] }
  | { readonly kind: 'broken'; readonly why: string };

const SPACE = 0x20;
const TAB = 0x09;
const CR = 0x0d;
const DOUBLE = 0x22;
const SINGLE = 0x27;
const BACKSLASH = 0x5c;
const X = 0x78;

/** The letters with a special meaning after a backslash in double quotes. Any other character stands for itself. */
const ESCAPES: ReadonlyMap<number, number> = new Map([
  [0x6e, 0x0a], // n
  [0x72, 0x0d], // r
  [0x74, 0x09], // t
  [0x62, 0x08], // b
  [0x61, 0x07], // a
]);

/** Splits a line (without its line feed) into arguments. A blank line gives none. */
export function splitInline(line: Buffer): Split {
  if (line.includes(0)) return { kind: 'broken', why: 'NUL byte in inline request' };
  const splitter = new InlineSplitter(line);
  const args: Buffer[] = [];
  for (;;) {
    const arg = splitter.next();
    if (arg === 'unbalanced') return { kind: 'broken', why: 'unbalanced quotes in request' };
    if (arg === undefined) break;
    args.push(arg);
  }
  if (isHttp(args[0]))
    return { kind: 'broken', why: 'this is an HTTP request, but this port speaks the Redis protocol' };
  return { kind: 'args', args };
}

/**
 * Detects HTTP requests. A web page can make a browser POST to any local port, and each line would run as a command.
 * Like Redis, we close the connection on a line that starts with `POST` or `Host:`.
 */
function isHttp(name: Buffer | undefined): boolean {
  if (name === undefined || name.length < 4 || name.length > 5) return false;
  const arg = name.toString('latin1').toLowerCase();
  return arg === 'post' || arg === 'host:';
}

const isBlank = (byte: number | undefined): boolean =>
  byte === SPACE || (byte !== undefined && byte >= TAB && byte <= CR);

/**
 * Two rare blanks, vertical tab and form feed, are only skipped between arguments and do not end one. Redis does the
 * same.
 */
const endsArg = (byte: number): boolean => byte === SPACE || byte === TAB || byte === CR || byte === 0x0a;

class InlineSplitter {
  readonly #line: Buffer;
  #at = 0;
  /** Scratch space for one argument. The line's length is enough, since escapes only shorten the text. */
  readonly #built: Buffer;

  constructor(line: Buffer) {
    this.#line = line;
    this.#built = Buffer.alloc(line.length);
  }

  next(): Buffer | 'unbalanced' | undefined {
    while (isBlank(this.#line[this.#at])) this.#at += 1;
    if (this.#at >= this.#line.length) return undefined;

    let length = 0;
    while (this.#at < this.#line.length) {
      const byte = this.#line[this.#at] ?? 0;
      if (endsArg(byte)) break;
      this.#at += 1;
      if (byte !== DOUBLE && byte !== SINGLE) {
        this.#built[length] = byte;
        length += 1;
        continue;
      }
      length = this.#quoted(byte, length);
      if (length === -1) return 'unbalanced';
      break;
    }
    return Buffer.from(this.#built.subarray(0, length));
  }

  /** Reads up to the closing quote. Returns the new length, or -1 if there is no closing quote or no blank after it. */
  #quoted(quote: number, from: number): number {
    let length = from;
    while (this.#at < this.#line.length) {
      const byte = this.#line[this.#at] ?? 0;
      if (byte === quote) {
        this.#at += 1;
        const ends = this.#at >= this.#line.length || isBlank(this.#line[this.#at]);
        return ends ? length : -1;
      }
      this.#built[length] = byte === BACKSLASH ? this.#escaped(quote) : byte;
      length += 1;
      this.#at += 1;
    }
    return -1;
  }

  /** The byte for the escape at this position. Moves on to the last character of the escape. */
  #escaped(quote: number): number {
    const next = this.#line[this.#at + 1];
    if (next === undefined || (quote === SINGLE && next !== SINGLE)) return BACKSLASH;
    if (quote === SINGLE) {
      this.#at += 1;
      return SINGLE;
    }
    const high = hexDigit(this.#line[this.#at + 2]);
    const low = hexDigit(this.#line[this.#at + 3]);
    if (next === X && high !== -1 && low !== -1) {
      this.#at += 3;
      return high * 16 + low;
    }
    this.#at += 1;
    return ESCAPES.get(next) ?? next;
  }
}

function hexDigit(byte: number | undefined): number {
  if (byte === undefined) return -1;
  if (byte >= 0x30 && byte <= 0x39) return byte - 0x30;
  const lower = byte | 0x20;
  return lower >= 0x61 && lower <= 0x66 ? lower - 0x61 + 10 : -1;
}
