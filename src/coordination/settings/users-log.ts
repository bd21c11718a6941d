/** The log messages about user changes that come from the servers' config files. They never contain a password. */
import { differingPhrase, SAVE_ADVICE, outdatedText } from '../../status/text/users-text.ts';
import { isOpen, type Users } from '../../redis/acl/users.ts';
import { type Declared, usersStatusOf } from './declared-users.ts';
import { decoded } from '../../common/text/decoded.ts';
import type { Phrase } from '../../common/text/phrase.ts';

export interface UsersNews {
  readonly level: 'info' | 'warn';
  readonly text: Phrase;
}

const NAMES_MAX = 10;

const listOf = (names: readonly string[]): string =>
  decoded(names.slice(0, NAMES_MAX).join(', ')) +
  (names.length > NAMES_MAX ? ` and ${names.length - NAMES_MAX} more` : '');

export function newsOfUsers(before: Declared, after: Declared): readonly UsersNews[] {
  const status = usersStatusOf(after);
  const outdated = status && outdatedText(status);
  const news = [
    ['info', changesText(before.all, after.all)],
    ['warn', status && differingPhrase(status)],
    ['warn', outdated && `${outdated}: ${SAVE_ADVICE}`],
    ['warn', leftoverText(before, after)],
  ] as const;
  return news.flatMap(([level, text]) => (text === undefined ? [] : [{ level, text }]));
}

function changesText(before: Users, after: Users): string | undefined {
  const changed = [...after].flatMap(([name, { line }]) => (before.get(name)?.line === line ? [] : [name]));
  const removed = [...before.keys()].filter((name) => !after.has(name));
  const parts = [
    ...(changed.length > 0 ? [`change user ${listOf(changed)}`] : []),
    ...(removed.length > 0 ? [`delete user ${listOf(removed)}`] : []),
  ];
  return parts.length === 0 ? undefined : `the configuration: ${parts.join('; ')}`;
}

const isDeclared = ({ configured }: Declared): boolean => configured?.saved !== undefined;

function leftoverText(before: Declared, after: Declared): string | undefined {
  if (!isDeclared(before) || isDeclared(after) || (isOpen(after.all) && after.all.size === 1))
    return undefined;
  return (
    `no configuration names a user or a password any more, so these users stay as they are: ${listOf([...after.all.keys()])}. ` +
    'To remove the password, send ACL SETUSER default nopass'
  );
}
