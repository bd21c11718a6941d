/**
 * The pages of one tree that were read or changed. Nothing is written before `save`, so a tree that is dropped has changed nothing.
 *
 * A page is checked against what the one above it says. An earlier version has let the height of some sorted sets overflow its
 * byte, and their branches would be taken for elements.
 */
import { noteProgress } from '../../../../common/progress.ts';
import { DAMAGED } from '../refusal.ts';
import { countAt, countIn, emptyPage, idAt, type Page, type PageId, pageIn } from './page.ts';

/** Where pages are kept. */
export interface Pages {
  /** The id of a page that does not exist. */
  fresh(): PageId;
  read(id: PageId): Buffer;
  write(id: PageId, bytes: Buffer): void;
  delete(id: PageId): void;
  /** Deletes this page and all below it, by and by. */
  abandon(id: PageId): void;
}

/** Whoever goes through a whole tree keeps no more pages than this: a few megabytes. */
const PASSED_MAX = 4_096;

export class OpenPages {
  readonly #pages: Pages;
  readonly #width: number;
  readonly #known = new Map<PageId, Page>();
  /** Undefined: it is deleted. */
  #changed: Map<PageId, Page | undefined> | undefined;
  #abandoned: PageId[] | undefined;

  /** `width`: how many texts an element has. */
  constructor(pages: Pages, width: number) {
    this.#pages = pages;
    this.#width = width;
  }

  /** @throws Refusal if it has not so many elements below it. */
  root(id: PageId, count: number): Page {
    return this.#known.get(id) ?? this.#keep(this.#read(id, count));
  }

  /** @throws Refusal if it is not what its branch says. */
  below(above: Page, place: number): Page {
    const id = idAt(above.items, place);
    return this.#known.get(id) ?? this.#keep(this.#readBelow(above, place, id));
  }

  /** The same for a page that will not be changed, and is one of many. */
  passed(above: Page, place: number): Page {
    if (this.#known.size < PASSED_MAX) return this.below(above, place);
    const id = idAt(above.items, place);
    return this.#known.get(id) ?? this.#readBelow(above, place, id);
  }

  add(height: number, id = this.#pages.fresh()): Page {
    const page = this.#keep(emptyPage(id, height, this.#width));
    this.change(page);
    return page;
  }

  change(page: Page): void {
    (this.#changed ??= new Map<PageId, Page | undefined>()).set(page.id, page);
  }

  delete(id: PageId): void {
    this.#known.delete(id);
    (this.#changed ??= new Map<PageId, Page | undefined>()).set(id, undefined);
  }

  /** What has changed below it is still written, so that all of it is found later. */
  abandon(id: PageId): void {
    (this.#abandoned ??= []).push(id);
  }

  save(): void {
    for (const [id, page] of this.#changed ?? []) {
      noteProgress();
      if (page === undefined) this.#pages.delete(id);
      else this.#pages.write(id, page.items.encoded());
    }
    for (const id of this.#abandoned ?? []) this.#pages.abandon(id);
    this.#changed = this.#abandoned = undefined;
  }

  #keep(page: Page): Page {
    this.#known.set(page.id, page);
    return page;
  }

  #readBelow({ height, items }: Page, place: number, id: PageId): Page {
    const page = this.#read(id, countAt(items, place));
    if (page.height !== height - 1) throw DAMAGED;
    return page;
  }

  #read(id: PageId, count: number): Page {
    const page = pageIn(id, this.#pages.read(id), this.#width);
    if (page === undefined || countIn(page) !== count) throw DAMAGED;
    return page;
  }
}
