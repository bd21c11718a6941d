/**
 * Finds the arguments of a command in the input buffer, without allocating anything.
 *
 *     *2 ⏎ $3 ⏎ GET ⏎ $5 ⏎ color ⏎
 *     count     argument   argument
 *
 * Only the common case is handled. Anything else, such as a long number, is left to the parser (`redis/resp`).
 */
import { EMPTY } from '../../../common/util/empty.ts';
import type { Input } from '../../../common/wire/in-place.ts';

const STAR = 0x2a;
const DOLLAR = 0x24;
const CR = 0x0d;
const LF = 0x0a;
const ZERO = 0x30;

/** Longer numbers are left to the parser. */
const DIGITS_MAX = 4;

export class ArgsInPlace {
  bytes: Buffer = EMPTY;
  /** Where the argument that was read last begins and ends, without its line end. */
  from = 0;
  to = 0;
  #end = 0;
  /** The number that was read last. */
  #number = 0;

  open({ bytes, end }: Input): void {
    this.bytes = bytes;
    this.#end = end;
  }

  /**
   * The argument count of the command at `at`, or 0 for unusual input. Sets `from` to the offset of the first argument.
   */
  count(at: number): number {
    this.from = this.#header(at, STAR);
    return this.from === 0 ? 0 : this.#number;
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

  /**
   * Reads a type byte, a number from 1 to 9,999 and a line end. Returns the offset after them, or 0 for any other
   * input.
   */
  #header(at: number, sign: number): number {
    const { bytes } = this;
    if (bytes[at] !== sign || bytes[at + 1] === ZERO) return 0;
    let next = at + 1;
    let value = 0;
    for (let digit = digitAt(bytes, next); digit >= 0 && digit <= 9 && next - at <= DIGITS_MAX;) {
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
