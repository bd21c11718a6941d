/** The read-only subcommands of ACL. Changes go to the coordination server (`coordination/settings/users.ts`). */
import { beginsWith } from '../../../common/fault.ts';
import type { Accounts } from '../../acl/accounts.ts';
import { denialOf, denialOfAbsent, denialText } from '../../acl/permission.ts';
import type { Place } from '../../acl/databases.ts';
import { CATEGORIES, commandsIn } from '../../acl/acl-categories.ts';
import type { Selector, User } from '../../keyspace/rights.ts';
import { databasesText, patternText, shownLine } from '../../acl/user.ts';
import { linesOf } from '../../acl/users.ts';
import { checkCommand } from '../../commands/check.ts';
import { echoing, notAnInteger, textOf } from '../../resp/errors.ts';
import { integerOf } from '../../resp/parse/integer.ts';
import type { CommandSpec } from '../../commands/registry.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { Failure, OK, Pairs, type Reply, Simple } from '../../../common/reply.ts';
import type { SessionCommand } from './session.ts';

const PASSWORD_BITS = 256;
const PASSWORD_BITS_MAX = 4_096;

const bytesOf = (text: string): Buffer => Buffer.from(text, 'latin1');
const nameIn = (bytes: Buffer = EMPTY): string => bytes.toString('latin1');

const subcommands: Readonly<Record<string, SessionCommand>> = {
  whoami: (_, { user }) => user && bytesOf(user.name),
  list: (_, __, { accounts }) => linesOf(accounts.users).map(shownLine).map(bytesOf),
  users: (_, __, { accounts }) => [...accounts.users.keys()].sort().map(bytesOf),
  getuser: ([, , name], _, { accounts }) => {
    const user = accounts.users.get(nameIn(name));
    return user && described(user);
  },
  cat: ([, , name]) => categories(name),
  genpass: ([, , bits], _, { accounts }) => newPassword(bits, accounts),
  log: (args, _, { accounts, nowMs }) => accounts.log.answer(args, nowMs),
  dryrun: (args, { database }, { accounts, databases }) => dryRun(accounts, args, { database, databases }),
  help: () => help,
};

/** The subcommands that take at most one argument. */
const WITH_OPTION: ReadonlySet<string> = new Set(['cat', 'genpass', 'log']);

export const acl: SessionCommand = (args, session, deps) => {
  const arg = nameIn(args[1]).toLowerCase();
  if (WITH_OPTION.has(arg) && args.length > 3) return tooMany(args[1]);
  return subcommands[arg]?.(args, session, deps);
};

const tooMany = (arg: Buffer | undefined): Failure =>
  echoing(`ERR unknown subcommand or wrong number of arguments for '${textOf(arg)}'. Try ACL HELP.`);

/**
 * The reply to ACL GETUSER. Unlike in Valkey, `databases` comes last, because node-redis would mistake it for
 * `selectors`.
 */
const described = (user: User): Reply =>
  new Pairs([
    ['flags', [user.isOn ? 'on' : 'off', ...(user.isOpen ? ['nopass'] : [])].map(bytesOf)],
    ['passwords', user.passwords.map(bytesOf)],
    ...fieldsOf(user),
    [
      'selectors',
      user.selectors.map((selector) => new Pairs([...fieldsOf(selector), databasesOf(selector)])),
    ],
    databasesOf(user),
  ]);

const fieldsOf = ({ commands, keys, channels }: Selector): readonly (readonly [string, Reply])[] => [
  ['commands', bytesOf(commands.join(' '))],
  ['keys', bytesOf(keys.map(patternText).join(' '))],
  ['channels', bytesOf(channels.map((glob) => `&${glob}`).join(' '))],
];

const databasesOf = ({ databases }: Selector): readonly [string, Reply] => [
  'databases',
  bytesOf(databasesShown(databases)),
];

function databasesShown(databases: Selector['databases']): string {
  if (databases === undefined) return 'alldbs';
  return databases.length === 0 ? '' : databasesText(databases);
}

function categories(name: Buffer | undefined): Reply {
  if (name === undefined) return CATEGORIES.map(bytesOf);
  const wanted = nameIn(name).toLowerCase();
  if (CATEGORIES.some((category) => category === wanted)) return commandsIn(wanted).map(bytesOf);
  return echoing(`ERR Unknown category '${textOf(name).slice(0, 128)}'`);
}

function newPassword(wanted: Buffer | undefined, { passwords }: Accounts): Reply {
  const bits = wanted === undefined ? PASSWORD_BITS : integerOf(wanted);
  if (bits === undefined) return notAnInteger;
  if (bits <= 0 || bits > PASSWORD_BITS_MAX) return badBits;
  return Buffer.from(passwords.random(Math.ceil(Number(bits) / 4)));
}

const badBits = new Failure(
  `ERR ACL GENPASS argument must be the number of bits for the output password, a positive number up to ${PASSWORD_BITS_MAX}`,
);

/** `ACL DRYRUN user command [argument …]` */
function dryRun({ users, names }: Accounts, [, , name, ...given]: readonly Buffer[], place: Place): Reply {
  const user = users.get(nameIn(name));
  if (user === undefined) return echoing(`ERR User '${textOf(name)}' not found`);
  const notFound = echoing(`ERR Command '${textOf(given[0])}' not found`);
  const args = names.realOf(given);
  if (args === undefined) return notFound;
  const checked = checkCommand(args);
  const isKnown = !(checked instanceof Failure);
  const denial = isKnown ? denialOf(user, checked.spec, args, place) : denialOfAbsent(user, args);
  if (denial !== undefined) return bytesOf(denialText(user.name, denial, true));
  if (isKnown) return OK;
  return beginsWith(checked, 'ERR unknown') ? notFound : checked;
}

/** The subcommands of `ACL` that change users, and so go to the coordination server. */
const CHANGES: ReadonlySet<string> = new Set(['setuser', 'deluser', 'load', 'save']);

export const isUsersChange = ({ name }: CommandSpec, [, arg = EMPTY]: readonly Buffer[]): boolean =>
  name === 'acl' && CHANGES.has(nameIn(arg).toLowerCase());

const help: Reply = [
  'ACL <subcommand> [<arg> [value] [opt] ...]. Subcommands are:',
  'CAT [<category>]',
  '    List all commands that belong to <category>, or all command categories',
  '    when no category is specified.',
  'DELUSER <username> [<username> ...]',
  '    Delete a list of users.',
  'DRYRUN <username> <command> [<arg> ...]',
  '    Returns whether the user can execute the given command without executing the command.',
  'GETUSER <username>',
  "    Get the user's details.",
  'GENPASS [<bits>]',
  '    Generate a secure 256-bit user password. The optional `bits` argument can',
  '    be used to specify a different size.',
  'LIST',
  '    Show users details in config file format.',
  'LOAD',
  '    Reload users from the ACL file.',
  'LOG [<count> | RESET]',
  '    Show the ACL log entries.',
  'SAVE',
  '    Save the current config to the ACL file.',
  'SETUSER <username> <attribute> [<attribute> ...]',
  '    Create or modify a user with the specified attributes.',
  'USERS',
  '    List all the registered usernames.',
  'WHOAMI',
  '    Return the current connection username.',
  'HELP',
  '    Prints this help.',
].map((line) => new Simple(line));
