/** CONFIG: shows, takes and rewrites settings, and resets what INFO counts. */
import { EMPTY } from '../../../common/util/empty.ts';
import { Failure, OK, Pairs, type Reply, Simple } from '../../../common/reply.ts';
import { DATABASES_PRESET } from '../../commands/database.ts';
import type { CommandSpec } from '../../commands/registry.ts';
import { isWord } from '../../commands/parse/word.ts';
import { DEFAULT_USER } from '../../users/user.ts';
import type { SessionCommand, SessionDeps } from '../session.ts';
import type { Queued } from '../transactions/transaction.ts';
import { REQUIREPASS } from './known-passwords.ts';
import type { Named } from './rewrites.ts';
import type { Settings } from './settings.ts';

export const config: SessionCommand = ([, word = EMPTY, ...more], _, deps) => {
  const { settings } = deps;
  if (isWord(word, 'get')) {
    const found = settings.matching(more.map((pattern) => pattern.toString('latin1')));
    return new Pairs(found.map((one) => [one[0], valueOf(one, deps)] as const));
  }
  if (isWord(word, 'set')) return settings.set(more);
  if (isWord(word, 'rewrite')) return settings.rewrites.rewrite();
  if (!isWord(word, 'resetstat')) return help;
  deps.figures.counts.reset(deps.info());
  deps.figures.reset();
  return OK;
};

function valueOf([name, value]: Named, { settings, accounts, databases }: SessionDeps): Buffer {
  if (name === REQUIREPASS) return Buffer.from(settings.passwords.inForceFor(accounts), 'latin1');
  return Buffer.from(name === 'databases' ? `${Math.max(1, databases ?? DATABASES_PRESET)}` : value);
}

/** Where a `CONFIG SET` has the value of `requirepass`. Undefined for any other command. */
function placeOfPassword({ name }: CommandSpec, args: readonly Buffer[]): number | undefined {
  if (name !== 'config' || !isWord(args[1] ?? EMPTY, 'set')) return undefined;
  const at = args.findIndex((_, place) => place % 2 === 1 && isWord(args[place - 1] ?? EMPTY, REQUIREPASS));
  return at < 0 ? undefined : at;
}

/** Does all of a `CONFIG SET … requirepass PASSWORD` but the change of the user. Returns the error if that must not follow. */
export function preparePasswordChange({ spec, args }: Queued, settings: Settings): Failure | undefined {
  const at = settings.takesPassword ? placeOfPassword(spec, args) : undefined;
  if (at === undefined) return undefined;
  const others = settings.set(args.toSpliced(at - 1, 2).slice(2));
  if (others instanceof Failure) return others;
  settings.notePassword(args[at]?.toString('latin1') ?? '');
  return undefined;
}

/** `CONFIG SET requirepass PASSWORD` as the `ACL SETUSER` that does it. Undefined for any other command. */
export function passwordChangeIn(spec: CommandSpec, args: readonly Buffer[]): readonly Buffer[] | undefined {
  const at = placeOfPassword(spec, args);
  if (at === undefined) return undefined;
  const password = args[at] ?? EMPTY;
  const rule = password.length === 0 ? Buffer.from('nopass') : Buffer.concat([Buffer.from('>'), password]);
  return [...['ACL', 'SETUSER', DEFAULT_USER, 'resetpass'].map((text) => Buffer.from(text)), rule];
}

const help: Reply = [
  'CONFIG <subcommand> [<arg> [value] [opt] ...]. Subcommands are:',
  'GET <pattern>',
  '    Return parameters matching the glob-like <pattern> and their values.',
  'SET <directive> <value>',
  '    Set the configuration <directive> to <value>.',
  'RESETSTAT',
  '    Reset what INFO counts.',
  'REWRITE',
  '    Write the settings in force to the configuration file.',
  'HELP',
  '    Prints this help.',
].map((line) => new Simple(line));
