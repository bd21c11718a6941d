/**
 * The options of SET, MSETEX and GETEX, which may come in any order.
 *
 * It is a syntax error if options contradict each other, or if a time lacks its number. An option other than IFEQ
 * may be repeated; of two times in the same form, the last one counts.
 */
import type { Failure } from '../../../common/reply.ts';
import { type FormName, FORMS, type TimeForm } from '../expiry-time.ts';
import { ArgumentParser } from '../../resp/parse/argument-parser.ts';
import { type Comparison, nextComparison } from './comparison.ts';

export type Expiry =
  | 'keepttl'
  | 'persist'
  | { readonly form: TimeForm; readonly argument: Buffer }
  | undefined;

export interface Options {
  readonly condition: 'nx' | 'xx' | Comparison | undefined;
  /** Reply with the old value. */
  readonly get: boolean;
  readonly expiry: Expiry;
}

const CONDITIONS = ['nx', 'xx'] as const;
const TIMES: readonly FormName[] = ['ex', 'px', 'exat', 'pxat'];

/**
 * Whether a condition may follow an earlier one. Valkey refuses a second IFEQ. The comparisons that only Redis has may
 * be repeated, and the last one wins.
 */
function mayFollow(earlier: NonNullable<Options['condition']>, later: typeof earlier): boolean {
  if (typeof earlier === 'string' || typeof later === 'string') return earlier === later;
  return earlier.name === later.name && later.name !== 'ifeq';
}

/** The options after `SET key value`. */
export function setOptionsOf(args: readonly Buffer[]): Options | Failure {
  const parser = new ArgumentParser(args, 3);
  let condition: Options['condition'];
  let get = false;
  let expiry: Expiry;
  while (parser.hasMore) {
    const named = parser.takeOneOf(CONDITIONS) ?? nextComparison(parser);
    if (named !== undefined) {
      if (condition !== undefined && !mayFollow(condition, named)) parser.fail();
      condition = named;
    } else if (parser.take('get')) get = true;
    else expiry = nextExpiry(parser, 'keepttl', expiry);
  }
  return parser.finish({ condition, get, expiry });
}

/** The options of MSETEX, which begin at `from`. */
export function msetexOptionsOf(args: readonly Buffer[], from: number): Options | Failure {
  const parser = new ArgumentParser(args, from);
  let condition: Options['condition'];
  let expiry: Expiry;
  while (parser.hasMore) {
    const named = parser.takeOneOf(CONDITIONS);
    condition ??= named;
    if (named === undefined) expiry = nextExpiry(parser, 'keepttl', expiry);
    else if (condition !== named) parser.fail();
  }
  return parser.finish({ condition, get: false, expiry });
}

/** The options after `GETEX key`. */
export function getexOptionsOf(args: readonly Buffer[]): Options | Failure {
  const parser = new ArgumentParser(args, 2);
  let expiry: Expiry;
  while (parser.hasMore) expiry = nextExpiry(parser, 'persist', expiry);
  return parser.finish({ condition: undefined, get: false, expiry });
}

/**
 * Parses an expiry option: a time, or the command's `untimed` option. It must be of the same kind as `earlier`, if that
 * is given.
 */
export function nextExpiry(parser: ArgumentParser, untimed: 'keepttl' | 'persist', earlier: Expiry): Expiry {
  const name = parser.takeOneOf(TIMES, 1);
  if (name === undefined && !parser.take(untimed)) parser.fail();
  const expiry = name === undefined ? untimed : { form: FORMS[name], argument: parser.bytes() };
  if (earlier !== undefined && kindOf(earlier) !== kindOf(expiry)) parser.fail();
  return expiry;
}

const kindOf = (expiry: Expiry): TimeForm | Expiry => (typeof expiry === 'object' ? expiry.form : expiry);
