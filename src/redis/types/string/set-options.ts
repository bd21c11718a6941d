/**
 * The options of SET, MSETEX and GETEX, which may come in any order.
 *
 * It is a syntax error if options contradict each other, or if a time lacks its number. An option other than IFEQ and IFNE
 * may be repeated; of two times in the same form, the last one counts.
 */
import { Failure } from '../../../common/reply.ts';
import { type FormName, FORMS, type TimeForm } from '../generic/expiry-time.ts';
import { ArgumentParser } from '../../commands/parse/argument-parser.ts';

export type Expiry =
  'keepttl' | 'persist' | { readonly form: TimeForm; readonly argument: Buffer } | undefined;

/** IFEQ or IFNE: the key must have this value, or must not. */
export interface Comparison {
  readonly isEqual: boolean;
  readonly value: Buffer;
}

export interface Options {
  readonly condition: 'nx' | 'xx' | Comparison | undefined;
  /** Reply with the old value. */
  readonly get: boolean;
  readonly expiry: Expiry;
}

const CONDITIONS = ['nx', 'xx'] as const;
const COMPARISONS = ['ifeq', 'ifne'] as const;
const DIGESTS = ['ifdeq', 'ifdne'] as const;
const TIMES: readonly FormName[] = ['ex', 'px', 'exat', 'pxat'];

const noDigests = new Failure(
  'ERR syntax error: digests are not supported; compare the value with IFEQ or IFNE',
);

/** Takes `IFEQ value` or `IFNE value`, if that comes next. */
export function nextComparison(parser: ArgumentParser): Comparison | undefined {
  if (parser.takeOneOf(DIGESTS, 1) !== undefined) parser.fail(noDigests);
  const word = parser.takeOneOf(COMPARISONS, 1);
  return word && { isEqual: word === 'ifeq', value: parser.bytes() };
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
      condition ??= named;
      if (condition !== named) parser.fail();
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

/** Takes a time, or the command's option without one. It must be of the same kind as an earlier one. */
export function nextExpiry(parser: ArgumentParser, untimed: 'keepttl' | 'persist', earlier: Expiry): Expiry {
  const name = parser.takeOneOf(TIMES, 1);
  if (name === undefined && !parser.take(untimed)) parser.fail();
  const expiry = name === undefined ? untimed : { form: FORMS[name], argument: parser.bytes() };
  if (earlier !== undefined && kindOf(earlier) !== kindOf(expiry)) parser.fail();
  return expiry;
}

const kindOf = (expiry: Expiry): TimeForm | Expiry => (typeof expiry === 'object' ? expiry.form : expiry);
