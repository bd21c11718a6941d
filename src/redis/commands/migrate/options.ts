/** `MIGRATE host port key|"" database timeout [COPY] [REPLACE] [AUTH password | AUTH2 user password] [KEYS key …]` */
import { Failure } from '../../../common/reply.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { notAnInteger } from '../../resp/errors.ts';
import { ArgumentParser } from '../../resp/parse/argument-parser.ts';
import { integerOf } from '../../resp/parse/integer.ts';
import { isKeyword } from '../../resp/parse/keyword.ts';
import { argument } from '../../keyspace/data.ts';

type Args = readonly Buffer[];

export interface MigrateOptions {
  readonly host: string;
  /** NaN if the argument is not an integer. */
  readonly port: number;
  readonly database: number | bigint;
  /** How long the target may be silent. */
  readonly timeoutMs: number;
  readonly copies: boolean;
  readonly replaces: boolean;
  /** The arguments of AUTH; none if the target needs no log-in. */
  readonly login: Args;
  readonly keys: Args;
}

export const KEY_AT = 3;
const OPTIONS_FROM = 6;

const TIMEOUT_MS_PRESET = 1_000;

const twoKinds = new Failure(
  'ERR When using MIGRATE KEYS option, the key argument must be set to the empty string',
);

export function migrateOptionsOf(args: Args): MigrateOptions | Failure {
  const name = argument(args, KEY_AT);
  const parser = new ArgumentParser(args, OPTIONS_FROM);
  let copies = false;
  let replaces = false;
  let login: Args = [];
  let keys: Args = [name];
  while (parser.hasMore) {
    if (parser.take('copy')) copies = true;
    else if (parser.take('replace')) replaces = true;
    else if (parser.take('auth')) login = parser.several(1);
    else if (parser.take('auth2')) login = parser.several(2);
    else if (!parser.take('keys')) parser.fail();
    else if (name.length > 0) parser.fail(twoKinds);
    else keys = parser.several(parser.remaining);
  }
  const timeout = Number(parser.check(integerOf(argument(args, 5)) ?? notAnInteger));
  return parser.finish({
    host: argument(args, 1).toString(),
    port: Number(integerOf(argument(args, 2))),
    database: parser.check(integerOf(argument(args, 4)) ?? notAnInteger) ?? 0,
    timeoutMs: timeout > 0 ? timeout : TIMEOUT_MS_PRESET,
    copies,
    replaces,
    login,
    keys,
  });
}

/** How many secret arguments follow this option. */
function secretsBehind(option: Buffer): number {
  if (isKeyword(option, 'auth')) return 1;
  return isKeyword(option, 'auth2') ? 2 : 0;
}

/**
 * The index of the first key after the KEYS option; 0 without that option. A password or key spelled `KEYS` is not
 * mistaken for it.
 */
export function firstMigratedIn(args: Args): number {
  for (let at = OPTIONS_FROM; at < args.length; at += 1 + secretsBehind(args[at] ?? EMPTY))
    if (isKeyword(args[at] ?? EMPTY, 'keys')) return at + 1;
  return 0;
}
