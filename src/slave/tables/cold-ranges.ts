/**
 * Prefetching for full-table readers, such as the scrub and backups, so that they do not block the main thread on the
 * disk.
 */
import type { RangeLimit } from '../../common/store/ordered-store.ts';
import type { Instant } from '../../common/time.ts';
import type { Span } from '../log/store-layout.ts';
import type { TableStore } from '../../storage/table-store.ts';

/**
 * After this many consecutive misses, over at least this time, the reader gives up prefetching and blocks on the disk.
 * A small page cache might otherwise keep evicting the pages before they are read.
 */
const MISSES_MAX = 16;
const MISSING_MS_MAX = 3_000;

/** Counts how often in a row a reader has found its pages missing from memory. */
export class Misses {
  #misses: { count: number; readonly since: Instant } | undefined;

  /** Whether the reader should retry later, instead of blocking on the disk. */
  shouldReturn(isMissing: boolean, now: Instant): boolean {
    if (isMissing && this.#mayMiss(now)) return true;
    this.#misses = undefined;
    return false;
  }

  #mayMiss(now: Instant): boolean {
    const misses = (this.#misses ??= { count: 0, since: now });
    misses.count += 1;
    return misses.count <= MISSES_MAX || now - misses.since < MISSING_MS_MAX;
  }
}

export class ColdRanges {
  readonly #misses = new Misses();

  /**
   * The limit, reduced to what is in memory. Returns undefined if nothing is there yet, and the reader should try
   * later.
   */
  limitFor(store: TableStore, { from, to }: Span, limit: RangeLimit, now: Instant): RangeLimit | undefined {
    const cached = store.prefetchRange(from, to, limit) ?? limit.records;
    if (this.#misses.shouldReturn(cached === 0, now)) return undefined;
    return cached === 0 ? limit : { records: cached, bytes: limit.bytes };
  }
}
