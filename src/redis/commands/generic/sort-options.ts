/**
 * The options of SORT: `[BY pattern] [LIMIT offset count] [GET pattern …] [ASC|DESC] [ALPHA] [STORE destination]`.
 *
 * STORE names a key, and BY and GET read keys that the command does not name. So routing and ACL checks use this file,
 * too. Options may be repeated: each GET adds a pattern, and for any other option the last occurrence wins.
 */
import { EMPTY } from '../../../common/util/empty.ts';
import type { Failure } from '../../../common/reply.ts';
import { isKeyword } from '../../resp/parse/keyword.ts';
import { ArgumentParser } from '../../resp/parse/argument-parser.ts';

export interface SortOptions {
  /** The pattern of `BY`. Without it, elements are sorted by their own values. */
  readonly by?: Buffer;
  /** Set by a `BY` pattern without a star: all elements would have the same weight, so they keep their order. */
  readonly keepsOrder?: boolean;
  readonly gets: readonly Buffer[];
  readonly offset: number;
  /** The count of LIMIT. A negative count means all elements. */
  readonly count: number;
  readonly isDescending?: boolean;
  /** ALPHA: elements are compared as bytes, not as numbers. */
  readonly isByText?: boolean;
  readonly destination?: Buffer;
}

type Parsed = { -readonly [Name in keyof SortOptions]: SortOptions[Name] };

/** Parses the options. `args` begins with the command's name, because SORT_RO does not accept STORE. */
export function sortOptionsOf(args: readonly Buffer[]): SortOptions | Failure {
  const mayStore = !isKeyword(args[0] ?? EMPTY, 'sort_ro');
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

/** The key that SORT would write, even if its other arguments are invalid. */
export function destinationIn(args: readonly Buffer[]): Buffer | undefined {
  let found: Buffer | undefined;
  const parser = new ArgumentParser(args, 2);
  while (parser.hasMore) {
    if (parser.take('store', 1)) found = parser.bytes();
    else if (parser.take('limit')) parser.several(2);
    else {
      // The pattern of BY or GET is skipped with its option.
      parser.takeOneOf(['by', 'get']);
      parser.bytes();
    }
  }
  return found;
}
