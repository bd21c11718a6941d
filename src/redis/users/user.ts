/**
 * A user: who may log in, and what they may do then. The rules are those of Redis' access control lists.
 *
 *     user app on #5e88… ~app:* %R~shared:* &app:* -@all +@read +@write
 *
 * Users are values. They are written to the journal and sent to slaves as such lines, which never contain a password,
 * only its SHA-256.
 */
import { ALL, allowedBy, NONE } from './command-rules.ts';
import type { KeyPattern, Rules, User } from './rights.ts';

export const EVERY_KEY: readonly KeyPattern[] = [{ glob: '*', mayRead: true, mayWrite: true }];
export const EVERY_CHANNEL: readonly string[] = ['*'];

export const DEFAULT_USER = 'default';

/** The rules of a new user, who can do nothing. */
export const NO_RULES: Rules = {
  isOn: false,
  isOpen: false,
  passwords: [],
  keys: [],
  channels: [],
  commands: NONE,
};

/** The user `default` of a cluster without passwords. */
export const OPEN_RULES: Rules = {
  isOn: true,
  isOpen: true,
  passwords: [],
  keys: EVERY_KEY,
  channels: EVERY_CHANNEL,
  commands: ALL,
};

export function userWith(name: string, rules: Rules): User {
  const mayDoAll =
    rules.commands.length === 1 &&
    rules.commands[0] === ALL[0] &&
    hasEveryKey(rules) &&
    hasEveryChannel(rules);
  return { ...rules, name, allowed: allowedBy(rules.commands), mayDoAll, line: lineOf(name, rules) };
}

export const hasEveryKey = ({ keys }: Rules): boolean =>
  keys.some(({ glob, mayRead, mayWrite }) => glob === '*' && mayRead && mayWrite);

export const hasEveryChannel = ({ channels }: Rules): boolean => channels.includes('*');

const lineOf = (name: string, rules: Rules): string =>
  [
    'user',
    name,
    rules.isOn ? 'on' : 'off',
    ...(rules.isOpen ? ['nopass'] : []),
    ...rules.passwords.map((hash) => `#${hash}`),
    ...rules.keys.map(patternText),
    ...(hasEveryChannel(rules) ? [] : ['resetchannels']),
    ...rules.channels.map((glob) => `&${glob}`),
    ...rules.commands,
  ].join(' ');

export const patternText = ({ glob, mayRead, mayWrite }: KeyPattern): string =>
  mayRead && mayWrite ? `~${glob}` : `%${mayRead ? 'R' : 'W'}~${glob}`;

/** What servers of the cluster may do. They have shown in another way who they are. */
export const SERVER: User = userWith('(server)', OPEN_RULES);
