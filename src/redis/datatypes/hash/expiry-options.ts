/**
 * Parses the arguments of the field expiry commands: `key … FIELDS count field …`. They are validated in the same order
 * as in Valkey.
 */
import { Failure } from '../../../common/reply.ts';
import { invalidExpire, notAnInteger, syntaxError } from '../../resp/errors.ts';
import { ArgumentParser } from '../../resp/parse/argument-parser.ts';
import { integerOf } from '../../resp/parse/integer.ts';
import { isKeyword } from '../../resp/parse/keyword.ts';
import { argument } from '../../keyspace/data.ts';
import { anyInstantOf, type TimeContext } from '../expiry-time.ts';
import { type Expiry, nextExpiry } from '../string/set-options.ts';

export const wrongCount = new Failure(
  'ERR numfields should be greater than 0 and match the provided number of fields',
);

/** The fields of `key FIELDS count field …`. */
export function fieldsOf(args: readonly Buffer[], miscounted = wrongCount): readonly Buffer[] | Failure {
  return isKeyword(argument(args, 2), 'fields') ? countedAt(args, 3, 1, miscounted) : syntaxError;
}

interface Syntax<Options> {
  /** The index of the first option among the arguments. */
  readonly from: number;
  /** The number of arguments per field: 1 for a name, 2 for a name and a value. */
  readonly width: number;
  /** Parses the options. It is passed the command without `FIELDS count field …`. */
  readonly optionsOf: (args: readonly Buffer[]) => Options | Failure;
}

/** Parses a command that has options before `FIELDS count field …`, or, as Redis 8 allows, after the fields. */
export function optionsAndFieldsOf<Options>(
  args: readonly Buffer[],
  { from, width, optionsOf }: Syntax<Options>,
): { readonly options: Options; readonly args: readonly Buffer[] } | Failure {
  const at = args.findIndex((arg, index) => index >= from && isKeyword(arg, 'fields'));
  if (at < 0 || at === args.length - 1) return wrongCount;
  const options = optionsOf(args.slice(0, at));
  if (options instanceof Failure) return options;
  const fieldArgs = countedAt(args, at + 1, width, wrongCount);
  if (!(fieldArgs instanceof Failure)) return { options, args: fieldArgs };
  // What follows the fields must be valid options. Otherwise the count is wrong, as in Valkey.
  const end = at + 2 + width * Number(integerOf(argument(args, at + 1)) ?? 0);
  if (end <= at + 2 || end >= args.length) return fieldArgs;
  const all = optionsOf(args.slice(0, at).concat(args.slice(end)));
  return all instanceof Failure ? fieldArgs : { options: all, args: args.slice(at + 2, end) };
}

function countedAt(
  args: readonly Buffer[],
  at: number,
  width: number,
  miscounted: Failure,
): readonly Buffer[] | Failure {
  const count = integerOf(argument(args, at));
  if (count === undefined) return notAnInteger;
  const fieldArgs = args.slice(at + 1);
  return count !== 0 && Number(count) * width === fieldArgs.length ? fieldArgs : miscounted;
}

export interface SetOptions {
  readonly onKey: 'nx' | 'xx' | undefined;
  readonly onFields: 'fnx' | 'fxx' | undefined;
  readonly expiry: Expiry;
}

/** The options after `HSETEX key`. Each may be repeated, but not contradicted. */
export function hsetexOptionsOf(args: readonly Buffer[]): SetOptions | Failure {
  const parser = new ArgumentParser(args, 2);
  let onKey: SetOptions['onKey'];
  let onFields: SetOptions['onFields'];
  let expiry: Expiry;
  while (parser.hasMore) {
    const named = parser.takeOneOf(['nx', 'xx', 'fnx', 'fxx'] as const);
    if (named === undefined) expiry = nextExpiry(parser, 'keepttl', expiry);
    else if (named !== (named === 'nx' || named === 'xx' ? (onKey ??= named) : (onFields ??= named)))
      parser.fail();
  }
  return parser.finish({ onKey, onFields, expiry });
}

/** Parses the expiry time of fields. Unlike for a key, the number may be 0, but never negative. */
export function fieldInstantOf(bytes: Buffer, context: TimeContext): number | Failure {
  return (integerOf(bytes) ?? 0) < 0 ? invalidExpire(context.command) : anyInstantOf(bytes, context);
}
