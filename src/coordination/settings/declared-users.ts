/**
 * Decides how the servers' config files change the cluster's ACL users (S4, S5). Beside the users in force, the record
 * holds one configuration for the whole cluster, `saved`, as a Redis has one file.
 *
 *     a file differs from the same server's previous one ─► the difference changes `saved` and the users in force
 *     CONFIG REWRITE or ACL SAVE ─────────────────────────► `saved` becomes the users that were in force
 *     all files agree ────────────────────────────────────► `saved` becomes that file
 *     all servers have restarted since the last command ──► the users in force become `saved`
 *
 * Invariants: a failover can only end a rotation. A server that joins with a file of its own only closes an open cluster.
 */
import type { UsersStatus } from '../../common/message/admin.ts';
import type { DeclaredLines, DeclaredUsers } from '../../common/message/servers.ts';
import { DEFAULT_USER, userWith } from '../../redis/users/user.ts';
import { isOpen, openUsers, type Users } from '../../redis/users/users.ts';
import {
  type Configured,
  type Declaration,
  type Declarations,
  fileOf,
  isNews,
  isPutBack,
  machineOf,
  type UsersFile,
  withMachine,
  withoutReplaced,
} from './machine-files.ts';
import { declaredOf, isInForce, merged, usersBy, usersOfFile } from './merged-users.ts';
import {
  areAlike,
  type Edit,
  edited,
  loginsOf,
  passwordsOf,
  rotatedBy,
  withoutPasswords,
} from './users-edit.ts';

export interface Declared {
  readonly all: Users;
  /** Undefined until a leader has heard the first declarations. */
  readonly configured: Configured | undefined;
}

interface Known extends Declared {
  readonly configured: Configured;
}

/** How many lacking logins are remembered for each server. Beyond that, the oldest count again if its file gains them. */
const LACKS_MAX = 50_000;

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
    const next = rotated(state, declarations);
    return next.configured.saved === configured.saved ? undefined : next;
  }
  for (const one of news) state = afterDeclaration(state, one, version);
  state = { ...state, configured: withoutReplaced(state.configured, declarations) };
  return lapsed(agreed(rotated(state, declarations), version));
}

/** Notes that a command has changed the users to `all`. */
export const afterCommand = ({ all, configured }: Declared): Configured | undefined =>
  configured && {
    ...configured,
    named: configured.named.filter((name) => all.has(name)),
    machines: configured.machines.map((one) => ({ ...one, predatesCommand: true })),
  };

/** The users after ACL LOAD, which ends all changes by commands. */
export function loaded({ all, configured }: Known, file: DeclaredLines, version: number): Declared {
  const machines = configured.machines.map((one) => ({ ...one, predatesCommand: false }));
  return lapsed({ all, configured: withSaved({ ...configured, machines, replaced: [] }, file, version) });
}

/** The users' part of the status. Undefined if all files agree, and their users are in force. */
export function usersStatusOf({ all, configured = NOTHING }: Declared): UsersStatus | undefined {
  const groups = new Map<string | undefined, readonly string[]>();
  for (const one of configured.machines) {
    const digest = firstAlike(configured, fileOf(configured, one))?.digest;
    groups.set(digest, [...(groups.get(digest) ?? []), one.name]);
  }
  const isOverridden = isCommandKept(configured) && !areAlike(all, savedUsers({ all, configured }));
  if (groups.size <= 1 && !isOverridden) return undefined;
  const sorted = [...groups.values()].map((names) => names.toSorted());
  return { groups: sorted.sort(([a = ''], [b = '']) => a.localeCompare(b)), isOverridden };
}

/** The first configuration is merged from the files of the servers that are there. */
function founded(all: Users, { present, hasEarlier = false }: Declarations): Declared | undefined {
  let configured = NOTHING;
  for (const one of present) configured = withMachine(configured, one, { predatesCommand: false, lacks: [] });
  const saved = merged(configured.files.map(({ declared }) => declared));
  const state = { all, configured: withSaved(configured, saved) };
  if (!hasEarlier) return lapsed(state);
  // Versions without declarations do not record whether a command has changed the users, so those users are kept.
  const users = closed(state).all;
  return users === all ? undefined : { all: users, configured: undefined };
}

function afterDeclaration(before: Known, one: Declaration, version: number): Known {
  const known = machineOf(before.configured, one);
  const write = newWriteOf(before, one, version);
  const state = write === undefined ? before : afterWrite(before, write);
  if (known === undefined || isPutBack(known, one)) return joined(closed(state), one, version);
  const previous = usersOfFile(write?.users ?? fileOf(before.configured, known));
  const isEdit = !areAlike(previous, usersOfFile(one.declared));
  const isSameRun = known.start === one.start && !isEdit;
  const next = isSameRun ? state : closed(state);
  const had = loginsOf(previous);
  const lacks = (machineOf(next.configured, one) ?? known).lacks.filter((login) => !had.has(login));
  const skipped = [...lacks, ...(one.unsure ?? []).filter((login) => !had.has(login))];
  const edit = { previous, file: one.declared, skipped };
  const { all, configured } = isEdit ? afterEdit(next, edit, version) : next;
  const has = loginsOf(usersOfFile(one.declared));
  const rest = {
    predatesCommand: isSameRun && known.predatesCommand,
    lacks: lacks.filter((login) => !has.has(login)),
  };
  return { all, configured: withMachine(configured, one, rest) };
}

/** A new server's file counts only in an open cluster whose configuration no operator has changed. */
function joined(before: Known, one: Declaration, version: number): Known {
  const { saved, savedAt } = before.configured;
  const file = usersOfFile(one.declared);
  const counts = isOpen(before.all) && savedAt === undefined && (saved === undefined || !isOpen(file));
  const edit = { previous: openUsers, file: one.declared, skipped: [] };
  const { all, configured } = counts ? afterEdit(before, edit, version) : before;
  const has = loginsOf(file);
  const lacks = [...loginsOf(usersOfFile(configured.saved))].filter((login) => !has.has(login));
  return { all, configured: withMachine(configured, one, { predatesCommand: false, lacks }) };
}

interface Write {
  readonly users: DeclaredUsers;
  /** The version of the record whose users were written, if an operator has asked this server to save them. */
  readonly savedAt: number | undefined;
}

/** What Piazza itself has written into the server's file since the server's last recorded declaration. */
function newWriteOf(state: Known, one: Declaration, version: number): Write | undefined {
  if (one.written === undefined) return earlierWriteOf(state, one, version);
  const { id, users = one.declared, savedAt } = one.written;
  const { serial, writtenId = 0 } = machineOf(state.configured, one) ?? {};
  // Leaders of earlier versions record no ids, so they may have handled a write that an edit has followed.
  const isHandled = id <= writtenId || (serial === undefined && users !== one.declared);
  if (isHandled || users === undefined) return undefined;
  // After a forced quorum, the version may be one that the cluster has lost.
  return { users, savedAt: savedAt === undefined ? undefined : Math.min(savedAt, version) };
}

/** Earlier versions do not say who asked for a write, so it saves the users if it has those in force. */
function earlierWriteOf({ all, configured }: Known, one: Declaration, version: number): Write | undefined {
  const { declared, digest, isAdopted = false } = one;
  if (!isAdopted || declared === undefined || machineOf(configured, one)?.digest === digest) return undefined;
  return { users: declared, savedAt: isInForce(declared, all) ? version - 1 : undefined };
}

/** A save that arrives after a later edit, save or agreement is void. */
function afterWrite({ all, configured }: Known, { users, savedAt }: Write): Known {
  if (savedAt === undefined || savedAt < (configured.savedAt ?? 0)) return { all, configured };
  return { all, configured: withSaved({ ...configured, replaced: [] }, users, savedAt) };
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
  const before = baseOf({ all, configured }, counted);
  const after = edited(before, counted);
  const had = loginsOf(previous);
  const has = loginsOf(edit.after);
  const lacked = new Set(skipped);
  const isRestored = (login: string): boolean => has.has(login) && !had.has(login) && !lacked.has(login);
  const isNew = !areAlike(before, after);
  // A new rotation also replaces the passwords that the configuration has from other files.
  const old = passwordsOf(before, names).filter((login) => had.has(login) || (isNew && !has.has(login)));
  const replaced = [...new Set([...configured.replaced, ...old])].filter((login) => !isRestored(login));
  const next = { ...configured, replaced };
  const left = new Map([...all].filter(([name]) => edit.after.has(name) || !previous.has(name)));
  if (!isNew) return { all: left, configured: next };
  const mayBePassword = file.kind === 'set' || configured.saved?.kind !== 'replace';
  return {
    all: edited(left, { before, after }),
    configured: withSaved(next, declaredOf(after, mayBePassword), version),
  };
}

/** The users that an edit changes. A first configuration that gives `default` no password has the one in force. */
function baseOf({ all, configured: { saved } }: Known, edit: Edit): Users {
  const keepsDefault = saved === undefined && isOpen(edited(openUsers, edit));
  return keepsDefault ? usersBy(undefined, all, [...all.keys()]) : usersOfFile(saved);
}

/** Ends the rotation of each replaced password that no file has any more. A minority that is down does not count. */
function rotated({ all, configured }: Known, { present }: Declarations): Known {
  const { saved, machines } = configured;
  if (saved === undefined || configured.replaced.length === 0) return { all, configured };
  const running = machines.filter(({ store }) => present.some((one) => one.store === store));
  const files = (2 * running.length > machines.length ? running : machines).map((one) =>
    loginsOf(usersOfFile(fileOf(configured, one))),
  );
  const before = usersOfFile(saved);
  const after = withoutPasswords(
    before,
    new Set(configured.replaced.filter((login) => !files.some((file) => file.has(login)))),
  );
  const left = loginsOf(after);
  const next = { ...configured, replaced: configured.replaced.filter((login) => left.has(login)) };
  if (areAlike(before, after)) return { all, configured: next };
  return {
    all: edited(all, { before, after }),
    configured: withSaved(next, declaredOf(after, saved.kind === 'set')),
  };
}

/** Files that all agree are the configuration. If that changes it, earlier saves are void. */
function agreed({ all, configured }: Known, version: number): Known {
  const { saved, savedAt, machines, files } = configured;
  const file = (files.find(({ declared }) => declared.kind === saved?.kind) ?? files[0])?.declared;
  const isAgreed = files.every(({ declared }) => firstAlike(configured, declared) === files[0]);
  const isEverywhere = file === undefined || machines.every(({ digest }) => digest !== undefined);
  if (!isAgreed || !isEverywhere) return { all, configured };
  const isNew = file?.kind !== saved?.kind || !areAlike(usersOfFile(file), usersOfFile(saved));
  return { all, configured: withSaved({ ...configured, replaced: [] }, file, isNew ? version : savedAt) };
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

const savedUsers = ({ all, configured: { saved, named } }: Known): Users => usersBy(saved, all, named);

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

/** Replaces the configuration, and notes which of its new logins each server's file lacks. */
function withSaved(
  before: Configured,
  saved: DeclaredUsers | undefined,
  savedAt = before.savedAt,
): Configured {
  const had = loginsOf(usersOfFile(before.saved));
  const gained = [...loginsOf(usersOfFile(saved))].filter((login) => !had.has(login));
  const machines = before.machines.map((one) => {
    if (gained.length === 0) return one;
    const has = loginsOf(usersOfFile(fileOf(before, one)));
    const lacks = new Set([...one.lacks, ...gained.filter((login) => !has.has(login))]);
    return { ...one, lacks: [...lacks].slice(-LACKS_MAX) };
  });
  return { ...before, saved, savedAt, machines };
}
