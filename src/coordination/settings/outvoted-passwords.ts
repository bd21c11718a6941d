/**
 * Finds passwords to ignore because they were saved to the config files of only a minority of servers (S4).
 *
 * Each server reports ("declares") the ACL users of its config file. If the files have different passwords for a user,
 * that normally means a rotation, and all are valid. But a server that was down during a CONFIG REWRITE rewrites its
 * file when it returns, and so may be the only one to save a password that was set in between. That is no rotation.
 *
 * Invariant: a password is outvoted only while most servers declare another valid password for its user, so nobody is
 * locked out.
 */
import { openUsers } from '../../redis/users/users.ts';
import type { Declarations, Declarers } from './declarers.ts';
import { passwordsIn, usersBy } from './merged-users.ts';

/** Returns the passwords in the declaration with this digest, in the format of `passwordsIn`. */
export function passwordsOf({ configurations }: Declarers, digest: string | undefined): ReadonlySet<string> {
  const declared = configurations.find((one) => one.digest === digest)?.declared;
  return new Set(declared && passwordsIn(usersBy(declared, openUsers, [])));
}

/**
 * The outvoted passwords after new declarations. A password that an operator has added to a config file is never
 * outvoted.
 */
export function outvotedAfter(
  before: Declarers,
  after: Declarers,
  { present, listed }: Declarations,
): readonly string[] {
  const saved = new Set(before.outvoted);
  const edited = new Set<string>();
  for (const { store, digest, isAdopted = false } of present) {
    const had = passwordsOf(before, before.servers.find((one) => one.store === store)?.digest);
    for (const password of passwordsOf(after, digest))
      if (!had.has(password)) (isAdopted ? saved : edited).add(password);
  }
  const each = after.servers.map(({ digest }) => passwordsOf(after, digest));
  const votesFor = (password: string): number => each.filter((all) => all.has(password)).length;
  const hasMost = (password: string): boolean => 2 * votesFor(password) > listed;
  const retired = new Set(after.retired);
  const agreed = each.flatMap((all) => [...all]).filter((one) => hasMost(one) && !retired.has(one));
  const agreedUsers = new Set(agreed.map(userIn));
  return [...saved].filter(
    (one) => !edited.has(one) && votesFor(one) > 0 && !hasMost(one) && agreedUsers.has(userIn(one)),
  );
}

const userIn = (password: string): string => password.slice(0, password.lastIndexOf(' '));
