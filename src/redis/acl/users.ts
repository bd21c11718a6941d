/**
 * All ACL users of a cluster, and how they are changed. A change is made as a whole or not at all. Each user is
 * serialized as a line of an ACL file. The lines go into the metadata log, and to all slaves.
 *
 *     ACL SETUSER app on ~app:* +@read ──► withUser ──► lines ──► the metadata log, and all slaves
 *     the users file, line by line     ──► usersIn  ──┘
 */
import { USERS_BYTES_MAX } from '../../common/message/control-fields.ts';
import { trimmed } from '../../common/util/trimmed.ts';
import { KeyMap } from '../../common/util/key-map.ts';
import { RulesDraft, SelectorDraft } from './drafts.ts';
import {
  applyToSelector,
  applyToUser,
  changedByAll,
  firstRulesOf,
  hasSpace,
  RuleProblem,
  type RuleOptions,
  tooMany,
  unmatched,
  argsInSelector,
  InvalidRule,
  noRoles,
} from './rules.ts';
import type { Selector, User } from '../keyspace/rights.ts';
import { countOf, hasTooManyRules, RULES_MAX } from './rule-count.ts';
import { DEFAULT_USER, JOINER, NO_RULES, OPEN_RULES, shownLine, userWith } from './user.ts';

/** The users by name. The user `default` always exists. */
export type Users = ReadonlyMap<string, User>;

/** The users of a cluster without passwords. */
export const openUsers: Users = new Map([[DEFAULT_USER, userWith(DEFAULT_USER, OPEN_RULES)]]);

/** The parsing options for rules whose passwords are already hashed. */
export const HASHED: RuleOptions = { hash: (hash) => hash };

const badName = new RuleProblem("Usernames can't contain spaces or null characters");

/** The users' lines, sorted by name as Redis lists them. */
export const linesOf = (users: Users): readonly string[] =>
  [...users.values()].sort((a, b) => (a.name < b.name ? -1 : 1)).map(({ line }) => line);

/** The text of a users file, as ACL SAVE writes it. */
export const fileTextOf = (users: Users): string => `${linesOf(users).map(shownLine).join('\n')}\n`;

/** Adds or changes a user. Passwords are latin1 strings. */
export function withUser(
  users: Users,
  name: string,
  args: readonly string[],
  reading: RuleOptions,
): Users | RuleProblem {
  if (hasSpace(name)) return badName;
  if (hasTooManyRules(args)) return tooMany;
  const rules = changedByAll(users.get(name) ?? firstRulesOf(reading), args, reading);
  if (!(rules instanceof InvalidRule))
    return countOf(rules) > RULES_MAX ? tooMany : limited(new Map(users).set(name, userWith(name, rules)));
  const { arg, mistake } = rules;
  return new RuleProblem(
    mistake === unmatched
      ? `${mistake.text} starting at '${arg}'.`
      : `Error in ACL SETUSER modifier '${arg}': ${mistake.text}`,
  );
}

export function withoutUsers(users: Users, names: readonly string[]): Users | RuleProblem {
  if (names.includes(DEFAULT_USER)) return new RuleProblem("The 'default' user cannot be removed");
  const removed = KeyMap.of(names);
  return new Map([...users].filter(([name]) => !removed.has(name)));
}

/** Reads a users file, with comments as in Redis 8. If anything in it is wrong, all mistakes are named, each with its line. */
export function usersIn(text: string, file: string, reading: RuleOptions): Users | RuleProblem {
  const found = new Map<string, User>();
  const mistakes: string[] = [];
  for (const [index, line] of text.split('\n').entries()) {
    const rules = trimmed(line);
    if (rules === '' || rules.startsWith('#')) continue;
    const user = userIn(rules.split(' ').map(trimmed), reading);
    const where = `${file}:${index + 1}`;
    if (user instanceof RuleProblem) mistakes.push(`${where}: ${user.text}`);
    else if (found.has(user.name)) mistakes.push(`${where}: Duplicate user '${user.name}' found`);
    else found.set(user.name, user);
  }
  if (mistakes.length > 0) return new RuleProblem(mistakes.join('. '));
  return limited(new Map([...openUsers, ...found]));
}

/** Whether the file that `usersIn` has read these users from has no line for `default`. */
export const lacksDefault = (users: Users): boolean =>
  users.get(DEFAULT_USER) === openUsers.get(DEFAULT_USER);

function limited(users: Users): Users | RuleProblem {
  let bytes = 0;
  for (const { line } of users.values()) bytes += line.length;
  return bytes <= USERS_BYTES_MAX ? users : new RuleProblem('All users together have too many rules');
}

function userIn([start, name, ...args]: readonly string[], reading: RuleOptions): User | RuleProblem {
  if (start === 'role') return noRoles;
  if (start !== 'user' || name === undefined)
    return new RuleProblem('a line should start with "user" and the name of the user');
  if (hasSpace(name)) return badName;
  const rules = changedByAll(firstRulesOf(reading), args, reading);
  if (rules instanceof InvalidRule) return new RuleProblem(`${rules.mistake.text} (${shown(rules.arg)})`);
  return userWith(name, rules);
}

/** Cuts the password from a rule, so that it does not get into a log. */
const shown = (arg: string): string => arg.replace(/^((?:\(.*?)??[><]).*/s, '$1…');

/**
 * Parses user lines from another server. That server may be newer, so rules about unknown commands are kept, without
 * effect.
 *
 * Unchanged users are reused from `known`, because parsing thousands of users on every change would stall the server.
 */
export function usersFrom(lines: readonly string[], known: Users = openUsers): Users {
  const users = new Map(openUsers);
  for (const line of lines) {
    const [, name = ''] = line.split(' ', 2);
    const old = known.get(name);
    users.set(name, old?.line === line ? old : heardOf(line));
  }
  return users;
}

function heardOf(line: string): User {
  const [, name = '', ...args] = line.split(' ');
  const draft = new RulesDraft(NO_RULES);
  for (const arg of args) {
    if (arg.startsWith('(')) draft.selectors.push(heardSelectorOf(arg));
    else hear(draft, arg);
  }
  return userWith(name, draft.rules);
}

function hear(draft: RulesDraft, arg: string): void {
  for (const rule of arg.split(JOINER))
    if (applyToUser(draft, rule, HASHED) !== undefined) keepUnknown(draft.root, rule);
}

function heardSelectorOf(text: string): Selector {
  const draft = new SelectorDraft(NO_RULES);
  for (const arg of argsInSelector(text.replaceAll(JOINER, ' ')))
    if (applyToSelector(draft, arg) !== undefined) keepUnknown(draft, arg);
  return draft.selector;
}

function keepUnknown({ commands }: SelectorDraft, arg: string): void {
  if (/^[+-]/.test(arg)) commands.append(arg);
}

/** Whether clients need no password: they begin as the user `default`. */
export function isOpen(users: Users): boolean {
  const user = users.get(DEFAULT_USER);
  return user?.isOn === true && user.isOpen;
}
