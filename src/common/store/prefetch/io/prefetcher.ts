/**
 * Has the pages of a key read from the disk before the main thread needs them.
 *
 *     warm: nothing is looked at ──(a read has waited for the disk)───► cold ──(no page was missing for a while)──► warm
 *
 * To look costs several times as much as a read from memory, so a store that fits there never does.
 */
import type { Extent, TreeReader } from '../../lmdb/tree-reader.ts';
import type { Prefetch } from '../../ordered-store.ts';
import { PageCache } from './page-cache.ts';

/** No disk is faster, and few reads from memory are slower. */
const FAULT_MS = 0.04;

const COLD_MS = 5_000;

interface Source {
  readonly fd: number;
  readonly tables: TreeReader;
}

/** It grows with each, through the map or not. */
function diskReads(): number {
  const { majorPageFault, fsRead } = process.resourceUsage();
  return majorPageFault + fsRead;
}

export class Prefetcher {
  readonly #file: Source;
  /** Runs a read of the file. Undefined: the store is damaged, closed or has failed. */
  readonly #attempt: (read: () => Extent | undefined) => Extent | undefined;
  #cache: PageCache | undefined;
  #coldUntil: number | undefined;
  #diskReads = diskReads();

  constructor(file: Source, attempt: (read: () => Extent | undefined) => Extent | undefined) {
    this.#file = file;
    this.#attempt = attempt;
  }

  get isCold(): boolean {
    if (this.#coldUntil !== undefined && performance.now() > this.#coldUntil) this.#coldUntil = undefined;
    return this.#coldUntil !== undefined;
  }

  /** A read has begun then, by `performance.now`, and has just ended. */
  noteRead(beganAt: number): void {
    const now = performance.now();
    if (now - beganAt < FAULT_MS) return;
    const reads = diskReads();
    if (reads === this.#diskReads) return;
    this.#diskReads = reads;
    this.#cache ??= PageCache.of(this.#file.fd);
    if (this.#cache !== undefined) this.#coldUntil = now + COLD_MS;
  }

  start(key: Buffer): Prefetch | undefined {
    const missing = (): Extent | undefined =>
      this.#attempt(() => this.#file.tables.firstAwaited(key, this.#isAwaited));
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
    if (isAwaited) this.#coldUntil = performance.now() + COLD_MS;
    return isAwaited;
  };
}
