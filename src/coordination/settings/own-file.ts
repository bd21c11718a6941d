/**
 * What a server declares about its own users file or `redis.conf` (S4). What Piazza writes there is no edit by an
 * operator. So the server stores a note before and after each write, and declares the last one, also after a crash.
 *
 * The server also notes the passwords that an edit of the file has replaced. It refuses them at once, as Redis would,
 * while the cluster keeps them for the servers whose files are not edited yet.
 */
import {
  type DeclaredUsers,
  type FromServer,
  REVISIONS_MAX,
  type WrittenUsers,
} from '../../common/message/servers.ts';
import type { UsersNote, UsersNotes, UsersStep } from '../../common/users-notes.ts';
import type { Users } from '../../redis/acl/users.ts';
import { usersOfFile } from './merged-users.ts';
import { areAlike, loginsOf, passwordsOf } from './users-edit.ts';

export type Told = Omit<FromServer & { readonly kind: 'declares' }, 'kind'>;

const isOf = ({ users }: UsersNote, file: DeclaredUsers | undefined): boolean =>
  file !== undefined && areAlike(usersOfFile(users), usersOfFile(file));

function allPasswordsOf(file: DeclaredUsers | undefined): readonly string[] {
  const users = usersOfFile(file);
  return passwordsOf(users, [...users.keys()]);
}

/** The logins (`user hash`) whose user has passwords in the file, but not this one. */
function lackedBy(file: DeclaredUsers | undefined, logins: readonly string[]): readonly string[] {
  const users = usersOfFile(file);
  return [...new Set(logins)].filter((login) => {
    const [name = '', hash = ''] = login.split(' ');
    const passwords = users.get(name)?.passwords ?? [];
    return passwords.length > 0 && !passwords.includes(hash);
  });
}

export class OwnFile {
  readonly #start: number;
  #users: DeclaredUsers | undefined;
  #revisions: readonly number[];
  #notes: UsersNotes;
  #superseded: readonly string[];
  #serial = 0;

  /** `start` rises with each start of the server. `notes` are those that its previous run has stored. */
  constructor(users: DeclaredUsers | undefined, notes: UsersNotes, start: number) {
    const { last, writing, written, superseded = [] } = notes;
    this.#users = users;
    this.#superseded = lackedBy(users, [...superseded, ...allPasswordsOf(last?.users)]);
    this.#start = start;
    this.#revisions = last?.revisions ?? [];
    if (last === undefined || !areAlike(usersOfFile(last.users), usersOfFile(users))) this.#addRevision();
    const isWritten = writing !== undefined && writing.isVoid !== true && isOf(writing.note, users);
    this.#notes = isWritten
      ? { written: writing.note }
      : { written, writing: writing && { ...writing, isVoid: true } };
  }

  /** The notes to store. Those of the step `writing` must be durable before the file is replaced. */
  get notes(): UsersNotes {
    const last = { users: this.#users, revisions: this.#revisions };
    return { ...this.#notes, last, superseded: this.#superseded };
  }

  /** The passwords, as `NAME HASH`, that this server refuses because edits of its file have replaced them. */
  get superseded(): readonly string[] {
    return this.#superseded;
  }

  /** Forgets the replaced passwords that have ended, so that a command can set them again. Returns whether any have. */
  learn(inForce: Users): boolean {
    const { length } = this.#superseded;
    if (length === 0) return false;
    const valid = loginsOf(inForce);
    this.#superseded = this.#superseded.filter((login) => valid.has(login));
    return this.#superseded.length < length;
  }

  get told(): Told {
    const told = {
      users: this.#users,
      serial: this.#serial,
      revisions: this.#revisions,
      unsure: this.#notes.writing?.adds,
    };
    const note = this.#notes.written;
    if (note === undefined) return told;
    const written: WrittenUsers = { ...note, users: isOf(note, this.#users) ? undefined : note.users };
    return { ...told, written };
  }

  /** Follows a change of the file. Returns whether there is a new declaration. */
  step(step: UsersStep): boolean {
    const { written } = this.#notes;
    if (step.kind === 'failed') this.#notes = { written };
    if (step.kind === 'writing')
      this.#notes = { written, writing: { note: this.#noteOf(step), adds: this.#addedBy(step.users) } };
    if (step.kind === 'failed' || step.kind === 'writing') return false;
    if (step.kind === 'written') this.#notes = { written: this.#noteOf(step) };
    const edited = step.kind === 'edited' ? allPasswordsOf(this.#users) : [];
    this.#superseded = lackedBy(step.users, [...this.#superseded, ...edited]);
    this.#users = step.users;
    this.#serial += 1;
    this.#addRevision();
    return true;
  }

  #addRevision(): void {
    const id = Math.max(this.#start, (this.#revisions.at(-1) ?? 0) + 1);
    this.#revisions = [...this.#revisions, id].slice(-REVISIONS_MAX);
  }

  #addedBy(users: DeclaredUsers): readonly string[] {
    const had = loginsOf(usersOfFile(this.#users));
    return allPasswordsOf(users).filter((login) => !had.has(login));
  }

  /** A write that repeats the previous one keeps its `savedAt`, which the leader may not have heard yet. */
  #noteOf({ users, savedAt }: Omit<UsersNote, 'id'>): UsersNote {
    const { written } = this.#notes;
    const earlier = written !== undefined && isOf(written, users) ? written.savedAt : undefined;
    return { id: Math.max(this.#start, (written?.id ?? 0) + 1), users, savedAt: savedAt ?? earlier };
  }
}
