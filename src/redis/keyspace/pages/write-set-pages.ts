/**
 * Reads and writes the B+ tree pages of large collections through a write set (a command's uncommitted changes). Each
 * page is stored under a key that no client can name.
 */
import { EMPTY } from '../../../common/util/empty.ts';
import { ABANDONED, type Key, keyElsewhere, nameOf, PAGES } from '../../../common/ids.ts';
import { invariant } from '../../../common/invariant.ts';
import { below, type Prng } from '../../../common/util/prng.ts';
import type { Effect, Entry } from '../entry.ts';
import { HEIGHT_MAX, heightOf, idsBelow, idsIn, PAGE_ID_BYTES, type PageId } from './page.ts';
import type { Pages } from './open-pages.ts';

export const pageKey = (id: PageId): Key => keyElsewhere(PAGES, id as Key); // Both have one character per byte.

const abandonedKey = (id: PageId): Key => keyElsewhere(ABANDONED, id as Key);

/** An expiry time that is always in the past. */
export const LONG_AGO = 1;

/**
 * Writes a note that a page and all below it are to be removed. The note is an already expired key, so the owner's
 * expiry sweep soon finds it, and calls `removePage`.
 */
export const abandonment = (id: PageId): Effect => ({
  kind: 'put',
  key: abandonedKey(id),
  value: EMPTY,
  isCollection: false,
  expiresAt: LONG_AGO,
});

/**
 * Removes an abandoned page. Its children are removed with it if they are leaves, and are otherwise abandoned in turn.
 * Returns the number of changed records.
 */
export function removePage(note: Key, under: Pick<Under, 'find' | 'add'>): number {
  const id = nameOf(note);
  const page = under.find(pageKey(id))?.value;
  under.add({ kind: 'delete', key: note });
  if (page === undefined) return 1;
  under.add({ kind: 'delete', key: pageKey(id) });
  const below = heightOf(page) > 0 ? idsBelow(page) : idsBelowOverflow(page, under);
  const isLowest = heightOf(page) === 1 && !below.slice(0, 1).some((first) => hasOverflowed(first, under));
  for (const lower of below)
    under.add(isLowest ? { kind: 'delete', key: pageKey(lower) } : abandonment(lower));
  return 2 + below.length;
}

/** The children of a page whose height has overflowed its byte, so that it looks like a leaf (`open-pages.ts`). */
function idsBelowOverflow(page: Buffer, under: Pick<Under, 'find'>): readonly PageId[] {
  const ids = idsIn(page);
  const isHighest = (id: PageId): boolean => heightOf(under.find(pageKey(id))?.value ?? EMPTY) === HEIGHT_MAX;
  return ids.every(isHighest) ? ids : [];
}

const hasOverflowed = (id: PageId, under: Pick<Under, 'find'>): boolean =>
  idsBelowOverflow(under.find(pageKey(id))?.value ?? EMPTY, under).length > 0;

export const randomPageId = (random: Prng): PageId =>
  String.fromCharCode(...Array.from({ length: PAGE_ID_BYTES }, () => below(random, 256)));

export interface Under {
  readonly random: Prng;
  find(key: Key): Entry | undefined;
  add(effect: Effect): void;
}

/** The pages that are stored in `under`. */
export class StoredPages implements Pages {
  readonly #under: Under;
  /** The ids that were handed out, whose pages may not have been written yet (D3). */
  #given: Set<PageId> | undefined;

  constructor(under: Under) {
    this.#under = under;
  }

  fresh(): PageId {
    const { random } = this.#under;
    const given = (this.#given ??= new Set());
    for (;;) {
      const id = randomPageId(random);
      if (given.has(id) || this.#under.find(pageKey(id)) !== undefined) continue;
      given.add(id);
      return id;
    }
  }

  read(id: PageId): Buffer {
    const found = this.#under.find(pageKey(id));
    invariant(found !== undefined, 'a collection has all its pages');
    return found.value;
  }

  write(id: PageId, value: Buffer): void {
    this.#under.add({ kind: 'put', key: pageKey(id), value, isCollection: false, expiresAt: 0 });
  }

  delete(id: PageId): void {
    this.#under.add({ kind: 'delete', key: pageKey(id) });
  }

  abandon(id: PageId): void {
    this.#under.add(abandonment(id));
  }
}
