/** One scan of a table, which fills the segments of the indexes that it began with. */
import { type Key, nameOf, SLOTS } from '../../../common/ids.ts';
import { slotOf } from '../../../common/slot.ts';
import type { Entry } from '../../keyspace/entry.ts';
import { isOfKeyType } from './documents.ts';
import type { GuardedView } from './guarded-view.ts';
import type { SearchIndex } from './search-index.ts';

const LONG_SCAN_KEYS = 1_000;

/** Indexing a key takes about this many times as long as scanning it. */
const INDEXING_COST = 16;

export class BackfillScan {
  /** The indexes that this scan fills. One that is reset must be removed, and waits for the next scan. */
  readonly filling: Set<SearchIndex>;
  /** The indexes that cover the current key. */
  covering: readonly SearchIndex[] = [];
  readonly #entries: Iterator<readonly [Key, Entry]>;
  #current: { readonly name: Key; readonly entry: Entry } | undefined;
  #scannedKeys = 0;
  #indexedKeys = 0;

  constructor(entries: Iterable<readonly [Key, Entry]>, indexes: Iterable<SearchIndex>) {
    this.#entries = entries[Symbol.iterator]();
    this.filling = new Set(indexes);
  }

  /** Whether indexing may take much more of the scan's time than reading the table does. */
  get isLong(): boolean {
    return this.#indexedKeys >= LONG_SCAN_KEYS;
  }

  /** From 0 to 1. */
  get progress(): number {
    return this.#current === undefined ? 0 : slotOf(this.#current.name) / SLOTS;
  }

  /** An index that is still adding the current document, since a large one takes several steps. */
  get adding(): SearchIndex | undefined {
    return this.covering.find((index) => this.filling.has(index) && index.segment.isAdding);
  }

  /**
   * Removes and returns the indexes that take most of this scan's time, if it also fills smaller ones. Those then need
   * no longer than it takes to read the table. What the large ones have indexed stays, and their next scan skips it.
   */
  releaseLarge(): readonly SearchIndex[] {
    if (this.#scannedKeys % LONG_SCAN_KEYS !== 0) return [];
    const docsMin = Math.max(LONG_SCAN_KEYS / 2, this.#scannedKeys / INDEXING_COST);
    const large = [...this.filling].filter(({ segment }) => segment.end >= docsMin);
    if (large.length === this.filling.size) return [];
    for (const index of large) this.filling.delete(index);
    return large;
  }

  /** Moves to the next key, and returns its name. Returns undefined at the end of the table. */
  advance(): Key | undefined {
    const next = this.#entries.next();
    this.#scannedKeys += 1;
    this.#current = next.done === true ? undefined : { name: nameOf(next.value[0]), entry: next.value[1] };
    return this.#current?.name;
  }

  /** Offers the current key to an index that covers it. */
  offerTo(index: SearchIndex, committed: GuardedView): void {
    if (this.#current === undefined || !this.filling.has(index)) return;
    const { name, entry } = this.#current;
    if (!index.segment.listsKeys && !isOfKeyType(entry, index.schema)) return;
    this.#indexedKeys += 1;
    index.segment.fill(name, committed);
  }
}
