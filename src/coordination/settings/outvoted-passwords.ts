/**
 * A machine that has missed CONFIG REWRITE writes the users that are in force at its return. Its file may then have a later password
 * than the others, which must not pass for a rotation (S4).
 *
 * Invariant: a password is outvoted only while most servers name another valid one for its user, so nobody is locked out.
 */
import { openUsers } from '../../redis/users/users.ts';
import type { Declarations, Declarers } from './declarers.ts';
import { passwordsIn, usersBy } from './merged-users.ts';

/** Returns the passwords of the configuration with this digest, as `passwordsIn` names them. */
export function passwordsOf({ configurations }: Declarers, digest: string | undefined): ReadonlySet<string> {
  const declared = configurations.find((one) => one.digest === digest)?.declared;
  return new Set(declared && passwordsIn(usersBy(declared, openUsers, [])));
}

/** A password that an operator's edit adds to any configuration counts at once. */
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
