/**
 * An ACL user, with the same rules as in Redis, and its encoding as one line:
 *
 *     user app on #5e88… ~app:* %R~shared:* &app:* -@all +@read +@write
 *
 * Users are immutable. They are written to the metadata log and sent to slaves as such lines, which never contain a
 * password, only its SHA-256. Within a selector, tabs replace blanks, so that the selector is one word of the line.
 * Similarly, a database rule and the command rules after it are joined into one word with zero bytes.
 */
import { ALL, allowedBy, NONE } from './command-rules.ts';
import type { Grant, KeyPattern, Rules, Selector, User } from '../keyspace/rights.ts';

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
  databases: undefined,
  selectors: [],
};

/** The user `default` of a cluster without passwords. */
export const OPEN_RULES: Rules = {
  isOn: true,
  isOpen: true,
  passwords: [],
  keys: EVERY_KEY,
  channels: EVERY_CHANNEL,
  commands: ALL,
  databases: undefined,
  selectors: [],
};

export function userWith(name: string, rules: Rules): User {
  const mayDoAll =
    rules.commands.length === 1 &&
    rules.commands[0] === ALL[0] &&
    rules.databases === undefined &&
    hasEveryKey(rules) &&
    hasEveryChannel(rules);
  const root = grantOf(rules);
  const grants = [root, ...rules.selectors.map(grantOf)];
  return { ...rules, name, allowed: root.allowed, grants, mayDoAll, line: lineOf(name, rules) };
}

const grantOf = ({ keys, channels, commands, databases }: Selector): Grant => ({
  keys,
  databases,
  channels,
  commands,
  allowed: allowedBy(commands),
});

export const hasEveryKey = ({ keys }: Pick<Selector, 'keys'>): boolean =>
  keys.some(({ glob, mayRead, mayWrite }) => glob === '*' && mayRead && mayWrite);

export const hasEveryChannel = ({ channels }: Selector): boolean => channels.includes('*');

const lineOf = (name: string, rules: Rules): string =>
  [
    'user',
    name,
    rules.isOn ? 'on' : 'off',
    ...(rules.isOpen ? ['nopass'] : []),
    ...rules.passwords.map((hash) => `#${hash}`),
    ...argsOf(rules),
    ...rules.selectors.map(selectorText),
  ].join(' ');

const argsOf = (selector: Selector): readonly string[] => [
  ...selector.keys.map(patternText),
  ...(hasEveryChannel(selector) ? [] : ['resetchannels']),
  ...selector.channels.map((glob) => `&${glob}`),
  ...commandArgsOf(selector),
];

export const JOINER = '\0';

const commandArgsOf = ({ databases, commands }: Selector): readonly string[] =>
  databases === undefined ? commands : [[databasesText(databases), ...commands].join(JOINER)];

export const databasesText = (databases: readonly number[]): string =>
  databases.length === 0 ? 'resetdbs' : `db=${databases.join(',')}`;

export const selectorText = (selector: Selector): string => `(${argsOf(selector).join('\t')})`;

/** Converts a user's internal line to the format of `ACL LIST` and ACL files. */
export const shownLine = (line: string): string => line.replaceAll('\t', ' ').replaceAll(JOINER, ' ');

export const patternText = ({ glob, mayRead, mayWrite }: KeyPattern): string =>
  mayRead && mayWrite ? `~${glob}` : `%${mayRead ? 'R' : 'W'}~${glob}`;

/** The unrestricted user of the cluster's servers, which authenticate by other means. */
export const SERVER: User = userWith('(server)', OPEN_RULES);

/** The user for scripts of the server's internal client, as when loading a dump. The tab makes its name unique. */
export const OWN_CLIENT: User = { ...SERVER, name: 'own\tclient', knowsRealNames: true };
