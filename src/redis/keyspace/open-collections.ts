/**
 * The open collections of a workspace. Each is decoded once, however many commands use it. Its changes are encoded as
 * *effects* (puts and deletes) when the key's raw value is read, around a script, and when the request ends.
 */
import { noteWork } from '../../common/memory/drawing.ts';
import { addAll } from '../../common/util/add-to.ts';
import type { Key } from '../../common/ids.ts';
import { KeyMap } from '../../common/util/key-map.ts';
import { recordIn } from './elements.ts';
import type { Rules } from './collection-storage.ts';
import type { Keeper } from './kept-collections.ts';
import { OpenCollection, type Opener } from './open-collection.ts';
import { StoredPages, type Under } from './pages/write-set-pages.ts';
import type { Pages } from './pages/open-pages.ts';
import type { PageId } from './pages/page.ts';
import { isChanged, type Use } from './savepoint.ts';
import type { StoredType } from './stored-type.ts';

/**
 * Beyond these limits, all collections are written and closed between two commands. An open collection takes several
 * times its size in memory.
 */
const OPEN_MAX = 1_024;
const CHANGED_BYTES_MAX = 32 << 20;

export class OpenCollections implements Opener {
  readonly rules: Rules;
  /** The root pages of the collections that were moved to pages. */
  readonly planted: PageId[] = [];
  /** Whether the effect that is being added encodes an open collection, which earlier commands may have changed. */
  isWriting = false;
  readonly #under: Under;
  readonly #keeper: Keeper | undefined;
  #open = new KeyMap<OpenCollection>();
  #pages: Pages | undefined;
  #changedBytes = 0;

  constructor(under: Under, rules: Rules, keeper: Keeper | undefined) {
    this.#under = under;
    this.rules = rules;
    this.#keeper = keeper;
  }

  get pages(): Pages {
    return (this.#pages ??= new StoredPages(this.#under));
  }

  get keepsCollections(): boolean {
    return this.#keeper !== undefined;
  }

  notePlanted(roots: readonly PageId[]): void {
    addAll(this.planted, roots);
  }

  /** @throws CommandError if the key holds another type. */
  open(key: Key, type: StoredType): OpenCollection {
    const known = this.#open.get(key);
    if (known?.isCurrent === true && known.storage.type.code === type.code) return known;
    const found = this.#under.find(key);
    const earlier = recordIn(found, type) && (known ?? this.#keeper?.take(key));
    const open = earlier?.resume(found, this) === true ? earlier : new OpenCollection(key, type, found, this);
    this.#open.set(key, open);
    return open;
  }

  /** Turns the unwritten changes of the collection at this key into effects. */
  write(key: Key): void {
    const open = this.#open.get(key);
    if (open?.isUnwritten === true) this.#write(open);
  }

  writeAll(): void {
    for (const open of this.#open.list()) if (open.isUnwritten) this.#write(open);
  }

  #write(open: OpenCollection): void {
    noteWork();
    const { isWriting } = this;
    this.isWriting = true;
    try {
      const effect = open.save();
      if (effect !== undefined) this.#under.add(effect);
    } finally {
      this.isWriting = isWriting;
    }
  }

  /**
   * Closes a collection whose key is being overwritten or deleted. Unwritten changes are lost. A large collection may
   * be resumed, since EXPIRE puts the same record again.
   */
  close(key: Key): void {
    const open = this.#open.get(key);
    if (open === undefined) return;
    open.isCurrent = false;
    if (!open.isResumable) this.#open.delete(key);
  }

  /** Writes all collections, and closes the small ones. To be called between commands. */
  settle(): void {
    this.writeAll();
    for (const { key } of this.#open.list()) this.close(key);
  }

  /** Forgets all collections, and their unwritten changes. */
  drop(): void {
    this.#open = new KeyMap();
    this.#changedBytes = 0;
  }

  /** Ends a command's use of a collection. */
  release(use: Use): void {
    if (!isChanged(use)) return;
    const { key, storage } = use.open;
    this.#changedBytes += storage.changes - use.changes;
    if (storage.exists || this.#open.get(key) !== use.open) return;
    // Close the emptied collection, so that a new one at this key does not inherit its expiry time or pages.
    this.write(key);
    this.close(key);
  }

  /** To be called between commands. */
  closeIfFull(): void {
    if (this.#open.size <= OPEN_MAX && this.#changedBytes <= CHANGED_BYTES_MAX) return;
    this.writeAll();
    this.drop();
  }

  /** Leaves the large collections to later requests. All effects must be in a log entry. */
  keep(): void {
    for (const open of this.#open.list()) if (open.isResumable) this.#keeper?.keep(open);
    this.drop();
  }
}
