/**
 * Decides which indexes are loaded when `--index-memory` is too small for all (protocol, Q8). An index stays loaded if
 * it fits beside the older loaded ones. Its age is in the catalog, so every replica and every start has the same order.
 *
 * An unloaded index returns in one of two ways:
 *   - It is *reloaded* when the older ones leave more room than its failed builds took. It may displace newer ones.
 *   - Only a build can show that it has shrunk, so it is built *on trial* now and then. It then uses only free memory,
 *     and counts as unloaded until it is complete. So an index that never fits does not keep interrupting the others.
 */
import type { Refusal } from '../../keyspace/refusal.ts';
import { oldestFirst } from '../catalog.ts';
import type { MemoryPool } from '../memory.ts';
import type { SearchIndex, Shortage } from './search-index.ts';

/** An index whose garbage may exceed this fraction of its size is rebuilt instead of unloaded. */
const RECLAIMED_SHARE_MIN = 0.25;

/**
 * Such indexes are also rebuilt to make room for others. Each must have an estimated `ofIndex` of garbage. Since a
 * rebuild scans the table, all together must free `ofLimit` of the memory.
 */
const GARBAGE_SHARE_MIN = { ofIndex: 0.1, ofLimit: 0.02 };

/** After so many failed builds an index is only tried. Otherwise thousands could take turns at a small remainder. */
const FAILURES_MAX = 8;

/** Dropping an index that has this fraction of the memory ends the pause between trials. */
const LARGE_SHARE = 0.05;

/** The most indexes in one round of trials. All that cover a key read it in one step. */
const TRIALS_MAX = 100;

/** The pause after a round of trials, so that trials take about a twentieth of the time. */
const pauseMsAfter = (roundMs: number): number => Math.min(Math.max(20 * roundMs, 10_000), 1_800_000);

export const isWorthRebuilding = ({ reclaimableBytes, bytes, unloaded }: SearchIndex): boolean =>
  unloaded === undefined && reclaimableBytes > RECLAIMED_SHARE_MIN * bytes;

const garbageOf = ({ bytes, liveBytes }: SearchIndex): number => bytes - liveBytes;

const mayFit = (shortage: Shortage | undefined, room: number): boolean =>
  shortage !== undefined && shortage.bytes < room && shortage.failures < FAILURES_MAX;

export class IndexMemory {
  /** The pool limits each index alone. Their sum exceeds the limit until the next call of `victims`. */
  readonly pool: MemoryPool;
  /** The indexes on trial, in the order in which they get free memory. */
  readonly trials = new Set<SearchIndex>();
  readonly #bytesMax: number;
  readonly #byName: ReadonlyMap<string, SearchIndex>;
  readonly #serials = new Map<string, number>();
  #sorted: readonly SearchIndex[] | undefined;
  #hasDropFreedMemory = false;
  #rotation = 0;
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
    const { bytes = 0, failures = 0 } = index.shortage ?? {};
    index.shortage = {
      bytes: index.broken === undefined ? Math.max(index.bytes, bytes) : Infinity,
      failures: failures + 1,
    };
  }

  /** Must be called before an index is dropped, while it still has its contents. */
  noteDrop({ bytes }: SearchIndex): void {
    this.#hasDropFreedMemory ||= bytes > 0;
    if (bytes >= LARGE_SHARE * this.#bytesMax) this.#nextRoundAt = -Infinity;
  }

  /** Yields the indexes that must give up their memory. The caller empties each before it takes the next. */
  *victims(): Iterable<SearchIndex> {
    yield* this.#byAge.filter(({ broken }) => broken?.error === this.pool.refusal);
    // An index with any other error is left to the caller, who must report that error.
    const loaded = this.#byAge.filter(
      ({ unloaded, broken }) => unloaded === undefined && broken === undefined,
    );
    let excess = loaded.reduce((sum, { bytes }) => sum + bytes, -this.#bytesMax);
    for (const index of excess > 0 ? this.#wastefulAmong(loaded) : []) {
      if (excess <= -GARBAGE_SHARE_MIN.ofLimit * this.#bytesMax) break;
      excess -= garbageOf(index);
      yield index;
    }
    let room = this.#bytesMax;
    for (const index of [...loaded, ...this.trials])
      if (index.bytes > room) yield index;
      else room -= index.bytes;
  }

  /** The unloaded indexes for which the older ones now leave room. That is unknown behind an index in a build. */
  dueReloads(): readonly SearchIndex[] {
    if (this.#hasDropFreedMemory) this.#forgetFailures();
    const due: SearchIndex[] = [];
    const wasteful = new Set(this.#wastefulAmong(this.#byAge));
    let room = this.#bytesMax;
    for (const index of this.#byAge) {
      if (index.unloaded !== undefined) {
        if (mayFit(index.shortage, room)) due.push(index);
      } else if (!index.contents.isFilled) break;
      else room -= wasteful.has(index) ? index.liveBytes : index.bytes;
    }
    return due;
  }

  /**
   * The indexes to try, if a round of trials is due. Each round puts another one first, or an index that never fits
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
    this.#rotation += unloaded.length > TRIALS_MAX ? TRIALS_MAX : 1;
    const first = this.#rotation % Math.max(1, unloaded.length);
    return [...unloaded.slice(first), ...unloaded.slice(0, first)].slice(0, TRIALS_MAX);
  }

  /** Must be called when no index is unloaded, so that the time until then does not count as a round. */
  endTrials(): void {
    this.#roundBeganAt = undefined;
    this.#nextRoundAt = undefined;
  }

  #forgetFailures(): void {
    this.#hasDropFreedMemory = false;
    for (const { shortage } of this.#byAge) if (shortage !== undefined) shortage.failures = 0;
  }

  get #byAge(): readonly SearchIndex[] {
    return (this.#sorted ??= oldestFirst(this.#byName, this.#serials));
  }

  /** The indexes that may be rebuilt to make room for others, those with the most garbage first. */
  #wastefulAmong(indexes: readonly SearchIndex[]): readonly SearchIndex[] {
    const wasteful = indexes.filter(
      (index) => isWorthRebuilding(index) && garbageOf(index) >= GARBAGE_SHARE_MIN.ofIndex * index.bytes,
    );
    const garbage = wasteful.reduce((sum, index) => sum + garbageOf(index), 0);
    if (garbage < GARBAGE_SHARE_MIN.ofLimit * this.#bytesMax) return [];
    return wasteful.sort((one, other) => garbageOf(other) - garbageOf(one));
  }
}
