/**
 * Tracks which ACL users each coordination server's config files define (its *declaration*), as stored in the metadata
 * log (S4).
 */
import type { StoreId } from '../../common/ids.ts';
import type { UsersStatus } from '../../common/message/admin.ts';
import type { DeclaredUsers } from '../../common/message/servers.ts';

interface Declarer {
  readonly store: StoreId;
  /** The name in messages for operators. */
  readonly name: string;
  readonly start: string;
  /** The hash of what the server declares. Undefined if its config files say nothing about users. */
  readonly digest?: string | undefined;
}

export interface Declaration extends Declarer {
  readonly declared: DeclaredUsers | undefined;
  /**
   * Whether the server's file was only updated to match the current users, as by ACL SAVE, and so requests no change.
   */
  readonly isAdopted?: boolean | undefined;
}

export interface Declarations {
  /** The declarations of the servers that can be reached. */
  readonly present: readonly Declaration[];
  /** The number of configured coordination servers. */
  readonly listed: number;
  /** Whether a server of an earlier version is connected. Such servers send no declaration. */
  readonly hasEarlier?: boolean;
}

export interface KnownDeclarer extends Declarer {
  /** Whether a runtime change, such as ACL SETUSER, has overridden the config files since this server started. */
  readonly isOverridden: boolean;
  /**
   * Whether an operator has given the server up with `force-quorum`. Its declaration still counts until another
   * server's config files change, so that `force-quorum` itself changes no ACL user.
   */
  readonly isGone?: boolean;
}

interface Configured {
  readonly digest: string;
  readonly declared: DeclaredUsers;
}

export interface Declarers {
  /** The known servers, the most recently seen first. */
  readonly servers: readonly KnownDeclarer[];
  /** The declared users for each distinct digest in `servers`. */
  readonly configurations: readonly Configured[];
  /** The names of the users that were defined by lines in a config file. */
  readonly named: readonly string[];
  /** Passwords that were replaced while a server that still has them was away. */
  readonly retired: readonly string[];
  /** Passwords that are ignored because only a minority of servers has saved them. Older versions omit this field. */
  readonly outvoted?: readonly string[];
  /** The digests of the declarations at the time of the last runtime change. */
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

/** Updates the record with the connected servers. Absent servers are kept, up to the configured number of servers. */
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

/** Marks the absent servers as gone for good, after a forced quorum. */
export function withAbsentGone(before: Declarers, { present }: Declarations): Declarers {
  const isHere = ({ store }: Declarer): boolean => present.some((one) => one.store === store);
  return { ...before, servers: before.servers.map((one) => (isHere(one) ? one : { ...one, isGone: true })) };
}

/**
 * The users' part of the status. Undefined if all servers declare the same users, and no runtime change overrides them.
 */
export function usersStatusOf({ servers }: Declarers = NO_DECLARERS): UsersStatus | undefined {
  const groups = new Map<string | undefined, readonly string[]>();
  for (const { digest, name } of servers) groups.set(digest, [...(groups.get(digest) ?? []), name]);
  const isOverridden = servers.some((one) => one.isOverridden);
  if (groups.size <= 1 && !isOverridden) return undefined;
  const sorted = [...groups.values()].map((names) => names.toSorted());
  return { groups: sorted.sort(([a = ''], [b = '']) => a.localeCompare(b)), isOverridden };
}
