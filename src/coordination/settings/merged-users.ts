/**
 * Merges the users that the config files of several servers declare (S4).
 *
 * A user exists if every server declares it, and has only the rights and passwords that every server gives it. If the
 * servers have no password in common, a rotation is assumed to be under way, and both the old and the new password are
 * valid.
 */
import type { DeclaredUsers } from '../../common/message/servers.ts';
import { changedUsers } from '../../redis/users/change.ts';
import { fullLinesOf } from '../../redis/users/declared-lines.ts';
import type { Rules, User } from '../../redis/users/rights.ts';
import { Mistake } from '../../redis/users/rules.ts';
import { sharedRights } from '../../redis/users/stricter.ts';
import { DEFAULT_USER, userWith } from '../../redis/users/user.ts';
import { linesOf, openUsers, type Users, usersFrom } from '../../redis/users/users.ts';

type Login = Pick<Rules, 'isOpen' | 'passwords'>;

/** The users that each server's config files would produce. */
export interface ConfiguredUsers {
  readonly each: readonly Users[];
  /** Passwords that no longer count, although a config file still has them, in the format of `passwordsIn`. */
  readonly retired: ReadonlySet<string>;
}

/** A cache, since parsing thousands of users again would stall the leader. */
const parsed = new WeakMap<DeclaredUsers, Users>();

/**
 * The users that one server's config files produce. `named`: users that came from config files earlier, and are deleted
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
  return users instanceof Mistake ? inForce : users;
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

export const passwordsIn = (users: Users): readonly string[] =>
  [...users.values()].flatMap(({ name, passwords }) => passwords.map((hash) => `${name} ${hash}`));

export const merged = (wanted: ConfiguredUsers): Users =>
  shared(wanted.each, (name) => loginBy(wanted, name));

interface Edit {
  readonly before: ConfiguredUsers;
  readonly after: ConfiguredUsers;
  /** The entries of `after` that come from changed config files. */
  readonly changed: readonly Users[];
}

/**
 * Restricts the users in force to the users and rights that the changed config files also have. Passwords are added and
 * removed according to the difference between `before` and `after`.
 */
export function restricted(inForce: Users, { before, after, changed }: Edit): Users {
  return shared([inForce, ...changed], (name) => {
    const old = inForce.get(name);
    const was = loginBy(before, name);
    const is = loginBy(after, name);
    if (old === undefined || old.isOpen) return is;
    if (is.isOpen || (was.isOpen === is.isOpen && was.passwords.join() === is.passwords.join())) return old;
    const kept = old.passwords.filter((hash) => is.passwords.includes(hash) || !was.passwords.includes(hash));
    const passwords = allIn([kept, is.passwords.filter((hash) => !was.passwords.includes(hash))]);
    return passwords.length === 0 || is.passwords.length === 0 ? is : { isOpen: false, passwords };
  });
}

function shared(sources: readonly Users[], loginOf: (name: string) => Login): Users {
  const [first = openUsers, ...others] = sources;
  const users = new Map<string, User>();
  for (const [name, user] of first) {
    const alike = others.flatMap((other) => other.get(name) ?? []);
    if (alike.length === others.length) users.set(name, sharedUser(user, alike, loginOf(name)));
  }
  // Convert to lines and back, so that the users are exactly as every server will read them.
  return usersFrom(linesOf(users), first);
}

function sharedUser(first: User, others: readonly User[], { isOpen, passwords }: Login): User {
  let user = first;
  for (const other of others)
    if (other.line !== user.line) user = userWith(user.name, { ...user, ...sharedRights(user, other) });
  const isSame = user.isOpen === isOpen && user.passwords.join() === passwords.join();
  return isSame ? user : userWith(user.name, { ...user, isOpen, passwords });
}

/** A user's merged passwords. `nopass` applies only if every server's config files have it. */
function loginBy({ each, retired }: ConfiguredUsers, name: string): Login {
  const lists = each.flatMap((users) => {
    const user = users.get(name);
    return user === undefined || user.isOpen ? [] : [user.passwords];
  });
  const [first = [], ...others] = lists;
  const common = first.filter((hash) => others.every((list) => list.includes(hash)));
  if (common.length > 0 || lists.some((list) => list.length === 0))
    return { isOpen: false, passwords: common };
  const passwords = allIn(lists).filter((hash) => !retired.has(`${name} ${hash}`));
  return { isOpen: lists.length === 0, passwords };
}

const allIn = (lists: readonly (readonly string[])[]): readonly string[] => [...new Set(lists.flat())].sort();
