/**
 * Decides whether keys differ between two stores, even while a live migration (a move) copies writes from one to the
 * other.
 *
 *     read both sides ─► equal? ─► wait until the move has caught up ─► read both again ─► equal?
 *                                  neither side has changed the key meanwhile ─► it differs
 *                                  otherwise ─► once more, and in the end it is counted as changing
 *
 * A key can change and change back between two readings. Client tracking detects this, if the store allows it.
 */
import type { Key } from '../../common/ids.ts';
import { KeyMap } from '../../common/util/key-map.ts';
import { seriesType } from '../../redis/datatypes/time-series/type.ts';
import { batchesOf } from '../remote/database.ts';
import { linksOf } from '../remote/series-links.ts';
import type { RemoteStore } from '../remote/store.ts';
import { RemoteTracking } from '../remote/tracking.ts';
import { type RemoteValue, valuesOf } from '../remote/values.ts';
import { differenceOf, isUnchanged, libraryDifferences, type Pair, sendsDurations } from './difference.ts';
import { Digest } from './digest.ts';
import { ALL_INDEXES, type CatalogItem, isUnread } from '../../redis/dumps/indexes/catalog-item.ts';
import { SKIP_ADVICE, withoutSkipped } from '../indexes/compatibility.ts';
import { catalogDifferences, titleOf } from '../indexes/differences.ts';
import {
  hiddenFunctionsText,
  type IsSkipped,
  skipping,
  skippingIndexes,
  skipsPart,
} from '../skipped-keys.ts';

/** How many times a key that keeps changing is compared. */
const TRIES = 3;

export interface Difference {
  readonly database: number;
  readonly key: Key;
  readonly what: string;
}

export interface RecheckResult {
  readonly differences: readonly Difference[];
  /** The keys that changed during every attempt. */
  readonly changing: readonly Key[];
}

export interface SidesDeps {
  readonly here: RemoteStore;
  readonly there: RemoteStore;
  /** What is left out (`skipped-keys.ts`). */
  readonly skip: readonly string[];
  readonly wallMs: () => number;
  /** Resolves when all writes that the source made before the call have reached the target. */
  readonly catchUp: () => Promise<void>;
  readonly signal: AbortSignal;
}

/** The comparison of function libraries, or of search indexes. */
export interface Compared {
  /** A line for each difference. */
  readonly lines: readonly string[];
  /** A line for each thing that a side does not show. */
  readonly unseen: readonly string[];
}

interface Suspect extends Pair {
  readonly key: Key;
}

export class KeyComparer {
  readonly #deps: SidesDeps;
  readonly isSkipped: IsSkipped;

  constructor(deps: SidesDeps) {
    this.#deps = deps;
    this.isSkipped = skipping(deps.skip);
  }

  /** The keys that differ on a single read of both sides. `verdict` rechecks them. */
  async suspects(database: number, keys: readonly Key[]): Promise<readonly Key[]> {
    return (await this.#unequal(database, keys)).map(({ key }) => key);
  }

  async verdict(database: number, suspects: readonly Key[]): Promise<RecheckResult> {
    const differences: Difference[] = [];
    let changing = suspects;
    for (let tries = 0; tries < TRIES && changing.length > 0; tries += 1) {
      const { before, after, touched } = await this.#readTwice(database, changing);
      const isStill = (now: Suspect): boolean =>
        !touched.has(now.key) && isUnchanged(before.get(now.key) ?? now, now);
      for (const suspect of after.filter(isStill))
        differences.push({ database, key: suspect.key, what: this.#differenceOf(suspect) ?? '' });
      changing = after.filter((suspect) => !isStill(suspect)).map(({ key }) => key);
    }
    return { differences, changing };
  }

  libraries(): Promise<Compared> {
    const { here, there, skip } = this.#deps;
    return this.#lasting(async () => {
      const [ours, theirs] = await Promise.all([here.libraries(), there.libraries()]);
      if (ours !== undefined && theirs !== undefined)
        return { lines: libraryDifferences(ours, theirs), unseen: [] };
      const why = hiddenFunctionsText((ours === undefined ? here : there).name);
      return {
        lines: [],
        unseen: skipsPart(skip, 'functions') ? [] : [`functions were not compared: ${why}`],
      };
    });
  }

  /** Compares search indexes, with their aliases, and dictionaries. */
  indexes(): Promise<Compared> {
    const { here, there, skip } = this.#deps;
    return this.#lasting(async () => {
      const ours = withoutSkipped(await here.catalog(), skippingIndexes(skip));
      const theirs = withoutSkipped(await there.catalog(ours), skippingIndexes(skip));
      const unread = [...ours, ...theirs].filter(isUnread);
      const all = unread.find(({ name }) => name === ALL_INDEXES);
      if (all !== undefined)
        return { lines: [], unseen: [`search indexes were not compared: ${all.lack}; ${SKIP_ADVICE}`] };
      const unlisted = await there.unlisted(theirs, skip);
      const rest = unlisted === undefined ? [] : [`not all of search was compared: ${unlisted}`];
      return { lines: catalogDifferences(ours, theirs), unseen: [...unread.map(unreadText), ...rest] };
    });
  }

  /** The differences that are still there when the move has caught up. */
  async #lasting(read: () => Promise<Compared>): Promise<Compared> {
    const first = await read();
    if (first.lines.length === 0) return first;
    await this.#deps.catchUp();
    return read();
  }

  #differenceOf(pair: Pair): string | undefined {
    return differenceOf(pair, sendsDurations(this.#deps.there.version));
  }

  async #readTwice(database: number, keys: readonly Key[]) {
    const { here, there, catchUp, signal } = this.#deps;
    const watched = KeyMap.of(keys);
    const touched = new KeyMap<true>();
    const changed = (key: Key): void => {
      if (watched.has(key)) touched.set(key, true);
    };
    const listener = { changed, missed: () => keys.forEach(changed) };
    const trackings = await Promise.all(
      [here, there].map((store) => RemoteTracking.open(store, listener, signal)),
    );
    const before = new KeyMap<Pair>();
    for (const suspect of await this.#unequal(database, keys)) before.set(suspect.key, suspect);
    if (before.size > 0) await catchUp();
    const after = await this.#unequal(database, [...before.keys()]);
    for (const tracking of trackings) {
      await tracking?.flush();
      tracking?.close();
    }
    return { before, after, touched };
  }

  async #unequal(database: number, keys: readonly Key[]): Promise<readonly Suspect[]> {
    const suspects: Suspect[] = [];
    for (const batch of batchesOf(keys)) {
      const nowMs = this.#deps.wallMs();
      const [ours, theirs] = await Promise.all([
        this.#digests(this.#deps.here, database, batch, nowMs),
        this.#digests(this.#deps.there, database, batch, nowMs),
      ]);
      for (const key of batch) {
        const suspect = { key, here: ours.get(key), there: theirs.get(key) };
        if (this.#differenceOf(suspect) !== undefined) suspects.push(suspect);
      }
    }
    return suspects;
  }

  /** The digests of the keys that exist. */
  async #digests(
    store: RemoteStore,
    number: number,
    keys: readonly Key[],
    nowMs: number,
  ): Promise<KeyMap<Digest>> {
    const digests = new KeyMap<Digest>();
    const database = await store.database(number);
    if (database === undefined) return digests;
    for await (const group of valuesOf(database, keys, this.#deps.wallMs))
      for (const { key, value } of group) {
        const digest = value && (await digestOf(value, nowMs));
        if (digest?.isThere === true) digests.set(key, digest);
      }
    const series = [...digests].filter(([, { type }]) => type === seriesType.name);
    await Promise.all(
      series.map(async ([key, digest]) =>
        digest.addLinks((await linksOf(database, key)).filter(({ other }) => !this.isSkipped(other))),
      ),
    );
    return digests;
  }
}

const unreadText = (item: CatalogItem): string =>
  `the ${titleOf(item)} was compared only by its name: ${item.lack}; ${SKIP_ADVICE}`;

async function digestOf(value: RemoteValue, nowMs: number): Promise<Digest> {
  const digest = new Digest(value.expiresAtMs, nowMs);
  if ('payload' in value) digest.addPayload(value.payload);
  else if ('chunks' in value) for await (const chunk of value.chunks) digest.addChunk(chunk);
  else for await (const part of value.pages) digest.addPart(part);
  return digest;
}
