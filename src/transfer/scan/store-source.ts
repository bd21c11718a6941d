/**
 * A Redis or Piazza as the source of a live migration (a move) that lists the keys with SCAN, and learns of later
 * changes through CLIENT TRACKING.
 */
import type { Key } from '../../common/ids.ts';
import type { Keyspace } from '../remote/keyspace.ts';
import type { RemoteStore } from '../remote/store.ts';
import { type Listener, RemoteTracking } from '../remote/tracking.ts';
import { checkStream, copiedValuesOf, valuesForRedisOf } from '../remote/copied-values.ts';
import type { RemoteKey } from '../remote/values.ts';
import type { Pages, ScanSource } from './endpoints.ts';
import type { CatalogItem } from '../../redis/dumps/indexes/catalog-item.ts';
import { withoutSkipped, obstacleIn } from '../indexes/compatibility.ts';
import { moveError } from '../move-error.ts';
import { hiddenFunctionsText, skippingIndexes, skipsPart } from '../skipped-keys.ts';

export interface SourceOptions {
  readonly store: RemoteStore;
  readonly listener: Listener;
  readonly skip: readonly string[];
  /** Whether the target is a Redis, which searches the graph in a vector set's payload. Piazza builds its own. */
  readonly isForRedis: boolean;
  readonly misreadsStreams?: boolean;
  readonly wallMs: () => number;
  readonly signal: AbortSignal;
  /**
   * Waits for the final client tracking reports. Needed for a Piazza, where a reply to PING does not prove that all
   * reports have arrived.
   */
  readonly awaitLastReports?: () => Promise<void>;
}

export class StoreSource implements ScanSource {
  readonly reports: ScanSource['reports'];
  readonly #options: SourceOptions;
  readonly #tracking: RemoteTracking | undefined;
  /**
   * The source's count of SWAPDB calls, which is polled because tracking does not report swaps. Undefined if INFO lacks
   * the count; the check before a move warns about that.
   */
  #swaps: number | undefined;

  static async open(options: SourceOptions): Promise<StoreSource> {
    return new StoreSource(
      options,
      await RemoteTracking.open(options.store, options.listener, options.signal),
    );
  }

  private constructor(options: SourceOptions, tracking: RemoteTracking | undefined) {
    this.#options = options;
    this.#tracking = tracking;
    this.reports = tracking === undefined ? 'none' : options.store.isPiazza ? 'all' : 'not-groups';
  }

  async flush(isLast: boolean): Promise<void> {
    const { store, listener, awaitLastReports } = this.#options;
    if (isLast) await awaitLastReports?.();
    await Promise.all([this.#tracking?.flush(), store.check()]);
    if (store.isPiazza) return;
    const swaps = await store.sumOf('commandstats', 'cmdstat_swapdb', 0);
    if (swaps !== undefined && swaps > (this.#swaps ?? swaps)) listener.missed();
    this.#swaps = swaps;
  }

  counts(): Promise<Keyspace> {
    return this.#options.store.counts();
  }

  scan(database: number, type?: string): Pages {
    return this.#options.store.scan(database, type);
  }

  missing(database: number, keys: readonly Key[]): Promise<readonly Key[]> {
    return this.#options.store.missing(database, keys);
  }

  async *read(number: number, keys: readonly Key[]): AsyncGenerator<readonly RemoteKey[]> {
    const { store, wallMs, isForRedis, misreadsStreams } = this.#options;
    const database = await store.database(number);
    if (database === undefined) {
      yield keys.map((key) => ({ key, value: undefined }));
      return;
    }
    for await (const group of (isForRedis ? valuesForRedisOf : copiedValuesOf)(database, keys, wallMs)) {
      if (misreadsStreams === true) group.forEach(checkStream);
      yield group;
    }
  }

  async catalog(): Promise<readonly CatalogItem[]> {
    const { store, skip } = this.#options;
    const items = withoutSkipped(await store.catalog(), skippingIndexes(skip));
    const obstacle = obstacleIn(items) ?? (await store.unlisted(items, skip));
    if (obstacle !== undefined) throw moveError(obstacle);
    return items;
  }

  async libraries(): Promise<readonly string[] | undefined> {
    const { store, skip } = this.#options;
    const texts = await store.libraries();
    if (texts === undefined && !skipsPart(skip, 'functions'))
      throw moveError(hiddenFunctionsText(store.name));
    return texts;
  }
}
