/**
 * Turns declarations into ACL users and back, and merges the files with which a cluster's servers first start (S4).
 *
 * In the merge, a user exists if every file has it, and has only the rights and passwords that every
 * file gives it. If the files have no password in common, all of their passwords are valid.
 */
import type { DeclaredUsers } from '../../common/message/servers.ts';
import { changedUsers } from '../../redis/acl/change.ts';
import { fullLinesOf } from '../../redis/acl/declared-lines.ts';
import type { Rules, User } from '../../redis/keyspace/rights.ts';
import { RuleProblem } from '../../redis/acl/rules.ts';
import { sharedRights } from '../../redis/acl/stricter.ts';
import { DEFAULT_USER, userWith } from '../../redis/acl/user.ts';
import { linesOf, openUsers, type Users, usersFrom } from '../../redis/acl/users.ts';
import { areAlike } from './users-edit.ts';

type Login = Pick<Rules, 'isOpen' | 'passwords'>;

/** A cache, since parsing thousands of users again would stall the leader. */
const parsed = new WeakMap<DeclaredUsers, Users>();

/**
 * The users that a configuration produces. `named`: users that came from config files earlier, and are deleted
 * when their lines are removed.
 */
export function usersBy(
  declared: DeclaredUsers | undefined,
  inForce: Users,
  named: readonly string[],
): Users {
  if (declared?.kind === 'replace') {
    const users = parsed.get(declared) ?? usersFrom(fullLinesOf(declared), inForce);
    parsed.set(declared, users);
    return users;
  }
  const gone = new Set(named);
  const left = new Map([...openUsers, ...[...inForce].filter(([name]) => !gone.has(name))]);
  if (declared === undefined) return withoutLines(inForce, left);
  const users = changedUsers(left, declared);
  return users instanceof RuleProblem ? inForce : users;
}

/**
 * The users once no config file declares any. `default` is kept unchanged, along with the users in `left`. If `default`
 * cannot run ACL SETUSER, no user is deleted, so that operators are not locked out.
 */
function withoutLines(inForce: Users, left: Users): Users {
  const user = inForce.get(DEFAULT_USER);
  const canRepair = user?.isOn === true && user.allowed.has('acl|setuser');
  return canRepair ? new Map([...left, [DEFAULT_USER, user]]) : inForce;
}

/** The users that a configuration produces by itself. */
export const usersOfFile = (declared: DeclaredUsers | undefined): Users => usersBy(declared, openUsers, []);

/** Whether a configuration would leave these users as they are. */
export const isInForce = (declared: DeclaredUsers, users: Users): boolean =>
  areAlike(usersBy(declared, users, []), users);

/**
 * A configuration with these users. If `mayBePassword`, and they are no more than passwords of `default`, it has no
 * `user` lines, and so leaves the users of ACL SETUSER alone.
 */
export function declaredOf(users: Users, mayBePassword: boolean): DeclaredUsers {
  const user = users.get(DEFAULT_USER);
  const isPassword = users.size === 1 && user?.isOn === true && user.mayDoAll && user.selectors.length === 0;
  if (!mayBePassword || !isPassword) return { kind: 'replace', lines: linesOf(users) };
  const logins = user.isOpen ? ['nopass'] : user.passwords.map((hash) => `#${hash}`);
  return { kind: 'set', name: DEFAULT_USER, words: ['on', 'resetpass', ...logins] };
}

/** `ignored`: passwords, as `NAME HASH`, that do not count among files without a common password. */
export function merged(
  files: readonly DeclaredUsers[],
  ignored: ReadonlySet<string> = new Set(),
): DeclaredUsers | undefined {
  if (files.length <= 1) return files[0];
  const each = files.map(usersOfFile);
  const [first = openUsers, ...others] = each;
  const users = new Map<string, User>();
  for (const [name, user] of first) {
    const alike = others.flatMap((other) => other.get(name) ?? []);
    if (alike.length === others.length)
      users.set(name, sharedUser(user, alike, loginBy([user, ...alike], ignored)));
  }
  return declaredOf(
    users,
    files.every(({ kind }) => kind === 'set'),
  );
}

function sharedUser(first: User, others: readonly User[], { isOpen, passwords }: Login): User {
  let user = first;
  for (const other of others)
    if (other.line !== user.line) user = userWith(user.name, { ...user, ...sharedRights(user, other) });
  const isSame = user.isOpen === isOpen && user.passwords.join() === passwords.join();
  return isSame ? user : userWith(user.name, { ...user, isOpen, passwords });
}

/** A user's merged passwords. `nopass` applies only if every file has it. */
function loginBy(versions: readonly User[], ignored: ReadonlySet<string>): Login {
  const closed = versions.filter(({ isOpen }) => !isOpen);
  const lists = closed.map(({ passwords }) => passwords);
  const [first = [], ...others] = lists;
  const common = first.filter((hash) => others.every((list) => list.includes(hash)));
  if (common.length > 0 || lists.some((list) => list.length === 0))
    return { isOpen: false, passwords: common };
  const all = closed.flatMap(({ name, passwords }) =>
    passwords.filter((hash) => !ignored.has(`${name} ${hash}`)),
  );
  return { isOpen: lists.length === 0, passwords: [...new Set(all)].sort() };
}
