/**
 * Decides when the ACL users in the servers' configurations take effect (S4, S5). Here a *configuration* is a server's
 * config files and options. Each server *declares* its configured users to the leader, which records them in
 * `Declarers`.
 *
 *     a server has started, or its configuration has changed
 *       ├─ no runtime change, or all servers have the same edit ───► the configurations, merged
 *       ├─ a runtime change, and this configuration was edited ────► the users in force, restricted by the edit
 *       └─ a runtime change, and no edit ──────────────────────────► no change, but a password ends `nopass`
 *
 * A runtime change, such as ACL SETUSER, lasts until every server has restarted. Nothing else changes the users, so a
 * failover never does. For an absent server, its last declaration is used.
 */
import type { DeclaredUsers } from '../../common/message/servers.ts';
import { fullLinesOf } from '../../redis/users/declared-lines.ts';
import { DEFAULT_USER, userWith } from '../../redis/users/user.ts';
import { isOpen, linesOf, type Users } from '../../redis/users/users.ts';
import {
  type Declaration,
  type Declarations,
  type Declarers,
  knownStartOf,
  NO_DECLARERS,
  withPresent,
} from './declarers.ts';
import { merged, restricted, usersBy, type ConfiguredUsers } from './merged-users.ts';
import { outvotedAfter, passwordsOf } from './outvoted-passwords.ts';

export interface Declared {
  readonly all: Users;
  /** Undefined if no server's config files have ever named a user or a password. */
  readonly declarers: Declarers | undefined;
}

/** The users after the declarations are applied. Undefined if no server has restarted or changed its config files. */
export function settled({ all, declarers }: Declared, declarations: Declarations): Declared | undefined {
  const before = declarers ?? NO_DECLARERS;
  const news = declarations.present.filter((one) => isNews(before, one));
  const seen = withPresent(before, declarations);
  if (news.length === 0 && !isReworded(before, seen)) return undefined;
  const withRetired = { ...seen, retired: retiredAfter(before, seen, declarations) };
  const after = { ...withRetired, outvoted: outvotedAfter(before, withRetired, declarations) };
  // Older Piazza versions do not record declarations. While such a server is connected, users that differ from the
  // config files may come from a runtime change, so they are kept.
  if (declarers === undefined && (declarations.hasEarlier === true || after.configurations.length === 0)) {
    const users = closed(all, after);
    return users === all ? undefined : { all: users, declarers };
  }
  const changedDeclarations = news.filter(
    (one) => one.isAdopted !== true || knownStartOf(before, one) === undefined,
  );
  const users =
    changedDeclarations.length === 0 ? all : usersAfter(all, { before, after, changedDeclarations });
  const next = { ...after, named: namedAfter(users, after) };
  return { all: users, declarers: isHeld(next) && differs(users, next) ? next : withOverride(next, false) };
}

/** The updated `declarers` after a client has changed the users to `all`. */
export function afterOverride({ all, declarers }: Declared): Declarers | undefined {
  if (declarers === undefined) return undefined;
  const next = { ...declarers, named: declarers.named.filter((name) => all.has(name)) };
  return withOverride(next, differs(all, next));
}

/** The users after ACL LOAD, for which every server has declared its file anew. ACL LOAD ends all runtime changes. */
export function loaded(inForce: Users, declarers: Declarers): Declared {
  const all = byConfigurations(inForce, declarers);
  return { all, declarers: withOverride({ ...declarers, named: namedAfter(all, declarers) }, false) };
}

export const areSameUsers = (a: Users, b: Users): boolean => linesOf(a).join('\n') === linesOf(b).join('\n');

export const fullTextOf = (declared: DeclaredUsers): string =>
  (declared.kind === 'set' ? declared.words : fullLinesOf(declared)).join('\n');

/**
 * Whether a config file has changed only in redundant ACL rules, such as `+get` after `+@all`. The users stay the same,
 * but the new text must be recorded for ACL LOAD.
 */
const isReworded = (before: Declarers, after: Declarers): boolean =>
  after.configurations.some(({ digest, declared }) => {
    const old = before.configurations.find((one) => one.digest === digest)?.declared;
    return old?.kind === 'replace' && fullTextOf(old) !== fullTextOf(declared);
  });

function isNews(before: Declarers, one: Declaration): boolean {
  const known = knownStartOf(before, one);
  return known === undefined || known.digest !== one.digest;
}

const isHeld = ({ servers }: Declarers): boolean => servers.some(({ isOverridden }) => isOverridden);

const withOverride = (declarers: Declarers, isOverridden: boolean): Declarers => ({
  ...declarers,
  servers: declarers.servers.map((one) => ({ ...one, isOverridden: isOverridden && one.isGone !== true })),
  overridden: isOverridden ? declarers.configurations.map(({ digest }) => digest) : [],
});

const wantedBy = (
  inForce: Users,
  { configurations, named, retired, outvoted = [] }: Declarers,
): ConfiguredUsers => ({
  each: configurations.map(({ declared }) => usersBy(declared, inForce, named)),
  retired: new Set([...retired, ...outvoted]),
});

const byConfigurations = (inForce: Users, declarers: Declarers): Users =>
  declarers.configurations.length === 0
    ? usersBy(undefined, inForce, declarers.named)
    : merged(wantedBy(inForce, declarers));

/** Whether any single server's config files would change the users in force. */
const differs = (inForce: Users, declarers: Declarers): boolean =>
  wantedBy(inForce, declarers).each.some((users) => !areSameUsers(users, inForce));

interface Step {
  readonly before: Declarers;
  readonly after: Declarers;
  readonly changedDeclarations: readonly Declaration[];
}

function usersAfter(inForce: Users, { before, after, changedDeclarations }: Step): Users {
  if (!isHeld(after)) return byConfigurations(inForce, after);
  const changed = changedDeclarations.flatMap((one) => (isChanged(before, one) ? (one.declared ?? []) : []));
  if (changed.length === 0) return closed(inForce, after);
  const [only, other] = after.configurations;
  if (other === undefined && !after.overridden.includes(only?.digest ?? ''))
    return byConfigurations(inForce, after);
  return restricted(inForce, {
    before: wantedBy(inForce, before),
    after: wantedBy(inForce, after),
    changed: changed.map((declared) => usersBy(declared, inForce, after.named)),
  });
}

/**
 * Whether a server's declared users have changed. A new server that declares the same as a known server is no change.
 */
function isChanged({ servers }: Declarers, { store, digest }: Declaration): boolean {
  const known = servers.find((one) => one.store === store);
  return (known === undefined ? servers : [known]).every((one) => one.digest !== digest);
}

/** Makes the user `default` need a password again, if the config files require that. */
function closed(inForce: Users, declarers: Declarers): Users {
  if (!isOpen(inForce)) return inForce;
  const wanted = byConfigurations(inForce, declarers);
  const user = inForce.get(DEFAULT_USER);
  const other = wanted.get(DEFAULT_USER);
  if (user === undefined || other === undefined || isOpen(wanted)) return inForce;
  const login = { isOn: other.isOn, isOpen: other.isOpen, passwords: other.passwords };
  return new Map(inForce).set(DEFAULT_USER, userWith(DEFAULT_USER, { ...user, ...login }));
}

/**
 * The passwords to ignore ("retired") because a server has removed them, and only an absent minority of servers still
 * declares them. This stops dead servers from keeping an old password valid, or bringing it back. A password is valid
 * again once a server adds it.
 */
function retiredAfter(
  before: Declarers,
  after: Declarers,
  { present, listed }: Declarations,
): readonly string[] {
  const retired = new Set(before.retired);
  const here = present.map(({ digest }) => passwordsOf(after, digest));
  const isMajority = 2 * present.length > listed;
  present.forEach((one, at) => {
    if (!isChanged(before, one) || one.digest === undefined) return;
    const had = passwordsOf(before, before.servers.find(({ store }) => store === one.store)?.digest);
    for (const password of here[at] ?? []) if (!had.has(password)) retired.delete(password);
    for (const password of had)
      if (isMajority && !here.some((all) => all.has(password))) retired.add(password);
  });
  const known = after.configurations.map(({ digest }) => passwordsOf(after, digest));
  return [...retired].filter((password) => known.some((all) => all.has(password)));
}

/**
 * The names of the users that count as defined by config files, and so are deleted when their lines are removed. If
 * some servers declare full ACL lines and others only a password (`requirepass`), the only name added is `default`,
 * because those lines may have restricted its rights.
 */
function namedAfter(all: Users, declarers: Declarers): readonly string[] {
  const kinds = new Set(declarers.configurations.map(({ declared }) => declared.kind));
  const left = declarers.named.filter((name) => all.has(name));
  const others = left.filter((name) => name !== DEFAULT_USER);
  if (kinds.size !== 1) return kinds.size === 0 ? left : [...others, DEFAULT_USER];
  if (kinds.has('set')) return all.get(DEFAULT_USER)?.mayDoAll === true ? others : left;
  const declared = wantedBy(all, declarers).each.flatMap((users) => [...users.keys()]);
  return [...new Set([...left, ...declared])].filter((name) => all.has(name));
}
