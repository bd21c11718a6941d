/**
 * Finds the arguments of a command in the input buffer, without allocating anything.
 *
 *     *2 ⏎ $3 ⏎ GET ⏎ $5 ⏎ color ⏎
 *     count     argument   argument
 *
 * Only the common case is handled. Anything else, such as a long number, is left to the parser (`redis/resp`).
 */
import { EMPTY } from '../../common/util/empty.ts';
import type { Input } from '../../common/wire/in-place.ts';
import { WRAPPER, WRAPPER_ARGS } from './piazza/in-database.ts';

const STAR = 0x2a;
const DOLLAR = 0x24;
const CR = 0x0d;
const LF = 0x0a;
const ZERO = 0x30;

/** Longer numbers are left to the parser. Every number of this length is a valid database (`DATABASES_MAX`). */
const DIGITS_MAX = 4;

export class ArgsInPlace {
  bytes: Buffer = EMPTY;
  /** Where the argument that was read last begins and ends, without its line end. */
  from = 0;
  to = 0;
  /** The database that a gateway has named for the current command, with `PIAZZA IN`. */
  database: number | undefined;
  #isFromServer = false;
  #end = 0;
  /** The number that was read last. */
  #number = 0;

  /** Only a server's `PIAZZA IN` is unwrapped, since a client's needs the checks of a SELECT. */
  open({ bytes, end }: Input, isFromServer: boolean): void {
    this.#isFromServer = isFromServer;
    this.bytes = bytes;
    this.#end = end;
  }

  /**
   * The argument count of the command at `at`, or 0 for unusual input. Sets `from` to the offset of the first argument.
   */
  count(at: number): number {
    this.from = this.#header(at, STAR);
    this.database = undefined;
    if (this.from === 0) return 0;
    const count = this.#number;
    if (!this.#isFromServer || count <= WRAPPER_ARGS || !this.#isWrapped()) return count;
    return this.#readDatabase(this.from + WRAPPER.length) ? count - WRAPPER_ARGS : 0;
  }

  #isWrapped(): boolean {
    const { bytes, from } = this;
    for (let index = 0; index < WRAPPER.length; index += 1)
      if (bytes[from + index] !== WRAPPER[index]) return false;
    return true;
  }

  /** Reads the database of `PIAZZA IN`, and moves `from` behind it. Returns false unless it is a plain number. */
  #readDatabase(at: number): boolean {
    const next = this.arg(at);
    if (next === 0 || this.#digits(this.from) !== next) return false;
    this.database = this.#number;
    this.from = next;
    return true;
  }

  /** Reads the argument at `at`, and returns the offset after it, or 0 for unusual or incomplete input. */
  arg(at: number): number {
    const { bytes } = this;
    const from = this.#header(at, DOLLAR);
    const to = from + this.#number;
    if (from === 0 || to + 2 > this.#end || bytes[to] !== CR || bytes[to + 1] !== LF) return 0;
    this.from = from;
    this.to = to;
    return to + 2;
  }

  /** Whether the argument that was read last is this name, in upper or lower case. */
  is(name: Buffer): boolean {
    const { bytes, from } = this;
    if (this.to - from !== name.length) return false;
    for (let index = 0; index < name.length; index += 1)
      if (((bytes[from + index] as number) | 0x20) !== name[index]) return false; // In bounds.
    return true;
  }

  /** Whether the argument that was read last has exactly these bytes. */
  isExactly(other: Buffer): boolean {
    const { bytes, from } = this;
    if (this.to - from !== other.length) return false;
    for (let index = 0; index < other.length; index += 1)
      if (bytes[from + index] !== other[index]) return false;
    return true;
  }

  #header(at: number, sign: number): number {
    return this.bytes[at] === sign ? this.#digits(at + 1) : 0;
  }

  /** Reads a number from 1 to 9,999 and a line end. Returns the offset after them, or 0 for any other input. */
  #digits(at: number): number {
    const { bytes } = this;
    if (bytes[at] === ZERO) return 0;
    let next = at;
    let value = 0;
    for (let digit = digitAt(bytes, next); digit >= 0 && digit <= 9 && next - at < DIGITS_MAX;) {
      value = value * 10 + digit;
      next += 1;
      digit = digitAt(bytes, next);
    }
    if (value === 0 || bytes[next] !== CR || bytes[next + 1] !== LF) return 0;
    this.#number = value;
    return next + 2;
  }
}

/** The digit's value. Past the end of the buffer the result is NaN, so every comparison with it is false. */
const digitAt = (bytes: Buffer, at: number): number => (bytes[at] as number) - ZERO;
