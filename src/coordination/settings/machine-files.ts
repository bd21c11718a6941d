/**
 * What the metadata log remembers of the servers' config files (S4). A server *declares* the ACL users of its files and
 * options to the leader, which keeps each server's last declaration in order to recognize an edit.
 */
import type { StoreId } from '../../common/ids.ts';
import type { DeclaredUsers, WrittenUsers } from '../../common/message/servers.ts';

interface Machine {
  readonly store: StoreId;
  /** The name in messages for operators. */
  readonly name: string;
  /** A number that rises with each start of the server. */
  readonly start: string;
  /** The number of the declaration within this start. A migrated record has none. */
  readonly serial?: number | undefined;
  /** The hash of what the server declares. Undefined if its config files say nothing about users. */
  readonly digest?: string | undefined;
}

export interface Declaration extends Machine {
  readonly declared: DeclaredUsers | undefined;
  readonly serial: number;
  readonly revisions: readonly number[];
  readonly written?: WrittenUsers | undefined;
  readonly unsure?: readonly string[] | undefined;
}

export interface Declarations {
  /** The declarations of the servers that can be reached. */
  readonly present: readonly Declaration[];
  /** The number of configured coordination servers. */
  readonly listed: number;
}

export interface KnownMachine extends Machine {
  /** The id of the recorded file, among the server's `revisions`. */
  readonly revision?: number | undefined;
  /** The id of the last `WrittenUsers` that the leader has handled. */
  readonly writtenId?: number | undefined;
  /** Whether the server has been neither restarted nor edited since a command last changed the users (S5). */
  readonly predatesCommand: boolean;
  /** The version of the settings record at which this file was last edited, or its server joined. */
  readonly fileAt?: number | undefined;
  /** What has changed the saved users since this file was last edited. Such a file cannot overrule them (S4). */
  readonly predates?: 'save' | 'edit' | undefined;
  /**
   * The logins (`users-edit.ts`) that the cluster's configuration has gained, and this server's file has not. When the
   * file gains one, the file is only catching up, and the login may have been revoked meanwhile.
   */
  readonly lacks: readonly string[];
}

export interface UsersFile {
  readonly digest: string;
  readonly declared: DeclaredUsers;
}

export interface Configured {
  /**
   * The cluster's configuration of users: what is in force, apart from changes by commands. Undefined if no file names
   * a user or a password.
   */
  readonly saved?: DeclaredUsers | undefined;
  /** The version of the settings record at the last save or change of `saved`. Undefined if there has been none. */
  readonly savedAt?: number | undefined;
  /** The users that came from `user` lines, and so are deleted when the configuration has no such lines any more. */
  readonly named: readonly string[];
  /** The passwords that an edit has replaced. They are valid until the last running server drops them. */
  readonly replaced: readonly string[];
  /**
   * The `replaced` passwords whose rotations have ended, but which `saved` keeps as their users' last. Their end has
   * changed the users in force once, and must not undo a later command.
   */
  readonly spared?: readonly string[] | undefined;
  /** The passwords whose rotations have ended after the version `since`, if nothing else has changed `saved`. */
  readonly ended?: { readonly since: number; readonly logins: readonly string[] } | undefined;
  /** Whether the changes by commands that still last (S5) concern only users that neither `saved` nor a file has. */
  readonly areCommandsApart?: boolean | undefined;
  /** The known servers, the most recently heard first. */
  readonly machines: readonly KnownMachine[];
  /** The declared users for each distinct digest in `machines`. */
  readonly files: readonly UsersFile[];
}

export const machineOf = ({ machines }: Configured, { store }: Machine): KnownMachine | undefined =>
  machines.find((one) => one.store === store);

export const fileOf = ({ files }: Configured, { digest }: Machine): DeclaredUsers | undefined =>
  files.find((one) => one.digest === digest)?.declared;

/**
 * Whether a declaration is later than the recorded one. A new leader may still hold one that its predecessor has seen
 * superseded, which must not pass for an edit.
 */
export function isNews(known: KnownMachine | undefined, one: Declaration): boolean {
  if (known === undefined) return true;
  if (known.start !== one.start) return Number(one.start) > Number(known.start);
  return one.serial > (known.serial ?? -1);
}

/** Whether the server's directory and file were put back to a snapshot. Such a file is old, and no edit. */
export const isPutBack = ({ revision }: KnownMachine, { revisions }: Declaration): boolean =>
  revision !== undefined && !revisions.includes(revision);

export function withMachine(
  before: Configured,
  { store, name, start, serial, digest, declared, revisions, written }: Declaration,
  rest: Pick<KnownMachine, 'predatesCommand' | 'fileAt' | 'predates' | 'lacks'>,
): Configured {
  const machine = {
    store,
    name,
    start,
    serial,
    digest,
    revision: revisions.at(-1),
    writtenId: written?.id,
    ...rest,
  };
  const file = digest === undefined || declared === undefined ? [] : [{ digest, declared }];
  return withMachines(
    { ...before, files: [...file, ...before.files.filter((one) => one.digest !== digest)] },
    [machine, ...before.machines.filter((one) => one.store !== store)],
  );
}

/** Forgets the servers that others have replaced: those beyond the configured number, namesakes of present ones first. */
export function withoutReplaced(before: Configured, { present, listed }: Declarations): Configured {
  const isHere = ({ store }: Machine): boolean => present.some((one) => one.store === store);
  const absent = before.machines
    .filter((known) => !isHere(known) && !present.some(({ name }) => name === known.name))
    .slice(0, Math.max(0, listed - present.length));
  return withMachines(
    before,
    before.machines.filter((known) => isHere(known) || absent.includes(known)),
  );
}

/**
 * Forgets the absent servers, after a forced quorum. The others take over their part in keeping a command's change, so
 * that `force-quorum` changes no user.
 */
export function withoutAbsent(before: Configured, { present }: Declarations): Configured {
  const predatesCommand = before.machines.some((one) => one.predatesCommand);
  const left = before.machines.filter((known) => present.some(({ store }) => store === known.store));
  return withMachines(
    before,
    left.map((known) => ({ ...known, predatesCommand })),
  );
}

const withMachines = (before: Configured, machines: readonly KnownMachine[]): Configured => ({
  ...before,
  machines,
  files: before.files.filter(({ digest }) => machines.some((one) => one.digest === digest)),
});
