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
import type { SearchIndex } from './search-index.ts';

/**
 * An index is rebuilt to make room for others if that may free the fraction `possible` of it, and the estimate of its
 * garbage is the fraction `likely`. Since a rebuild scans the table, all such indexes must free `ofLimit` of the memory.
 */
const GARBAGE_SHARE_MIN = { possible: 0.25, likely: 0.1, ofLimit: 0.02 };

/** How far one index may exceed the limit within a step. A query that adds rows fails only beyond that. */
const STEP_FACTOR_MAX = 1.5;

/** After so many failed builds, reloads back off, since each may displace newer indexes. */
const PROMPT_RELOADS = 4;
const reloadDelayMsAfter = (failures: number): number =>
  failures <= PROMPT_RELOADS ? 0 : 4 ** (failures - PROMPT_RELOADS) * 2_500;

/** When an index gives up this fraction of the memory, the unloaded ones need not wait for their next attempts. */
const LARGE_SHARE = 0.05;

/**
 * The most indexes in one round of trials, since all that cover a key read it in one step. It is a prime, so that
 * steps of this size reach every index.
 */
const TRIALS_MAX = 97;

/** The pause after a round of trials, so that trials take about a twentieth of the time. */
const pauseMsAfter = (roundMs: number): number => Math.min(Math.max(20 * roundMs, 10_000), 1_800_000);

const garbageOf = ({ bytes, liveBytes }: SearchIndex): number => bytes - liveBytes;

const isWasteful = (index: SearchIndex): boolean =>
  index.isEstablished &&
  index.reclaimableBytes > GARBAGE_SHARE_MIN.possible * index.bytes &&
  garbageOf(index) >= GARBAGE_SHARE_MIN.likely * index.bytes;

/** The fraction of a failed build's size up to which the keys that were written during it are ignored. */
const MARKED_SHARE_MAX = 0.02;

/** What a failed build shows of an index's size. Only its table scan counts: writes meanwhile may have left garbage. */
function provenBytesOf({ contents, builtBytes, markedBytes, bytes, broken }: SearchIndex): number {
  if (contents.isFilled) return builtBytes - markedBytes;
  if (markedBytes > MARKED_SHARE_MAX * bytes) return bytes - markedBytes;
  return broken === undefined ? bytes : Infinity;
}

/** The size of an index without its deleted documents. The garbage of updates counts, since it would soon be back. */
const shrunkenBytesOf = ({ bytes, contents }: SearchIndex): number =>
  (bytes * contents.liveWeight) / Math.max(1, contents.peakWeight, contents.liveWeight);

function forgetFailures(indexes: Iterable<SearchIndex>): void {
  for (const { shortage } of indexes) if (shortage !== undefined) shortage.failures = 0;
}

export class IndexMemory {
  /** The pool limits each index alone. Their sum may exceed the limit until the `victims` are unloaded. */
  readonly pool: MemoryPool;
  /** The indexes on trial, in the order in which they get free memory. */
  readonly trials = new Set<SearchIndex>();
  /** The unfinished builds that `dueRebuilds` has asked for, oldest index first. They must end in this order. */
  readonly rebuilds = new Set<SearchIndex>();
  readonly #bytesMax: number;
  readonly #byName: ReadonlyMap<string, SearchIndex>;
  readonly #serials = new Map<string, number>();
  #sorted: readonly SearchIndex[] | undefined;
  #rotation = 0;
  #roundBeganAt: number | undefined;
  #nextRoundAt: number | undefined;

  constructor(byName: ReadonlyMap<string, SearchIndex>, bytesMax: number, refusal: Refusal) {
    this.pool = { bytes: 0, bytesMax: Infinity, accountBytesMax: STEP_FACTOR_MAX * bytesMax, refusal };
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
    index.shortage = { bytes: Math.max(provenBytesOf(index), bytes), failures: failures + 1 };
    // An index that overflows with writes will be back. The newer ones that it displaces must not back off with it.
    if ((index.contents.isFilled || provenBytesOf(index) < index.bytes) && this.#isLarge(index))
      forgetFailures(this.#byAge.slice(this.#byAge.indexOf(index) + 1));
  }

  /** Must be called before an index is dropped, while it still has its contents. */
  noteDrop(index: SearchIndex): void {
    if (!this.#isLarge(index)) return;
    this.#nextRoundAt = -Infinity;
    forgetFailures(this.#byName.values());
  }

  /** The indexes that exceed the limit alone. */
  oversized(): readonly SearchIndex[] {
    return this.#byAge.filter(({ broken, contents }) =>
      broken === undefined ? contents.memory.bytes > this.#bytesMax : broken.error === this.pool.refusal,
    );
  }

  /**
   * The indexes to rebuild if the loaded ones exceed the limit: those with much garbage, and all newer ones whose builds
   * are unfinished. These would otherwise end first, and seem to fit in memory that the older ones need again. There
   * are none until the last such rebuilds have ended, so each attempt to build an index interrupts the others only once.
   */
  dueRebuilds(): readonly SearchIndex[] {
    if (this.rebuilds.size > 0) return [];
    const loaded = this.#loaded;
    if (loaded.reduce((sum, { bytes }) => sum + bytes, 0) <= this.#bytesMax) return [];
    const [oldest] = this.#wastefulAmong(loaded);
    if (oldest === undefined) return [];
    return loaded.slice(loaded.indexOf(oldest)).filter((index) => isWasteful(index) || !index.isEstablished);
  }

  /** The indexes that do not fit beside the older ones, and the trials for which no memory is free. */
  *victims(): Iterable<SearchIndex> {
    let room = this.#bytesMax;
    for (const index of [...this.#loaded, ...this.trials])
      if (index.bytes > room) yield index;
      else room -= index.bytes;
  }

  /** The unloaded indexes for which the older ones now leave room. That is unknown behind an index in a build. */
  dueReloads(nowMs: number): readonly SearchIndex[] {
    const due: SearchIndex[] = [];
    const wasteful = new Set(this.#wastefulAmong(this.#byAge));
    let room = this.#bytesMax;
    for (const index of this.#byAge) {
      const { unloaded, shortage } = index;
      if (unloaded !== undefined && shortage !== undefined) {
        shortage.failedAt ??= nowMs;
        const hasWaited = nowMs - shortage.failedAt >= reloadDelayMsAfter(shortage.failures);
        if (hasWaited && shortage.bytes < room) due.push(index);
      } else if (!index.contents.isFilled) break;
      else room -= wasteful.has(index) ? shrunkenBytesOf(index) : index.bytes;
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
    this.#rotation += unloaded.length % TRIALS_MAX === 0 ? 1 : TRIALS_MAX;
    const first = this.#rotation % Math.max(1, unloaded.length);
    return [...unloaded.slice(first), ...unloaded.slice(0, first)].slice(0, TRIALS_MAX);
  }

  /** Must be called when no index is unloaded, so that the time until then does not count as a round. */
  endTrials(): void {
    this.#roundBeganAt = undefined;
    this.#nextRoundAt = undefined;
  }

  get #byAge(): readonly SearchIndex[] {
    return (this.#sorted ??= oldestFirst(this.#byName, this.#serials));
  }

  /** Leaves out broken indexes, whose errors are still to be reported. */
  get #loaded(): readonly SearchIndex[] {
    return this.#byAge.filter(({ unloaded, broken }) => unloaded === undefined && broken === undefined);
  }

  #isLarge({ bytes }: SearchIndex): boolean {
    return bytes >= LARGE_SHARE * this.#bytesMax;
  }

  /** The indexes that may be rebuilt to make room for others. */
  #wastefulAmong(indexes: readonly SearchIndex[]): readonly SearchIndex[] {
    const wasteful = indexes.filter(isWasteful);
    const garbage = wasteful.reduce((sum, index) => sum + garbageOf(index), 0);
    return garbage < GARBAGE_SHARE_MIN.ofLimit * this.#bytesMax ? [] : wasteful;
  }
}
