/**
 * Decides which indexes are loaded when `--index-memory` is too small for all (protocol, Q8). An index stays loaded if
 * it fits beside the older loaded ones. Its age is in the catalog, so every replica and every start has the same order.
 *
 * An unloaded index returns in one of two ways:
 *   - It is *reloaded* when the older ones leave more room than its failed builds took. It may displace newer ones.
 *   - It is built *on trial* now and then. It then uses only free memory, and counts as unloaded until it is complete.
 *
 * A failed build proves nothing for long: the index may shrink, or may have held the garbage of a burst of writes. So
 * failures expire, ever more rarely. Hence the oldest indexes that fit are loaded in the end, and an index that never
 * fits interrupts the others only a few times.
 */
import type { CommandError } from '../../keyspace/command-error.ts';
import { oldestFirst } from '../catalog.ts';
import type { MemoryPool } from '../../../common/memory/account.ts';
import type { SearchIndex } from './search-index.ts';

/**
 * An index gives up its garbage for others if that may free the fraction `possible` of it, and the estimate of its
 * garbage is the fraction `likely`. All such indexes together must free `ofLimit` of the memory.
 */
const GARBAGE_SHARE_MIN = { possible: 0.25, likely: 0.1, ofLimit: 0.02 };

/** How far one index may exceed the limit within a step. A query that adds docs fails only beyond that. */
const STEP_FACTOR_MAX = 1.5;

/** Reloads stop after so many failures. Otherwise thousands of indexes could take turns at a small remainder. */
const FAILURES_MAX = 8;

/** How long failures are remembered for an index that has been unloaded for `ageMs`: from a minute to a day. */
const expiryMsAt = (ageMs: number): number => Math.min(Math.max(4 * ageMs, 60_000), 86_400_000);

/** Dropping an index that has this fraction of the memory ends the pause between trials. */
const LARGE_SHARE = 0.05;

/**
 * The most indexes in one round of trials, since all that cover a key read it in one step. It is a prime, so that
 * steps of this size reach every index.
 */
const TRIALS_MAX = 97;

/** The pause after a round of trials, so that trials take about a twentieth of the time. */
const pauseMsAfter = (roundMs: number): number => Math.min(Math.max(20 * roundMs, 10_000), 1_800_000);

const garbageOf = ({ bytes, liveBytes }: SearchIndex): number => bytes - liveBytes;

const isMostlyGarbage = ({ segment }: SearchIndex): boolean => segment.totalWeight >= 2 * segment.liveWeight;

const isWasteful = (index: SearchIndex): boolean =>
  index.isEstablished &&
  index.reclaimableBytes > GARBAGE_SHARE_MIN.possible * index.bytes &&
  garbageOf(index) >= GARBAGE_SHARE_MIN.likely * index.bytes;

export class IndexMemory {
  /** The pool limits each index alone. Their sum may exceed the limit until the `victims` are unloaded. */
  readonly pool: MemoryPool;
  /** The indexes on trial, in the order in which they get free memory. */
  readonly trials = new Set<SearchIndex>();
  readonly #bytesMax: number;
  readonly #byName: ReadonlyMap<string, SearchIndex>;
  readonly #serials = new Map<string, number>();
  #sorted: readonly SearchIndex[] | undefined;
  #rotation = 0;
  #roundBeganAt: number | undefined;
  #nextRoundAt: number | undefined;

  constructor(byName: ReadonlyMap<string, SearchIndex>, bytesMax: number, refusal: CommandError) {
    this.pool = { bytes: 0, bytesMax: Infinity, accountBytesMax: STEP_FACTOR_MAX * bytesMax, refusal };
    this.#bytesMax = bytesMax;
    this.#byName = byName;
  }

  get freeBytes(): number {
    return this.#bytesMax - this.pool.bytes;
  }

  /** Must be called when `byName` changes. */
  noteSchema(): void {
    this.#sorted = undefined;
  }

  noteSerial(name: string, serial: number | undefined): void {
    if (serial === undefined) this.#serials.delete(name);
    else this.#serials.set(name, serial);
    this.#sorted = undefined;
  }

  /** Must be called before a loaded index is unloaded, while it still has its segment. */
  noteUnloading(index: SearchIndex): void {
    const shortage = (index.shortage ??= { bytes: 0, failures: 0 });
    shortage.bytes = index.broken === undefined ? Math.max(index.bytes, shortage.bytes) : Infinity;
    shortage.failures += 1;
  }

  /** Must be called before an index is dropped, while it still has its segment. */
  noteDrop(index: SearchIndex): void {
    if (index.bytes >= LARGE_SHARE * this.#bytesMax) this.#nextRoundAt = -Infinity;
  }

  /** The indexes that exceed the limit alone. */
  oversized(): readonly SearchIndex[] {
    return this.#byAge.filter(({ broken, segment }) =>
      broken === undefined ? segment.memory.bytes > this.#bytesMax : broken.error === this.pool.refusal,
    );
  }

  /**
   * The indexes with much garbage, if the established ones exceed the limit. Unfinished builds do not count: they may
   * never fit, and a rebuild makes searches wait.
   */
  dueRebuilds(): readonly SearchIndex[] {
    const established = this.#loaded.filter(({ isEstablished }) => isEstablished);
    const isFull = established.reduce((sum, { bytes }) => sum + bytes, 0) > this.#bytesMax;
    return isFull ? this.#wasteful : [];
  }

  /**
   * The indexes to compact early, to make room for unloaded ones. Live sizes are estimates, so an index needs twice that
   * room, unless it is mostly garbage.
   */
  *dueCompactions(): Iterable<SearchIndex> {
    let room = this.freeBytes;
    for (const index of this.#wasteful) {
      const needed = (isMostlyGarbage(index) ? 1 : 2) * index.liveBytes;
      if (needed > room) continue;
      room -= needed;
      yield index;
    }
  }

  /** The indexes that are mostly garbage, but have no room for a compaction even without any builds. */
  uncompactable(): readonly SearchIndex[] {
    const room = this.#loaded
      .filter(({ isEstablished }) => isEstablished)
      .reduce((left, { segment }) => left - segment.memory.bytes, this.#bytesMax);
    return this.#wasteful.filter((index) => isMostlyGarbage(index) && index.liveBytes > room);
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
    this.#expireFailures(nowMs);
    const due: SearchIndex[] = [];
    let room = this.#bytesMax;
    for (const index of this.#byAge) {
      const { unloaded, shortage } = index;
      if (unloaded !== undefined && shortage !== undefined) {
        if (shortage.bytes < room && shortage.failures < FAILURES_MAX) due.push(index);
      } else if (!index.segment.isFilled) break;
      else room -= index.bytes;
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
    // An index with an internal error is built again only when its failures expire.
    const unloaded = this.#byAge.filter((index) => index.unloaded === this.pool.refusal);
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

  /** Leaves out indexes whose schemas do not parse, which are never built. */
  get #byAge(): readonly SearchIndex[] {
    return (this.#sorted ??= oldestFirst(this.#byName, this.#serials).filter(
      ({ schema }) => schema.parseError === undefined,
    ));
  }

  /** Leaves out broken indexes, whose errors are still to be reported. */
  get #loaded(): readonly SearchIndex[] {
    return this.#byAge.filter(({ unloaded, broken }) => unloaded === undefined && broken === undefined);
  }

  get #wasteful(): readonly SearchIndex[] {
    const wasteful = this.#loaded.filter(isWasteful);
    const garbage = wasteful.reduce((sum, index) => sum + garbageOf(index), 0);
    return garbage < GARBAGE_SHARE_MIN.ofLimit * this.#bytesMax ? [] : wasteful;
  }

  /** When an index's failures expire, so do those of all newer ones, so that their reloads share one interruption. */
  #expireFailures(nowMs: number): void {
    let isDue = false;
    for (const { shortage } of this.#byAge) {
      if (shortage === undefined) continue;
      shortage.since ??= nowMs;
      shortage.expiresAt ??= nowMs + expiryMsAt(0);
      isDue ||= nowMs >= shortage.expiresAt;
      if (!isDue) continue;
      shortage.bytes = 0;
      shortage.failures = 0;
      shortage.expiresAt = nowMs + expiryMsAt(nowMs - shortage.since);
    }
  }
}
