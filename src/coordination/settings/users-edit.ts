/**
 * Applies the difference between two versions of the ACL users to a third, like a three-way merge (S4). Whatever the two
 * versions agree on stays as it is in the third.
 *
 * A *login* is one thing that lets a client in, as text: `NAME HASH`, `NAME nopass` or `NAME on`.
 */
import type { Rules, User } from '../../redis/keyspace/rights.ts';
import { sharedRights } from '../../redis/acl/stricter.ts';
import { selectorText, userWith } from '../../redis/acl/user.ts';
import type { Users } from '../../redis/acl/users.ts';

export interface Edit {
  readonly before: Users;
  readonly after: Users;
  /** The logins that the edit must neither add nor remove. */
  readonly skipped?: ReadonlySet<string>;
}

type Login = Pick<Rules, 'isOpen' | 'passwords'>;

const NONE: ReadonlySet<string> = new Set();

export const loginsOf = (users: Users): ReadonlySet<string> =>
  new Set(
    [...users.values()].flatMap(({ name, isOn, isOpen, passwords }) =>
      [...(isOn ? ['on'] : []), ...(isOpen ? ['nopass'] : passwords)].map((login) => `${name} ${login}`),
    ),
  );

/** The logins that only `after` has. */
export function gainedBy(before: Users, after: Users): readonly string[] {
  const had = loginsOf(before);
  return [...loginsOf(after)].filter((login) => !had.has(login));
}

/** The users whose passwords an edit replaces: they keep none, and get others. */
export const rotatedBy = ({ before, after }: Edit): readonly string[] =>
  [...before.values()].flatMap(({ name, passwords }) => {
    const next = after.get(name)?.passwords ?? [];
    return next.length > 0 && !passwords.some((hash) => next.includes(hash)) ? [name] : [];
  });

export const passwordsOf = (users: Users, names: readonly string[]): readonly string[] =>
  names.flatMap((name) => users.get(name)?.passwords.map((hash) => `${name} ${hash}`) ?? []);

export function edited(users: Users, { before, after, skipped = NONE }: Edit): Users {
  const next = new Map(users);
  for (const name of before.keys()) if (!after.has(name)) next.delete(name);
  for (const [name, is] of after) {
    const was = before.get(name);
    const now = users.get(name);
    if (was?.line === is.line) continue;
    const counts = (login: string): boolean => !skipped.has(`${name} ${login}`);
    const user =
      now === undefined ? was === undefined && newUser(is, counts) : editedUser(now, { was, is, counts });
    if (user !== false) next.set(name, user);
  }
  return next;
}

/** The users that have the same passwords in both versions. */
export function namesWithSameLogin(a: Users, b: Users): readonly string[] {
  const textOf = (user: User | undefined): string | undefined =>
    user && (user.isOpen ? 'nopass' : user.passwords.toSorted().join());
  return [...a.keys()].filter((name) => textOf(a.get(name)) === textOf(b.get(name)));
}

/** The users that an edit adds, changes or deletes. */
export const namesChangedBy = ({ before, after }: Edit): readonly string[] =>
  [...new Set([...before.keys(), ...after.keys()])].filter(
    (name) => before.get(name)?.line !== after.get(name)?.line,
  );

/** The users without these passwords. A user who would have none keeps the newest, so that nobody is locked out. */
export function withoutPasswords(users: Users, logins: ReadonlySet<string>): Users {
  const next = new Map(users);
  for (const [name, user] of users) {
    const left = user.passwords.filter((hash) => !logins.has(`${name} ${hash}`));
    const passwords = left.length > 0 ? left : user.passwords.slice(-1);
    if (passwords.length < user.passwords.length) next.set(name, userWith(name, { ...user, passwords }));
  }
  return next;
}

/** Whether two sets of users differ at most in the order of passwords. */
export const areAlike = (a: Users, b: Users): boolean =>
  a.size === b.size &&
  [...a].every(([name, user]) => {
    const other = b.get(name);
    return other !== undefined && (other.line === user.line || sortedLine(other) === sortedLine(user));
  });

const sortedLine = (user: User): string =>
  userWith(user.name, { ...user, passwords: user.passwords.toSorted() }).line;

function newUser(user: User, counts: UserEdit['counts']): User | false {
  const passwords = user.passwords.filter(counts);
  if (user.isOpen) return counts('nopass') && user;
  if (passwords.length === user.passwords.length) return user;
  return passwords.length > 0 && userWith(user.name, { ...user, passwords });
}

interface UserEdit {
  readonly was: User | undefined;
  readonly is: User;
  readonly counts: (login: string) => boolean;
}

function editedUser(now: User, edit: UserEdit): User {
  const { was, is, counts } = edit;
  const isOn = was?.isOn === is.isOn ? now.isOn : is.isOn && (now.isOn || counts('on'));
  return userWith(now.name, { ...now, ...rightsAfter(now, edit), isOn, ...loginAfter(now, edit) });
}

const rightsText = (user: User): string => user.grants.map(selectorText).join();

/** If the rights were also changed in another way, the user gets those that both changes allow. */
function rightsAfter(now: User, { was, is }: UserEdit): Partial<Rules> {
  const old = was && rightsText(was);
  if (old === rightsText(is)) return now;
  return [old, rightsText(is)].includes(rightsText(now)) ? is : sharedRights(now, is);
}

/** No edit sets `nopass`, and none takes a user's last password unless it leaves that user without any. */
function loginAfter({ isOpen, passwords }: User, { was, is, counts }: UserEdit): Login {
  const had = was?.passwords ?? [];
  if (is.isOpen) return { isOpen, passwords };
  if (is.passwords.length === 0)
    return had.length > 0 || was?.isOpen === true ? { isOpen: false, passwords: [] } : { isOpen, passwords };
  const kept = passwords.filter(
    (hash) => is.passwords.includes(hash) || !had.includes(hash) || !counts(hash),
  );
  const added = is.passwords.filter((hash) => !had.includes(hash) && counts(hash));
  const next = [...new Set([...kept, ...added])];
  return next.length === 0 ? { isOpen, passwords } : { isOpen: false, passwords: next };
}
