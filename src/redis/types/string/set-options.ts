/**
 * The options of SET and GETEX, which may come in any order, as in Redis 7.0.
 *
 * It is a syntax error if options contradict each other, or if a time lacks its number. An option may be repeated; of
 * two times in the same form, the last one counts.
 */
import type { Failure } from '../../../common/reply.ts';
import { type FormName, FORMS, type TimeForm } from '../generic/expiry-time.ts';
import { ArgumentParser } from '../../commands/parse/argument-parser.ts';

type Expiry = 'keepttl' | 'persist' | { readonly form: TimeForm; readonly argument: Buffer } | undefined;

export interface Options {
  readonly condition: 'nx' | 'xx' | undefined;
  /** Reply with the old value. */
  readonly get: boolean;
  readonly expiry: Expiry;
}

const CONDITIONS = ['nx', 'xx'] as const;
const TIMES: readonly FormName[] = ['ex', 'px', 'exat', 'pxat'];

/** The options after `SET key value`. */
export function setOptionsOf(args: readonly Buffer[]): Options | Failure {
  const parser = new ArgumentParser(args, 3);
  let condition: Options['condition'];
  let get = false;
  let expiry: Expiry;
  while (parser.hasMore) {
    const named = parser.takeOneOf(CONDITIONS);
    if (named !== undefined) {
      condition ??= named;
      if (condition !== named) parser.fail();
    } else if (parser.take('get')) get = true;
    else expiry = nextExpiry(parser, 'keepttl', expiry);
  }
  return parser.finish({ condition, get, expiry });
}

/** The options after `GETEX key`. */
export function getexOptionsOf(args: readonly Buffer[]): Options | Failure {
  const parser = new ArgumentParser(args, 2);
  let expiry: Expiry;
  while (parser.hasMore) expiry = nextExpiry(parser, 'persist', expiry);
  return parser.finish({ condition: undefined, get: false, expiry });
}

/** Takes a time, or the command's option without one. It must be of the same kind as an earlier one. */
function nextExpiry(parser: ArgumentParser, untimed: 'keepttl' | 'persist', earlier: Expiry): Expiry {
  const name = parser.takeOneOf(TIMES, 1);
  if (name === undefined && !parser.take(untimed)) parser.fail();
  const expiry = name === undefined ? untimed : { form: FORMS[name], argument: parser.bytes() };
  if (earlier !== undefined && kindOf(earlier) !== kindOf(expiry)) parser.fail();
  return expiry;
}

const kindOf = (expiry: Expiry): TimeForm | Expiry => (typeof expiry === 'object' ? expiry.form : expiry);
