/**
 * Turns prefetching off if the file system ignores it. ZFS, for example, prefetches only into its own cache. The page
 * then never appears in the page cache, and every command would wait for it until a timeout.
 *
 * A slow disk also delays pages. A blocking read of an overdue page tells the two cases apart: it is slow only on a
 * slow disk.
 */
import type { Extent } from '../lmdb/tree-reader.ts';
import type { CachedFile } from './prefetcher.ts';

/**
 * A page counts as late if it is still missing between `LATE_MS` and `STALE_MS` after its request. After that, it may
 * have arrived and been evicted again.
 */
const LATE_MS = 200;
const STALE_MS = 1_000;

const QUICK_MS = 20;
const WATCHED_BYTES_MAX = 64 << 10;

/** After `UNHEEDED_MAX` late pages in a row that could each be read at once, prefetching is off for `OFF_MS`. */
const UNHEEDED_MAX = 3;
const OFF_MS = 600_000;

/** The pause before the next test read after a slow one, since test reads block the event loop. */
const REST_MS = 60_000;

export interface Reads {
  /** Monotonic milliseconds. */
  now(): number;
  /** Reads a part of the file, and blocks until it is there. */
  read(extent: Extent): void;
}

export class CheckedPageCache implements CachedFile {
  readonly #cache: CachedFile;
  readonly #reads: Reads;
  #watched: (Extent & { readonly since: number }) | undefined;
  #unheeded = 0;
  #offUntil = -Infinity;
  #restsUntil = -Infinity;

  constructor(cache: CachedFile, reads: Reads) {
    this.#cache = cache;
    this.#reads = reads;
  }

  isAwaited(position: number, length: number): boolean {
    const now = this.#reads.now();
    if (now < this.#offUntil || !this.#cache.isAwaited(position, length)) return false;
    if (this.#watched !== undefined && now - this.#watched.since >= LATE_MS) this.#judge(this.#watched, now);
    if (now >= this.#restsUntil && length <= WATCHED_BYTES_MAX)
      this.#watched ??= { position, length, since: now };
    return now >= this.#offUntil;
  }

  #judge(watched: Extent & { readonly since: number }, now: number): void {
    this.#watched = undefined;
    if (now - watched.since > STALE_MS) return;
    const isLate = this.#cache.isAwaited(watched.position, watched.length);
    if (isLate) this.#reads.read(watched);
    const isSlow = isLate && this.#reads.now() - now > QUICK_MS;
    if (isSlow) this.#restsUntil = now + REST_MS;
    this.#unheeded = isLate && !isSlow ? this.#unheeded + 1 : 0;
    if (this.#unheeded >= UNHEEDED_MAX) this.#offUntil = now + OFF_MS;
  }

  close(): void {
    this.#cache.close();
  }
}
