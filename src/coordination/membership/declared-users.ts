/**
 * When the users that the servers' configurations declare come into force (S4, S5).
 *
 *     a server has started, or its configuration has changed
 *       ├─ no change of run time lives, or all are new and alike ──► the configurations, merged
 *       ├─ one lives, and this configuration has changed ──────────► the users in force, restricted by it
 *       └─ one lives ──────────────────────────────────────────────► nothing, but a password ends `nopass`
 *
 * A change of run time lives until every server has started anew. Nothing else makes the users change, so a failover never does.
 * A server that is away still counts: while its configuration differs, nobody gets more rights.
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
  /** Its file was found to say what was in force. That is no wish to change anything. */
  readonly isAdopted?: boolean | undefined;
}

/** Of the servers that can be reached, and the number of those in the list. */
export interface Declarations {
  readonly present: readonly Declaration[];
  readonly listed: number;
  /** Whether a server of an earlier version is here, which declares nothing. */
  readonly hasEarlier?: boolean;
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
  /** The digests at the time of the last change of run time. */
  readonly overridden?: readonly string[] | undefined;
}

export interface Declared {
  readonly all: Users;
  readonly declarers: Declarers | undefined;
}

interface Situation {
  readonly inForce: Users;
  readonly named: readonly string[];
  readonly overridden: readonly string[];
  readonly present: readonly (Declaration & {
    readonly isChanged: boolean;
    readonly isOverridden: boolean;
  })[];
  readonly absent: readonly KnownDeclarer[];
}

function situationOf({ all, declarers }: Declared, { present, listed }: Declarations): Situation {
  const { servers = [], named = [], overridden = [] } = declarers ?? {};
  const absent = servers.filter(({ store }) => !present.some((one) => one.store === store));
  return {
    inForce: all,
    named,
    overridden,
    present: present.map((one) => {
      const known = servers.find(({ store }) => store === one.store);
      // A new machine with the configuration of the others is no change.
      const isOther = (known === undefined ? servers : [known]).every(({ digest }) => digest !== one.digest);
      const isOverridden = known?.start === one.start && known.isOverridden;
      return { ...one, isChanged: isOther && one.isAdopted !== true, isOverridden };
    }),
    absent: absent.slice(0, Math.max(0, listed - present.length)),
  };
}

/** Undefined if no server has started, and no configuration has changed. */
export function settled(before: Declared, declarations: Declarations): Declared | undefined {
  const { servers = [], overridden } = before.declarers ?? {};
  const knownStart = ({ store, start }: Declarer): KnownDeclarer | undefined =>
    servers.find((known) => known.store === store && known.start === start);
  const news = declarations.present.filter(
    (one) => knownStart(one) === undefined || knownStart(one)?.digest !== one.digest,
  );
  if (news.length === 0) return undefined;
  // A cluster without any such configuration keeps no record.
  if (servers.length === 0 && declaring(news).length === 0) return undefined;
  const situation = situationOf(before, declarations);
  if (before.declarers === undefined && declarations.hasEarlier === true) return besideEarlier(situation);
  const isWish = news.some((one) => one.isAdopted !== true || knownStart(one) === undefined);
  const all = isWish ? usersAfter(situation) : before.all;
  const named = namedAfter(situation, all);
  const isStillHeld = isHeld(situation) && differs({ ...situation, inForce: all, named });
  const known = [...situation.present, ...situation.absent].map((one) =>
    knownOf(one, one.isOverridden && isStillHeld),
  );
  return { all, declarers: { servers: known, named, ...(isStillHeld && { overridden }) } };
}

/** A leader of an earlier version keeps no record, so any difference may be a change of run time. */
function besideEarlier(situation: Situation): Declared | undefined {
  const all = closed(situation.inForce, byConfigurations(situation));
  return all === situation.inForce ? undefined : { all, declarers: undefined };
}

const isHeld = ({ present, absent }: Situation): boolean =>
  [...present, ...absent].some(({ isOverridden }) => isOverridden);

/** The record after a client has changed the users to `all`. */
export function afterOverride(
  { all, declarers }: Declared,
  declarations: Declarations,
): Declarers | undefined {
  if (declarers === undefined) return undefined;
  const named = declarers.named.filter((name) => all.has(name));
  const isOverridden = differs({ ...situationOf({ all, declarers }, declarations), named });
  const servers = declarers.servers.map((one) => knownOf(one, isOverridden));
  return {
    named,
    servers,
    ...(isOverridden && { overridden: servers.flatMap(({ digest }) => digest ?? []) }),
  };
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

/** One for each digest. */
function wantedIn({ present, inForce, named }: Situation): readonly Wanted[] {
  const distinct = new Map(declaring(present).map(({ digest, declared }) => [digest, declared]));
  return [...distinct].map(([digest, declared]) => ({
    users: usersBy(declared, inForce, named),
    isChanged: present.some((one) => one.digest === digest && one.isChanged),
  }));
}

const isAbsentOther = ({ present, absent }: Situation): boolean =>
  declaring(absent).some(({ digest }) => !present.some((one) => one.digest === digest));

function byConfigurations(situation: Situation): Users {
  const { inForce, named } = situation;
  const wanted = wantedIn(situation);
  if (wanted.length > 0) return merged(wanted, inForce, isAbsentOther(situation));
  return isAbsentOther(situation) ? inForce : usersBy(undefined, inForce, named);
}

function usersAfter(situation: Situation): Users {
  if (!isHeld(situation)) return byConfigurations(situation);
  const { present, inForce, overridden } = situation;
  const wanted = wantedIn(situation);
  if (!wanted.some(({ isChanged }) => isChanged)) return closed(inForce, byConfigurations(situation));
  const areAllNew = wanted.length === 1 && !present.some(({ digest = '' }) => overridden.includes(digest));
  return areAllNew ? byConfigurations(situation) : restricted(wanted, inForce);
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

/** While some servers have lines and others only a password, only `default` is added: the lines may have narrowed it. */
function namedAfter(situation: Situation, all: Users): readonly string[] {
  const kinds = new Set(situation.present.flatMap(({ declared }) => declared?.kind ?? []));
  const left = situation.named.filter((name) => all.has(name));
  if (kinds.size !== 1) return kinds.size === 0 ? left : [...withoutDefault(left), DEFAULT_USER];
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
