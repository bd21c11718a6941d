/**
 * A command's write set: its view of the data, and its uncommitted changes. Reads fall through these layers:
 *
 *     a command's write set ─► that of its transaction or script ─► uncommitted writes ─► committed ones ─► the store
 *
 * A command is a function of its arguments (its name first) and a write set. It reads and writes through the write set,
 * and returns its reply. The changes stay private until the command's caller takes the effects. Only effects are logged
 * and sent to replicas. So replicas never evaluate a command, and relative times have already been turned into
 * instants.
 *
 *     writeSet.get(name)          a string                              writeSet.set(name, value, expiresAt)
 *     writeSet.open(name, Hash)   a hash, or an empty one               changed in place, saved when the command ends
 *     writeSet.entry(name)        the raw entry, of any type            writeSet.put(name, entry), writeSet.delete(name)
 *
 * Each command of a transaction or a script gets a nested write set, called a *part*. Parts borrow their parent's open
 * collections (`open-collections.ts`), and change them in place.
 *
 * A key of the wrong type throws a `CommandError` (`command-error.ts`). Commands are run only by `../commands/run.ts`.
 *
 * Invariants
 *   1. A command that fails has changed nothing: it checks first.
 *   2. No effect puts an already expired value. The key is deleted instead, if it exists (but see `isFromSource`).
 *   3. No effect puts an empty collection, unless its type has `keepsEmpty`.
 */
import { noteWork, draw, MEASURED_BYTES } from '../../common/memory/drawing.ts';
import type { Message } from '../../common/pubsub.ts';
import { type DatabaseMap, UNSWAPPED } from './database-map.ts';
import { addAll } from '../../common/util/add-to.ts';
import { type Key, keyIn } from '../../common/ids.ts';
import type { KeyChange } from '../../common/key-change.ts';
import type { Feature } from '../../common/feature-version.ts';
import { KeyMap } from '../../common/util/key-map.ts';
import type { Prng } from '../../common/util/prng.ts';
import { Failure, type Reply } from '../../common/reply.ts';
import type { Stamp } from '../../common/time.ts';
import type { DumpedKeys } from './dumped-keys.ts';
import type { Replayed } from './locks/records.ts';
import type { User } from './rights.ts';
import { isLongKey, KEY_BYTES_MAX, RECORD_BYTES_MAX, WRITTEN_BYTES_MAX } from '../../common/limits.ts';
import type { ReplyPart } from './reply-part.ts';
import { allKeysOf, type ChangedKeys, changedKeysOf } from './changed-keys.ts';
import { checkKnown, stringBytesMaxOf, wholeWrittenBytesMaxOf } from './conditions.ts';
import type { Elements, Kind } from './elements.ts';
import { ENCODING_LIMITS_PRESET, type EncodingLimits } from './encoding-limits.ts';
import {
  type AllKeys,
  bytesOfEffect,
  type Changed,
  type Committed,
  type Effect,
  type Entry,
} from './entry.ts';
import { isGone } from './field-times.ts';
import type { Lookups } from './lookups.ts';
import { type Borrowed, borrowed, type Open, OpenCollections } from './open-collections.ts';
import { removePage, type Under } from './pages/write-set-pages.ts';
import { isLargeEntry, type Large, rootsOf, save } from './pages/large.ts';
import type { Pages } from './pages/open-pages.ts';
import type { PageId } from './pages/page.ts';
import type { TypeOfRecord } from './stored-type.ts';
import type { ScriptRunner, Underlying } from './underlying.ts';
import { ELSEWHERE, TOO_LONG, TOO_MUCH, NO_SEARCH } from './command-error.ts';
import type { Data } from './data.ts';
import { isPast, NEVER, NO_TIME } from './time.ts';
import { wholeOf, wholeStringOf, movedToPages, needsPages, copyOfLarge } from './whole-values.ts';

export type { Effect, Entry } from './entry.ts';

export type Scripts = ScriptRunner<WriteSet>;

/** The data underneath a write set, with the runners for its scripts and searches. */
export interface ReadView extends Underlying {
  readonly scripts?: Scripts | undefined;
  /** Runs a search command (`FT.*`) on a write set on top of this view. */
  search?(args: readonly Buffer[], writeSet: WriteSet): Reply;
}

export type Write = (args: readonly Buffer[], writeSet: WriteSet) => Reply;

const NOTHING: readonly never[] = [];

const never = (): boolean => false;

const asTheyAre = (changes: readonly KeyChange[]): readonly KeyChange[] => changes;

const noScripts = new Failure('ERR there are no scripts here');

/** Key names refer to the write set's database, unless they were made with `keyElsewhere`. */
export class WriteSet implements Data, ReadView {
  readonly database: number;
  /** The ACL user, whose permissions limit scripts. Without a user, scripts may do everything. */
  readonly user: User | undefined;
  /** The requested part of a long reply. It applies only to the command itself, not to commands that it calls. */
  replyPart: ReplyPart | undefined = undefined;
  isInScript = false;
  /** Shared with nested write sets. */
  lookups: Lookups | undefined = undefined;
  /**
   * Whether the commands are replayed from a source Redis during a live migration. The source then decides when keys
   * and fields expire (protocol T2).
   */
  isFromSource: boolean;
  /**
   * The latest expiry time of a hash field that was treated as expired. After a failover, the new owner's clock must
   * not be behind this time, or the field would reappear (protocol, H1).
   */
  lapsedAt = NEVER;
  /** The number of hash fields that were removed because they had expired. */
  expiredFields = 0;
  /** The number of keys that were deleted by an expiry time in the past. */
  expiredKeys = 0;
  /** The total size of the effects. */
  writtenBytes = 0;
  readonly wantsChanges: boolean;
  /**
   * Maps clients' database numbers to stored ones (see SWAPDB). Code that replaces the map must also write it to the
   * store.
   */
  databaseMap: DatabaseMap;
  readonly #readView: ReadView;
  /** The last effect on each key. */
  #effects: KeyMap<Effect> | undefined;
  #opened: OpenCollections | undefined;
  /** The parent write set whose open collections this command borrows, and the collections borrowed so far. */
  #lender: WriteSet | undefined;
  #borrowed: KeyMap<Borrowed> | undefined;
  #changed: ChangedKeys | undefined;
  #expired: KeyMap<Key> | undefined;
  #changes: KeyChange[] | undefined;
  #messages: Message[] | undefined;
  #wholeBytesMax = 0;
  #isLate: (() => boolean) | undefined;

  constructor(readView: ReadView, database = 0, user?: User) {
    this.#readView = readView;
    this.database = database;
    this.user = user;
    this.isFromSource = readView.isFromSource === true;
    this.wantsChanges = readView.wantsChanges ?? true;
    this.databaseMap = readView.databaseMap ?? UNSWAPPED;
  }

  get now(): Stamp {
    return this.#readView.now;
  }

  get expiredUpTo(): Stamp {
    return this.isFromSource ? NO_TIME : this.#readView.now;
  }

  get aheadMs(): number {
    return this.#readView.aheadMs;
  }

  get repetition(): ReadView['repetition'] {
    return this.#readView.repetition;
  }

  get random(): Prng {
    return this.#readView.random;
  }

  get typeOfRecord(): TypeOfRecord {
    return this.#readView.typeOfRecord;
  }

  get databases(): number | undefined {
    return this.#readView.databases;
  }

  get holdsAll(): boolean | undefined {
    return this.#readView.holdsAll;
  }

  get hasStringsOnly(): boolean | undefined {
    return this.#readView.hasStringsOnly;
  }

  get hasShortKeysOnly(): boolean | undefined {
    return this.#readView.hasShortKeysOnly;
  }

  get recordBytes(): number {
    return this.#readView.recordBytes ?? RECORD_BYTES_MAX;
  }

  get writtenBytesMax(): number {
    return Math.max(this.#readView.writtenBytesMax ?? WRITTEN_BYTES_MAX, this.#wholeBytesMax);
  }

  /**
   * Raises the write limit for a command that writes a whole string or collection, which may be larger than any
   * request.
   */
  writeWhole(): void {
    this.#wholeBytesMax = wholeWrittenBytesMaxOf(this);
  }

  get stringBytesMax(): number {
    return stringBytesMaxOf(this.#readView);
  }

  get encodingLimits(): EncodingLimits {
    return this.#readView.encodingLimits ?? ENCODING_LIMITS_PRESET;
  }

  get configured(): ReadView['configured'] {
    return this.#readView.configured;
  }

  get layouts(): ReadView['layouts'] {
    return this.#readView.layouts;
  }

  get scripts(): Scripts | undefined {
    return this.#readView.scripts;
  }

  get effects(): readonly Effect[] {
    return this.#effects === undefined ? NOTHING : this.#effects.list();
  }

  /** The keys that were found expired. Once reported as gone, they must never reappear (protocol, W4). */
  get expired(): readonly Key[] {
    return this.#expired === undefined ? NOTHING : this.#expired.list();
  }

  /**
   * The keyspace events from nested write sets and `tell`, in order. If undefined, the command table names the events.
   */
  get changes(): readonly KeyChange[] | undefined {
    return this.#changes;
  }

  /** The messages that scripts have published. They are sent when the effects are committed. */
  get messages(): readonly Message[] {
    return this.#messages ?? NOTHING;
  }

  /** The root pages of the B+ trees that were created for large collections. Some may have been deleted again since. */
  get planted(): readonly PageId[] {
    return this.#opened?.planted ?? NOTHING;
  }

  get(name: Key): Entry | undefined {
    return wholeStringOf(this.entry(name), this);
  }

  keyOf(name: Key): Key {
    return this.databaseMap.storedKey(keyIn(this.database, name));
  }

  entry(name: Key): Entry | undefined {
    return this.#lookUp(this.keyOf(name));
  }

  #lookUp(key: Key): Entry | undefined {
    const found = this.find(key);
    this.lookups?.looked(key, found !== undefined);
    return found;
  }

  open<T extends Elements>(name: Key, kind: Kind<T>): T {
    const key = this.keyOf(name);
    const { storage } = this.#borrow(key, kind) ?? this.#collections.open(key, kind);
    this.lookups?.looked(key, storage.exists);
    return new kind(storage);
  }

  /**
   * Borrows an open collection from the parent write set. Returns undefined if saving the collection might fail,
   * because the error must be reported by this command, not later by the parent.
   */
  #borrow(key: Key, kind: Kind<Elements>): Open | undefined {
    const lender = this.#lender;
    if (lender === undefined || this.#effects?.has(key) === true) return undefined;
    if (this.recordBytes === Infinity || this.hasStringsOnly === true) return undefined;
    if (isLongKey(key) && this.hasShortKeysOnly === true) return undefined;
    const open = lender.#collections.open(key, kind);
    const known = (this.#borrowed ??= new KeyMap<Borrowed>());
    if (known.get(key)?.open !== open) known.set(key, borrowed(open));
    return open;
  }

  /**
   * Whether this command has changed a collection borrowed from its transaction or script. Such a change can be undone
   * only by undoing the whole transaction or script.
   */
  get hasChangedBorrowed(): boolean {
    return (this.#borrowed?.list() ?? NOTHING).some(({ open, changes }) => open.storage.changes > changes);
  }

  whole(found: Entry): Entry {
    return wholeOf(found, this);
  }

  /** Copies an entry for another key. A large value gets its own copy of the pages. */
  copyOf(entry: Entry): Entry {
    if (!isLargeEntry(entry)) return entry;
    this.writeWhole();
    const value = copyOfLarge(entry.value, this);
    this.#collections.notePlanted(rootsOf(value));
    return { ...entry, value };
  }

  beside(name: Key): Entry | undefined {
    // No key can be this long, and the store could not look it up.
    if (name.length > KEY_BYTES_MAX) return undefined;
    const key = this.keyOf(name);
    if (!this.holds(keyIn(this.database, name))) throw ELSEWHERE;
    if (this.isInScript && this.timer()()) throw TOO_LONG;
    this.stray();
    return this.#lookUp(key);
  }

  allKeys(): AllKeys {
    const lender = this.#effects === undefined && this.#opened === undefined ? this.#lender : undefined;
    const changed = lender === undefined ? changedKeysOf(this) : lender.#keptChanged();
    this.stray();
    return allKeysOf(changed, this);
  }

  /**
   * The changed keys, cached for this transaction's or script's commands. The underlying data does not change while
   * they run.
   */
  #keptChanged(): ChangedKeys {
    this.#opened?.writeAll();
    return (this.#changed ??= changedKeysOf(this));
  }

  below(changed: Changed): Committed | undefined {
    this.#opened?.writeAll();
    for (const [key, effect] of this.#effects ?? NOTHING)
      if (!changed.has(key)) changed.set(key, effect.kind === 'put' ? effect : undefined);
    return this.#readView.below?.(changed);
  }

  /**
   * Removes a B+ tree page that no key uses any more. `note` is the hidden key that marks the page for removal (see
   * `abandonment`). Returns the number of changed records.
   */
  removePage(note: Key): number {
    return removePage(note, this.#under);
  }

  get #under(): Under {
    const random = this.repetition?.pageRandom ?? this.random;
    return { random, find: (key) => this.find(key), add: (effect) => this.#add(effect) };
  }

  get pages(): Pages {
    return this.#collections.pages;
  }

  get #collections(): OpenCollections {
    return (this.#opened ??= new OpenCollections(this.#under, this));
  }

  /** Looks up a stored key. An expired entry counts as absent. */
  find(key: Key): Entry | undefined {
    noteWork();
    this.#opened?.write(key);
    const effect = this.#effects?.get(key);
    if (effect !== undefined) return effect.kind === 'put' ? effect : undefined;
    const found = this.#readView.find(key);
    // One look at a value is never measured, so that a full server can delete it. What keeps the value draws all of it.
    draw(Math.min(found?.value.length ?? 0, MEASURED_BYTES / 2));
    if (found === undefined || !isGone(found, this.expiredUpTo)) return found;
    (this.#expired ??= new KeyMap<Key>()).set(key, key);
    return undefined;
  }

  /** Whether this write set has created the key. */
  hasMade(key: Key): boolean {
    const used = this.#borrowed?.get(key);
    const before = used === undefined ? this.#readView.find(key) : undefined;
    const wasThere = used?.wasThere ?? (before !== undefined && !isGone(before, this.expiredUpTo));
    return !wasThere && this.find(key) !== undefined;
  }

  /** Puts a string. */
  set(name: Key, value: Buffer, expiresAt: number = NEVER): void {
    this.put(name, { value, isCollection: false, expiresAt });
  }

  /** Like `set`, for a string that differs little from the key's current value. */
  edit(name: Key, value: Buffer, expiresAt: number = NEVER): void {
    this.set(name, value, expiresAt);
    const effect = this.#effects?.get(this.keyOf(name));
    if (effect?.kind === 'put') this.#effects?.set(effect.key, { isEdit: true, ...effect });
  }

  put(name: Key, { value, isCollection, expiresAt }: Entry): void {
    if (isPast(expiresAt, this.expiredUpTo)) return this.expire(name);
    const key = this.keyOf(name);
    this.#opened?.forget(key);
    this.lookups?.put(key);
    this.#add({
      kind: 'put',
      key,
      value: isCollection && needsPages(value, this) ? movedToPages(value, this, this.#collections) : value,
      isCollection,
      expiresAt,
    });
  }

  /** Saves a paged value that was changed or created without `open`, and puts it at the key. */
  putLarge(name: Key, large: Large, expiresAt: number): void {
    const value = save(large);
    if (large.version === 0) this.#collections.notePlanted(rootsOf(value));
    this.put(name, { value, isCollection: true, expiresAt });
  }

  /** Returns whether the key was there. */
  delete(name: Key): boolean {
    const key = this.keyOf(name);
    const isThere = this.find(key) !== undefined;
    this.#opened?.forget(key);
    if (isThere) this.#add({ kind: 'delete', key });
    return isThere;
  }

  /** Deletes a key that was given an expiry time in the past. */
  expire(name: Key): void {
    if (this.delete(name)) this.expiredKeys += 1;
  }

  supports(feature: Feature): boolean {
    return this.#readView.supports?.(feature) ?? true;
  }

  /**
   * Records a key's keyspace events explicitly, for commands whose events depend on the data. This disables the command
   * table's default events for all of the command's keys.
   */
  tell(name: Key, events: readonly string[]): void {
    (this.#changes ??= []).push({ key: keyIn(this.database, name), events });
  }

  /** Whether the key belongs to this partition. Its database has the number that clients select. */
  holds(key: Key): boolean {
    return this.#readView.holds?.(key) ?? true;
  }

  noteLapse(time: number): void {
    this.lapsedAt = Math.max(this.lapsedAt, time);
    this.#readView.noteLapse?.(time);
  }

  stray(): void {
    this.#readView.stray?.();
  }

  dumpedKeys(begins: boolean): DumpedKeys | undefined {
    return this.#readView.dumpedKeys?.(begins);
  }

  /** Starts the time limit for long searches, which all nested write sets share. */
  timer(): () => boolean {
    return (this.#isLate ??= this.#readView.timer?.() ?? never);
  }

  /** Replaces the time limit for long searches, also for nested write sets. */
  limitTo(isLate: () => boolean): void {
    this.#isLate = isLate;
  }

  publish(message: Message): void {
    (this.#messages ??= []).push(message);
  }

  script(args: readonly Buffer[]): Reply {
    return this.scripts === undefined ? noScripts : this.scripts.run(args, this);
  }

  search(args: readonly Buffer[], writeSet: WriteSet = this): Reply {
    if (this.holdsAll !== true) throw NO_SEARCH;
    return this.#readView.search?.(args, writeSet);
  }

  /** Whether this write set's command runs inside a transaction or a script. */
  get isPart(): boolean {
    return this.#lender !== undefined;
  }

  /** Creates a nested write set for a script. It can be discarded, whatever the script has done. */
  begin(): WriteSet {
    const part = new WriteSet(this, this.database, this.user);
    part.isInScript = true;
    part.lookups = this.lookups;
    return part;
  }

  /**
   * Creates a nested write set for a command of this transaction or script. It must be passed to `adopt` afterwards.
   */
  beginCommand(database: number): WriteSet {
    const part = new WriteSet(this, database, this.user);
    part.isInScript = this.isInScript;
    part.lookups = this.lookups;
    part.#lender = this;
    return part;
  }

  /**
   * Ends the command: its changes to open collections become effects.
   * @throws CommandError if the effects exceed the write limit.
   */
  end(): void {
    this.#opened?.writeAll();
    this.#checkBytes();
  }

  /** Discards the changes of a refused command. The keys that it found expired stay listed in `expired`. */
  undo(): void {
    this.#effects = this.#opened = this.#changed = this.#changes = this.#messages = undefined;
    this.writtenBytes = this.expiredFields = this.expiredKeys = 0;
    this.databaseMap = this.#readView.databaseMap ?? UNSWAPPED;
  }

  /**
   * Merges a nested write set into this one. `changesIn` derives keyspace events from the part's effects, unless the
   * part has recorded its own. `completed` may add further events.
   * @throws CommandError if all parts together exceed the write limit.
   */
  adopt(
    part: WriteSet,
    changesIn: (effects: readonly Effect[]) => readonly KeyChange[] = () => NOTHING,
    completed = asTheyAre,
  ): void {
    part.end();
    this.expiredFields += part.expiredFields;
    this.expiredKeys += part.expiredKeys;
    this.#wholeBytesMax ||= part.#wholeBytesMax;
    const onBorrowed =
      part.#borrowed === undefined ? NOTHING : this.#collections.takeBackAll(part.#borrowed.list());
    const map = (this.databaseMap = part.databaseMap);
    if (this.wantsChanges)
      addAll(
        (this.#changes ??= []),
        completed(part.#changes ?? map.selectedChanges(changesIn([...part.effects, ...onBorrowed]))),
      );
    this.#takeWrites(part);
  }

  /** Takes over what commands have done on another write set, on top of the same data. */
  replay(done: Replayed): void {
    if (done.changes !== undefined) addAll((this.#changes ??= []), done.changes);
    this.#takeWrites(done);
  }

  #takeWrites({ effects = NOTHING, planted = NOTHING, messages = NOTHING }: Replayed): void {
    if (planted.length > 0) this.#collections.notePlanted(planted);
    for (const effect of effects) this.#take(effect);
    if (messages.length > 0) addAll((this.#messages ??= []), messages);
    this.#opened?.closeIfFull();
    this.#checkBytes();
  }

  #take(effect: Effect): void {
    this.#opened?.forget(effect.key);
    this.#add(effect);
  }

  #checkBytes(): void {
    if (this.writtenBytes > this.writtenBytesMax) throw TOO_MUCH;
  }

  #add(effect: Effect): void {
    draw(effect.kind === 'put' ? effect.value.length : 0);
    checkKnown(effect, this);
    this.#changed?.note(effect);
    const effects = (this.#effects ??= new KeyMap<Effect>());
    const replaced = effects.get(effect.key);
    if (replaced !== undefined) this.writtenBytes -= bytesOfEffect(replaced);
    const isMadeHere = effect.kind === 'delete' && replaced !== undefined;
    if (isMadeHere && this.#readView.find(effect.key) === undefined) {
      effects.delete(effect.key);
      return this.lookups?.vanished(effect.key);
    }
    this.writtenBytes += bytesOfEffect(effect);
    effects.set(effect.key, effect);
  }
}
