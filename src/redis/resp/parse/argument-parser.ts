/**
 * Reads the arguments of a command from left to right.
 *
 *     while (parser.hasMore) {
 *       if (parser.take('rev')) isReversed = true;
 *       else if (parser.take('count', 1)) count = parser.integer();
 *       else parser.fail();
 *     }
 *     return parser.finish({ isReversed, count });
 *
 * Invariant: the first error wins, as in Redis. Parsing then stops, and `finish` returns that error.
 */
import { noteWork } from '../../../common/memory/drawing.ts';
import { Failure } from '../../../common/reply.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { notAnInteger, syntaxError } from '../errors.ts';
import { integerOf } from './integer.ts';
import { isKeyword } from './keyword.ts';

export class ArgumentParser {
  readonly #args: readonly Buffer[];
  #at: number;
  #failure: Failure | undefined = undefined;

  /** `from`: the index of the first argument to read. */
  constructor(args: readonly Buffer[], from = 0) {
    this.#args = args;
    this.#at = from;
  }

  /** How many arguments are left; none after an error. */
  get remaining(): number {
    return this.#failure === undefined ? Math.max(0, this.#args.length - this.#at) : 0;
  }

  /** The index of the next argument. */
  get position(): number {
    return this.#at;
  }

  /** The next argument, which is not consumed. */
  peek(): Buffer | undefined {
    return this.#args[this.#at];
  }

  get hasMore(): boolean {
    noteWork();
    return this.remaining > 0;
  }

  /**
   * Consumes the next argument if it matches the lower-case `option`, ignoring case, and at least `values` arguments
   * follow it.
   */
  take(option: string, values = 0): boolean {
    const isNext = this.remaining > values && isKeyword(this.#args[this.#at] ?? EMPTY, option);
    if (isNext) this.#at += 1;
    return isNext;
  }

  /** Like `take`, for any of several options. Returns the option that matched. */
  takeOneOf<Option extends string>(options: readonly Option[], values = 0): Option | undefined {
    for (const option of options) if (this.take(option, values)) return option;
    return undefined;
  }

  /** The next argument. It is a syntax error if there is none. */
  bytes(): Buffer {
    if (!this.hasMore) this.fail();
    this.#at += 1;
    return this.#args[this.#at - 1] ?? EMPTY;
  }

  /** The next `count` arguments. It is a syntax error if there are fewer. */
  several(count: number): readonly Buffer[] {
    if (this.remaining < count) this.fail();
    this.#at += count;
    return this.#args.slice(this.#at - count, this.#at);
  }

  /** The next argument, with one character for each byte. */
  text(): string {
    return this.bytes().toString('latin1');
  }

  /** The next argument as an integer of 64 bits. Beyond 2^53 it is rounded. */
  integer(invalid = notAnInteger): number {
    const value = integerOf(this.bytes());
    if (value === undefined) this.fail(invalid);
    return Number(value ?? 0);
  }

  /** The next argument as an integer of at least `least`. `invalid` is the error if it is not an integer. */
  atLeast(least: number, tooSmall: Failure, invalid = tooSmall): number {
    const value = this.integer(invalid);
    if (value < least) this.fail(tooSmall);
    return value;
  }

  /** Unwraps a result computed by the caller. If it is an error, records the error and returns undefined. */
  check<Value>(result: Value | Failure): Value | undefined {
    if (!(result instanceof Failure)) return result;
    this.fail(result);
    return undefined;
  }

  fail(failure = syntaxError): void {
    this.#failure ??= failure;
  }

  /** The first error, or else the result. Arguments that are left over are a syntax error. */
  finish<Result>(result: Result): Result | Failure {
    return this.#failure ?? (this.hasMore ? syntaxError : result);
  }
}
