/**
 * The options of SORT: `[BY pattern] [LIMIT offset count] [GET pattern …] [ASC|DESC] [ALPHA] [STORE destination]`.
 *
 * One names a key, and others make the command read keys that it does not name. So whoever asks where the keys of a command are,
 * or what its user may read, looks here, too. Each option may come again: GET adds a pattern, and of the others the last one counts.
 */
import { EMPTY } from '../../../common/util/empty.ts';
import type { Failure } from '../../../common/reply.ts';
import { isWord } from '../../commands/parse/word.ts';
import { ArgumentParser } from '../../commands/parse/argument-parser.ts';

export interface SortOptions {
  /** The pattern of `BY`. Undefined: elements are sorted by themselves. */
  readonly by?: Buffer;
  /** After a `BY` without a star, which would be the same for all, elements keep their order. */
  readonly keepsOrder?: boolean;
  readonly gets: readonly Buffer[];
  readonly offset: number;
  /** Below 0: all. */
  readonly count: number;
  readonly isDescending?: boolean;
  /** By their bytes, and not by the numbers that they spell. */
  readonly isByText?: boolean;
  readonly destination?: Buffer;
}

type Parsed = { -readonly [Name in keyof SortOptions]: SortOptions[Name] };

/** `args` begins with the command's name. SORT_RO does not store. */
export function sortOptionsOf(args: readonly Buffer[]): SortOptions | Failure {
  const mayStore = !isWord(args[0] ?? EMPTY, 'sort_ro');
  const gets: Buffer[] = [];
  const options: Parsed = { gets, offset: 0, count: -1 };
  const parser = new ArgumentParser(args, 2);
  while (parser.hasMore) {
    if (parser.take('asc')) options.isDescending = false;
    else if (parser.take('desc')) options.isDescending = true;
    else if (parser.take('alpha')) options.isByText = true;
    else if (parser.take('limit', 2)) [options.offset, options.count] = [parser.integer(), parser.integer()];
    else if (parser.take('by', 1)) sortBy(parser.bytes(), options);
    else if (parser.take('get', 1)) gets.push(parser.bytes());
    else if (mayStore && parser.take('store', 1)) options.destination = parser.bytes();
    else parser.fail();
  }
  return parser.finish(options);
}

function sortBy(pattern: Buffer, options: Parsed): void {
  if (pattern.includes('*')) options.by = pattern;
  else options.keepsOrder = true;
}

/** The key that SORT would write, whatever is wrong with its other words. */
export function destinationIn(args: readonly Buffer[]): Buffer | undefined {
  let found: Buffer | undefined;
  const parser = new ArgumentParser(args, 2);
  while (parser.hasMore) {
    // As in Redis, what follows it may be an option again.
    if (parser.take('store', 1)) found = args[args.length - parser.remaining];
    else if (parser.take('limit')) parser.several(2);
    else {
      // The pattern of BY or GET is skipped with its option.
      parser.takeOneOf(['by', 'get']);
      parser.bytes();
    }
  }
  return found;
}
