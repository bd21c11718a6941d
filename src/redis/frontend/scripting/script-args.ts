/**
 * Parses the arguments of `EVAL script numkeys key … arg …`, `EVALSHA`, `FCALL`, and their read-only `_RO` variants.
 */
import { EMPTY } from '../../../common/util/empty.ts';
import { Failure } from '../../../common/reply.ts';
import { notAnInteger, textOf } from '../../resp/errors.ts';
import type { CommandSpec } from '../../commands/registry.ts';
import { integerOf } from '../../resp/parse/integer.ts';
import { isKeyword } from '../../resp/parse/keyword.ts';

export interface ScriptArgs {
  readonly keys: readonly Buffer[];
  readonly args: readonly Buffer[];
}

const badNumber = new Failure('ERR Bad number of keys provided');
const tooManyKeys = new Failure("ERR Number of keys can't be greater than number of args");
const negativeKeys = new Failure("ERR Number of keys can't be negative");

export const noScript = new Failure('NOSCRIPT No matching script. Please use EVAL.');

/** The keys and arguments, or what is wrong with them. */
export const scriptArgsIn = (args: readonly Buffer[]): ScriptArgs | Failure => argsIn(args, notAnInteger);

/** The keys and arguments of a function call, or what is wrong with them. */
export const functionArgsIn = (args: readonly Buffer[]): ScriptArgs | Failure => argsIn(args, badNumber);

const FIRST_KEY = 3;

function argsIn(args: readonly Buffer[], noNumber: Failure): ScriptArgs | Failure {
  const count = integerOf(args[FIRST_KEY - 1] ?? EMPTY);
  if (count === undefined) return noNumber;
  if (count > args.length - FIRST_KEY) return tooManyKeys;
  if (count < 0) return negativeKeys;
  const end = FIRST_KEY + Number(count);
  return { keys: args.slice(FIRST_KEY, end), args: args.slice(end) };
}

/** `EVAL_RO`, `EVALSHA_RO` and `FCALL_RO` */
export const isReadOnly = ([name = EMPTY]: readonly Buffer[]): boolean =>
  isKeyword(name, 'eval_ro') || isKeyword(name, 'evalsha_ro') || isKeyword(name, 'fcall_ro');

/** The SHA1 argument of `EVALSHA` or `EVALSHA_RO`; undefined for other commands. */
export const shaIn = ([name = EMPTY, sha]: readonly Buffer[]): string | undefined =>
  isKeyword(name, 'evalsha') || isKeyword(name, 'evalsha_ro') ? textOf(sha).toLowerCase() : undefined;

const EVAL = Buffer.from('EVAL');
const EVAL_RO = Buffer.from('EVAL_RO');

/** Rewrites an `EVALSHA` as the equivalent `EVAL`, given the script's source. */
export const withText = (args: readonly Buffer[], text: Buffer): readonly Buffer[] => [
  isReadOnly(args) ? EVAL_RO : EVAL,
  text,
  ...args.slice(2),
];

/** EVAL, FCALL and their relatives. */
export const isScript = ({ group, kind }: CommandSpec): boolean =>
  group === 'scripting' && (kind === 'read' || kind === 'write');

/** The name of the function that `FCALL` or `FCALL_RO` calls. Undefined if it is a script. */
export const functionIn = ([name = EMPTY, called = EMPTY]: readonly Buffer[]): string | undefined =>
  isKeyword(name, 'fcall') || isKeyword(name, 'fcall_ro') ? called.toString('latin1') : undefined;
