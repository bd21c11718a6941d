/** Replaces the cluster's saved users, and decides which writes of CONFIG REWRITE and ACL SAVE do that (S4). */
import type { DeclaredUsers } from '../../common/message/servers.ts';
import { isOpen, type Users } from '../../redis/acl/users.ts';
import { type Configured, type Declaration, fileOf, type KnownMachine, machineOf } from './machine-files.ts';
import { declaredOf, usersOfFile } from './merged-users.ts';
import {
  areAlike,
  gainedBy,
  loginsOf,
  namesWithSameLogin,
  passwordsOf,
  withoutPasswords,
} from './users-edit.ts';
import { DEFAULT_USER } from '../../redis/acl/user.ts';

export interface Known {
  readonly all: Users;
  readonly configured: Configured;
}

/** How many lacking logins are remembered for each server. Beyond that, the oldest count again if its file gains them. */
const LACKS_MAX = 50_000;

interface Write {
  readonly users: DeclaredUsers;
  /** The version of the record whose users were written, if an operator has asked this server to save them. */
  readonly savedAt: number | undefined;
}

/** What Piazza itself has written into the server's file since the server's last recorded declaration. */
export function newWriteOf(state: Known, one: Declaration, version: number): Write | undefined {
  if (one.written === undefined) return undefined;
  const { id, users = one.declared, savedAt } = one.written;
  const { serial, writtenId = 0 } = machineOf(state.configured, one) ?? {};
  // A migrated record has no ids, although its leader may have handled a write that an edit has followed.
  const isHandled = id <= writtenId || (serial === undefined && users !== one.declared);
  if (isHandled || users === undefined) return undefined;
  // After a forced quorum, the version may be one that the cluster has lost.
  return { users, savedAt: savedAt === undefined ? undefined : Math.min(savedAt, version) };
}

/**
 * A save that arrives after a later change of the saved users is void. If only rotations have ended since, it counts
 * without their passwords: the servers that follow a CONFIG REWRITE may end one before the save itself is heard.
 * The rotation of a user whose passwords the save leaves as they are goes on.
 */
export function afterWrite({ all, configured }: Known, write: Write | undefined): Known {
  if (write?.savedAt === undefined) return { all, configured };
  const { users, savedAt } = write;
  const { savedAt: changedAt = 0, ended } = configured;
  if (savedAt < (ended?.since ?? changedAt)) return { all, configured };
  const isLate = ended !== undefined && savedAt < changedAt;
  const left = isLate
    ? declaredOf(withoutPasswords(usersOfFile(users), new Set(ended.logins)), users.kind === 'set')
    : users;
  const isChange = !areAlike(usersOfFile(left), usersOfFile(configured.saved));
  const machines = configured.machines.map((one): KnownMachine =>
    (one.fileAt ?? 0) > savedAt ? one : { ...one, predates: 'save' },
  );
  const before = usersOfFile(configured.saved);
  const kept = new Set(passwordsOf(before, namesWithSameLogin(before, usersOfFile(left))));
  const replaced = configured.replaced.filter((login) => kept.has(login));
  const unchanged = restsOnFewFiles(configured) ? { ...configured, machines } : configured;
  // A file without `user` lines saves the other users by leaving them alone, so they must outlive their lines.
  // Such a file gives `default` all rights, so a restricted `default` must outlive its line, too.
  const isPlainDefault = (name: string): boolean => name === DEFAULT_USER && all.get(name)?.mayDoAll === true;
  const named = configured.named.filter((name) => left.kind !== 'set' || isPlainDefault(name));
  const next = isChange ? { ...configured, machines, replaced, named } : unchanged;
  if (!isLate) return { all, configured: withSaved(next, left, savedAt) };
  return { all, configured: { ...withSaved(next, left, changedAt), ended: { ...ended, since: savedAt } } };
}

/** Whether files would undo the saved users if they agreed: some are older than them, or let everybody in. */
const restsOnFewFiles = (configured: Configured): boolean =>
  configured.machines.some(
    (one) =>
      one.predates !== undefined ||
      (isOpen(usersOfFile(fileOf(configured, one))) && !isOpen(usersOfFile(configured.saved))),
  );

/** Replaces the configuration, which voids the saves before `savedAt`. */
export function withSaved(before: Configured, saved: DeclaredUsers | undefined, savedAt: number): Configured {
  const gained = gainedBy(usersOfFile(before.saved), usersOfFile(saved));
  return { ...withLacks(before, gained), saved, savedAt, ended: undefined };
}

/** Notes which of the `gained` logins each server's file lacks. */
export function withLacks(before: Configured, gained: readonly string[]): Configured {
  if (gained.length === 0) return before;
  const machines = before.machines.map((one) => {
    const has = loginsOf(usersOfFile(fileOf(before, one)));
    const lacks = new Set([...one.lacks, ...gained.filter((login) => !has.has(login))]);
    return { ...one, lacks: [...lacks].slice(-LACKS_MAX) };
  });
  return { ...before, machines };
}
