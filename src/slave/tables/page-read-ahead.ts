/**
 * Read-ahead for large collections, whose pages are scattered on disk. When a command reads two adjacent leaves, the
 * remaining sibling leaves in that direction are prefetched.
 */
import { databaseOf, type Key, nameOf, PAGES } from '../../common/ids.ts';
import { pageKey } from '../../redis/keyspace/pages/write-set-pages.ts';
import { heightOf, idsBelow, type PageId } from '../../redis/keyspace/pages/page.ts';
import type { StoredValue } from './record.ts';
import { prefetchRecord, type Table } from './tables.ts';
import type { TableStore } from '../../storage/table-store.ts';

const NOWHERE = -2;

export class PageReadAhead {
  readonly #store: TableStore;
  /** The children of the last-read parent of leaves. Emptied once they are prefetched. */
  #siblings: readonly PageId[] = [];
  #last = NOWHERE;

  constructor(store: TableStore) {
    this.#store = store;
  }

  /** Call this for each record that is read. */
  note(table: Table, key: Key, stored: StoredValue | undefined): void {
    if (stored === undefined || databaseOf(key) !== PAGES || !this.#store.isCold) return;
    if (heightOf(stored.value) === 1) {
      this.#siblings = idsBelow(stored.value);
      this.#last = NOWHERE;
    }
    const at = this.#siblings.indexOf(nameOf(key));
    if (at < 0) return;
    const step = at - this.#last;
    this.#last = at;
    if (Math.abs(step) !== 1) return;
    for (const id of step > 0 ? this.#siblings.slice(at + 1) : this.#siblings.slice(0, at))
      prefetchRecord(this.#store, table, pageKey(id));
    this.#siblings = [];
  }
}
