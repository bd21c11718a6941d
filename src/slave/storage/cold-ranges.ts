/** Keeps a reader that goes through a whole table, as the scrub and a backup do, from waiting for the disk in the main thread. */
import type { RangeLimit, TableStore } from '../../common/store/ordered-store.ts';
import type { Span } from '../log/store-layout.ts';

/** Then it waits after all, since a small cache may drop pages before they are read. */
const MISSES_MAX = 16;

export class ColdRanges {
  #misses = 0;

  /** The limit, cut to what is in memory. Undefined: nothing is yet, so the reader should come again. */
  limitFor(
    store: Pick<TableStore, 'prefetchRange'>,
    { from, to }: Span,
    limit: RangeLimit,
  ): RangeLimit | undefined {
    const cached = store.prefetchRange?.(from, to, limit);
    this.#misses = cached === 0 && this.#misses < MISSES_MAX ? this.#misses + 1 : 0;
    if (this.#misses > 0) return undefined;
    return cached === undefined || cached === 0 ? limit : { records: cached, bytes: limit.bytes };
  }
}
