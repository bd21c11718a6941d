/** Reads the arguments of FT.CREATE and FT.ALTER from left to right. `subject` is what an error calls the argument. */
import { doubleOf } from '../../commands/parse/double.ts';
import type { Refusal } from '../../keyspace/refusal.ts';
import { searchError } from '../errors.ts';

const MISSING = 'Expected an argument, but none provided';
const MALFORMED = 'Could not convert argument to expected type';
const OUT_OF_BOUNDS = 'Value is outside acceptable bounds';

const bad = (subject: string, reason: string): Refusal =>
  searchError(`Bad arguments for ${subject}: ${reason}`);

export class Arguments {
  readonly #words: readonly string[];
  #at = 0;

  constructor(args: readonly Buffer[]) {
    this.#words = args.map((word) => word.toString('latin1'));
  }

  isAtEnd(): boolean {
    return this.#at === this.#words.length;
  }

  /** Takes the next argument if it is one of the keywords. */
  accept<Keyword extends string>(...keywords: readonly Keyword[]): Keyword | undefined {
    const word = this.#words[this.#at]?.toLowerCase();
    const found = keywords.find((keyword) => keyword.toLowerCase() === word);
    if (found !== undefined) this.#at += 1;
    return found;
  }

  oneOf<Keyword extends string>(subject: string, keywords: readonly Keyword[]): Keyword {
    const found = this.accept(...keywords);
    if (found === undefined) throw bad(subject, this.isAtEnd() ? MISSING : 'Unknown argument');
    return found;
  }

  text(subject: string): string {
    const word = this.#words[this.#at];
    if (word === undefined) throw bad(subject, MISSING);
    this.#at += 1;
    return word;
  }

  number(subject: string, min = -Infinity): number {
    const value = doubleOf(Buffer.from(this.text(subject), 'latin1'));
    if (value === undefined || !Number.isFinite(value)) throw bad(subject, MALFORMED);
    if (value < min) throw bad(subject, OUT_OF_BOUNDS);
    // Adding zero turns -0 into 0, which is what the stored form would give back.
    return value + 0;
  }

  integer(subject: string, min: number): number {
    const value = this.number(subject);
    if (!Number.isSafeInteger(value)) throw bad(subject, MALFORMED);
    if (value < min) throw bad(subject, OUT_OF_BOUNDS);
    return value;
  }

  /** A count, and so many arguments. */
  list(subject: string): string[] {
    const count = this.integer(subject, 0);
    if (count > this.#words.length - this.#at) throw bad(subject, MISSING);
    this.#at += count;
    return this.#words.slice(this.#at - count, this.#at);
  }
}
