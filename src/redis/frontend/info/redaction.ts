/** Takes passwords out of a command before it is kept or shown, as Redis does. */
import { EMPTY } from '../../../common/util/empty.ts';
import { isKeyword } from '../../resp/parse/keyword.ts';
import { innermostAt } from '../../resp/piazza/subcommands.ts';

const REDACTED = Buffer.from('(redacted)');

const SECRET_SETTING = /pass|auth|secret/i;

/** How many bytes of a setting's name are examined. No real name is longer. */
const NAME_BYTES_MAX = 64;

/** The number of MIGRATE's arguments before its options, which may contain a password. */
const MIGRATE_ARGS = 6;

/** MIGRATE's options, each with the number of secret arguments that follow it. */
const MIGRATE_OPTIONS = [
  ['copy', 0],
  ['replace', 0],
  ['auth', 1],
  ['auth2', 2],
] as const;

/** The number of arguments in a HELLO that has each option once. */
const HELLO_ARGS = 7;

export function redacted(args: readonly Buffer[]): readonly Buffer[] {
  const at = innermostAt(args);
  const [name = EMPTY, arg = EMPTY] = args.slice(at, at + 2);
  const keeping = (isKept: (place: number) => boolean): readonly Buffer[] =>
    args.map((arg, place) => (place <= at || isKept(place) ? arg : REDACTED));
  if (isKeyword(name, 'auth')) return keeping(() => false);
  if (isKeyword(name, 'hello')) return keeping(isHarmlessInHello(args, at));
  if (isKeyword(name, 'migrate')) return keeping(isHarmlessInMigrate(args, at));
  if (isKeyword(name, 'acl') && isKeyword(arg, 'setuser')) return keeping((place) => place < at + 2);
  if (!(isKeyword(name, 'config') || isKeyword(name, 'sentinel')) || !isKeyword(arg, 'set')) return args;
  const isSecret = (place: number): boolean =>
    place > at + 2 && SECRET_SETTING.test(args[place - 1]?.toString('latin1', 0, NAME_BYTES_MAX) ?? '');
  return keeping((place) => !isSecret(place));
}

/**
 * Which arguments of HELLO may be shown: the version, option names, and the client's name. An unrecognised argument may
 * be a password.
 */
function isHarmlessInHello(args: readonly Buffer[], at: number): (place: number) => boolean {
  const kept = new Set<number>();
  if (/^\d$/.test(args[at + 1]?.toString('latin1', 0, 2) ?? '')) kept.add(at + 1);
  for (let place = at + 2; place < Math.min(args.length, at + HELLO_ARGS);) {
    const [isLogin, isName] = ['auth', 'setname'].map((option) => isKeyword(args[place] ?? EMPTY, option));
    if (isLogin !== true && isName !== true) break;
    kept.add(place);
    if (isName === true) kept.add(place + 1);
    place += isLogin === true ? 3 : 2;
  }
  return (place) => kept.has(place);
}

/**
 * Which arguments of MIGRATE may be shown: not those of AUTH and AUTH2, nor any from an unrecognised argument on, which
 * may be a password.
 */
function isHarmlessInMigrate(args: readonly Buffer[], at: number): (place: number) => boolean {
  const options = new Set<number>();
  let place = at + MIGRATE_ARGS;
  for (; place < args.length && options.size < MIGRATE_ARGS; place += 1) {
    const option = MIGRATE_OPTIONS.find(([one]) => isKeyword(args[place] ?? EMPTY, one));
    if (option === undefined) break;
    options.add(place);
    place += option[1];
  }
  const keysFrom = isKeyword(args[place] ?? EMPTY, 'keys') ? place : Infinity;
  return (one) => one < at + MIGRATE_ARGS || options.has(one) || one >= keysFrom;
}
