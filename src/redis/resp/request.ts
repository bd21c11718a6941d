/**
 * Splits the bytes from a client into commands: RESP arrays of bulk strings, and inline commands.
 *
 *      *2 ⏎ $3 ⏎ GET ⏎ $5 ⏎ color ⏎        →  GET, color
 *      GET "color" ⏎                        →  GET, color
 *
 * The commands do not depend on how the bytes were split into pieces. Arguments are slices of the input, not copies.
 * Copy them if you keep them for long, or they keep the whole input in memory. This file does not know which commands
 * exist, or how long a key may be.
 *
 * Invariants
 *   1. Any bytes give commands, `oversized`, `refused`, `broken`, or a wait for more. It never throws or loops forever.
 *   2. Nothing follows `broken`, since the start of the next command is unknown.
 *   3. It never holds more than the longest command and what one read brought in addition.
 */
import type { Failure } from '../../common/reply.ts';
import { BUFFER_BYTES, hasRoom, MEASURED_BYTES, memoryFailure } from '../../common/memory/drawing.ts';
import { noteProgress } from '../../common/progress.ts';
import { PAYLOAD_BYTES_MAX, VALUE_BYTES_MAX } from '../../common/limits.ts';
import { isKeyword } from './parse/keyword.ts';
import { precedesPayload } from './piazza/wrapped.ts';
import { ByteWindow, expectedWith } from './byte-window.ts';
import { INLINE_BYTES_MAX, splitInline } from './inline.ts';
import { encodeCommand } from './writer.ts';

export interface Request {
  /** The command's name and its arguments, at least one. */
  readonly args: readonly Buffer[];
  /** The command as a RESP array, even if it was an inline command. */
  readonly raw: Buffer;
  /**
   * The arguments with the real command name, if `rename-command` applies. Set by the dispatcher, for statistics and
   * the slow log.
   */
  realArgs?: readonly Buffer[];
}

export const requestOf = (args: readonly Buffer[]): Request => ({ args, raw: encodeCommand(args) });

export interface RequestLimits {
  readonly argumentBytesMax: number;
  /** The argument limit for a command that is a RESTORE, or may wrap one. Defaults to `argumentBytesMax`. */
  readonly payloadBytesMax?: number;
  /** Redis' `proto-max-bulk-len`: a longer argument breaks the stream. Defaults to 512 MiB. */
  readonly bulkBytesMax?: number;
  readonly argumentsMax: number;
  /** The limit for the whole command as a RESP array. */
  readonly commandBytesMax: number;
  /** Whether a command is refused if the memory has no room for its arguments. */
  readonly isRefusable?: boolean;
}

/** The documented request limits. Larger commands get a `LIMIT` error. Only RESTORE may use `payloadBytesMax`. */
export const requestLimits: RequestLimits = {
  argumentBytesMax: VALUE_BYTES_MAX,
  payloadBytesMax: PAYLOAD_BYTES_MAX,
  // A million pairs, as `MSET` and `ZADD` have them.
  argumentsMax: 2 ** 21,
  // 256 MiB, with some room for framing.
  commandBytesMax: 272 * 1024 * 1024,
};

export type Parsed =
  | { readonly kind: 'request'; readonly request: WireRequest }
  /**
   * A command is too large. This is reported at once, since the client may never send the rest. The rest is skipped,
   * and parsing continues. `why` is the detail for the `LIMIT` error. `bytesMaxHere` is set if an argument exceeds only
   * this server's lower, memory-dependent limit.
   */
  | { readonly kind: 'oversized'; readonly why: string; readonly bytesMaxHere?: number }
  /** A complete command was skipped, because its arguments do not fit in memory. */
  | { readonly kind: 'refused'; readonly failure: Failure }
  /** The rest of the stream cannot be read. `why` is the sentence that Redis sends, without its error code. */
  | { readonly kind: 'broken'; readonly why: string };

type Excess = Omit<Extract<Parsed, { kind: 'oversized' }>, 'kind'>;

/** The limits for a client that has not logged in, as in Redis. Logging in needs no more. */
const STRANGER_ARGUMENTS_MAX = 10;
const STRANGER_ARGUMENT_BYTES_MAX = 16 * 1024;

/** As in Redis, a length or count above these values is a protocol error. */
export const BULK_BYTES_SANE = 512 * 1024 * 1024;
const ARGUMENTS_SANE = 2_147_483_647;

/** The minimum of `proto-max-bulk-len`. */
export const BULK_BYTES_LEAST = 1024 * 1024;

/** More digits than any valid length has, and few enough for a number to hold them exactly. */
const DIGITS_MAX = 15;

const STAR = 0x2a;
const DOLLAR = 0x24;
const MINUS = 0x2d;
const CR = 0x0d;
const LF = 0x0a;
const ZERO = 0x30;

/** Special results of `#number`, which otherwise returns the parsed non-negative value. */
const NEGATIVE = -1;
const INCOMPLETE = -2;
const MALFORMED = -3;

/** If a command had more arguments than this, the list of their positions is not kept for the next one. */
const NOTES_KEPT_MAX = 1_024;

/** The number of arguments that add nothing to the weight of a command. Most commands have fewer. */
const FREE_ARGUMENTS = 16;

/** The heap that the arguments of a command take once it is parsed. */
const heapBytesOf = (count: number): number => BUFFER_BYTES * Math.max(0, count - FREE_ARGUMENTS);

/** Checking and routing a command takes this many times the heap of its arguments. */
const ROUTING_FACTOR = 1.25;

export class WireRequest implements Request {
  readonly args: readonly Buffer[];
  /** The size of the command as it was sent, in bytes. */
  readonly size: number;
  /** When the command was dispatched. Only the caller sets and reads this. */
  takenAt = 0;
  declare realArgs?: readonly Buffer[];
  #isAbridged = false;
  /** The buffer that contains the command as a RESP array; undefined for an inline command. */
  readonly #source: Buffer | undefined;
  readonly #start: number;

  constructor(args: readonly Buffer[], size: number, source?: Buffer, start = 0) {
    this.args = args;
    this.size = size;
    this.#source = source;
    this.#start = start;
  }

  /** A command of which a fast path has parsed only the name, so that `args` has nothing else. */
  static abridged(name: readonly Buffer[], raw: Buffer): WireRequest {
    const request = new WireRequest(name, raw.length, raw);
    request.#isAbridged = true;
    return request;
  }

  /** The memory that the command holds until it is answered. */
  get weight(): number {
    return this.size + heapBytesOf(this.args.length);
  }

  /** The arguments for logs: all of them, and with the real name. */
  get loggedArgs(): readonly Buffer[] {
    const whole = this.#isAbridged ? firstRequestIn(this.raw, requestLimits) : undefined;
    return this.realArgs ?? (whole ?? this).args;
  }

  // Computed only when needed: slaves never need it, and a slice costs as much as the rest of the parsing.
  get raw(): Buffer {
    if (this.#source === undefined) return encodeCommand(this.args);
    return this.#source.subarray(this.#start, this.#start + this.size);
  }
}

/** An upper bound on the number of arguments before a RESTORE payload, including prefixes such as `PIAZZA ONCE …`. */
const WRAPPED_ARGS_MAX = 32;

export class RequestParser {
  /** Whether the client still has to log in. */
  isForStranger = false;
  limits: RequestLimits;
  readonly #window = new ByteWindow();
  /** How much of the current command has been read, from the start of the window. */
  #offset = 0;
  /** How many arguments of the current command are missing; 0 between two commands. */
  #missing = 0;
  /** Alternating offsets and lengths of the current command's arguments. Only the first `#noted` numbers are valid. */
  #notes: number[] = [];
  #noted = 0;
  /** The exact or estimated length of the current command; 0 if unknown. */
  #expected = 0;
  #announced = 0;
  /** The length of the current command's RESTORE payload, which does not count towards `commandBytesMax`. */
  #payloadBytes = 0;
  /** Whether the current command is being skipped, and how many bytes of its current argument remain to be skipped. */
  #isSkipping = false;
  #discard = 0;
  /** The position after the last number that was read. */
  #after = 0;
  #broken = false;

  constructor(limits: RequestLimits = requestLimits) {
    this.limits = limits;
  }

  /** Bytes that have arrived and are not part of a returned command. */
  get buffered(): number {
    return this.#window.length;
  }

  /** A lower bound for the weight of the unfinished command, from the headers read so far. */
  get announced(): number {
    if (this.#isSkipping) return 0;
    return this.#announced + heapBytesOf(this.#missing + this.#noted / 2);
  }

  /** Whether the next byte begins a command. */
  get isIdle(): boolean {
    return this.#missing === 0 && this.#window.length === 0 && !this.#broken;
  }

  /** The commands that `next` would return, up to the first invalid input. They stay here. */
  *peek(): Iterable<WireRequest> {
    if (this.#isSkipping) return;
    const { data, start, end } = this.#window;
    const copy = new RequestParser(this.limits);
    copy.push(data.subarray(start, end));
    for (let parsed = copy.next(); parsed?.kind === 'request'; parsed = copy.next()) yield parsed.request;
  }

  push(chunk: Buffer): void {
    if (!this.#broken) this.#window.push(chunk, this.#expected);
  }

  /** The next command. Undefined if more bytes are needed, or if the stream is broken. */
  next(): Parsed | undefined {
    while (!this.#broken) {
      const outcome = this.#advance();
      if (outcome === 'more') return undefined;
      if (outcome !== 'on') return outcome;
    }
    return undefined;
  }

  #advance(): Parsed | 'more' | 'on' {
    if (this.#missing === 0) return this.#begin();
    return this.#isSkipping ? this.#skip() : this.#gather();
  }

  #begin(): Parsed | 'more' | 'on' {
    const { data, start, end } = this.#window;
    if (start === end) return 'more';
    if (data[start] !== STAR) return this.#inline();

    const count = this.#number(start + 1);
    if (count === INCOMPLETE) return 'more';
    if (count === MALFORMED || count > ARGUMENTS_SANE) return this.#break('invalid multibulk length');
    // An empty array is not a command: Redis ignores it without a reply.
    if (count <= 0) {
      this.#window.start = this.#after;
      return 'on';
    }
    if (this.isForStranger && count > STRANGER_ARGUMENTS_MAX)
      return this.#break('unauthenticated multibulk length');
    this.#missing = count;
    this.#offset = this.#after - start;
    return count > this.limits.argumentsMax ? this.#giveUp({ why: `a command of ${count} arguments` }) : 'on';
  }

  #gather(): Parsed | 'more' | 'on' {
    const { data, start, end } = this.#window;
    while (this.#missing > 0) {
      const length = this.#bulkLength(start + this.#offset);
      if (length === INCOMPLETE) return 'more';
      if (length === MALFORMED) return this.#brokenBulk(start + this.#offset);
      if (this.isForStranger && length > STRANGER_ARGUMENT_BYTES_MAX)
        return this.#break('unauthenticated bulk length');
      const next = this.#after + length + 2;
      const excess = this.#excessOf(length, next - start);
      if (excess !== undefined) return this.#giveUp(excess);
      if (next > end) return this.#await(length, next - start);
      if (data[next - 2] !== CR || data[next - 1] !== LF)
        return this.#break("expected '\\r\\n' after a bulk");
      this.#notes[this.#noted] = this.#after - start;
      this.#notes[this.#noted + 1] = length;
      this.#noted += 2;
      this.#missing -= 1;
      this.#offset = next - start;
    }
    return this.#finish();
  }

  /** Waits for the body of an argument. `total` is the command's size up to the end of that argument. */
  #await(length: number, total: number): 'more' {
    this.#announced = total;
    this.#expected = this.#missing === 1 ? total : expectedWith(length, total);
    return 'more';
  }

  #excessOf(length: number, total: number): Excess | undefined {
    const { argumentBytesMax, payloadBytesMax = argumentBytesMax, commandBytesMax } = this.limits;
    if (length > argumentBytesMax) {
      const isPayload = this.#mayBePayload(length);
      const [here, anywhere] = isPayload
        ? [payloadBytesMax, PAYLOAD_BYTES_MAX]
        : [argumentBytesMax, VALUE_BYTES_MAX];
      const why = `an argument of ${length} bytes`;
      if (length > here) return length > anywhere ? { why } : { why, bytesMaxHere: here };
      this.#payloadBytes = Math.max(this.#payloadBytes, length);
    }
    if (total - this.#payloadBytes > commandBytesMax) return { why: `a command of ${total} bytes or more` };
    return undefined;
  }

  /**
   * Only the payload of `RESTORE key ttl` may be longer than a value. Other arguments become strings, which V8 limits
   * to 512 MiB.
   */
  #mayBePayload(length: number): boolean {
    const { data, start } = this.#window;
    const args = Array.from({ length: Math.min(this.#noted / 2, WRAPPED_ARGS_MAX) }, (_, index) => {
      const [offset = 0, bytes = 0] = this.#notes.slice(2 * index, 2 * index + 2);
      return data.subarray(start + offset, start + offset + bytes);
    });
    if (length > VALUE_BYTES_MAX) return args.length < WRAPPED_ARGS_MAX && precedesPayload(args);
    const [name] = args;
    return name !== undefined && (isKeyword(name, 'restore') || isKeyword(name, 'piazza'));
  }

  #finish(): Parsed {
    const { data, start } = this.#window;
    const heapBytes = heapBytesOf(this.#noted / 2);
    if (
      heapBytes >= MEASURED_BYTES &&
      this.limits.isRefusable === true &&
      !hasRoom(0, ROUTING_FACTOR * heapBytes)
    )
      return this.#refuse();
    const args = new Array<Buffer>(this.#noted / 2);
    for (let note = 0; note < this.#noted; note += 2) {
      noteProgress();
      // Both numbers were noted when the argument was complete.
      const from = start + (this.#notes[note] as number);
      args[note / 2] = data.subarray(from, from + (this.#notes[note + 1] as number));
    }
    const request = new WireRequest(args, this.#offset, data, start);
    this.#window.useUpTo(start + this.#offset);
    this.#reset();
    return { kind: 'request', request };
  }

  #refuse(): Parsed {
    const bytes = this.#offset;
    this.#window.useUpTo(this.#window.start + bytes);
    this.#reset();
    return { kind: 'refused', failure: memoryFailure({ heapBytes: 0, bytes }) };
  }

  #reset(): void {
    if (this.#noted > NOTES_KEPT_MAX) this.#notes = [];
    this.#noted = 0;
    this.#offset = 0;
    this.#expected = this.#announced = this.#payloadBytes = 0;
  }

  /** Skips the current command: from now on, it is only read to find its end. */
  #giveUp(excess: Excess): Parsed {
    this.#isSkipping = true;
    this.#window.start += this.#offset;
    this.#reset();
    return { kind: 'oversized', ...excess };
  }

  #skip(): Parsed | 'more' | 'on' {
    const window = this.#window;
    while (this.#missing > 0) {
      if (this.#discard === 0) {
        const length = this.#bulkLength(window.start);
        if (length === INCOMPLETE) return 'more';
        if (length === MALFORMED) return this.#brokenBulk(window.start);
        window.start = this.#after;
        this.#discard = length + 2;
      }
      const gone = Math.min(this.#discard, window.length);
      window.start += gone;
      this.#discard -= gone;
      if (this.#discard > 0) return 'more';
      this.#missing -= 1;
    }
    this.#isSkipping = false;
    return 'on';
  }

  /** The length in the header at `at`. Afterwards, `#after` is the position of the body. */
  #bulkLength(at: number): number {
    const { data, end } = this.#window;
    if (at >= end) return INCOMPLETE;
    if (data[at] !== DOLLAR) return MALFORMED;
    const length = this.#number(at + 1);
    return length === NEGATIVE || (length > BULK_BYTES_LEAST && !this.#isSane(length)) ? MALFORMED : length;
  }

  /**
   * Whether a bulk length is allowed. A RESTORE payload may slightly exceed 512 MiB, so that the longest string fits.
   */
  #isSane(length: number): boolean {
    const { bulkBytesMax = BULK_BYTES_SANE } = this.limits;
    if (length <= bulkBytesMax) return true;
    return (
      bulkBytesMax >= BULK_BYTES_SANE &&
      length <= PAYLOAD_BYTES_MAX &&
      (this.#isSkipping || this.#mayBePayload(length))
    );
  }

  #brokenBulk(at: number): Parsed {
    const byte = this.#window.data[at] ?? 0;
    if (byte === DOLLAR) return this.#break('invalid bulk length');
    return this.#break(`expected '$', got '${printable(byte)}'`);
  }

  /**
   * The number at `from`, up to the end of its line. As in Redis, there may be a minus sign, but no plus sign and no
   * leading zero. If a header has only arrived in part, it is read again from its start, since it is short.
   */
  #number(from: number): number {
    const { data, end } = this.#window;
    let at = from;
    let value = 0;
    while (at < end) {
      // `at` is below `end`, so there is a byte.
      const digit = (data[at] as number) - ZERO;
      if (digit < 0 || digit > 9) break;
      value = value * 10 + digit;
      at += 1;
    }
    if (at + 1 >= end || data[at] !== CR || data[at + 1] !== LF) return this.#unfinished(from, at);
    const digits = at - from;
    if (digits === 0 || digits > DIGITS_MAX || (digits > 1 && data[from] === ZERO)) return MALFORMED;
    this.#after = at + 2;
    return value;
  }

  /** Classifies a number that is not followed by CRLF as negative, incomplete or malformed. */
  #unfinished(from: number, stop: number): number {
    const { data, end } = this.#window;
    if (from < end && data[from] === MINUS) return this.#negative(from + 1);
    if (stop - from > DIGITS_MAX || (stop < end && data[stop] !== CR)) return MALFORMED;
    return stop + 1 >= end ? INCOMPLETE : MALFORMED;
  }

  #negative(from: number): number {
    const { data, end } = this.#window;
    if (from < end && data[from] === MINUS) return MALFORMED;
    const magnitude = this.#number(from);
    if (magnitude === 0) return MALFORMED;
    return magnitude > 0 ? NEGATIVE : magnitude;
  }

  #inline(): Parsed | 'more' | 'on' {
    const window = this.#window;
    const newline = window.data.indexOf(LF, window.start + this.#offset);
    const stop = newline === -1 || newline >= window.end ? window.end : newline;
    if (stop - window.start > INLINE_BYTES_MAX) return this.#break('too big inline request');
    if (stop === window.end) {
      // The next search for the line end goes on from here.
      this.#offset = window.length;
      return 'more';
    }
    const split = splitInline(window.data.subarray(window.start, newline));
    if (split.kind === 'broken') return this.#break(split.why);

    const size = newline + 1 - window.start;
    window.start = newline + 1;
    this.#offset = 0;
    if (split.args.length === 0) return 'on';
    return { kind: 'request', request: new WireRequest(split.args, size) };
  }

  #break(why: string): Parsed {
    this.#broken = true;
    this.#window.clear();
    return { kind: 'broken', why: `Protocol error: ${why}` };
  }
}

/** The byte as it may appear in an error text, which must not contain a line break. */
const printable = (byte: number): string =>
  byte >= 0x20 && byte < 0x7f ? String.fromCharCode(byte) : `\\x${byte.toString(16).padStart(2, '0')}`;

/** Undefined if these bytes do not begin with a whole command. */
export function firstRequestIn(bytes: Buffer, limits: RequestLimits): Request | undefined {
  const parser = new RequestParser(limits);
  parser.push(bytes);
  const parsed = parser.next();
  return parsed?.kind === 'request' ? parsed.request : undefined;
}
