/**
 * What a command reads and changes.
 *
 *     a command's draft ─► that of its transaction or script ─► uncommitted writes ─► committed ones ─► the store
 *
 * A command is a function of its arguments (its name first) and a draft. It reads through the draft, changes the draft, and
 * returns its answer. Nobody else sees the changes until whoever runs it takes the effects. Only these are logged and sent to
 * copies. So copies never evaluate a command, and relative times have already been turned into instants.
 *
 *     draft.get(name)          a string                              draft.set(name, value, expiresAt)
 *     draft.open(name, Hash)   a hash, or an empty one               is changed itself, and written when the command ends
 *     draft.entry(name)        whatever is there, to look at it      draft.put(name, entry), draft.delete(name)
 *
 * What is of another type than the command needs refuses the command (`refusal.ts`). A command is run by `../run.ts` alone.
 *
 * Invariants
 *   1. A command that fails has changed nothing: it checks first.
 *   2. No effect puts a value that has already expired. It deletes the key instead, or there is no effect.
 *   3. No effect puts an empty collection.
 */
import { addAll } from '../../../common/add-to.ts';
import { type Collection, decodeCollection } from '../../../common/collection.ts';
import { EMPTY } from '../../../common/empty.ts';
import { type Key, keyIn } from '../../../common/ids.ts';
import type { KeyChange } from '../../../common/key-change.ts';
import { type Prng, prng } from '../../../common/prng.ts';
import { Failure, type Reply } from '../../../common/reply.ts';
import type { Stamp } from '../../../common/time.ts';
import type { Message } from '../../session/channels.ts';
import { maySee, type User } from '../../users/rights.ts';
import { isLongKey, KEY_BYTES_MAX, RECORD_BYTES_MAX, WRITTEN_BYTES_MAX } from '../limits.ts';
import type { AnswerPart } from './answer-part.ts';
import { type Elements, elementsIn, type Kind, recordOf } from './elements.ts';
import type { AllKeys, Changed, Committed, Effect, Entry } from './entry.ts';
import { pagesOf, removePage, type Under } from './pages/draft-pages.ts';
import { isLarge, isLargeEntry, largeIn, rootsOf, save } from './pages/large.ts';
import type { PageId } from './pages/page.ts';
import { planted, wholeOf } from './pages/planting.ts';
import type { Pages } from './pages/open-pages.ts';
import {
  ELSEWHERE,
  ONLY_SHORT_KEYS,
  ONLY_STRINGS,
  SPREAD,
  TOO_LONG,
  TOO_MUCH,
  WRONG_TYPE,
} from './refusal.ts';

export type { Effect, Entry } from './entry.ts';

/** The time at which a command is evaluated. */
export interface Time {
  /** The clock of the partition, by which entries expire. */
  readonly now: Stamp;
  /**
   * How far it is ahead of the wall clock, by which clients name instants. It never goes back, so if a clock was wrong once,
   * it can be ahead for long.
   */
  readonly aheadMs: number;
}

/** Runs the scripts of EVAL and its relatives. `args` begins with the command's name. */
export interface Scripts {
  /** How long each may run. */
  readonly timeMs: number;
  run(args: readonly Buffer[], draft: Draft): Reply;
}

/** What a draft lies on. */
export interface Ground extends Time {
  /** For commands whose answer is left to chance. */
  readonly random: Prng;
  readonly scripts?: Scripts | undefined;
  /** How many databases there are. */
  readonly databases?: number | undefined;
  /** Whether servers of an earlier version, which know strings only, may hold the data. */
  readonly hasEarlier?: boolean | undefined;
  /** A collection with more bytes is kept on pages, so that a change costs the same however large it is. */
  readonly recordBytes?: number | undefined;
  /** Whether servers may hold the data that know no key above `SHORT_KEY_BYTES_MAX`. */
  readonly hasShortKeysOnly?: boolean | undefined;
  /** The most that is written at once. */
  readonly writtenBytesMax?: number | undefined;
  /** Also finds what has expired. */
  find(key: Key): Entry | undefined;
  /** Whether the key is in the partition of this data. Left out: every key is. */
  holds?(key: Key): boolean;
  /** A script or a pattern asks for a key that its command does not name. */
  stray?(): void;
  /** For a command that comes upon many keys: from now on it says whether they take too long. */
  timer?(): () => boolean;
  /** Adds what it has changed, unless that has changed again above it. Undefined, or left out: it has only some of all keys. */
  below?(changed: Changed): Committed | undefined;
}

/** What a command that only reads needs. */
export interface Data extends Time, Pick<Ground, 'random'> {
  /**
   * The string there.
   * @throws Refusal if it is something else.
   */
  get(name: Key): Entry | undefined;
  /**
   * The collection there; an empty one if there is nothing.
   * @throws Refusal if it is something else.
   */
  open<T extends Elements>(name: Key, kind: Kind<T>): T;
  /** Whatever is there, to look at it or to move it. */
  entry(name: Key): Entry | undefined;
  /**
   * The same with all elements of a collection, to copy it.
   * @throws Refusal if they are too many.
   */
  whole(name: Key): Entry | undefined;
  /**
   * Whatever is at a key that the command does not name, but comes upon.
   * @throws Refusal if the key is in another partition, or if such keys have taken too long.
   */
  beside(name: Key): Entry | undefined;
  /** @throws Refusal if they are in several partitions. */
  allKeys(): AllKeys;
  /** Which part of a long answer is wanted. Undefined: all of it. */
  readonly answerPart?: AnswerPart | undefined;
  /** Runs a script that `args` call. */
  script(args: readonly Buffer[]): Reply;
}

/** Says what a part did. Nobody asks unless clients want to know. */
type Telling = () => readonly KeyChange[];

interface Opened {
  readonly kind: Kind<Elements>;
  readonly elements: Elements;
  readonly expiresAt: number;
  /** Whether there is something below to delete. */
  isThere: boolean;
}

export type Read = (args: readonly Buffer[], data: Data) => Reply;
export type Write = (args: readonly Buffer[], draft: Draft) => Reply;

export const NEVER = 0;

/** Smaller differences are taken for none, so that clients read the instants that they have written. */
const AHEAD_MS_MIN = 100;

export function timeOf(now: Stamp, wall: Stamp): Time {
  const aheadMs = Math.round(now - wall);
  return { now, aheadMs: aheadMs < AHEAD_MS_MIN ? 0 : aheadMs };
}

/** Whether this instant has come. An entry that expires right now has expired. */
export const isPast = (expiresAt: number, now: Stamp): boolean => expiresAt !== NEVER && expiresAt <= now;

/** An argument that must exist, because the command's arity has been checked. */
export const argument = (args: readonly Buffer[], index: number): Buffer => args[index] ?? EMPTY;

/** Where there are no keys: for what may need none. */
export const nowhere = (now: Stamp): Ground => ({
  random: prng(0),
  find: () => undefined,
  ...{ now, aheadMs: 0 },
});

const NOTHING: readonly never[] = [];

const never = (): boolean => false;

/** What an effect takes in the log besides its key and its value, roughly. */
const EFFECT_BYTES = 16;

const bytesOf = (effect: Effect): number =>
  EFFECT_BYTES + effect.key.length + (effect.kind === 'put' ? effect.value.length : 0);

const sizeOf = (effects: readonly Effect[]): number =>
  effects.reduce((sum, effect) => sum + bytesOf(effect), 0);

const noScripts = new Failure('ERR there are no scripts here');

/** Names are those of the draft's database, unless they say otherwise (`keyElsewhere`). */
export class Draft implements Data, Ground {
  readonly database: number;
  /** Whose scripts may do only what the user may. Undefined: they may do everything. */
  readonly user: User | undefined;
  /** Only for the command itself, not for those that it calls. */
  answerPart: AnswerPart | undefined = undefined;
  /** How long the slow ones among its scripts have run. */
  slowMs = 0;
  readonly #ground: Ground;
  /** The last effect on each key. */
  #effects: Map<Key, Effect> | undefined;
  /** Each is read once, also if the command names its key twice. */
  #opened: Map<Key, Opened> | undefined;
  #expired: Set<Key> | undefined;
  #changes: Telling[] | undefined;
  #messages: Message[] | undefined;
  #pages: Pages | undefined;
  #planted: PageId[] | undefined;
  /** Of all values and long keys that were written, also if others have taken their places. */
  #bytes = 0;
  #isLate: (() => boolean) | undefined;

  constructor(ground: Ground, database = 0, user?: User) {
    this.#ground = ground;
    this.database = database;
    this.user = user;
  }

  get now(): Stamp {
    return this.#ground.now;
  }

  get aheadMs(): number {
    return this.#ground.aheadMs;
  }

  get random(): Prng {
    return this.#ground.random;
  }

  get databases(): number | undefined {
    return this.#ground.databases;
  }

  get hasEarlier(): boolean | undefined {
    return this.#ground.hasEarlier;
  }

  get hasShortKeysOnly(): boolean | undefined {
    return this.#ground.hasShortKeysOnly;
  }

  get recordBytes(): number {
    return this.#ground.recordBytes ?? RECORD_BYTES_MAX;
  }

  get writtenBytesMax(): number {
    return this.#ground.writtenBytesMax ?? WRITTEN_BYTES_MAX;
  }

  get scripts(): Scripts | undefined {
    return this.#ground.scripts;
  }

  get effects(): readonly Effect[] {
    return this.#effects === undefined ? NOTHING : [...this.#effects.values()];
  }

  /** The keys that it found expired. A client that is told that they are gone must not see them again (protocol, W4). */
  get expired(): readonly Key[] {
    return this.#expired === undefined ? NOTHING : [...this.#expired];
  }

  /** What its parts did, in order. Undefined if it had none: then the command's name tells. */
  get changes(): readonly KeyChange[] | undefined {
    return this.#changes?.flatMap((tell) => tell());
  }

  /** What scripts publish. It is sent when their effects are committed. */
  get messages(): readonly Message[] {
    return this.#messages ?? NOTHING;
  }

  /** Where the collections begin that it has moved to pages. Not all of them need be there in the end. */
  get planted(): readonly PageId[] {
    return this.#planted ?? NOTHING;
  }

  get(name: Key): Entry | undefined {
    const found = this.entry(name);
    if (found?.isCollection === true) throw WRONG_TYPE;
    return found;
  }

  entry(name: Key): Entry | undefined {
    return this.find(keyIn(this.database, name));
  }

  open<T extends Elements>(name: Key, kind: Kind<T>): T {
    const key = keyIn(this.database, name);
    const known = this.#opened?.get(key);
    if (known?.kind === kind) return known.elements as T; // It was made by this kind.
    const found = this.find(key);
    const elements = elementsIn(found, kind, () => this.#onPages);
    const opened = { kind, elements, expiresAt: found?.expiresAt ?? NEVER, isThere: found !== undefined };
    (this.#opened ??= new Map<Key, Opened>()).set(key, opened);
    return elements;
  }

  whole(name: Key): Entry | undefined {
    const found = this.entry(name);
    if (found === undefined || !isLargeEntry(found)) return found;
    return { ...found, value: recordOf(wholeOf(largeIn(found.value, this.#onPages))) };
  }

  beside(name: Key): Entry | undefined {
    // No key is so long, and no store could look for it.
    if (name.length > KEY_BYTES_MAX) return undefined;
    const key = keyIn(this.database, name);
    if (!this.holds(key)) throw ELSEWHERE;
    if (this.timer()()) throw TOO_LONG;
    this.stray();
    return this.find(key);
  }

  allKeys(): AllKeys {
    const changed: Changed = new Map();
    const committed = this.below(changed);
    if (committed === undefined) throw SPREAD;
    this.stray();
    const { database, user } = this;
    const isVisible = (name: Key): boolean => user === undefined || maySee(user, name);
    return { committed, changed, database, isVisible, isLate: this.timer() };
  }

  below(changed: Changed): Committed | undefined {
    for (const [key, effect] of this.#effects ?? NOTHING)
      if (!changed.has(key)) changed.set(key, effect.kind === 'put' ? effect : undefined);
    return this.#ground.below?.(changed);
  }

  /** Removes pages to which nothing leads any more (`abandonment`). Returns how many records that changes. */
  removePage(note: Key): number {
    return removePage(note, this.#under);
  }

  get #under(): Under {
    return { random: this.random, find: (key) => this.find(key), add: (effect) => this.#add(effect) };
  }

  get #onPages(): Pages {
    return (this.#pages ??= pagesOf(this.#under));
  }

  /** What has expired is absent. */
  find(key: Key): Entry | undefined {
    if (this.#opened !== undefined) this.#write(key, this.#opened.get(key));
    const effect = this.#effects?.get(key);
    if (effect !== undefined) return effect.kind === 'put' ? effect : undefined;
    const found = this.#ground.find(key);
    if (found === undefined || !isPast(found.expiresAt, this.now)) return found;
    this.#expired = (this.#expired ?? new Set()).add(key);
    return undefined;
  }

  /** Puts a string. */
  set(name: Key, value: Buffer, expiresAt: number = NEVER): void {
    this.put(name, { value, isCollection: false, expiresAt });
  }

  put(name: Key, { value, isCollection, expiresAt }: Entry): void {
    if (isPast(expiresAt, this.now)) return void this.delete(name);
    const key = keyIn(this.database, name);
    this.#opened?.delete(key);
    // A smaller record is what it would become again.
    const mayGrow =
      isCollection && !isLarge(value) && value.length > Math.min(this.recordBytes, RECORD_BYTES_MAX);
    const held = mayGrow ? decodeCollection(value) : undefined;
    this.#add({ kind: 'put', key, value: held ? this.#stored(held) : value, isCollection, expiresAt });
  }

  /** Returns whether the key was there. */
  delete(name: Key): boolean {
    const key = keyIn(this.database, name);
    const isThere = this.find(key) !== undefined;
    this.#opened?.delete(key);
    if (isThere) this.#add({ kind: 'delete', key });
    return isThere;
  }

  holds(key: Key): boolean {
    return this.#ground.holds?.(key) ?? true;
  }

  stray(): void {
    this.#ground.stray?.();
  }

  /** Its parts have no more time together. */
  timer(): () => boolean {
    return (this.#isLate ??= this.#ground.timer?.() ?? never);
  }

  /** This says from now on whether its parts have searched for too long. */
  limitTo(isLate: () => boolean): void {
    this.#isLate = isLate;
  }

  publish(message: Message): void {
    (this.#messages ??= []).push(message);
  }

  script(args: readonly Buffer[]): Reply {
    return this.scripts === undefined ? noScripts : this.scripts.run(args, this);
  }

  /** A draft for a part of this one, such as a command of a transaction. */
  begin(database = this.database): Draft {
    return new Draft(this, database, this.user);
  }

  /**
   * The command has ended: what it changed in collections becomes effects.
   * @throws Refusal if these are more than can be written at once.
   */
  end(): void {
    if (this.#opened !== undefined) for (const [key, opened] of this.#opened) this.#write(key, opened);
    const { writtenBytesMax } = this;
    if (this.#bytes > writtenBytesMax && sizeOf(this.effects) > writtenBytesMax) throw TOO_MUCH;
  }

  /** The command was refused. What it found expired remains so. */
  undo(): void {
    this.#effects = this.#opened = this.#planted = undefined;
  }

  /**
   * Takes over what such a part did. Otherwise it has done nothing. `changesIn` says what its effects were for clients who want
   * to know, if it had no parts of its own.
   */
  adopt(part: Draft, changesIn: (effects: readonly Effect[]) => readonly KeyChange[] = () => NOTHING): void {
    this.slowMs += part.slowMs;
    const changes = (this.#changes ??= []);
    if (part.#planted !== undefined) addAll((this.#planted ??= []), part.#planted);
    if (part.#effects !== undefined) for (const effect of part.#effects.values()) this.#add(effect);
    if (part.#changes !== undefined) addAll(changes, part.#changes);
    else if (part.#effects !== undefined) changes.push(() => changesIn(part.effects));
    if (part.#messages !== undefined) addAll((this.#messages ??= []), part.#messages);
  }

  #write(key: Key, opened: Opened | undefined): void {
    if (opened?.elements.isChanged !== true) return;
    const { elements, expiresAt, isThere } = opened;
    elements.isChanged = false;
    opened.isThere = elements.size > 0;
    const held = elements.toCollection();
    // Pages are also written if they are empty: whoever removes them later reads them.
    const value = 'elements' in held ? save(held) : opened.isThere ? this.#stored(held) : EMPTY;
    if (opened.isThere) this.#add({ kind: 'put', key, value, isCollection: true, expiresAt });
    else if (isThere) this.#add({ kind: 'delete', key, isEmptied: true });
  }

  /** What its key is to hold. */
  #stored(collection: Collection): Buffer {
    const { texts, scores } = collection;
    const bytes = texts.reduce((sum, { length }) => sum + length, 8 * scores.length);
    if (bytes <= this.recordBytes) return recordOf(collection);
    const record = save(planted(collection, this.#onPages));
    addAll((this.#planted ??= []), rootsOf(record));
    return record;
  }

  #add(effect: Effect): void {
    if (effect.kind === 'put' && effect.isCollection && this.hasEarlier === true) throw ONLY_STRINGS;
    if (isLongKey(effect.key) && this.hasShortKeysOnly === true) throw ONLY_SHORT_KEYS;
    this.#bytes += bytesOf(effect);
    const effects = (this.#effects ??= new Map<Key, Effect>());
    const isMadeHere = effect.kind === 'delete' && effects.has(effect.key);
    if (isMadeHere && this.#ground.find(effect.key) === undefined) effects.delete(effect.key);
    else effects.set(effect.key, effect);
  }
}
