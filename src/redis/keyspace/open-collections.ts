/**
 * Caches the decoded ("open") collections of a write set, which holds the uncommitted changes of a command, transaction
 * or script. Each collection is decoded once, however many commands use it. Its changes are encoded as an *effect* (a
 * put or a delete) when the key's raw value is read, or when the write set ends.
 */
import { noteWork } from '../../common/memory/drawing.ts';
import { addAll } from '../../common/util/add-to.ts';
import { EMPTY } from '../../common/util/empty.ts';
import type { Key } from '../../common/ids.ts';
import { KeyMap } from '../../common/util/key-map.ts';
import { type Elements, type Kind, recordIn } from './elements.ts';
import type { Effect } from './entry.ts';
import { CollectionStorage, type StorageContext, type Rules } from './collection-storage.ts';
import { pagesOf, type Under } from './pages/write-set-pages.ts';
import type { Pages } from './pages/open-pages.ts';
import type { PageId } from './pages/page.ts';

export interface Open {
  readonly key: Key;
  readonly storage: CollectionStorage;
  readonly expiresAt: number;
  /** Whether the key has an entry, which must be deleted if the collection becomes empty. */
  isThere: boolean;
  /** The value of `storage.changes` when the collection was last written. */
  written: number;
}

/** An open collection of a transaction or a script, with its state from before the current command used it. */
export interface Borrowed {
  readonly open: Open;
  readonly changes: number;
  readonly wasThere: boolean;
}

export const borrowed = (open: Open): Borrowed => ({
  open,
  changes: open.storage.changes,
  wasThere: open.storage.exists,
});

/**
 * Beyond these limits, all collections are written and closed between two commands. An open collection takes several
 * times its size in memory.
 */
const OPEN_MAX = 1_024;
const UNWRITTEN_BYTES_MAX = 32 << 20;

export class OpenCollections implements StorageContext {
  readonly rules: Rules;
  /** The root pages of the collections that were moved to pages. */
  readonly planted: PageId[] = [];
  readonly #under: Under;
  #open = new KeyMap<Open>();
  #pages: Pages | undefined;
  #unwrittenBytes = 0;

  constructor(under: Under, rules: Rules) {
    this.#under = under;
    this.rules = rules;
  }

  get pages(): Pages {
    return (this.#pages ??= pagesOf(this.#under));
  }

  notePlanted(roots: readonly PageId[]): void {
    addAll(this.planted, roots);
  }

  /** @throws CommandError if the key holds another type. */
  open(key: Key, { type }: Pick<Kind<Elements>, 'type'>): Open {
    const known = this.#open.get(key);
    if (known?.storage.type.code === type.code) return known;
    const found = this.#under.find(key);
    const storage = new CollectionStorage(type, recordIn(found, type), this);
    const open = { key, storage, expiresAt: found?.expiresAt ?? 0, isThere: found !== undefined, written: 0 };
    this.#open.set(key, open);
    return open;
  }

  /** Turns the unwritten changes of the collection at this key into effects. */
  write(key: Key): void {
    const open = this.#open.get(key);
    if (open !== undefined) this.#write(open);
  }

  #write(open: Open): void {
    noteWork();
    const { key, storage, expiresAt, isThere } = open;
    if (open.written === storage.changes) return;
    open.written = storage.changes;
    open.isThere = storage.exists;
    const value = storage.save();
    if (open.isThere) this.#under.add({ kind: 'put', key, value, isCollection: true, expiresAt });
    else if (isThere) this.#under.add({ kind: 'delete', key, isEmptied: true });
  }

  writeAll(): void {
    for (const open of this.#open.list()) this.#write(open);
  }

  /** Closes a collection whose key is being overwritten or deleted. Unwritten changes are lost. */
  forget(key: Key): void {
    this.#open.delete(key);
  }

  /** Returns the effects of one finished command of a transaction or script on the open collections that it used. */
  takeBackAll(all: readonly Borrowed[]): readonly Effect[] {
    const effects: Effect[] = [];
    for (const used of all) {
      const effect = this.#takeBack(used);
      if (effect !== undefined) effects.push(effect);
    }
    return effects;
  }

  /**
   * Returns the effect of a finished command on this collection. The effect lacks the value, which is not encoded yet.
   */
  #takeBack({ open, changes, wasThere }: Borrowed): Effect | undefined {
    const { key, storage, expiresAt } = open;
    if (storage.changes === changes) return undefined;
    this.#unwrittenBytes += storage.changes - changes;
    if (storage.exists) return { kind: 'put', key, value: EMPTY, isCollection: true, expiresAt };
    // Close the emptied collection, so that a new one at this key does not inherit its expiry time or pages.
    this.write(key);
    this.forget(key);
    return wasThere ? { kind: 'delete', key, isEmptied: true } : undefined;
  }

  /** To be called between commands. */
  closeIfFull(): void {
    if (this.#open.size <= OPEN_MAX && this.#unwrittenBytes <= UNWRITTEN_BYTES_MAX) return;
    this.writeAll();
    this.#open = new KeyMap();
    this.#unwrittenBytes = 0;
  }
}
