/**
 * The users that the configurations of several servers make together (S4).
 *
 * A user exists if all have it, with the rights that all give it. Its passwords are those that all name. If there is no such
 * password, it is being replaced machine by machine, and both the old and the new one are valid.
 */
import { changedUsers } from '../../redis/users/change.ts';
import type { Rules, User } from '../../redis/users/rights.ts';
import { Mistake } from '../../redis/users/rules.ts';
import { sharedRights } from '../../redis/users/stricter.ts';
import { DEFAULT_USER, userWith } from '../../redis/users/user.ts';
import { linesOf, openUsers, type Users, usersFrom } from '../../redis/users/users.ts';
import type { DeclaredUsers } from '../../common/message/servers.ts';

/** The users by one server's configuration, and whether that differs from what the server declared before. */
export interface Wanted {
  readonly users: Users;
  readonly isChanged: boolean;
}

type Login = Pick<Rules, 'isOpen' | 'passwords'>;

/** Parsing a thousand users takes half a second. */
const parsed = new WeakMap<DeclaredUsers, Users>();

/** `named`: the users that came from a configuration. They go with their lines, and all others stay. */
export function usersBy(
  declared: DeclaredUsers | undefined,
  inForce: Users,
  named: readonly string[],
): Users {
  const gone = new Set(named);
  const left = new Map([...openUsers, ...[...inForce].filter(([name]) => !gone.has(name))]);
  if (declared === undefined) return withoutLines(inForce, left);
  if (declared.kind === 'replace') {
    const users = parsed.get(declared) ?? usersFrom(declared.lines, inForce);
    parsed.set(declared, users);
    return users;
  }
  const users = changedUsers(left, declared);
  return users instanceof Mistake ? inForce : users;
}

/** Without any line, the user `default` stays as it is. If it could not repair a mistake, all users stay. */
function withoutLines(inForce: Users, left: Users): Users {
  const user = inForce.get(DEFAULT_USER);
  const canRepair = user?.isOn === true && user.allowed.has('acl|setuser');
  return canRepair ? new Map([...left, [DEFAULT_USER, user]]) : inForce;
}

/** `isBounded`: nobody gets more than is in force, but passwords may change. */
export function merged(all: readonly Wanted[], inForce: Users, isBounded: boolean): Users {
  const sources = [...all.map(({ users }) => users), ...(isBounded ? [inForce] : [])];
  return shared(sources, (name) => {
    const login = loginBy(all, inForce, name);
    if (!isBounded) return login;
    if (login.isOpen) return inForce.get(name) ?? login;
    return { isOpen: false, passwords: currentAmong(login.passwords, all, inForce.get(name)) };
  });
}

/** The users in force, less what the changed configurations take away. A password that one of these replaces is added. */
export function restricted(all: readonly Wanted[], inForce: Users): Users {
  const changed = all.filter(({ isChanged }) => isChanged);
  return shared([inForce, ...changed.map(({ users }) => users)], (name) => {
    const old = inForce.get(name);
    if (old === undefined || old.isOpen) return loginBy(all, inForce, name);
    const lists = passwordsOf(changed, name);
    const isReplaced = commonIn(passwordsOf(all, name)).length === 0;
    if (isReplaced) return { isOpen: false, passwords: allIn([old.passwords, ...lists]) };
    const kept = commonIn([old.passwords, ...lists]);
    return { isOpen: false, passwords: kept.length > 0 ? kept : old.passwords };
  });
}

function shared(sources: readonly Users[], loginOf: (name: string) => Login): Users {
  const [first = openUsers, ...others] = sources;
  const users = new Map<string, User>();
  for (const [name, user] of first) {
    const alike = others.flatMap((other) => other.get(name) ?? []);
    if (alike.length === others.length) users.set(name, sharedUser(user, alike, loginOf(name)));
  }
  // As every server will read them.
  return usersFrom(linesOf(users), first);
}

function sharedUser(first: User, others: readonly User[], { isOpen, passwords }: Login): User {
  let user = first;
  for (const other of others)
    if (other.line !== user.line) user = userWith(user.name, { ...user, ...sharedRights(user, other) });
  const isSame = user.isOpen === isOpen && user.passwords.join() === passwords.join();
  return isSame ? user : userWith(user.name, { ...user, isOpen, passwords });
}

function loginBy(all: readonly Wanted[], inForce: Users, name: string): Login {
  const lists = passwordsOf(all, name);
  const common = commonIn(lists);
  if (common.length > 0 || lists.some((list) => list.length === 0))
    return { isOpen: false, passwords: common };
  return { isOpen: lists.length === 0, passwords: currentAmong(allIn(lists), all, inForce.get(name)) };
}

/** Those that are in force or newly declared, if there are any. A revoked password does not return with an unchanged machine. */
function currentAmong(
  hashes: readonly string[],
  all: readonly Wanted[],
  old: User | undefined,
): readonly string[] {
  if (old === undefined) return hashes;
  const declared = passwordsOf(
    all.filter(({ isChanged }) => isChanged),
    old.name,
  ).flat();
  const current = hashes.filter((hash) => old.passwords.includes(hash) || declared.includes(hash));
  return current.length > 0 ? current : hashes;
}

/** Without those that say `nopass`. */
const passwordsOf = (all: readonly Wanted[], name: string): readonly (readonly string[])[] =>
  all.flatMap(({ users }) => {
    const user = users.get(name);
    return user === undefined || user.isOpen ? [] : [user.passwords];
  });

const commonIn = ([first = [], ...others]: readonly (readonly string[])[]): readonly string[] =>
  first.filter((hash) => others.every((list) => list.includes(hash)));

const allIn = (lists: readonly (readonly string[])[]): readonly string[] => [...new Set(lists.flat())].sort();
