/**
 * Decides which indexes are loaded when `--index-memory` is too small for all (protocol, Q8).
 *
 * Over the limit, graphs and garbage are given up, and then the newest index is unloaded. One unloaded index at a time is built
 * again in free memory, after a pause that doubles, or as soon as more is free than its last build took. An index's age
 * is in the catalog, so every start admits the oldest first.
 */
import { doublingPauseMs } from '../../../common/util/doubling-pause.ts';
import type { CommandError } from '../../keyspace/command-error.ts';
import { oldestFirst } from '../catalog.ts';
import type { MemoryPool } from '../../../common/memory/account.ts';
import type { SearchIndex } from './search-index.ts';

/** An index gives up its garbage for others if that is this fraction of it. */
const GARBAGE_SHARE_MIN = 0.25;

/** How far one index may exceed the limit within a step. A query that adds docs fails only beyond that. */
const STEP_FACTOR_MAX = 1.5;

const RETRY_PAUSE = { firstMs: 10_000, maxMs: 1_800_000 };

export class IndexMemory {
  /** The pool limits each index alone. Their sum may exceed the limit until the `victims` are unloaded. */
  readonly pool: MemoryPool;
  /** The unloaded index that is being built again. It counts as unloaded until it is complete. */
  retried: SearchIndex | undefined;
  readonly #bytesMax: number;
  readonly #byName: ReadonlyMap<string, SearchIndex>;
  readonly #serials = new Map<string, number>();
  #sorted: readonly SearchIndex[] | undefined;

  constructor(byName: ReadonlyMap<string, SearchIndex>, bytesMax: number, refusal: CommandError) {
    this.pool = { bytes: 0, bytesMax: Infinity, accountBytesMax: STEP_FACTOR_MAX * bytesMax, refusal };
    this.#bytesMax = bytesMax;
    this.#byName = byName;
  }

  get freeBytes(): number {
    return this.#bytesMax - this.pool.bytes;
  }

  /** Leaves out indexes whose schemas do not parse, which are never built. */
  get byAge(): readonly SearchIndex[] {
    return (this.#sorted ??= oldestFirst(this.#byName, this.#serials).filter(
      ({ schema }) => schema.parseError === undefined,
    ));
  }

  /** The indexes in use that have much garbage. */
  get wasteful(): readonly SearchIndex[] {
    return this.#established.filter(({ bytes, liveBytes }) => bytes - liveBytes >= GARBAGE_SHARE_MIN * bytes);
  }

  /** Whether the indexes in use exceed the limit. Builds do not count, since they may never fit. */
  get isOutgrown(): boolean {
    return this.#established.reduce((sum, { bytes }) => sum + bytes, 0) > this.#bytesMax;
  }

  /** Must be called when `byName` changes. */
  noteSchema(): void {
    this.#sorted = undefined;
  }

  noteSerial(name: string, serial: number | undefined): void {
    if (serial === this.#serials.get(name)) return;
    if (serial === undefined) this.#serials.delete(name);
    else this.#serials.set(name, serial);
    this.#sorted = undefined;
  }

  /** Must be called before an index is unloaded, or its retry is given up, while it still has its segment. */
  noteUnloading(index: SearchIndex): void {
    const { retry, broken, bytes } = index;
    index.retry = { failures: (retry?.failures ?? -1) + 1, bytes: broken === undefined ? bytes : Infinity };
  }

  /** The indexes that do not fit beside the older ones. A build does not take the place of an older one among them. */
  *victims(): Iterable<SearchIndex> {
    let room = this.#bytesMax;
    let isFull = false;
    for (const index of this.#loaded) {
      isFull ||= index.bytes > room;
      if (index.bytes > room || (isFull && !index.isEstablished)) yield index;
      else room -= index.bytes;
    }
  }

  /** The oldest unloaded index whose time has come, unless one is being retried. */
  dueRetry(nowMs: number): SearchIndex | undefined {
    if (this.retried !== undefined) return undefined;
    return this.byAge.find(({ retry, quarantinedKey }) => {
      if (retry === undefined || quarantinedKey !== undefined) return false;
      retry.at ??= nowMs + doublingPauseMs(RETRY_PAUSE, retry.failures);
      return nowMs >= retry.at || this.freeBytes > retry.bytes;
    });
  }

  /** Leaves out broken indexes, whose errors are still to be reported. */
  get #loaded(): readonly SearchIndex[] {
    return this.byAge.filter(({ unloaded, broken }) => unloaded === undefined && broken === undefined);
  }

  get #established(): readonly SearchIndex[] {
    return this.#loaded.filter(({ isEstablished }) => isEstablished);
  }
}
