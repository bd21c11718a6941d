/**
 * A command's write set: its view of the data, through which it changes its request's workspace (`workspace.ts`).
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
 * A script, and each command of a transaction or script, gets a write set of its own, called a *part*. Parts share the
 * workspace, and have their own database, keyspace events and savepoint.
 *
 * A key of the wrong type throws a `CommandError` (`command-error.ts`). Commands are run only by `../commands/run.ts`.
 *
 * Invariants
 *   1. A command that fails has changed nothing: it checks first.
 *   2. No effect puts an already expired value. The key is deleted instead, if it exists (but see `isFromSource`).
 *   3. No effect puts an empty collection, unless its type has `keepsEmpty`.
 */
import { KeyMap } from '../../common/util/key-map.ts';
import type { Message } from '../../common/pubsub.ts';
import { type DatabaseMap, type DatabaseOrder, UNSWAPPED } from './database-map.ts';
import { addAll } from '../../common/util/add-to.ts';
import { type Key, keyIn } from '../../common/ids.ts';
import type { KeyChange } from '../../common/key-change.ts';
import type { Prng } from '../../common/util/prng.ts';
import { Failure, type Reply } from '../../common/reply.ts';
import type { Stamp } from '../../common/time.ts';
import type { DumpedKeys } from './dumped-keys.ts';
import type { Replayed } from './replayed.ts';
import type { User } from './rights.ts';
import {
  KEY_BYTES_MAX,
  RECORD_BYTES_MAX,
  wholeWrittenBytesMax,
  WRITTEN_BYTES_MAX,
} from '../../common/limits.ts';
import type { ReplyPart } from './reply-part.ts';
import { allKeysOf } from './changed-keys.ts';
import { stringBytesMaxOf } from './conditions.ts';
import type { Elements, Kind } from './elements.ts';
import { ENCODING_LIMITS_PRESET, type EncodingLimits } from './encoding-limits.ts';
import type { AllKeys, Changed, Committed, Effect, Entry } from './entry.ts';
import type { Keeper } from './kept-collections.ts';
import type { Lookups } from './lookups.ts';
import { removePage } from './pages/write-set-pages.ts';
import { isLargeEntry, type Large, rootsOf, save } from './pages/large.ts';
import type { Pages } from './pages/open-pages.ts';
import type { PageId } from './pages/page.ts';
import type { Savepoint } from './savepoint.ts';
import type { TypeOfRecord } from './stored-type.ts';
import type { ScriptRunner, Underlying } from './underlying.ts';
import { ELSEWHERE, TOO_LONG, TOO_MUCH, NO_SEARCH } from './command-error.ts';
import type { Data } from './data.ts';
import { isPast, NEVER, NO_TIME } from './time.ts';
import type { HintedSet, VectorHints } from './vector-hints.ts';
import { wholeOf, wholeStringOf, movedToPages, needsPages, copyOfLarge } from './whole-values.ts';
import { Workspace } from './workspace.ts';

export type { Effect, Entry } from './entry.ts';

export type Scripts = ScriptRunner<WriteSet>;

/** The data underneath a write set, with the runners for its scripts and searches. */
export interface ReadView extends Underlying {
  readonly scripts?: Scripts | undefined;
  /** Runs a search command (`FT.*`) on a write set on top of this view. */
  search?(args: readonly Buffer[], writeSet: WriteSet): Reply;
  hintsOf?(set: HintedSet, writeSet: WriteSet): VectorHints | undefined;
  /** Like `below`, also in a ring. */
  partitionBelow?(changed: Changed): Committed;
  /** Called before a command looks at the keys of all partitions. It throws if that must happen elsewhere. */
  needAllKeys?(): void;
  /** Makes this many look-ups, and throws `Missing` if any has. Only the conductor has this. */
  tryAll?(count: number, look: (at: number) => unknown): void;
  /** Has all partitions of a ring flush or swap databases when the command ends. Only the conductor has this. */
  readonly orderRing?: ((order: DatabaseOrder) => Reply) | undefined;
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
  /** Shared with the parts. */
  lookups: Lookups | undefined = undefined;
  /**
   * Whether the commands are replayed from a source Redis during a live migration. The source then decides when keys
   * and fields expire (protocol T2).
   */
  isFromSource: boolean;
  /** The number of hash fields that were removed because they had expired. */
  expiredFields = 0;
  /** The number of keys that were deleted by an expiry time in the past. */
  expiredKeys = 0;
  readonly wantsChanges: boolean;
  /**
   * Maps clients' database numbers to stored ones (see SWAPDB). Code that replaces the map must also write it to the
   * store.
   */
  databaseMap: DatabaseMap;
  readonly #readView: ReadView;
  readonly #workspace: Workspace;
  /** The write set of the transaction or script that this part belongs to. */
  readonly #parent: WriteSet | undefined;
  /** Undefined if undoing this write set empties the workspace. */
  #savepoint: Savepoint | undefined;
  /** The number of the workspace's `undos` that are older than this write set. */
  #earlierUndos = 0;
  #changes: KeyChange[] | undefined;
  #messages: Message[] | undefined;
  #isLate: (() => boolean) | undefined;

  /** Only `begin` and `beginCommand` give a `parent`. */
  constructor(readView: ReadView, database = 0, user?: User, parent?: WriteSet) {
    const around = parent ?? readView;
    this.#readView = readView;
    this.#parent = parent;
    this.#workspace = parent === undefined ? new Workspace(readView, this) : parent.#workspace;
    this.database = database;
    this.user = user;
    this.isFromSource = around.isFromSource === true;
    this.wantsChanges = around.wantsChanges ?? true;
    this.databaseMap = around.databaseMap ?? UNSWAPPED;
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

  get recordBytes(): number {
    return this.#readView.recordBytes ?? RECORD_BYTES_MAX;
  }

  get writtenBytesMax(): number {
    return Math.max(this.#readView.writtenBytesMax ?? WRITTEN_BYTES_MAX, this.#workspace.wholeBytesMax);
  }

  /**
   * Raises the write limit for a command that writes a whole string or collection, which may be larger than any
   * request.
   */
  writeWhole(): void {
    this.#workspace.wholeBytesMax = wholeWrittenBytesMax();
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

  get orderRing(): ReadView['orderRing'] {
    return this.#readView.orderRing;
  }

  /** The effects of the whole request. */
  get effects(): readonly Effect[] {
    return this.#workspace.effects;
  }

  /** The total size of this write set's effects. */
  get writtenBytes(): number {
    return this.#workspace.writtenBytes - (this.#savepoint?.earlierBytes ?? 0);
  }

  /**
   * The latest expiry time of a hash field that was treated as expired. After a failover, the new owner's clock must
   * not be behind this time, or the field would reappear (protocol, H1).
   */
  get lapsedAt(): number {
    return this.#workspace.lapsedAt;
  }

  /** The keys that were found expired. Once reported as gone, they must never reappear (protocol, W4). */
  get expired(): readonly Key[] {
    return this.#workspace.expired;
  }

  /**
   * The keyspace events from parts and `tell`, in order. If undefined, the command table names the events.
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
    return this.#workspace.planted;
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
    const storage = this.#workspace.open(key, kind.type);
    this.lookups?.looked(key, storage.exists);
    return new kind(storage);
  }

  /** Whether this part has changed a collection, which can be undone only with its whole transaction or script. */
  get isIrreversible(): boolean {
    return this.#savepoint?.isOverrun === true;
  }

  whole(found: Entry): Entry {
    return wholeOf(found, this);
  }

  /** Copies an entry for another key. A large value gets its own copy of the pages. */
  copyOf(entry: Entry): Entry {
    if (!isLargeEntry(entry)) return entry;
    this.writeWhole();
    const value = copyOfLarge(entry.value, this);
    this.#workspace.collections.notePlanted(rootsOf(value));
    return { ...entry, value };
  }

  beside(name: Key, elsewhere = ELSEWHERE): Entry | undefined {
    // No key can be this long, and the store could not look it up.
    if (name.length > KEY_BYTES_MAX) return undefined;
    const key = this.keyOf(name);
    if (!this.holds(keyIn(this.database, name))) throw elsewhere;
    if (this.isInScript && this.timer()()) throw TOO_LONG;
    this.stray();
    return this.#lookUp(key);
  }

  rehearse<Item>(items: readonly Item[], looks: readonly ((item: Item, data: Data) => unknown)[]): void {
    const view = this.#readView;
    view.tryAll?.(items.length * looks.length, (at) =>
      looks[at % looks.length]?.(
        items[Math.floor(at / looks.length)] as Item,
        new WriteSet(view, this.database),
      ),
    ); // In bounds.
  }

  needAllKeys(): void {
    this.#readView.needAllKeys?.();
  }

  allKeys(): AllKeys {
    this.needAllKeys();
    const changed = this.#workspace.changedKeys();
    this.stray();
    return allKeysOf(changed, this);
  }

  /** Like `allKeys`, but in a ring it has the keys of this partition, where `allKeys` is refused. */
  partitionKeys(): Pick<AllKeys, 'committed' | 'changed'> {
    if (this.holdsAll === true || this.#readView.partitionBelow === undefined) return this.allKeys();
    const changed: Changed = new KeyMap();
    this.below(changed);
    this.stray();
    return { changed, committed: this.#readView.partitionBelow(changed) };
  }

  below(changed: Changed): Committed | undefined {
    return this.#workspace.below(changed);
  }

  /**
   * Removes a B+ tree page that no key uses any more. `note` is the hidden key that marks the page for removal (see
   * `abandonment`). Returns the number of changed records.
   */
  removePage(note: Key): number {
    return removePage(note, this.#workspace);
  }

  get pages(): Pages {
    return this.#workspace.collections.pages;
  }

  /** Looks up a stored key. An expired entry counts as absent. */
  find(key: Key): Entry | undefined {
    return this.#workspace.find(key);
  }

  /** Whether this write set has created the key. */
  hasMade(key: Key): boolean {
    return this.#workspace.hasMade(key, this.#savepoint);
  }

  /** Puts a string. */
  set(name: Key, value: Buffer, expiresAt: number = NEVER): void {
    this.put(name, { value, isCollection: false, expiresAt });
  }

  /** Like `set`, for a string that differs little from the key's current value. */
  edit(name: Key, value: Buffer, expiresAt: number = NEVER): void {
    if (isPast(expiresAt, this.expiredUpTo)) return this.expire(name);
    const key = this.#overwritten(name);
    this.#workspace.add({ isEdit: true, kind: 'put', key, value, isCollection: false, expiresAt });
  }

  put(name: Key, { value, isCollection, expiresAt }: Entry): void {
    if (isPast(expiresAt, this.expiredUpTo)) return this.expire(name);
    const key = this.#overwritten(name);
    const isTooLong = isCollection && needsPages(value, this);
    const record = isTooLong ? movedToPages(value, this, this.#workspace.collections) : value;
    this.#workspace.add({ kind: 'put', key, value: record, isCollection, expiresAt });
  }

  /** Prepares for a new value at this name, and returns its stored key. */
  #overwritten(name: Key): Key {
    const key = this.keyOf(name);
    this.#close(key);
    this.lookups?.put(key);
    return key;
  }

  #close(key: Key): void {
    if (this.lookups?.interest?.wantsOverwrites === true) this.lookups.noteFormer(key, this.find(key));
    this.#workspace.close(key);
  }

  /** Saves a paged value that was changed or created without `open`, and puts it at the key. */
  putLarge(name: Key, large: Large, expiresAt: number): void {
    const value = save(large);
    if (large.version === 0) this.#workspace.collections.notePlanted(rootsOf(value));
    this.put(name, { value, isCollection: true, expiresAt });
  }

  /** Returns whether the key was there. */
  delete(name: Key): boolean {
    const key = this.keyOf(name);
    const isThere = this.find(key) !== undefined;
    this.#close(key);
    if (isThere) this.#workspace.add({ kind: 'delete', key });
    return isThere;
  }

  /** Deletes a key that was given an expiry time in the past. */
  expire(name: Key): void {
    if (this.delete(name)) this.expiredKeys += 1;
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
    this.#workspace.lapsedAt = Math.max(this.lapsedAt, time);
    this.#readView.noteLapse?.(time);
  }

  stray(): void {
    this.#readView.stray?.();
  }

  dumpedKeys(begins: boolean): DumpedKeys | undefined {
    return this.#readView.dumpedKeys?.(begins);
  }

  /** Starts the time limit for long searches, which all parts share. */
  timer(): () => boolean {
    return (this.#isLate ??= (this.#parent ?? this.#readView).timer?.() ?? never);
  }

  /** Replaces the time limit for long searches, also for the parts. */
  limitTo(isLate: () => boolean): void {
    this.#isLate = isLate;
  }

  publish(message: Message): void {
    (this.#messages ??= []).push(message);
  }

  script(args: readonly Buffer[], onWrite?: () => never): Reply {
    return this.scripts === undefined ? noScripts : this.scripts.run(args, this, onWrite);
  }

  search(args: readonly Buffer[], writeSet: WriteSet = this): Reply {
    const isAlone = this.#readView.search !== undefined && (!writeSet.isPart || writeSet.isFromSource);
    if (this.holdsAll !== true && !isAlone) throw NO_SEARCH;
    return this.#readView.search?.(args, writeSet);
  }

  vectorHints(name: Key, set: HintedSet): VectorHints | undefined {
    // The index finds the changes of earlier commands among the effects.
    this.find(this.keyOf(name));
    return this.#readView.hintsOf?.(set, this);
  }

  /** Whether this write set's command runs inside a transaction or a script. */
  get isPart(): boolean {
    return this.#parent !== undefined;
  }

  /** Begins a script, which can be undone whatever it has done. Its part must be passed to `adopt` or `discard`. */
  begin(): WriteSet {
    const part = this.#partIn(this.database, true);
    part.#savepoint = this.#workspace.beginScript(this.#savepoint);
    return part;
  }

  /** Begins a command of this transaction or script. Unless it only reads, its part must be passed to `adopt`. */
  beginCommand(database: number): WriteSet {
    const part = this.#partIn(database, this.isInScript);
    part.#savepoint = this.#workspace.beginCommand(this.#savepoint);
    return part;
  }

  #partIn(database: number, isInScript: boolean): WriteSet {
    const part = new WriteSet(this.#readView, database, this.user, this);
    part.isInScript = isInScript;
    part.lookups = this.lookups;
    part.#earlierUndos = this.#workspace.undos?.length ?? 0;
    return part;
  }

  /**
   * Ends the command. Unless more commands follow, the changes to open collections become effects.
   * @throws CommandError if the effects exceed the write limit.
   */
  end(): void {
    if (this.#savepoint?.isExact !== false) this.#workspace.writeAll();
    this.#checkBytes();
  }

  /** Discards the changes of a refused command. The keys that it found expired stay listed in `expired`. */
  undo(): void {
    this.undoVariables();
    this.#workspace.rollBack(this.#savepoint);
    this.#changes = this.#messages = undefined;
    this.expiredFields = this.expiredKeys = 0;
    this.databaseMap = (this.#parent ?? this.#readView).databaseMap ?? UNSWAPPED;
  }

  /** Notes how to undo a change to the variables of a function library. */
  onUndo(undo: () => void): void {
    (this.#workspace.undos ??= []).push(undo);
  }

  get hasChangedVariables(): boolean {
    return (this.#workspace.undos?.length ?? 0) > this.#earlierUndos;
  }

  /**
   * Puts back the variables of function libraries, which live outside the workspace (protocol, L9). Whoever drops a
   * write set without `undo` must call this, before any other function runs.
   */
  undoVariables(): void {
    while (this.hasChangedVariables) this.#workspace.undos?.pop()?.();
  }

  /** Undoes and ends a part. */
  discard(part: WriteSet): void {
    part.undo();
    this.#workspace.release(part.#savepoint, this.#savepoint);
  }

  /**
   * Ends a part, whose changes then belong to this write set. `changesIn` derives keyspace events from a command's
   * effects, unless it has recorded its own. `completed` may add further events.
   * @throws CommandError if all parts together exceed the write limit.
   */
  adopt(
    part: WriteSet,
    changesIn?: (effects: readonly Effect[]) => readonly KeyChange[],
    completed = asTheyAre,
  ): void {
    part.end();
    this.expiredFields += part.expiredFields;
    this.expiredKeys += part.expiredKeys;
    this.databaseMap = part.databaseMap;
    if (this.wantsChanges)
      addAll((this.#changes ??= []), completed(part.#changes ?? part.#changesBy(changesIn)));
    if (part.#messages !== undefined) addAll((this.#messages ??= []), part.#messages);
    this.#workspace.release(part.#savepoint, this.#savepoint);
    this.#checkBytes();
  }

  #changesBy(changesIn?: (effects: readonly Effect[]) => readonly KeyChange[]): readonly KeyChange[] {
    if (changesIn === undefined || this.#savepoint === undefined) return NOTHING;
    return this.databaseMap.selectedChanges(changesIn(this.#workspace.effectsSince(this.#savepoint)));
  }

  /** Takes over what commands have done in another workspace, on top of the same data. */
  replay({ changes, effects = NOTHING, planted = NOTHING, messages = NOTHING }: Replayed): void {
    if (changes !== undefined) addAll((this.#changes ??= []), changes);
    if (planted.length > 0) this.#workspace.collections.notePlanted(planted);
    for (const effect of effects) {
      this.#workspace.close(effect.key);
      this.#workspace.add(effect);
    }
    if (messages.length > 0) addAll((this.#messages ??= []), messages);
    this.#checkBytes();
  }

  /**
   * Lets a write go on with the collections that earlier writes have decoded. A read must not, since its reply may be
   * written from the pages later, when other writes have changed them (`../datatypes/listing.ts`).
   */
  resumeFrom(keeper: Keeper): void {
    this.#workspace.keeper = keeper;
  }

  /** Leaves the large collections to later writes. Call it only once the effects are in a log entry. */
  keepCollections(): void {
    this.#workspace.keep();
  }

  #checkBytes(): void {
    if (this.writtenBytes > this.writtenBytesMax) throw TOO_MUCH;
  }
}
