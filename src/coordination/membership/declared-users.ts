/**
 * When the users that the servers' configurations declare come into force (S4, S5).
 *
 *     a server has started, or its configuration has changed
 *       ├─ no change of run time lives, or all have changed alike ─► the configurations, merged
 *       ├─ one lives, and this configuration has changed ──────────► the users in force, restricted by it
 *       └─ one lives ──────────────────────────────────────────────► nothing, but a password ends `nopass`
 *
 * A change of run time lives while a server runs that was there when it was made. Nothing else makes the users change, so a
 * failover never does. A server that is away still counts: while its configuration differs, nobody gets more rights.
 */
import type { StoreId } from '../../common/ids.ts';
import type { UsersStatus } from '../../common/message/admin.ts';
import type { DeclaredUsers } from '../../common/message/servers.ts';
import { DEFAULT_USER, userWith } from '../../redis/users/user.ts';
import { isOpen, linesOf, type Users } from '../../redis/users/users.ts';
import { merged, restricted, usersBy, type Wanted } from './merged-users.ts';

/** A coordination server, and what it declares. */
interface Declarer {
  readonly store: StoreId;
  /** For people. */
  readonly name: string;
  readonly start: string;
  /** Of `declared`. Undefined if that is. */
  readonly digest?: string | undefined;
}

export interface Declaration extends Declarer {
  /** Undefined: its configuration says nothing about users. */
  readonly declared: DeclaredUsers | undefined;
}

/** Of the servers that can be reached, and the number of those in the list. */
export interface Declarations {
  readonly present: readonly Declaration[];
  readonly listed: number;
}

interface KnownDeclarer extends Declarer {
  /** Whether this start has seen a change of run time that the configurations would undo. */
  readonly isOverridden: boolean;
}

/** What the metadata log keeps of the declarations. */
export interface Declarers {
  /** The one that was seen last is first. */
  readonly servers: readonly KnownDeclarer[];
  /** The users that have come from lines of a configuration. */
  readonly named: readonly string[];
}

export interface Declared {
  readonly all: Users;
  readonly declarers: Declarers | undefined;
}

interface Situation {
  readonly inForce: Users;
  readonly named: readonly string[];
  readonly present: readonly (Declaration & {
    readonly isChanged: boolean;
    readonly isOverridden: boolean;
  })[];
  readonly absent: readonly KnownDeclarer[];
}

function situationOf({ all, declarers }: Declared, { present, listed }: Declarations): Situation {
  const { servers = [], named = [] } = declarers ?? {};
  const absent = servers.filter(({ store }) => !present.some((one) => one.store === store));
  return {
    inForce: all,
    named,
    present: present.map((one) => {
      const known = servers.find(({ store }) => store === one.store);
      // A new machine with the configuration of the others is no change.
      const isChanged = (known === undefined ? servers : [known]).every(
        ({ digest }) => digest !== one.digest,
      );
      return { ...one, isChanged, isOverridden: known?.start === one.start && known.isOverridden };
    }),
    absent: absent.slice(0, Math.max(0, listed - present.length)),
  };
}

const isNews = ({ servers = [] }: Partial<Declarers>, one: Declaration): boolean =>
  !servers.some(
    ({ store, start, digest }) => store === one.store && start === one.start && digest === one.digest,
  );

/** Undefined if no server has started, and no configuration has changed. */
export function settled(before: Declared, declarations: Declarations): Declared | undefined {
  if (!declarations.present.some((one) => isNews(before.declarers ?? {}, one))) return undefined;
  // A cluster without any such configuration keeps no record.
  if (before.declarers === undefined && declaring(declarations.present).length === 0) return undefined;
  const situation = situationOf(before, declarations);
  const isHeld = situation.present.some(({ isOverridden }) => isOverridden);
  const all = isHeld ? beyondOverride(situation) : byConfigurations(situation);
  const named = namedAfter(situation, all);
  const isStillHeld = isHeld && differs({ ...situation, inForce: all, named });
  const present = situation.present.map((one) => knownOf(one, one.isOverridden && isStillHeld));
  const absent = situation.absent.map((one) => knownOf(one, one.isOverridden && isStillHeld));
  return { all, declarers: { servers: [...present, ...absent], named } };
}

/** The users until the leader is heard. The other servers are taken to run, since nothing else is known. */
export function provisional(before: Declared, declarations: Declarations): Users {
  const situation = situationOf(before, declarations);
  const isHeld = situation.absent.some(({ isOverridden }) => isOverridden);
  return isHeld ? beyondOverride(situation) : byConfigurations(situation);
}

/** The record after a client has changed the users to `all`. */
export function afterOverride(
  { all, declarers }: Declared,
  declarations: Declarations,
): Declarers | undefined {
  if (declarers === undefined) return undefined;
  const named = declarers.named.filter((name) => all.has(name));
  const isOverridden = differs({ ...situationOf({ all, declarers }, declarations), named });
  return { named, servers: declarers.servers.map((one) => knownOf(one, isOverridden)) };
}

const knownOf = ({ store, name, start, digest }: Declarer, isOverridden: boolean): KnownDeclarer => ({
  store,
  name,
  start,
  ...(digest !== undefined && { digest }),
  isOverridden,
});

const declaring = <One extends Declarer>(all: readonly One[]): readonly One[] =>
  all.filter(({ digest }) => digest !== undefined);

const wantedIn = ({ present, inForce, named }: Situation): readonly Wanted[] =>
  declaring(present).map(({ declared, isChanged }) => ({
    users: usersBy(declared, inForce, named),
    isChanged,
  }));

const isAbsentOther = ({ present, absent }: Situation): boolean =>
  declaring(absent).some(({ digest }) => !present.some((one) => one.digest === digest));

function byConfigurations(situation: Situation): Users {
  const { inForce, named } = situation;
  const wanted = wantedIn(situation);
  if (wanted.length > 0) return merged(wanted, inForce, isAbsentOther(situation));
  return isAbsentOther(situation) ? inForce : usersBy(undefined, inForce, named);
}

function beyondOverride(situation: Situation): Users {
  const { present, inForce } = situation;
  if (!present.some(({ isChanged }) => isChanged)) return closed(inForce, byConfigurations(situation));
  const areAlike = new Set(declaring(present).map(({ digest }) => digest)).size <= 1;
  return areAlike ? byConfigurations(situation) : restricted(wantedIn(situation), inForce);
}

/** The user `default` gets its login back, if the configurations demand one. */
function closed(inForce: Users, wanted: Users): Users {
  const [user, other] = [inForce.get(DEFAULT_USER), wanted.get(DEFAULT_USER)];
  if (user === undefined || other === undefined || !isOpen(inForce) || isOpen(wanted)) return inForce;
  const login = { isOn: other.isOn, isOpen: other.isOpen, passwords: other.passwords };
  return new Map(inForce).set(DEFAULT_USER, userWith(DEFAULT_USER, { ...user, ...login }));
}

export const areSameUsers = (a: Users, b: Users): boolean => linesOf(a).join('\n') === linesOf(b).join('\n');

/** Whether the configurations would undo something, once all servers are here. */
const differs = (situation: Situation): boolean =>
  !areSameUsers(situation.inForce, byConfigurations({ ...situation, absent: [] }));

/** While some servers have lines and others only a password, the names stay as they were. */
function namedAfter(situation: Situation, all: Users): readonly string[] {
  const kinds = new Set(situation.present.flatMap(({ declared }) => declared?.kind ?? []));
  const left = situation.named.filter((name) => all.has(name));
  if (kinds.size !== 1) return left;
  if (kinds.has('set'))
    return isAbsentOther(situation) || all.get(DEFAULT_USER)?.mayDoAll !== true ? left : withoutDefault(left);
  const declared = wantedIn(situation).flatMap(({ users }) => [...users.keys()]);
  return [...new Set([...left, ...declared])].filter((name) => all.has(name));
}

const withoutDefault = (names: readonly string[]): readonly string[] =>
  names.filter((name) => name !== DEFAULT_USER);

/** Undefined if there is nothing to say. */
export function usersStatusOf(declarers: Declarers | undefined): UsersStatus | undefined {
  const groups = new Map<string | undefined, readonly string[]>();
  for (const { digest, name } of declarers?.servers ?? [])
    groups.set(digest, [...(groups.get(digest) ?? []), name]);
  const isOverridden = declarers?.servers.some((one) => one.isOverridden) === true;
  if (groups.size <= 1 && !isOverridden) return undefined;
  const sorted = [...groups.values()].map((names) => names.toSorted());
  return { groups: sorted.sort(([a = ''], [b = '']) => a.localeCompare(b)), isOverridden };
}
