/** What the coordination servers' configurations declare about users, and what the metadata log keeps of that (S4). */
import type { StoreId } from '../../common/ids.ts';
import type { UsersStatus } from '../../common/message/admin.ts';
import type { DeclaredUsers } from '../../common/message/servers.ts';

interface Declarer {
  readonly store: StoreId;
  /** For people. */
  readonly name: string;
  readonly start: string;
  /** Of what it declares. Undefined: its configuration says nothing about users. */
  readonly digest?: string | undefined;
}

export interface Declaration extends Declarer {
  readonly declared: DeclaredUsers | undefined;
  /** Its file was found to say what was in force. That is no request to change anything. */
  readonly isAdopted?: boolean | undefined;
}

export interface Declarations {
  /** Of the servers that can be reached. */
  readonly present: readonly Declaration[];
  /** The number of servers in the list. */
  readonly listed: number;
  /** Whether a server of an earlier version is here, which declares nothing. */
  readonly hasEarlier?: boolean;
}

export interface KnownDeclarer extends Declarer {
  /** Whether this start has seen a change of run time that a configuration would undo. */
  readonly isOverridden: boolean;
  /** A forced quorum has given it up. It counts until another server's configuration changes, so the rescue changes no user. */
  readonly isGone?: boolean;
}

interface Configured {
  readonly digest: string;
  readonly declared: DeclaredUsers;
}

export interface Declarers {
  /** Those that were seen last are first. */
  readonly servers: readonly KnownDeclarer[];
  /** One for each digest of these. */
  readonly configurations: readonly Configured[];
  /** The users that have come from lines of a configuration. */
  readonly named: readonly string[];
  /** Passwords that were replaced while a server that still has them was away. */
  readonly retired: readonly string[];
  /** These passwords were saved by a minority of the servers, and do not count. Earlier versions leave the field out. */
  readonly outvoted?: readonly string[];
  /** The digests at the time of the last change of run time. */
  readonly overridden: readonly string[];
}

export const NO_DECLARERS: Declarers = {
  servers: [],
  configurations: [],
  named: [],
  retired: [],
  overridden: [],
};

export const knownStartOf = ({ servers }: Declarers, { store, start }: Declarer): KnownDeclarer | undefined =>
  servers.find((known) => known.store === store && known.start === start);

/** A server that is away stays, until others have taken all places in the list. */
export function withPresent(before: Declarers, { present, listed }: Declarations): Declarers {
  const here = present.map((one): KnownDeclarer => {
    const { store, name, start, digest } = one;
    const isOverridden = knownStartOf(before, one)?.isOverridden === true;
    return { store, name, start, isOverridden, ...(digest !== undefined && { digest }) };
  });
  const isEdited = present.some(({ store, digest }) =>
    before.servers.some((one) => one.store === store && one.digest !== digest),
  );
  const absent = before.servers.filter(
    ({ store, isGone = false }) => !(isGone && isEdited) && !present.some((one) => one.store === store),
  );
  const servers = [...here, ...absent.slice(0, Math.max(0, listed - present.length))];
  const told = present.flatMap(({ digest, declared }) =>
    digest === undefined || declared === undefined ? [] : [{ digest, declared }],
  );
  const all = new Map([...before.configurations, ...told].map((one) => [one.digest, one]));
  const configurations = [...all.values()].filter(({ digest }) =>
    servers.some((one) => one.digest === digest),
  );
  return { ...before, servers, configurations };
}

/** After a forced quorum, those that are away are gone for good. */
export function withAbsentGone(before: Declarers, { present }: Declarations): Declarers {
  const isHere = ({ store }: Declarer): boolean => present.some((one) => one.store === store);
  return { ...before, servers: before.servers.map((one) => (isHere(one) ? one : { ...one, isGone: true })) };
}

/** Undefined if there is nothing to say. */
export function usersStatusOf({ servers }: Declarers = NO_DECLARERS): UsersStatus | undefined {
  const groups = new Map<string | undefined, readonly string[]>();
  for (const { digest, name } of servers) groups.set(digest, [...(groups.get(digest) ?? []), name]);
  const isOverridden = servers.some((one) => one.isOverridden);
  if (groups.size <= 1 && !isOverridden) return undefined;
  const sorted = [...groups.values()].map((names) => names.toSorted());
  return { groups: sorted.sort(([a = ''], [b = '']) => a.localeCompare(b)), isOverridden };
}
