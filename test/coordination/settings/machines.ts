/** A model of machines that are restarted with other files, die and take the lead, while clients change the users. */
import { expect } from 'chai';

import { storeId } from '../../../src/common/ids.ts';
import type { DeclaredLines, DeclaredUsers } from '../../../src/common/message/servers.ts';
import { ringText } from '../../../src/common/text/phrase.ts';
import type { UsersNotes } from '../../../src/common/users-notes.ts';
import { afterCommand, type Declared, settled } from '../../../src/coordination/settings/declared-users.ts';
import { digestOf } from '../../../src/coordination/settings/io/declarations.ts';
import type { Declaration, Declarations } from '../../../src/coordination/settings/machine-files.ts';
import { OwnFile } from '../../../src/coordination/settings/own-file.ts';
import { newsOfUsers } from '../../../src/coordination/settings/users-log.ts';
import { changedUsers } from '../../../src/redis/acl/change.ts';
import { linesOf, openUsers, type Users, usersFrom } from '../../../src/redis/acl/users.ts';

export type File = DeclaredUsers | undefined;

/** A password is a letter, and its hash that letter 64 times. */
export const hashed = (rules: string): string =>
  rules.replace(/>(\w)/g, (_, letter: string) => `#${letter.repeat(64)}`);
export const password = (rules: string): DeclaredUsers => ({
  kind: 'set',
  name: 'default',
  words: ['on', 'resetpass', ...hashed(rules).split(' ')],
});
export const lines = (...users: readonly string[]): DeclaredLines => ({
  kind: 'replace',
  lines: linesOf(usersFrom(users.map((user) => `user ${hashed(user)}`))),
});
export const ADMIN = 'default on >a ~* &* +@all';
export const APP = 'app on >c ~app:* +get +set';

export class Machines {
  state: Declared = { all: openUsers, configured: undefined };
  version = 0;
  readonly log: string[] = [];
  readonly running = new Map<number, { readonly start: number; readonly own: OwnFile }>();
  /** As each machine has last read it. */
  readonly files = new Map<number, File>();
  readonly #notes = new Map<number, UsersNotes>();
  readonly #stores = [0, 1, 2];
  listed: number;
  #starts = 0;

  constructor(...files: readonly File[]) {
    this.listed = files.length;
    files.forEach((file, at) => this.boot(at, file));
    this.elect();
  }

  get declarations(): Declarations {
    const present = [...this.running].map(([at, { start, own }]): Declaration => {
      const { users, ...told } = own.told;
      const store = storeId(`${this.#stores[at]}`.padStart(32, '0'));
      return {
        store,
        name: `m${at}`,
        start: `${start}`,
        declared: users,
        digest: users && digestOf(users),
        ...told,
      };
    });
    return { present, listed: this.listed };
  }

  boot(at: number, file: File): void {
    const start = (this.#starts += 100);
    this.files.set(at, file);
    const own = new OwnFile(file, this.#notes.get(at) ?? {}, start);
    this.#notes.set(at, own.notes);
    this.running.set(at, { start, own });
  }

  /** What each new leader does, and the leader whenever a server comes or goes. */
  elect(declarations = this.declarations): this {
    const next = settled(this.state, declarations, this.version + 1);
    if (next === undefined) return this;
    this.log.push(...newsOfUsers(this.state, next).map(({ text }) => ringText(text)));
    [this.state, this.version] = [next, this.version + 1];
    return this;
  }

  kill(at: number): this {
    this.running.delete(at);
    return this.elect();
  }

  restart(at: number, ...file: [] | [File]): this {
    this.kill(at).boot(at, file.length === 0 ? this.files.get(at) : file[0]);
    return this.elect();
  }

  /** Returns a function that puts the machine's directory back to its present state, and starts it with a file. */
  snapshot(at: number): (file: File) => this {
    const notes = this.#notes.get(at) ?? {};
    const store = this.#stores[at] ?? at;
    return (file) => {
      this.#stores[at] = store;
      this.#notes.set(at, notes);
      return this.restart(at, file);
    };
  }

  /** The machine starts with an empty directory. */
  join(at: number, file: File): this {
    this.#stores[at] = (this.#stores[at] ?? 0) + 3;
    this.#notes.delete(at);
    return this.restart(at, file);
  }

  /** Its password file changes while it runs. */
  edit(at: number, users: DeclaredUsers): this {
    return this.step(at, { kind: 'edited', users }).elect();
  }

  /** A client of the machine sends CONFIG REWRITE or ACL SAVE. */
  save(at: number, users: DeclaredUsers): this {
    return this.step(at, { kind: 'written', users, savedAt: this.version }).elect();
  }

  /** The machine follows a CONFIG REWRITE at another one. */
  follow(at: number, users: DeclaredUsers): this {
    return this.step(at, { kind: 'written', users }).elect();
  }

  step(at: number, step: Parameters<OwnFile['step']>[0]): this {
    const { own } = this.running.get(at) ?? expect.fail('it does not run');
    if (own.step(step)) this.files.set(at, own.told.users);
    this.#notes.set(at, own.notes);
    return this;
  }

  setUser(line: string): this {
    const [name = '', ...args] = hashed(line).split(' ');
    const all = changedUsers(this.state.all, { kind: 'set', name, words: args }) as Users;
    [this.state, this.version] = [{ all, configured: afterCommand(this.state, all) }, this.version + 1];
    return this;
  }

  /** Each user with its passwords. */
  get logins(): string {
    const all = [...this.state.all.values()].sort((a, b) => a.name.localeCompare(b.name));
    const letters = (hashes: readonly string[]): string =>
      hashes
        .map(([letter]) => letter)
        .sort()
        .join('');
    return all.map((user) => `${user.name}:${user.isOpen ? '*' : letters(user.passwords)}`).join(' ');
  }
}

export const three = (file: File): Machines => new Machines(file, file, file);
export const stepsOf = (machines: Machines, ...file: [] | [File]): readonly string[] =>
  [0, 1, 2].map((at) => machines.restart(at, ...file).logins);
