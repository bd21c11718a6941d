/**
 * The workspace of a request: the uncommitted changes of a command, or of a transaction or script with all its
 * commands. They all change it in place, each through a write set (`write-set.ts`).
 *
 *     write sets ─► open collections ─► effects ─► uncommitted writes ─► committed ones ─► the store
 *
 * A command or script that may be undone by itself begins with a savepoint (`savepoint.ts`), which notes the effects
 * that are overwritten. Undoing puts those back, and runs nothing again.
 *
 * Invariants
 *   1. Undoing restores the data exactly as it was at the savepoint, unless that savepoint is overrun (protocol, D9).
 *   2. Nothing reads a key's raw value while its open collection has unwritten changes.
 */
import { draw, MEASURED_BYTES, noteWork } from '../../common/memory/drawing.ts';
import type { Key } from '../../common/ids.ts';
import { noteProgress } from '../../common/progress.ts';
import type { Stamp } from '../../common/time.ts';
import { EMPTY } from '../../common/util/empty.ts';
import { KeyMap } from '../../common/util/key-map.ts';
import type { Prng } from '../../common/util/prng.ts';
import { type ChangedKeys, changedKeysOf } from './changed-keys.ts';
import type { CollectionStorage, Rules } from './collection-storage.ts';
import { bytesOfEffect, type Changed, type Committed, type Effect, type Entry } from './entry.ts';
import { isGone } from './field-times.ts';
import type { Keeper } from './kept-collections.ts';
import type { Lookups } from './lookups.ts';
import { OpenCollections } from './open-collections.ts';
import type { PageId } from './pages/page.ts';
import type { Under } from './pages/write-set-pages.ts';
import { isChanged, Savepoint } from './savepoint.ts';
import type { StoredType } from './stored-type.ts';
import { NEVER } from './time.ts';
import type { Underlying } from './underlying.ts';

/** What a workspace needs of its request's write set. */
interface Request extends Rules {
  readonly expiredUpTo: Stamp;
  readonly lookups: Lookups | undefined;
}

const NOTHING: readonly never[] = [];

export class Workspace implements Under {
  /** The total size of the effects. */
  writtenBytes = 0;
  /** The raised write limit, once a command writes a whole string or collection; otherwise 0. */
  wholeBytesMax = 0;
  /** The latest expiry time of a hash field that was treated as expired. */
  lapsedAt = NEVER;
  /** Set for a write at the partition's owner, before its first command. */
  keeper: Keeper | undefined = undefined;
  /** Functions that undo the changes to libraries' variables, in the order of those changes (protocol, L9). */
  undos: (() => void)[] | undefined = undefined;
  readonly #below: Underlying;
  readonly #request: Request;
  /** The last effect on each key. */
  #effects: KeyMap<Effect> | undefined;
  /** The same effects as a list, for which a write is asked several times. */
  #list: readonly Effect[] | undefined;
  #expired: KeyMap<Key> | undefined;
  #opened: OpenCollections | undefined;
  /** The innermost savepoint. */
  #savepoint: Savepoint | undefined;
  /** The cached view of all keys, and the command that asked for it last. */
  #changed: { readonly keys: ChangedKeys; viewer: Savepoint } | undefined;

  constructor(below: Underlying, request: Request) {
    this.#below = below;
    this.#request = request;
  }

  get effects(): readonly Effect[] {
    return (this.#list ??= this.#effects?.list() ?? NOTHING);
  }

  get expired(): readonly Key[] {
    return this.#expired?.list() ?? NOTHING;
  }

  get planted(): readonly PageId[] {
    return this.#opened?.planted ?? NOTHING;
  }

  /** The source of page ids. */
  get random(): Prng {
    return this.#below.pageRandom ?? this.#below.random;
  }

  get collections(): OpenCollections {
    return (this.#opened ??= new OpenCollections(this, this.#request, this.keeper));
  }

  /** Looks up a stored key. An expired entry counts as absent. */
  find(key: Key): Entry | undefined {
    this.#opened?.write(key);
    const effect = this.#effects?.get(key);
    if (effect !== undefined) {
      noteWork();
      return effect.kind === 'put' ? effect : undefined;
    }
    const found = this.#below.find(key);
    // One look at a value is never measured, so that a full server can delete it. What keeps the value draws all of it.
    draw(Math.min(found?.deferredBytes ?? found?.value.length ?? 0, MEASURED_BYTES / 2));
    if (found === undefined || !isGone(found, this.#request.expiredUpTo)) return found;
    (this.#expired ??= new KeyMap<Key>()).set(key, key);
    return undefined;
  }

  /** @throws CommandError if the key holds another type. */
  open(key: Key, type: StoredType): CollectionStorage {
    const open = this.collections.open(key, type);
    const savepoint = this.#savepoint;
    savepoint?.noteUse(open, this.#existedAt(savepoint, key) ?? open.storage.exists);
    return open.storage;
  }

  /** Closes the collection at a key that is about to be overwritten or deleted. */
  close(key: Key): void {
    // The changes of earlier commands must be there again if this command is undone.
    if (this.#savepoint !== undefined) this.#opened?.write(key);
    this.#opened?.close(key);
  }

  add(effect: Effect): void {
    draw(effect.kind === 'put' ? effect.value.length : 0);
    this.#noteChanged(effect);
    const { key } = effect;
    const before = this.#effects?.get(key);
    const isCancelled =
      effect.kind === 'delete' && before !== undefined && this.#below.find(key) === undefined;
    const { writtenBytes } = this;
    this.#replace(key, before, isCancelled ? undefined : effect);
    // Encoding a collection is no part of the running command, since earlier commands may have changed it.
    const isOfCommand = this.#opened?.isWriting !== true;
    for (let savepoint = this.#savepoint; savepoint !== undefined; savepoint = savepoint.outer)
      if (isOfCommand || savepoint.isExact) savepoint.noteEffect(effect, before);
      else savepoint.earlierBytes += this.writtenBytes - writtenBytes;
    if (isCancelled) this.#request.lookups?.vanished(key);
  }

  #replace(key: Key, before: Effect | undefined, effect: Effect | undefined): void {
    this.#list = undefined;
    if (before !== undefined) this.writtenBytes -= bytesOfEffect(before);
    if (effect === undefined) return void this.#effects?.delete(key);
    this.writtenBytes += bytesOfEffect(effect);
    (this.#effects ??= new KeyMap<Effect>()).set(key, effect);
  }

  /** A command that writes while it goes through all keys keeps the view that it has, and later ones get a new view. */
  #noteChanged(effect: Effect): void {
    if (this.#changed === undefined) return;
    if (this.#changed.viewer === this.#savepoint) this.#changed = undefined;
    else this.#changed.keys.note(effect);
  }

  /** Turns the changes of all open collections into effects. */
  writeAll(): void {
    this.#opened?.writeAll();
  }

  /** The changed keys are cached for a transaction's or script's commands, while the underlying data cannot change. */
  changedKeys(): ChangedKeys {
    const viewer = this.#savepoint;
    if (viewer === undefined) return changedKeysOf(this);
    this.writeAll();
    const { keys } = this.#changed ?? { keys: changedKeysOf(this) };
    this.#changed = { keys, viewer };
    return keys;
  }

  /** Adds the effects to `changed`, and returns the committed keys (`Underlying.below`). */
  below(changed: Changed): Committed | undefined {
    this.writeAll();
    for (const [key, effect] of this.#effects ?? NOTHING)
      if (!changed.has(key)) changed.set(key, effect.kind === 'put' ? effect : undefined);
    return this.#below.below?.(changed);
  }

  /** Whether the key has been created since the savepoint, or without one, by the whole request. */
  hasMade(key: Key, savepoint: Savepoint | undefined): boolean {
    const wasThere = savepoint === undefined ? this.#existsBelow(key) : this.#existedAt(savepoint, key);
    return wasThere === false && this.find(key) !== undefined;
  }

  /** Undefined if the key has neither been opened nor written since the savepoint. */
  #existedAt(savepoint: Savepoint, key: Key): boolean | undefined {
    const use = savepoint.useOf(key);
    if (use !== undefined) return use.wasThere;
    const overwrite = savepoint.overwriteOf(key);
    if (overwrite === undefined) return undefined;
    return overwrite.before === undefined ? this.#existsBelow(key) : overwrite.before.kind === 'put';
  }

  #existsBelow(key: Key): boolean {
    const found = this.#below.find(key);
    return found !== undefined && !isGone(found, this.#request.expiredUpTo);
  }

  /** Begins a command of a transaction or script. */
  beginCommand(outer: Savepoint | undefined): Savepoint {
    return (this.#savepoint = new Savepoint(outer, this.writtenBytes));
  }

  /**
   * Begins a script, which is all that its command does. So a script shares the savepoint of its `command`, and needs
   * none in an empty workspace.
   */
  beginScript(command: Savepoint | undefined): Savepoint | undefined {
    if (command === undefined && this.#effects === undefined && this.#opened === undefined) return undefined;
    const savepoint = (this.#savepoint = command ?? new Savepoint(undefined, this.writtenBytes));
    if (!savepoint.isExact) this.#makeExact(savepoint);
    return savepoint;
  }

  #makeExact(savepoint: Savepoint): void {
    this.#opened?.settle();
    savepoint.isExact = true;
    savepoint.earlierBytes = this.writtenBytes;
    savepoint.planted = this.planted.length;
    savepoint.wholeBytesMax = this.wholeBytesMax;
  }

  /** The effects of a command. The effect on an open collection lacks the value, which is not encoded yet. */
  effectsSince(savepoint: Savepoint): readonly Effect[] {
    const effects = new KeyMap<Effect>();
    for (const { effect } of savepoint.overwrites)
      if (effect.kind === 'put' || this.#existedAt(savepoint, effect.key) === true)
        effects.set(effect.key, effect);
    for (const { open, wasThere } of savepoint.uses.filter(isChanged)) {
      const { key, storage, expiresAt } = open;
      if (!open.isCurrent) continue;
      if (storage.exists) effects.set(key, { kind: 'put', key, value: EMPTY, isCollection: true, expiresAt });
      else if (wasThere) effects.set(key, { kind: 'delete', key, isEmptied: true });
    }
    return effects.list();
  }

  /** Ends a command or script, whose changes now belong to the savepoint `outer`. */
  release(savepoint: Savepoint | undefined, outer: Savepoint | undefined): void {
    this.#savepoint = outer;
    for (const use of savepoint?.uses ?? NOTHING) this.#opened?.release(use);
    this.#opened?.closeIfFull();
  }

  /** Undoes all changes since the savepoint, or without one, all changes. Keys that were found expired stay listed. */
  rollBack(savepoint: Savepoint | undefined): void {
    this.#savepoint = savepoint;
    // Nothing is kept after an undo, since a command may have stopped in the middle of a change.
    this.keeper = undefined;
    if (savepoint === undefined) {
      this.#effects = this.#list = this.#opened = this.#changed = undefined;
      this.writtenBytes = 0;
      return;
    }
    if (savepoint.isExact) {
      this.#opened?.drop();
      this.#opened?.planted.splice(savepoint.planted);
      this.wholeBytesMax = savepoint.wholeBytesMax;
    }
    for (const { before, effect } of savepoint.overwrites) this.#restore(effect.key, before);
    savepoint.reset();
  }

  #restore(key: Key, before: Effect | undefined): void {
    noteProgress();
    this.#changed = undefined;
    this.#opened?.close(key);
    this.#replace(key, this.#effects?.get(key), before);
  }

  /** Leaves the large collections to later writes, once the effects are in a log entry. */
  keep(): void {
    if (this.keeper !== undefined) this.#opened?.keep();
  }
}
