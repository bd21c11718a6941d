/** The page cache under a simulated LMDB. Each key lies on one of a few pages, which stay in memory for some time after they were read. */
import { checksum } from '../../../src/common/util/checksum.ts';
import type { Extent } from '../../../src/storage/lmdb/tree-reader.ts';
import type { CachedFile, Paging } from '../../../src/storage/prefetch/prefetcher.ts';
import type { World } from '../world.ts';
import type { StorageCounts } from './counts.ts';

export const PAGES = { pageSize: 1, lastPage: 16 };

/** How long a read seems to take that waits for the disk. Nobody but the prefetcher notices. */
const FAULT_MS = 0.1;

export const extentOf = (key: Buffer): Extent => ({ position: checksum(key) % PAGES.lastPage, length: 1 });

export class SimulatedPaging implements Paging {
  readonly #world: World;
  readonly #residentMs: number;
  readonly #counts: StorageCounts;
  /** When each page has arrived in memory, or will. */
  readonly #arrivals = new Array<number>(PAGES.lastPage).fill(-Infinity);
  #faults = 0;

  /** With `residentMs` of Infinity, the store is never cold. */
  constructor(world: World, residentMs: number, counts: StorageCounts) {
    this.#world = world;
    this.#residentMs = residentMs;
    this.#counts = counts;
  }

  now(): number {
    return this.#world.now + this.#faults * FAULT_MS;
  }

  random(): number {
    return this.#world.random.next();
  }

  diskReads(): number {
    return this.#faults;
  }

  openCache(): CachedFile {
    return { isAwaited: (page) => this.#isAwaited(page), close: () => undefined };
  }

  /** A read needs this key's page now. */
  touch(key: Buffer): void {
    if (this.#residentMs === Infinity) return;
    const { position: page } = extentOf(key);
    if (!this.#isEvicted(page) && this.#arrivals[page] <= this.#world.now) return;
    this.#faults += 1;
    this.#arrivals[page] = this.#world.now;
  }

  #isAwaited(page: number): boolean {
    if (this.#isEvicted(page)) {
      this.#counts.pagesPrefetched += 1;
      this.#arrivals[page] = this.#world.now + this.#world.between(1, 50) / 10;
    }
    return this.#arrivals[page] > this.#world.now;
  }

  #isEvicted(page: number): boolean {
    return this.#world.now - this.#arrivals[page] > this.#residentMs;
  }
}
