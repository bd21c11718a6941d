/**
 * The invariant of the simulation of users: a password works only if an operator's last word allows it. This account
 * knows what operators did, and when the leader could know of it, but nothing of the leader's record.
 *
 * An operator's words are commands, edits and saves. A password that a command has revoked returns only as the manual
 * says: from the configuration, once every machine has restarted or been edited.
 */
import type { Users } from '../../../src/redis/acl/users.ts';
import { passwordsIn } from './files.ts';

/** What happened to a machine's file. `at` is the simulated time. */
export type Word =
  | {
      readonly kind: 'edit';
      readonly at: number;
      readonly added: readonly string[];
      readonly removed: readonly string[];
    }
  /** `at` is when the saved users were in force. */
  | {
      readonly kind: 'save';
      readonly at: number;
      readonly passwords: readonly string[];
      readonly mayBeVoid: boolean;
    };

/** The truth behind a declaration. */
export interface Truth {
  /** Rises with each declaration of any machine. */
  readonly number: number;
  readonly directory: number;
  readonly start: number;
  /** Empty if the file names no user. */
  readonly passwords: readonly string[];
  /** Everything that the machine has read or saved so far. */
  readonly words: readonly Word[];
}

const joinsEdited = (isJoining: boolean, { words }: Truth): boolean =>
  isJoining && words.at(-1)?.kind === 'edit';

export class LastWord {
  /** The passwords that may work now, and those that may work once the changes by commands have ended. */
  #allowed = new Set<string>();
  #saved = new Set<string>();
  /** The passwords of the last command, which must work until the machines have restarted or an edit is read. */
  #promised: readonly string[] = [];
  /** When each password was revoked. Infinity if an edit has brought it, and nothing has revoked it. */
  readonly #revokedAt = new Map<string, number>();
  /** The passwords that an edit has removed from some file. */
  readonly #removed = new Set<string>();
  readonly #machines = new Map<number, Truth>();
  readonly #heardWords = new Set<Word>();
  /** The machines that have been neither restarted nor edited since the last command. */
  #unchanged = new Set<number>();
  /** The machines that have been neither replaced nor edited since the last save. Their files cannot overrule it. */
  #outdated = new Set<number>();
  /** When the leader heard that each machine had joined or been edited. */
  readonly #fileAt = new Map<number, number>();
  /** The machines whose files may be too old to count in an agreement, or may not: not every edit is a change. */
  #older = new Set<number>();
  /** When the leader last heard of an edit or a new agreement, or the time of the last save. A save of earlier users may be void. */
  #newsAt = 0;
  /** Whether all files have ceased to name users, and nothing was saved since. Changes by commands may then last. */
  #isUnsaved = false;

  /** For each machine, the passwords that the cluster has gained, and its file has not had since (S4). */
  readonly #missed = new Map<number, Set<string>>();
  #valid: readonly string[] = [];
  /** Whether a command that still lasts has changed the passwords of `default`. */
  #isDefaultChanged = false;

  readonly #isLasting: (password: string) => boolean;

  /** `isLasting`: whether the password is that of a user of ACL SETUSER that may outlive a restart of all machines. */
  constructor(isLasting: (password: string) => boolean) {
    this.#isLasting = isLasting;
  }

  command(before: Users, after: Users, now: number): void {
    const [had, has] = [passwordsIn(before), passwordsIn(after)];
    for (const password of had) if (!has.includes(password)) this.#revoke(password, now);
    this.#promised = has.filter((password) => !had.includes(password));
    for (const password of this.#promised) this.#allowed.add(password);
    if (this.#unchanged.size === 0) this.#isDefaultChanged = false;
    this.#isDefaultChanged ||= before.get('default')?.line !== after.get('default')?.line;
    this.#unchanged = new Set(this.#machines.keys());
  }

  /** The leader has these declarations, by machine. `users` are in force afterwards. */
  heard(truths: ReadonlyMap<number, Truth>, users: Users, now: number): void {
    const isFounding = this.#machines.size === 0;
    const news = [...truths].filter(([at, { number }]) => number > (this.#machines.get(at)?.number ?? 0));
    for (const [at, truth] of news) this.#hear(at, truth, now);
    const files = [...this.#machines.values()].map(({ passwords }) => passwords);
    if (isFounding) this.#saved = new Set(files.flat());
    if (news.length > 0 && this.#areAgreed(files)) this.#agree(files.flat(), now);
    const running = [...this.#machines].filter(([at, one]) => truths.get(at)?.directory === one.directory);
    const counted = 2 * running.length > files.length ? running.map(([, one]) => one.passwords) : files;
    this.#endRotations(counted.flat(), users, now);
    if (news.length > 0 && this.#unchanged.size === 0) this.#endCommands(files, now);
  }

  #endCommands(files: readonly (readonly string[])[], now: number): void {
    for (const password of this.#allowed)
      if (!this.#saved.has(password) && !this.#isLasting(password) && !this.#isUnsaved)
        this.#revoke(password, now);
    [this.#allowed, this.#promised] = [new Set([...this.#allowed, ...this.#saved]), []];
    if (files.every((file) => file.includes('*'))) this.#allowed.add('*');
  }

  /** What is wrong with the users in force, if anything. */
  complaintAbout(users: Users): string | undefined {
    if (this.#machines.size === 0) return undefined;
    const valid = passwordsIn(users);
    this.#noteValid(valid);
    const revoked = valid.find((password) => !this.#allowed.has(password));
    if (revoked !== undefined) return `${revoked} works, but only ${[...this.#allowed].join(', ')} may`;
    if (users.get('default')?.passwords.length === 0 && !valid.includes('*'))
      return 'the user default has no password';
    const lost = this.#promised.find((password) => !valid.includes(password));
    return lost === undefined ? undefined : `${lost} was set by the last command, and does not work`;
  }

  #noteValid(valid: readonly string[]): void {
    const gained = valid.filter((password) => !this.#valid.includes(password));
    this.#valid = valid;
    for (const [at, missed] of this.#missed) {
      for (const password of gained) missed.add(password);
      for (const password of this.#machines.get(at).passwords) missed.delete(password);
    }
  }

  #hear(at: number, truth: Truth, now: number): void {
    const known = this.#machines.get(at);
    const isJoining = known?.directory !== truth.directory;
    // A machine that lacks a word that it had was put back to a snapshot, so its removals need not be recognized.
    const isLater = known?.words.every((word) => truth.words.includes(word)) === true;
    // A file that no longer names users removes nothing.
    const had = isLater && truth.passwords.length > 0 ? known.passwords : [];
    for (const word of truth.words.filter((one) => !this.#heardWords.has(one))) {
      this.#heardWords.add(word);
      // A machine that joins with a save that it has edited since may bring neither.
      if (word.kind === 'save') {
        const mayBeVoid = word.mayBeVoid || joinsEdited(isJoining, truth);
        this.#hearSave(mayBeVoid ? { ...word, at: 0 } : word, now);
        this.#newsAt = Math.max(this.#newsAt, word.at);
      } else if (!isJoining) {
        this.#noteEdited(at, truth, now);
        this.#hearEdit(
          { ...word, removed: word.removed.filter((one) => had.includes(one)) },
          truth,
          this.#missed.get(at),
          now,
        );
      }
    }
    this.#noteJoined(at, { isJoining, isLater }, now);
    if (known?.start !== truth.start) this.#unchanged.delete(at);
    this.#machines.set(at, truth);
  }

  /** A machine that was put back to a snapshot may count as a new one. */
  #noteJoined(
    at: number,
    { isJoining, isLater }: Record<'isJoining' | 'isLater', boolean>,
    now: number,
  ): void {
    if (!isJoining && isLater) return;
    this.#missed.set(at, new Set(this.#valid.filter((password) => this.#saved.has(password))));
    this.#outdated.delete(at);
    if (isJoining) this.#older.delete(at);
    else this.#older.add(at);
    this.#fileAt.set(at, now);
  }

  #noteEdited(at: number, truth: Truth, now: number): void {
    this.#outdated.delete(at);
    this.#fileAt.set(at, now);
    this.#older = new Set(this.#machines.keys());
    // A file without users and an open one have the same users.
    const [had, has] = [this.#machines.get(at), truth].map((one) => one?.passwords.join() || '*');
    if (had !== has) this.#older.delete(at);
  }

  #areAgreed(files: readonly (readonly string[])[]): boolean {
    return this.#outdated.size === 0 && new Set(files.map((file) => file.toSorted().join())).size === 1;
  }

  #agree(passwords: readonly string[], now: number): void {
    this.#isUnsaved = passwords.length === 0;
    const isSame =
      this.#saved.size === new Set(passwords).size && passwords.every((one) => this.#saved.has(one));
    if (!isSame) this.#newsAt = now;
    // A new agreement does not wait for restarts because of commands that concern other users.
    if (!isSame && !this.#isDefaultChanged)
      for (const password of passwords) if (!this.#saved.has(password)) this.#allowed.add(password);
    this.#save(this.#older.size === 0 ? passwords : [...this.#saved, ...passwords], now);
  }

  #hearSave({ at, passwords }: Word & { readonly kind: 'save' }, now: number): void {
    const isChange = passwords.toSorted().join() !== [...this.#saved].sort().join();
    if (at > this.#newsAt) this.#isUnsaved = false;
    for (const machine of this.#machines.keys()) {
      const isOlder = (this.#fileAt.get(machine) ?? 0) < at;
      if (isOlder && isChange && at > this.#newsAt) this.#outdated.add(machine);
      else if (isOlder || at === 0) this.#older.add(machine);
    }
    this.#save(at > this.#newsAt ? passwords : [...this.#saved, ...passwords], now);
  }

  #save(passwords: readonly string[], now: number): void {
    for (const password of this.#saved) if (!passwords.includes(password)) this.#noteRevoked(password, now);
    for (const password of passwords) this.#removed.delete(password);
    this.#saved = new Set(passwords);
  }

  /** The same edit in a second file is no new word, unless it was made after its password was revoked. */
  #hearEdit(
    { at, added, removed }: Word & { readonly kind: 'edit' },
    { passwords }: Truth,
    missed: ReadonlySet<string>,
    now: number,
  ): void {
    this.#promised = [];
    this.#newsAt = now;
    if (this.#isUnsaved) this.#saved = new Set([...this.#saved, ...this.#allowed]);
    for (const password of removed) if (!passwords.includes(password)) this.#removed.add(password);
    for (const password of added) {
      const isNew = !missed.has(password) || at > (this.#revokedAt.get(password) ?? 0);
      if (!isNew || !passwords.includes(password)) continue;
      this.#allowed.add(password);
      this.#saved.add(password);
      this.#removed.delete(password);
      this.#revokedAt.set(password, Infinity);
    }
  }

  /** A password that edits have removed from all running machines' files is revoked, unless its user has no other. */
  #endRotations(inFiles: readonly string[], users: Users, now: number): void {
    const removed = new Set(this.#removed);
    for (const password of removed) {
      if (inFiles.includes(password)) continue;
      this.#removed.delete(password);
      const isLast = [...users]
        .map((user) => passwordsIn(new Map([user])))
        .some(
          (own) => own.includes(password) && own.every((one) => !inFiles.includes(one) && removed.has(one)),
        );
      if (!isLast && this.#revokedAt.get(password) === Infinity) this.#revoke(password, now);
    }
  }

  #revoke(password: string, now: number): void {
    this.#allowed.delete(password);
    this.#noteRevoked(password, now);
  }

  #noteRevoked(password: string, now: number): void {
    this.#revokedAt.set(password, Math.min(now, this.#revokedAt.get(password) ?? now));
  }
}
