/**
 * A simulation of the rules for users and passwords (S4, S5). Operators send commands, rewrite and edit files, while
 * three machines join late, crash, restart, are replaced and return, are put back to snapshots and take the lead, and
 * declarations are late or lost. A `redis.conf` may name no user.
 * `last-word.ts` is checked after every event. In the end one file is rolled out, and exactly its passwords must work.
 */
import type { UsersNote } from '../../../src/common/users-notes.ts';
import { areAlike, gainedBy } from '../../../src/coordination/settings/users-edit.ts';
import type { UsersChange } from '../../../src/redis/acl/change.ts';
import { openUsers, type Users } from '../../../src/redis/acl/users.ts';
import { Dice } from '../../comparison/dice.ts';
import { changed, File, hash, passwordsIn, type Style, STYLES } from './files.ts';
import { LastWord, type Truth, type Word } from './last-word.ts';
import { type Declaration, Declarer, type Directory, Log } from './rules.ts';

const MACHINES = 3;
const EVENTS = 120;

const isOfDefault = (password: string): boolean => !password.startsWith('a');

interface Message {
  readonly declaration: Declaration;
  readonly truth: Truth;
}

interface Run {
  readonly start: number;
  readonly declarer: Declarer;
  /** The file as this run has read or written it. */
  file: File;
  /** The last declaration of each machine, this one included. It outlives its sender until the link is seen closed. */
  readonly heard: Map<number, Message>;
  /** By sender. Undefined closes the link. */
  readonly links: Map<number, (Message | undefined)[]>;
  /** The record that this run has received last. */
  record?: { readonly users: Users; readonly version: number; readonly at: number };
}

interface Machine {
  readonly at: number;
  directory: Directory;
  file: File;
  words: readonly Word[];
  /** The edits on disk that no start has read yet. */
  unread: readonly Word[];
  /** The edits of rollouts that the operator has yet to make here. */
  readonly rollouts: UsersChange[];
  /** The record version of a CONFIG REWRITE that it has yet to follow. */
  missed?: number | undefined;
  snapshot?: Pick<Machine, 'directory' | 'file' | 'words'>;
  /** The disk of the machine that this one has replaced. */
  former?: Machine['snapshot'];
  run?: Run | undefined;
}

export class UsersTrial {
  readonly story: string[] = [];
  /** Whether declarations have ended a password, and left other users in force than the saved ones. */
  hasEndedWhileUnsaved = false;
  readonly #dice: Dice;
  readonly #style: Style;
  #image: File;
  readonly #log: Log;
  readonly #lastWord = new LastWord((password) => !this.#hasLines && password.startsWith('a'));
  readonly #machines: readonly Machine[];
  #leader: Machine | undefined;
  /** Whether the configuration surely has `user` lines. A rewrite of a file without users adds only `requirepass`. */
  #hasLines: boolean;
  #now = 0;
  #passwords = 0;

  constructor(seed: number) {
    this.#dice = new Dice(seed);
    this.#style = this.#dice.pick(STYLES);
    this.#hasLines = this.#style !== 'requirepass';
    // A seed keeps its story only if the draws keep their number.
    this.#dice.pick([0, 1]);
    this.#log = new Log();
    this.#image = File.of(this.#style, changed(openUsers, this.#rotation('default')));
    this.#machines = Array.from({ length: MACHINES }, (_, at) => ({
      at,
      directory: { number: this.#tick() },
      file: this.#image,
      words: [],
      unread: [],
      rollouts: [],
    }));
  }

  /** Throws if the invariant is broken. */
  run(): void {
    const events = this.#events();
    // Each run leaves out some kinds of events, so that the others meet more often.
    const chosen = events.filter(() => !this.#dice.oneIn(4));
    const lateness = this.#dice.pick([1, 2, 6]);
    for (const machine of this.#machines.slice(0, 2 + this.#dice.below(2))) this.#start(machine);
    for (let count = 0; count < EVENTS; count += 1) {
      if (this.#dice.oneIn(lateness)) this.#settle();
      this.#dice.pick(chosen.length > 0 ? chosen : events)(this.#dice.pick(this.#machines));
    }
    const last = File.of(this.#style, changed(openUsers, this.#rotation('default')));
    for (const machine of this.#machines) {
      this.#edit(machine, last);
      this.#start(machine);
      this.#settle();
    }
    const [valid, wanted] = [this.#log.users, last.users].map((users) =>
      passwordsIn(users).filter(isOfDefault).join(),
    );
    if (valid !== wanted) throw new Error(`${valid} works, after all machines have restarted with ${wanted}`);
  }

  #events(): readonly ((machine: Machine) => void)[] {
    return [
      () => this.#command(this.#change()),
      () => this.#command(this.#rotation('default')),
      (machine) => this.#save(machine),
      (machine) => this.#followRewrite(machine),
      () => this.#planRollout(),
      (machine) => this.#rollOut(machine),
      (machine) => this.#rollOut(machine),
      (machine) => this.#start(machine),
      (machine) => machine.run ?? this.#start(machine),
      (machine) => this.#kill(machine),
      (machine) => this.#dice.oneIn(3) && this.#replace(machine),
      (machine) => this.#dice.oneIn(2) && this.#snapshot(machine),
      () => this.#dice.oneIn(6) && this.#replaceAll(),
      (machine) => this.#dice.oneIn(2) && this.#bringBack(machine),
      (machine) => this.#dice.oneIn(3) && this.#removeUsers(this.#dice.oneIn(2) ? this.#machines : [machine]),
      (machine) => this.#elect(machine),
      (machine) => this.#deliver(machine, this.#dice.below(MACHINES)),
    ];
  }

  #tick(): number {
    return (this.#now += 1);
  }

  #rotation(name: string, ...rules: readonly string[]): UsersChange {
    const password = `#${hash(`${name.charAt(0)}${(this.#passwords += 1)}`)}`;
    return { kind: 'set', name, words: [...(rules.length > 0 ? rules : ['resetpass']), 'on', password] };
  }

  #change(): UsersChange {
    if (this.#dice.oneIn(5)) return { kind: 'delete', names: ['app'] };
    return this.#rotation(this.#dice.pick(['default', 'app']), this.#dice.pick(['resetpass', 'on']));
  }

  #command(change: UsersChange): void {
    if (this.#leader === undefined) return;
    const before = this.#log.users;
    const after = changed(before, change);
    this.#log.command(after);
    this.#lastWord.command(before, after, this.#tick());
    this.#check(`a command leaves ${passwordsIn(after).join()}`);
  }

  /** CONFIG REWRITE or ACL SAVE. */
  #save(machine: Machine): void {
    const { run } = machine;
    if (run === undefined || machine.unread.length > 0) return;
    if (!this.#dice.oneIn(8)) this.#sendRecord(run);
    const isDone = this.#write(machine, true);
    if (!isDone || this.#style === 'users-file') return;
    for (const other of this.#machines) other.missed = other === machine ? undefined : run.record?.version;
    for (const other of this.#machines) if (!this.#dice.oneIn(4)) this.#followRewrite(other);
  }

  #followRewrite(machine: Machine): void {
    const { run, missed } = machine;
    if (run === undefined || missed === undefined || machine.unread.length > 0) return;
    this.#sendRecord(run);
    if ((run.record?.version ?? -1) >= missed && this.#write(machine, false)) machine.missed = undefined;
  }

  /** Writes the users into the file, in the steps of the server, which may crash between them. */
  #write(machine: Machine, isOwn: boolean): boolean {
    const { run } = machine;
    if (run?.record === undefined) return false;
    const { users, version, at } = run.record;
    const saved = machine.file.saved(users, !this.#dice.oneIn(4));
    if (saved.users === undefined) return false;
    const note = { users: saved.users, savedAt: isOwn ? version : undefined };
    const crash = this.#dice.below(12);
    const how = ['crashes before it writes', 'crashes after it writes'][crash] ?? 'writes';
    this.#tell(`m${machine.at} ${how} ${passwordsIn(users).join()} for ${isOwn ? 'its client' : 'another'}`);
    run.declarer.note({ kind: 'writing', ...note });
    if (crash !== 0) machine.file = run.file = saved.file;
    if (areAlike(saved.file.users, machine.file.users)) {
      // A save that ends in a crash is not acknowledged, so it may be void.
      const word = { kind: 'save', at, mayBeVoid: crash <= 1, passwords: passwordsIn(users) } as const;
      if (isOwn) machine.words = [...machine.words, word];
    }
    if (crash <= 1) this.#kill(machine);
    else this.#finishWrite(machine, run, note);
    return crash > 1;
  }

  #finishWrite(machine: Machine, run: Run, note: Omit<UsersNote, 'id'>): void {
    run.declarer.note({ kind: 'written', ...note });
    this.#declare(machine, run);
  }

  #planRollout(): void {
    const [first = ''] = this.#dice.pick(this.#machines).file.users.get('default')?.passwords ?? [];
    const removal = { kind: 'set', name: 'default', words: [`!${first}`] } as const;
    const change = this.#dice.pick([this.#rotation('default'), this.#change(), removal]);
    for (const { rollouts } of this.#machines) rollouts.push(change);
  }

  #rollOut(machine: Machine): void {
    const change = machine.rollouts.shift();
    if (change === undefined) return;
    const passwords = machine.file.users.get('default')?.passwords ?? [];
    const removed = change.kind === 'set' ? /^!(.*)/.exec(change.words.join())?.[1] : undefined;
    if (removed !== undefined && (passwords.length < 2 || !passwords.includes(removed))) return;
    this.#edit(machine, File.of(this.#style, changed(machine.file.users, change)));
    if (this.#dice.oneIn(2)) this.#start(machine);
  }

  #edit(machine: Machine, file: File): void {
    const [had, has] = [machine.file.passwords, file.passwords];
    const added = has.filter((password) => password !== '*' && !had.includes(password));
    const removed = file.declared === undefined ? [] : had.filter((password) => !has.includes(password));
    machine.unread = [...machine.unread, { kind: 'edit', at: this.#tick(), added, removed }];
    machine.file = file;
    machine.missed = undefined;
    this.#tell(`m${machine.at} is edited to ${has.join()}`);
  }

  #removeUsers(machines: readonly Machine[]): void {
    if (this.#style === 'users-file' || this.#log.version === 0) return;
    this.#hasLines = false;
    for (const machine of machines) {
      this.#edit(machine, new File(this.#style, ''));
      this.#start(machine);
      this.#settle();
    }
  }

  /** Changes the password by replacing one machine after the other. */
  #replaceAll(): void {
    this.#image = File.of(this.#style, changed(openUsers, this.#rotation('default')));
    for (const machine of this.#machines) {
      this.#replace(machine);
      machine.file = this.#image;
      this.#start(machine);
      this.#settle();
    }
  }

  /** The machine that was replaced takes its place again. */
  #bringBack(machine: Machine): void {
    if (machine.former === undefined) return;
    this.#kill(machine);
    Object.assign(machine, machine.former, { unread: [], former: undefined });
    this.#tell(`the former m${machine.at} returns`);
  }

  /** The machine gets an empty directory, and perhaps the file of the image. */
  #replace(machine: Machine): void {
    this.#kill(machine);
    const { directory, file, words, unread } = machine;
    machine.former = { directory, file, words: [...words, ...unread] };
    machine.directory = { number: this.#tick() };
    machine.words = [];
    if (this.#dice.oneIn(2)) machine.file = this.#image;
    this.#tell(`m${machine.at} is emptied`);
  }

  /** Takes a snapshot of the machine's disk, or puts the machine back to it. */
  #snapshot(machine: Machine): void {
    const { directory, file, snapshot, run } = machine;
    if (snapshot === undefined) {
      if (run?.file === file) machine.snapshot = { directory: { ...directory }, file, words: machine.words };
      return;
    }
    if (snapshot.directory.number !== directory.number) return;
    this.#kill(machine);
    Object.assign(machine, snapshot, { unread: [], snapshot: undefined });
    this.#tell(`m${machine.at} is put back to ${passwordsIn(snapshot.file.users).join()}`);
  }

  #start(machine: Machine): void {
    this.#kill(machine);
    const { at, directory, file } = machine;
    const start = this.#tick();
    const declarer = new Declarer(`m${at}`, directory, start, file.declared);
    const run: Run = { start, declarer, file, heard: new Map(), links: new Map() };
    machine.run = run;
    machine.words = [...machine.words, ...machine.unread];
    machine.unread = [];
    this.#tell(`m${at} starts with ${file.passwords.join()}`);
    for (const other of this.#machines)
      if (other !== machine && other.run !== undefined)
        run.links.set(other.at, [other.run.heard.get(other.at)]);
    this.#declare(machine, run);
  }

  #kill(machine: Machine): void {
    if (machine.run === undefined) return;
    machine.run = undefined;
    if (this.#leader === machine) this.#leader = undefined;
    // What is under way may be lost, and the others may not see the link close.
    for (const { run } of this.#machines) {
      const link = this.#dice.oneIn(2) ? [] : (run?.links.get(machine.at) ?? []);
      run?.links.set(machine.at, this.#dice.oneIn(3) ? link : [...link, undefined]);
    }
    this.#tell(`m${machine.at} stops`);
  }

  #declare(machine: Machine, run: Run): void {
    const { at, directory, words } = machine;
    const { passwords } = run.file;
    const truth = { number: this.#tick(), directory: directory.number, start: run.start, passwords, words };
    const message = { declaration: run.declarer.declaration, truth };
    run.heard.set(at, message);
    for (const other of this.#machines)
      if (other !== machine) other.run?.links.set(at, [...(other.run.links.get(at) ?? []), message]);
    this.#lead(machine);
  }

  #deliver(machine: Machine, from: number): void {
    const { run } = machine;
    const link = run?.links.get(from) ?? [];
    if (run === undefined || link.length === 0) return;
    const message = link.shift();
    if (message === undefined) run.heard.delete(from);
    else run.heard.set(from, message);
    this.#lead(machine);
  }

  #elect(machine: Machine): void {
    const running = this.#machines.filter(({ run }) => run !== undefined);
    if (machine.run === undefined || 2 * running.length <= MACHINES) return;
    this.#leader = machine;
    this.#tell(`m${machine.at} leads`);
    this.#lead(machine);
  }

  /** Delivers everything, and elects a leader if there is none. */
  #settle(): void {
    for (const machine of this.#machines)
      for (const [from, link] of machine.run?.links ?? [])
        while (link.length > 0) this.#deliver(machine, from);
    for (const machine of this.#machines) if (this.#leader === undefined) this.#elect(machine);
  }

  #lead(machine: Machine): void {
    if (machine !== this.#leader || machine.run === undefined) return;
    const heard = [...machine.run.heard];
    const { users, version } = this.#log;
    const declarations = heard.map(([, { declaration }]) => declaration);
    this.#log.hear(declarations, MACHINES);
    this.hasEndedWhileUnsaved ||= this.#hasEndedOneOf(users) && !areAlike(this.#log.users, this.#log.saved);
    this.#lastWord.heard(new Map(heard.map(([at, { truth }]) => [at, truth])), this.#log.users, this.#tick());
    const said = heard.map(([at, { truth }]) => `m${at}: ${truth.passwords.join()}`).join('; ');
    if (this.#log.version !== version)
      this.#check(`the leader hears ${said} → ${passwordsIn(this.#log.users).join()}`);
    else this.#checkUsers();
  }

  #hasEndedOneOf(before: Users): boolean {
    const { users } = this.#log;
    return users !== before && gainedBy(users, before).length > 0;
  }

  #sendRecord(run: Run): void {
    const { users, version } = this.#log;
    if (this.#leader !== undefined) run.record = { users, version, at: this.#tick() };
  }

  #tell(what: string): void {
    this.story.push(what);
  }

  #check(what: string): void {
    this.#tell(what);
    this.#checkUsers();
  }

  #checkUsers(): void {
    const complaint = this.#lastWord.complaintAbout(this.#log.users);
    if (complaint !== undefined) throw new Error(complaint);
  }
}

/** The story and the failure of a seed. Undefined if it passes. */
export function failureOf(seed: number, trial = new UsersTrial(seed)): string | undefined {
  try {
    trial.run();
    return undefined;
  } catch (error) {
    return [`seed ${seed}`, ...trial.story, String(error)].join('\n');
  }
}

export function runUsersTrials(seeds: Iterable<number>): boolean {
  const outcomes = Array.from(seeds, (seed) => failureOf(seed));
  const failures = outcomes.filter((failure) => failure !== undefined);
  for (const failure of failures.toSorted((a, b) => a.length - b.length).slice(0, 1)) console.log(failure);
  console.log(`${outcomes.length - failures.length} passed, ${failures.length} failed`);
  return failures.length === 0;
}
