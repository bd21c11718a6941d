/**
 * Prefetches a key's pages from disk before the main thread needs them. It is active only while the store is *cold*,
 * that is, not entirely in the page cache.
 *
 *     warm ──(a slow read, and a sampled page is not cached)──► cold ──(no page was missing for a while)──► warm
 *
 * Checking the page cache costs several times as much as a read from memory, so a store that fits into memory never
 * checks.
 */
import type { RangeLimit } from '../../common/store/ordered-store.ts';
import type { Meta } from '../lmdb/meta.ts';
import type { Extent, TreeReader } from '../lmdb/tree-reader.ts';
import type { Prefetch } from '../table-store.ts';

/** A read that takes this long may have hit the disk: no disk is faster, and few reads from memory are slower. */
const FAULT_MS = 0.04;

const COLD_MS = 5_000;

/**
 * How many random pages are tested to confirm that the store is cold. A slow read alone is no proof: the CPU may be
 * busy, and the process also reads other files.
 */
const SAMPLED_PAGES = 16;

/** Access to the operating system's page cache. */
export interface Paging {
  /** Monotonic milliseconds. */
  now(): number;
  /** A number from 0 up to, but not including, 1. */
  random(): number;
  /** A counter that grows whenever this process reads from a disk, by page fault or by system call. */
  diskReads(): number;
  /** Returns undefined if the page cache cannot be queried on this system. */
  openCache(): CachedFile | undefined;
}

export interface CachedFile {
  /** Whether a part of LMDB's file is missing from the page cache. If so, an asynchronous read of it is started. */
  isAwaited(position: number, length: number): boolean;
  close(): void;
}

type Pages = Pick<TreeReader, 'firstAwaited' | 'readAhead' | 'probe'>;

interface Source {
  readonly tables: Pages;
  readonly meta: Pick<Meta, 'pageSize' | 'lastPage'>;
}

/** Runs a read of the file. Returns undefined if the store is damaged, closed or has failed. */
type Attempt = <Result>(read: () => Result) => Result | undefined;

export class Prefetcher {
  readonly #file: Source;
  readonly #paging: Paging;
  readonly #attempt: Attempt;
  #cache: CachedFile | undefined;
  #coldUntil: number | undefined;
  #diskReads: number;
  /** The start of the range that `startRange` has last found in memory. */
  #cachedFrom: Buffer | undefined;

  constructor({ file, paging }: { readonly file: Source; readonly paging: Paging }, attempt: Attempt) {
    this.#file = file;
    this.#paging = paging;
    this.#diskReads = paging.diskReads();
    this.#attempt = attempt;
  }

  get isCold(): boolean {
    if (this.#coldUntil !== undefined && this.#paging.now() > this.#coldUntil) this.#coldUntil = undefined;
    return this.#coldUntil !== undefined;
  }

  /** Call this right after a read that began at `beganAt`, by `Paging.now`. */
  noteRead(beganAt: number): void {
    if (this.#paging.now() - beganAt >= FAULT_MS) this.noteDiskReads();
  }

  /** Samples pages to detect a cold store, if the process has read from a disk since the last call. */
  noteDiskReads(): void {
    const reads = this.#paging.diskReads();
    if (reads === this.#diskReads) return;
    this.#diskReads = reads;
    this.#cache ??= this.#paging.openCache();
    const { pageSize, lastPage } = this.#file.meta;
    for (let count = 0; count < SAMPLED_PAGES && !this.isCold; count += 1)
      this.#isAwaited({
        position: Math.floor(this.#paging.random() * lastPage) * pageSize,
        length: pageSize,
      });
  }

  /** To be called before a range is read. */
  readAhead(from: Buffer, to: Buffer, limit: RangeLimit): void {
    if (!this.isCold || from === this.#cachedFrom) return;
    this.#attempt(() => [...this.#file.tables.readAhead({ from, to }, limit, this.#isAwaited)]);
  }

  startRange(from: Buffer, to: Buffer, limit: RangeLimit): number | undefined {
    // The background scrub may have paused for longer than `COLD_MS`, so test again whether the store is cold.
    if (!this.isCold) this.noteDiskReads();
    if (!this.isCold) return undefined;
    const cached = this.#attempt(() => this.#file.tables.probe({ from, to }, limit, this.#isAwaited));
    this.#cachedFrom = cached === 0 ? undefined : from;
    return cached;
  }

  /**
   * Prefetches a whole range. The walk restarts after each transaction, since the next one may overwrite the pages
   * found so far.
   */
  startScan(from: Buffer, to: Buffer, limit: RangeLimit): Prefetch | undefined {
    let walk: { readonly tables: Pages; readonly needed: Iterator<Extent> } | undefined;
    return this.#awaiting(() => {
      const { tables } = this.#file;
      if (walk?.tables !== tables)
        walk = { tables, needed: tables.readAhead({ from, to }, limit, this.#isAwaited) };
      for (let next = walk.needed.next(); next.done !== true; next = walk.needed.next())
        if (this.#isAwaited(next.value)) return next.value;
      return undefined;
    });
  }

  start(key: Buffer): Prefetch | undefined {
    return this.#awaiting(() => this.#file.tables.firstAwaited(key, this.#isAwaited));
  }

  /** `find` returns the next extent to wait for, and is called again when that has arrived. */
  #awaiting(find: () => Extent | undefined): Prefetch | undefined {
    const missing = (): Extent | undefined => this.#attempt(find);
    let awaited = missing();
    if (awaited === undefined) return undefined;
    return {
      isDone: () => {
        if (awaited !== undefined && !this.#isAwaited(awaited)) awaited = missing();
        return awaited === undefined;
      },
    };
  }

  close(): void {
    this.#cache?.close();
    this.#cache = this.#coldUntil = undefined;
  }

  readonly #isAwaited = ({ position, length }: Extent): boolean => {
    const isAwaited = this.#cache?.isAwaited(position, length) === true;
    if (isAwaited) this.#coldUntil = this.#paging.now() + COLD_MS;
    return isAwaited;
  };
}
