/**
 * Decides which indexes are loaded when `--index-memory` is too small for all (protocol, Q8). An index stays loaded if
 * it fits beside the older loaded ones. Its age is in the catalog, so every replica and every start has the same order.
 *
 * An unloaded index returns in one of two ways:
 *   - It is *reloaded* as soon as the older ones leave more room than it is known to need. It may displace newer ones.
 *   - Whether it has shrunk is unknown, so it is built *on trial* now and then. It then uses only free memory, and
 *     counts as unloaded until it is complete.
 */
import type { Refusal } from '../../keyspace/refusal.ts';
import { oldestFirst } from '../catalog.ts';
import type { MemoryPool } from '../memory.ts';
import type { SearchIndex } from './search-index.ts';

/** An index whose garbage may exceed this fraction of its size is rebuilt instead of unloaded. */
const RECLAIMED_SHARE_MIN = 0.25;

/** It is also rebuilt to make room for other indexes, if its estimated garbage is this fraction of the limit. */
const WASTED_SHARE_MIN = 0.02;

/** Each failed reload raises an index's known need by at least the limit divided by this, so reloads come to an end. */
const RELOADS_MAX = 16;

/** The pause after a round of trials, so that trials take about a twentieth of the time. */
const pauseMsAfter = (roundMs: number): number => Math.min(Math.max(20 * roundMs, 10_000), 1_800_000);

export const isWorthRebuilding = ({ reclaimableBytes, bytes, unloaded }: SearchIndex): boolean =>
  unloaded === undefined && reclaimableBytes > RECLAIMED_SHARE_MIN * bytes;

export class IndexMemory {
  /** The pool limits each index alone. Their sum exceeds the limit until the next call of `victims`. */
  readonly pool: MemoryPool;
  /** The indexes on trial, in the order in which they get free memory. */
  readonly trials = new Set<SearchIndex>();
  readonly #bytesMax: number;
  readonly #byName: ReadonlyMap<string, SearchIndex>;
  readonly #serials = new Map<string, number>();
  #sorted: readonly SearchIndex[] | undefined;
  #rounds = 0;
  #roundBeganAt: number | undefined;
  #nextRoundAt: number | undefined;

  constructor(byName: ReadonlyMap<string, SearchIndex>, bytesMax: number, refusal: Refusal) {
    this.pool = { bytes: 0, bytesMax: Infinity, accountBytesMax: bytesMax, refusal };
    this.#bytesMax = bytesMax;
    this.#byName = byName;
  }

  get freeBytes(): number {
    return this.#bytesMax - this.pool.bytes;
  }

  /** Must be called when `byName` changes. */
  noteDefinition(): void {
    this.#sorted = undefined;
  }

  noteSerial(name: string, serial: number | undefined): void {
    if (serial === undefined) this.#serials.delete(name);
    else this.#serials.set(name, serial);
    this.#sorted = undefined;
  }

  /** Must be called before a loaded index is unloaded, while it still has its contents. */
  noteUnloading(index: SearchIndex): void {
    const raised = index.neededBytes === 0 ? 0 : index.neededBytes + this.#bytesMax / RELOADS_MAX;
    index.neededBytes = index.broken === undefined ? Math.max(index.bytes, raised) : Infinity;
  }

  /** Yields the indexes that must give up their memory. The caller empties each before it takes the next. */
  *victims(): Iterable<SearchIndex> {
    yield* this.#byAge.filter(({ broken }) => broken?.error === this.pool.refusal);
    // An index with any other error is left to the caller, who must report that error.
    const loaded = this.#byAge.filter(
      ({ unloaded, broken }) => unloaded === undefined && broken === undefined,
    );
    let excess = loaded.reduce((sum, { bytes }) => sum + bytes, -this.#bytesMax);
    for (const index of loaded.toReversed()) {
      if (excess <= 0) break;
      if (!this.#isWasteful(index)) continue;
      excess -= index.bytes;
      yield index;
    }
    let room = this.#bytesMax;
    for (const index of [...loaded, ...this.trials])
      if (index.bytes > room) yield index;
      else room -= index.bytes;
  }

  /** The unloaded indexes for which the older ones now leave room. That is unknown behind an index in a build. */
  dueReloads(): readonly SearchIndex[] {
    const due: SearchIndex[] = [];
    let room = this.#bytesMax;
    for (const index of this.#byAge) {
      if (index.unloaded !== undefined) {
        if (index.neededBytes < room) due.push(index);
      } else if (!index.contents.isFilled) break;
      else room -= this.#isWasteful(index) ? index.liveBytes : index.bytes;
    }
    return due;
  }

  /**
   * All unloaded indexes, if a round of trials is due. Each round puts another one first, or an index that never fits
   * could always take the memory of one that does.
   */
  dueTrials(nowMs: number): readonly SearchIndex[] {
    if (this.trials.size > 0) return [];
    const lastMs = nowMs - (this.#roundBeganAt ?? nowMs);
    this.#roundBeganAt = undefined;
    this.#nextRoundAt ??= nowMs + pauseMsAfter(lastMs);
    if (nowMs < this.#nextRoundAt) return [];
    this.#nextRoundAt = undefined;
    const unloaded = this.#byAge.filter((index) => index.unloaded !== undefined);
    this.#roundBeganAt = nowMs;
    this.#rounds += 1;
    const first = this.#rounds % Math.max(1, unloaded.length);
    return [...unloaded.slice(first), ...unloaded.slice(0, first)];
  }

  /** Must be called when no index is unloaded, so that the time until then does not count as a round. */
  endTrials(): void {
    this.#roundBeganAt = undefined;
    this.#nextRoundAt = undefined;
  }

  get #byAge(): readonly SearchIndex[] {
    return (this.#sorted ??= oldestFirst(this.#byName, this.#serials));
  }

  #isWasteful(index: SearchIndex): boolean {
    return isWorthRebuilding(index) && index.bytes - index.liveBytes >= WASTED_SHARE_MIN * this.#bytesMax;
  }
}
