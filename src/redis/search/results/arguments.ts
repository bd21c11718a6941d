/** An `ArgumentParser` with RediSearch's number syntax and error messages. Errors are thrown instead of recorded. */
import { ArgumentParser } from '../../resp/parse/argument-parser.ts';
import { endOf } from '../../resp/parse/double.ts';
import type { CommandError } from '../../keyspace/command-error.ts';
import { searchError } from '../errors.ts';

/** An upper bound on the length of a keyword or number. */
const ARG_BYTES_MAX = 400;

const UNSIGNED_MAX = 2 ** 32 - 1;

const MISSING = 'Expected an argument, but none provided';
const NO_NUMBER = 'Could not convert argument to expected type';
const OUT_OF_BOUNDS = 'Value is outside acceptable bounds';

const badArguments = (option: string, why: string): CommandError =>
  searchError(`Bad arguments for ${option}: ${why}`);

/** The `option` parameter of a method is the option name to quote if the method throws a `CommandError`. */
export class Arguments {
  readonly #parser: ArgumentParser;

  constructor(args: readonly Buffer[]) {
    this.#parser = new ArgumentParser(args);
  }

  get remaining(): number {
    return this.#parser.remaining;
  }

  /** Peeks at the next argument, in upper case. Empty if no argument is left. */
  get keyword(): string {
    return this.#parser.peek()?.toString('latin1', 0, ARG_BYTES_MAX).toUpperCase() ?? '';
  }

  /** Consumes the next argument if it is this keyword. */
  accept(keyword: string): boolean {
    if (this.#parser.peek()?.length !== keyword.length || this.keyword !== keyword) return false;
    this.skip();
    return true;
  }

  skip(): void {
    this.#parser.bytes();
  }

  bytes(option: string): Buffer {
    if (this.remaining === 0) throw badArguments(option, MISSING);
    return this.#parser.bytes();
  }

  text(option: string): string {
    return this.bytes(option).toString('latin1');
  }

  double(option: string, min = -Infinity, max = Infinity): number {
    const value = finiteIn(this.bytes(option));
    if (value === undefined) throw badArguments(option, NO_NUMBER);
    if (value < min || value > max) throw badArguments(option, OUT_OF_BOUNDS);
    return value;
  }

  integer(option: string, min = 0, max = UNSIGNED_MAX): number {
    const value = this.double(option);
    if (!Number.isInteger(value)) throw badArguments(option, NO_NUMBER);
    if (value < min || value > max) throw badArguments(option, OUT_OF_BOUNDS);
    return value;
  }

  /** Consumes the next argument if it is a non-negative integer. */
  acceptCount(): number | undefined {
    const value = finiteIn(this.#parser.peek());
    if (value === undefined || !Number.isInteger(value) || value < 0 || value > 2 ** 63) return undefined;
    this.skip();
    return value;
  }

  /** Consumes a count, and then that many arguments. */
  list(option: string): Arguments {
    const count = this.integer(option);
    if (count > this.remaining) throw badArguments(option, MISSING);
    return new Arguments(this.#parser.several(count));
  }

  /** Consumes all remaining arguments. */
  texts(): string[] {
    return Array.from({ length: this.remaining }, () => this.text(''));
  }

  /** Builds the error that reports the next argument as unknown. */
  unknown(within = '<main>'): CommandError {
    const arg = this.#parser.peek()?.toString('latin1', 0, ARG_BYTES_MAX) ?? '';
    return searchError(`Unknown argument \`${arg}\` at position ${this.#parser.position} for ${within}`);
  }
}

export function finiteIn(bytes: Buffer | undefined): number | undefined {
  const value = bytes === undefined || bytes.length > ARG_BYTES_MAX ? undefined : endOf(bytes);
  return Number.isFinite(value) ? value : undefined;
}
