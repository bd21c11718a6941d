/**
 * The page cache of one B+ tree. Nothing is written until `save`, so discarding the cache discards all changes.
 *
 * Each page is checked against the height and count that its parent expects. An earlier version of Piazza let the
 * height of some sorted sets overflow its byte, and without the check their branches would be read as elements.
 */
import { noteWork } from '../../../common/memory/drawing.ts';
import { DAMAGED } from '../command-error.ts';
import { countAt, countIn, emptyPage, idAt, leadsTo, type Page, type PageId, pageIn } from './page.ts';

/** Where pages are kept. */
export interface Pages {
  /** Allocates an unused page id. */
  fresh(): PageId;
  read(id: PageId): Buffer;
  write(id: PageId, bytes: Buffer): void;
  delete(id: PageId): void;
  /** Schedules this page and all pages below it for deletion in the background. */
  abandon(id: PageId): void;
  /** Counts the memory of a page that is deleted before it is written. Its former parents may still refer to it. */
  weigh?(bytes: Buffer): void;
}

/** The cache size beyond which leaf pages are kept only if they change. Scans over many pages use the lower limit. */
const KEPT_BYTES_MAX = 32 << 20;
const PASSED_BYTES_MAX = 4 << 20;

export class OpenPages {
  readonly #pages: Pages;
  readonly #width: number;
  readonly #known = new Map<PageId, Page>();
  #keptBytes = 0;
  /** The changed pages. A deleted page maps to undefined. */
  #changed: Map<PageId, Page | undefined> | undefined;
  #abandoned: PageId[] | undefined;

  /** `width` is the number of strings per element. */
  constructor(pages: Pages, width: number) {
    this.#pages = pages;
    this.#width = width;
  }

  get isSaved(): boolean {
    return this.#changed === undefined && this.#abandoned === undefined;
  }

  /** @throws CommandError if the root does not have `count` elements below it. */
  root(id: PageId, count: number): Page {
    return this.#known.get(id) ?? this.#keep(this.#read(id, count), Infinity);
  }

  /** The child page at a branch. @throws CommandError if the child's height or count does not match the branch. */
  below(above: Page, place: number, keptBytesMax = KEPT_BYTES_MAX): Page {
    const { height, items } = above;
    const last = above.open?.[place];
    if (last !== undefined && leadsTo(items, place, last.id)) return last;
    const id = idAt(items, place);
    const known = this.#known.get(id);
    if (known !== undefined) return ((above.open ??= new Array<Page | undefined>(items.size))[place] = known);
    const page = this.#read(id, countAt(items, place));
    if (page.height !== height - 1) throw DAMAGED;
    return this.#keep(page, keptBytesMax);
  }

  /** Like `below`, for a scan over many pages, of which fewer are cached. */
  passed(above: Page, place: number): Page {
    return this.below(above, place, PASSED_BYTES_MAX);
  }

  add(height: number, id = this.#pages.fresh()): Page {
    const page = emptyPage(id, height, this.#width);
    this.change(page);
    return page;
  }

  /** Marks a page as changed. Must be called before the page is fetched again. */
  change(page: Page): void {
    if (page.isChanged) return;
    page.isChanged = true;
    (this.#changed ??= new Map<PageId, Page | undefined>()).set(page.id, page);
    this.#known.set(page.id, page);
  }

  delete(id: PageId): void {
    const page = this.#known.get(id);
    if (page?.isChanged === true) this.#pages.weigh?.(page.items.bytes);
    this.#known.delete(id);
    (this.#changed ??= new Map<PageId, Page | undefined>()).set(id, undefined);
  }

  /** Abandons a subtree. Its changed pages are still written, so that the later removal finds all of them. */
  abandon(id: PageId): void {
    (this.#abandoned ??= []).push(id);
  }

  save(): void {
    for (const [id, page] of this.#changed ?? []) {
      noteWork();
      if (page === undefined) this.#pages.delete(id);
      else this.#write(page);
    }
    for (const id of this.#abandoned ?? []) this.#pages.abandon(id);
    this.#changed = this.#abandoned = undefined;
  }

  #write(page: Page): void {
    page.isChanged = false;
    this.#pages.write(page.id, page.items.encoded());
  }

  #keep(page: Page, keptBytesMax: number): Page {
    if (page.height === 0 && this.#keptBytes >= keptBytesMax) return page;
    this.#keptBytes += page.items.length;
    this.#known.set(page.id, page);
    return page;
  }

  #read(id: PageId, count: number): Page {
    const page = pageIn(id, this.#pages.read(id), this.#width);
    if (page === undefined || countIn(page) !== count) throw DAMAGED;
    return page;
  }
}
