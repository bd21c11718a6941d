/**
 * Decides how the servers' config files change the cluster's ACL users (S4, S5). Beside the users in force, the record
 * holds one configuration for the whole cluster, `saved`, as a Redis has one file.
 *
 *     a file differs from the same server's previous one ─► the difference changes `saved` and the users in force
 *     CONFIG REWRITE or ACL SAVE ─────────────────────────► `saved` becomes the users that were in force
 *     all files agree, and none is older than `saved` ────► `saved` becomes that file
 *     all servers have restarted since the last command ──► the users in force become `saved`
 *
 * Invariants: a failover can only end a rotation. A server that joins with a file of its own only closes an open cluster.
 */
import type { UsersStatus } from '../../common/message/admin.ts';
import type { DeclaredLines, DeclaredUsers } from '../../common/message/servers.ts';
import type { User } from '../../redis/keyspace/rights.ts';
import { DEFAULT_USER, userWith } from '../../redis/acl/user.ts';
import { isOpen, openUsers, type Users } from '../../redis/acl/users.ts';
import {
  type Configured,
  type Declaration,
  type Declarations,
  fileOf,
  isNews,
  isPutBack,
  type KnownMachine,
  machineOf,
  type UsersFile,
  withMachine,
  withoutReplaced,
} from './machine-files.ts';
import { declaredOf, merged, usersBy, usersOfFile } from './merged-users.ts';
import {
  areAlike,
  type Edit,
  edited,
  gainedBy,
  loginsOf,
  namesChangedBy,
  namesWithSameLogin,
  passwordsOf,
  rotatedBy,
  withoutPasswords,
} from './users-edit.ts';
import { sharedRights } from '../../redis/acl/stricter.ts';
import { afterWrite, type Known, newWriteOf, withLacks, withSaved } from './saved-users.ts';

export interface Declared {
  readonly all: Users;
  /** Undefined until a leader has heard the first declarations. */
  readonly configured: Configured | undefined;
}

const NOTHING: Configured = { named: [], replaced: [], machines: [], files: [] };

/**
 * The users after the declarations, for the settings record `version`. Undefined if no server has joined, restarted or
 * changed its file, and no rotation has ended.
 */
export function settled(
  { all, configured }: Declared,
  declarations: Declarations,
  version: number,
): Declared | undefined {
  if (configured === undefined) return founded(all, declarations);
  const news = declarations.present.filter((one) => isNews(machineOf(configured, one), one));
  let state: Known = { all, configured };
  if (news.length === 0) {
    const next = rotated(state, declarations, version);
    return next.configured === configured ? undefined : next;
  }
  for (const one of news) state = afterDeclaration(state, one, version);
  state = { ...state, configured: withoutReplaced(state.configured, declarations) };
  return lapsed(agreed(rotated(state, declarations, version), version));
}

/** Notes that a command has changed the users to `all`. */
export function afterCommand({ all: before, configured }: Declared, all: Users): Configured | undefined {
  if (configured === undefined) return undefined;
  const { saved, files, named, machines, areCommandsApart = false } = configured;
  const declared = [saved, ...files.map((file) => file.declared)].map(usersOfFile);
  const isApart = namesChangedBy({ before, after: all }).every(
    (name) => !declared.some((users) => users.has(name)),
  );
  return {
    ...configured,
    named: named.filter((name) => all.has(name)),
    areCommandsApart: isApart && (areCommandsApart || !isCommandKept(configured)),
    machines: machines.map((one) => ({ ...one, predatesCommand: true })),
  };
}

/** The users after ACL LOAD, which ends all changes by commands. */
export function loaded({ all, configured }: Known, file: DeclaredLines, version: number): Declared {
  const machines = configured.machines.map((one) => ({ ...one, predatesCommand: false }));
  const next = withSaved({ ...configured, machines, replaced: [] }, file, version);
  return lapsed({ all: usersBy(file, all, []), configured: next });
}

/** The users' part of the status. Undefined if all files have the saved users, and those are in force. */
export function usersStatusOf({ all, configured = NOTHING }: Declared): UsersStatus | undefined {
  const groups = new Map<string | undefined, readonly string[]>();
  for (const one of configured.machines) {
    const digest = firstAlike(configured, fileOf(configured, one))?.digest;
    groups.set(digest, [...(groups.get(digest) ?? []), one.name]);
  }
  const isOverridden = isCommandKept(configured) && !areAlike(all, savedUsers({ all, configured }));
  const file = usersOfFile(configured.files[0]?.declared);
  const areFilesOutdated = groups.size === 1 && !areAlike(file, usersOfFile(configured.saved));
  if (groups.size <= 1 && !isOverridden && !areFilesOutdated) return undefined;
  const sorted = [...groups.values()].map((names) => names.toSorted());
  sorted.sort(([a = ''], [b = '']) => a.localeCompare(b));
  return { groups: sorted, isOverridden, ...(areFilesOutdated && { areFilesOutdated }) };
}

/** The first configuration is merged from the files of the servers that are there. */
function founded(all: Users, { present }: Declarations): Declared {
  let configured = NOTHING;
  for (const one of present) configured = withMachine(configured, one, { predatesCommand: false, lacks: [] });
  const saved = merged(configured.files.map(({ declared }) => declared));
  const state = { all, configured: { ...withSaved(configured, saved, 0), savedAt: undefined } };
  return lapsed(state);
}

function afterDeclaration(before: Known, one: Declaration, version: number): Known {
  const known = machineOf(before.configured, one);
  const write = newWriteOf(before, one, version);
  const state = afterWrite(before, write);
  if (known === undefined || isPutBack(known, one)) return joined(closed(state), one, version);
  const previous = usersOfFile(write?.users ?? fileOf(before.configured, known));
  const isEdit = !areAlike(previous, usersOfFile(one.declared));
  const isSameRun = known.start === one.start && !isEdit;
  const next = isSameRun ? state : closed(state);
  const had = loginsOf(previous);
  const current = machineOf(next.configured, one) ?? known;
  const lacks = current.lacks.filter((login) => !had.has(login));
  const has = loginsOf(usersOfFile(one.declared));
  const rest = {
    predatesCommand: isSameRun && known.predatesCommand,
    lacks: lacks.filter((login) => !has.has(login)),
  };
  const { fileAt, predates } = current;
  if (!isEdit)
    return { ...next, configured: withMachine(next.configured, one, { ...rest, fileAt, predates }) };
  const skipped = skippedBy(one, lacks, had);
  const { all, configured } = afterEdit(next, { previous, file: one.declared, skipped }, version);
  const marked = withOlderFiles(configured, one.declared, configured.saved !== next.configured.saved);
  const isOld = predates === 'save' && keepsRevoked(configured, previous, one.declared);
  return {
    all,
    configured: withMachine(marked, one, {
      ...rest,
      fileAt: version,
      predates: isOld ? predates : undefined,
    }),
  };
}

/** The logins that are no news if a file gains them: it only catches up, or a write may have added them before a crash. */
const skippedBy = (one: Declaration, lacks: readonly string[], had: ReadonlySet<string>): readonly string[] =>
  lacks.concat((one.unsure ?? []).filter((login) => !had.has(login)));

/** Whether an edit has left a password in the file that the saved users do not have. Such a file is still an old one. */
function keepsRevoked({ saved }: Configured, previous: Users, file: DeclaredUsers | undefined): boolean {
  const had = new Set(passwordsOf(previous, [...previous.keys()]));
  return gainedBy(usersOfFile(saved), usersOfFile(file)).some((login) => had.has(login));
}

/** A new server's file counts only in an open cluster whose configuration no operator has changed. */
function joined(before: Known, one: Declaration, version: number): Known {
  const { saved, savedAt } = before.configured;
  const file = usersOfFile(one.declared);
  const counts = isOpen(before.all) && savedAt === undefined && (saved === undefined || !isOpen(file));
  const edit = { previous: openUsers, file: one.declared, skipped: [] };
  const { all, configured } = counts ? afterEdit(before, edit, version) : before;
  const marked = counts ? withOlderFiles(configured, one.declared, !isOpen(all)) : configured;
  const has = loginsOf(file);
  // If no file names users, the passwords of earlier edits are only in force.
  const users = configured.saved === undefined ? all : usersOfFile(configured.saved);
  const lacks = [...loginsOf(users)].filter((login) => !has.has(login));
  return {
    all,
    configured: withMachine(marked, one, { predatesCommand: false, fileAt: version, lacks }),
  };
}

interface FileEdit {
  readonly previous: Users;
  readonly file: DeclaredUsers | undefined;
  /** The logins that are no news if the file has gained them. */
  readonly skipped: readonly string[];
}

/** A file that no longer names any user or password is not counted. */
function afterEdit(
  { all, configured }: Known,
  { previous, file, skipped }: FileEdit,
  version: number,
): Known {
  if (file === undefined) return { all, configured };
  const edit = { before: previous, after: usersOfFile(file) };
  const names = rotatedBy(edit);
  const counted = { ...edit, skipped: new Set([...skipped, ...passwordsOf(previous, names)]) };
  const before = usersOfFile(configured.saved);
  const after = edited(before, counted);
  const had = loginsOf(previous);
  const has = loginsOf(edit.after);
  const lacked = new Set(skipped);
  const isRestored = (login: string): boolean => has.has(login) && !had.has(login) && !lacked.has(login);
  const isNew = !areAlike(before, after);
  // A new rotation also replaces the passwords that the configuration has from other files.
  const old = passwordsOf(before, names).filter((login) => had.has(login) || (isNew && !has.has(login)));
  const left = new Map([...all].filter(([name]) => edit.after.has(name) || !previous.has(name)));
  const unsaved = edited(left, { ...counted, ...unsavedPartOf({ all, configured }, edit) });
  const users = edited(unsaved, { before, after });
  // The edit also replaces the file's passwords that are in force, but not saved.
  const ending = [...old, ...passwordsOf(all, names).filter((login) => had.has(login))];
  const replaced = [...new Set([...configured.replaced, ...ending])].filter((login) => !isRestored(login));
  const spared = configured.spared?.filter(
    (login) => configured.replaced.includes(login) && !ending.includes(login),
  );
  const next = withLacks({ ...configured, replaced, spared }, gainedBy(left, unsaved));
  if (!isNew) return { all: users, configured: next };
  const mayBePassword = file.kind === 'set' || configured.saved?.kind !== 'replace';
  return { all: users, configured: withSaved(next, declaredOf(after, mayBePassword), version) };
}

/**
 * The part of an edit that changes users who are not saved. If another file has that change already, it counts only if
 * this file's user is in force, and adds no rights: a command may have revoked them since.
 */
function unsavedPartOf({ all, configured }: Known, { before, after }: Edit): Edit {
  const { saved, files, replaced } = configured;
  const inForce = withoutPasswords(all, new Set(replaced));
  const isFirst = ({ name, line }: User): boolean =>
    files.every(({ declared }) => usersOfFile(declared).get(name)?.line !== line);
  const part = { before: new Map<string, User>(), after: new Map<string, User>() };
  for (const [name, is] of after) {
    const was = before.get(name);
    if (was === undefined || was.line === is.line || usersOfFile(saved).has(name)) continue;
    if (!isFirst(is) && inForce.get(name)?.line !== was.line) continue;
    part.before.set(name, was);
    part.after.set(name, isFirst(is) ? is : userWith(name, { ...is, ...sharedRights(is, was) }));
  }
  return part;
}

/**
 * Notes that the files are older than an edit, except those like the edited `file`: the operator has just written that.
 * A file that is older than a save needs an edit of its own.
 */
function withOlderFiles(before: Configured, file: DeclaredUsers | undefined, isChange: boolean): Configured {
  const machines = before.machines.map((one): KnownMachine => {
    if (one.predates === 'save') return one;
    const isAlike = areAlike(usersOfFile(fileOf(before, one)), usersOfFile(file));
    if (isAlike) return { ...one, predates: undefined };
    return isChange ? { ...one, predates: 'edit' } : one;
  });
  return { ...before, machines };
}

/** Ends the rotation of each replaced password that no file has any more. A minority that is down does not count. */
function rotated({ all, configured }: Known, { present }: Declarations, version: number): Known {
  const { saved, machines, replaced } = configured;
  if (replaced.length === 0) return { all, configured };
  const running = machines.filter(({ store }) => present.some((one) => one.store === store));
  const files = (2 * running.length > machines.length ? running : machines).map((one) =>
    loginsOf(usersOfFile(fileOf(configured, one))),
  );
  const dropped = new Set(replaced.filter((login) => !files.some((file) => file.has(login))));
  const before = usersOfFile(saved);
  const after = withoutPasswords(before, dropped);
  const wasSpared = new Set(configured.spared);
  const due = new Set([...dropped].filter((login) => !wasSpared.has(login)));
  const users = withoutPasswords(edited(all, { before, after }), due);
  const left = loginsOf(after);
  const valid = loginsOf(users);
  const remaining = replaced.filter((login) => left.has(login) || (valid.has(login) && !dropped.has(login)));
  if (due.size === 0 && remaining.length === replaced.length) return { all, configured };
  const spared = remaining.filter((login) => dropped.has(login) || wasSpared.has(login));
  const next = { ...configured, replaced: remaining, spared };
  if (areAlike(before, after)) return { all: users, configured: next };
  const { since, logins } = configured.ended ?? { since: configured.savedAt ?? 0, logins: [] };
  const ended = { since, logins: [...logins, ...[...dropped].filter((login) => !left.has(login))] };
  return {
    all: users,
    configured: { ...withSaved(next, declaredOf(after, saved?.kind === 'set'), version), ended },
  };
}

/** Files that all agree are the configuration. */
function agreed({ all, configured }: Known, version: number): Known {
  const { saved, machines, files } = configured;
  const file = (files.find(({ declared }) => declared.kind === saved?.kind) ?? files[0])?.declared;
  const isAgreed = files.every(({ declared }) => firstAlike(configured, declared) === files[0]);
  const isEverywhere = file === undefined || machines.every(({ digest }) => digest !== undefined);
  if (!isAgreed || !isEverywhere) return { all, configured };
  const isNew = file?.kind !== saved?.kind || !areAlike(usersOfFile(file), usersOfFile(saved));
  const current = { ...configured, replaced: [] };
  if (!isNew) return { all, configured: { ...current, saved: file } };
  if (!mayOverrule(configured, usersOfFile(file))) return { all, configured };
  return {
    all: afterAgreement({ all, configured }, file, version),
    configured: withSaved(current, file, version),
  };
}

/** An agreement that an operator's file completes is in force at once, unless commands have changed a user of the files. */
function afterAgreement({ all, configured }: Known, file: DeclaredUsers | undefined, version: number): Users {
  const { saved, machines, areCommandsApart = false } = configured;
  if (file === undefined || !areCommandsApart || machines.every(({ fileAt }) => fileAt !== version))
    return all;
  const before = usersOfFile(saved);
  // A command's password outlasts all restarts if no file names a user.
  if (namesWithSameLogin(before, all).length < before.size) return all;
  return edited(all, { before, after: usersOfFile(file) });
}

/** Files that are older than a save cannot change the saved users. Those older than an edit can only remove passwords. */
function mayOverrule({ saved, machines }: Configured, file: Users): boolean {
  const users = usersOfFile(saved);
  if (machines.every(({ predates }) => predates === undefined)) return true;
  if (machines.some(({ predates }) => predates === 'save')) return areAlike(users, file);
  const has = loginsOf(file);
  const missing = [...loginsOf(users)].filter((login) => !has.has(login));
  return areAlike(withoutPasswords(users, new Set(missing)), file);
}

/** Files agree if they have the same users, be it by `requirepass` or by `user` lines. */
const firstAlike = ({ files }: Configured, file: DeclaredUsers | undefined): UsersFile | undefined =>
  file && files.find(({ declared }) => areAlike(usersOfFile(declared), usersOfFile(file)));

const isCommandKept = ({ machines }: Configured): boolean => machines.some((one) => one.predatesCommand);

/** Ends the changes by commands, once every server has been restarted or edited since the last of them. */
function lapsed(state: Known): Known {
  const { saved, named } = state.configured;
  const isKept = isCommandKept(state.configured);
  const all = isKept ? state.all : savedUsers(state);
  const isDefaultReset = !isKept && saved?.kind === 'set';
  const left = named.filter((name) => all.has(name) && !(isDefaultReset && name === DEFAULT_USER));
  const lines = saved?.kind === 'replace' ? usersOfFile(saved).keys() : [];
  return { all, configured: { ...state.configured, named: [...new Set([...left, ...lines])] } };
}

/** The users once the changes by commands end. That opens a cluster only if every file does; else `default` stays. */
function savedUsers({ all, configured }: Known): Users {
  const users = usersBy(configured.saved, all, configured.named);
  if (isOpen(all) || !isOpen(users)) return users;
  const files = configured.machines.map((one) => fileOf(configured, one));
  const mayOpen = files.every((file) => file !== undefined && isOpen(usersOfFile(file)));
  if (mayOpen) return users;
  const kept = usersBy(undefined, all, [...all.keys()]);
  return new Map([...kept, ...[...users].filter(([name]) => name !== DEFAULT_USER)]);
}

/** Makes the user `default` need a password again, if the configuration gives it one. */
function closed(state: Known): Known {
  const { all, configured } = state;
  const user = all.get(DEFAULT_USER);
  const wanted = usersOfFile(configured.saved);
  const other = wanted.get(DEFAULT_USER);
  if (!isOpen(all) || isOpen(wanted) || user === undefined || other === undefined) return state;
  const login = { isOn: other.isOn, isOpen: other.isOpen, passwords: other.passwords };
  return { all: new Map(all).set(DEFAULT_USER, userWith(DEFAULT_USER, { ...user, ...login })), configured };
}
