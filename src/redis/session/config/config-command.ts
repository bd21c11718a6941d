/** CONFIG: shows and takes settings, and resets what INFO counts. */
import { EMPTY } from '../../../common/util/empty.ts';
import { Failure, OK, Pairs, type Reply, Simple } from '../../../common/reply.ts';
import { DATABASES_PRESET } from '../../commands/database.ts';
import type { CommandSpec } from '../../commands/registry.ts';
import { isWord } from '../../commands/parse/word.ts';
import { DEFAULT_USER } from '../../users/user.ts';
import type { SessionCommand } from '../session.ts';

export const config: SessionCommand = ([, word = EMPTY, ...more], _, deps) => {
  const { settings, figures, databases } = deps;
  if (isWord(word, 'get')) {
    const found = settings.matching(more.map((pattern) => pattern.toString('latin1')));
    const valueOf = ([name, value]: (typeof found)[number]): string =>
      name === 'databases' ? `${Math.max(1, databases ?? DATABASES_PRESET)}` : value;
    return new Pairs(found.map((one) => [one[0], Buffer.from(valueOf(one))] as const));
  }
  if (isWord(word, 'set')) return settings.set(more);
  if (isWord(word, 'rewrite')) return noFile;
  if (!isWord(word, 'resetstat')) return help;
  figures.counts.reset(deps.info());
  figures.reset();
  return OK;
};

/** `CONFIG SET requirepass PASSWORD` as the `ACL SETUSER` that does it. Undefined for any other command. */
export function passwordChangeIn(
  { name }: CommandSpec,
  args: readonly Buffer[],
): readonly Buffer[] | undefined {
  const [, word = EMPTY, setting = EMPTY, password] = args;
  if (name !== 'config' || args.length !== 4 || password === undefined) return undefined;
  if (!isWord(word, 'set') || !isWord(setting, 'requirepass')) return undefined;
  const rule = password.length === 0 ? Buffer.from('nopass') : Buffer.concat([Buffer.from('>'), password]);
  return [...['ACL', 'SETUSER', DEFAULT_USER, 'resetpass'].map((text) => Buffer.from(text)), rule];
}

/** It begins as in Redis, which clients may look for. */
const noFile = new Failure(
  'ERR The server is running without a config file that it may change: give settings when it starts',
);

const help: Reply = [
  'CONFIG <subcommand> [<arg> [value] [opt] ...]. Subcommands are:',
  'GET <pattern>',
  '    Return parameters matching the glob-like <pattern> and their values.',
  'SET <directive> <value>',
  '    Set the configuration <directive> to <value>.',
  'RESETSTAT',
  '    Reset what INFO counts.',
  'REWRITE',
  '    Refused: settings are given when a server starts.',
  'HELP',
  '    Prints this help.',
].map((line) => new Simple(line));
