/**
 * Compares all keys of two stores. First the other store is scanned, and each key is read from both. Then this cluster
 * is scanned for keys that the other store lacks. Keys that seem to differ are collected, and rechecked together
 * (`key-comparer.ts`).
 */
import { randomBytes } from 'node:crypto';

import { type Key, key as keyOf } from '../../common/ids.ts';
import { addAll } from '../../common/util/add-to.ts';
import { KeyMap } from '../../common/util/key-map.ts';
import type { RemoteStore } from '../remote/store.ts';
import { type Difference, type SidesDeps, KeyComparer } from './key-comparer.ts';

/**
 * At these limits the scan pauses to recheck the keys that seem to differ. Rechecks are batched, because during a live
 * migration each must wait until the target has caught up with the source.
 */
const SUSPECTS_MAX = 10_000;
const SUSPECT_BYTES_MAX = 16 << 20;

/** The maximum number of differences listed. Further ones are only counted. */
const NAMED_MAX = 100;

export interface ComparisonResult {
  /** The number of keys compared. A key that SCAN returns twice counts twice. */
  readonly keys: number;
  readonly different: number;
  /** The number of keys that kept changing, and so could not be compared. */
  readonly changing: number;
  /** The first `NAMED_MAX` differences. */
  readonly differences: readonly Difference[];
  /** A line for each function library that differs. */
  readonly libraries: readonly string[];
  /** Like `libraries`, for search indexes and their aliases. */
  readonly indexes: readonly string[];
  /** A line for each thing other than a key that could not be compared. */
  readonly unseen: readonly string[];
}

export interface ComparisonOptions extends SidesDeps {
  readonly onProgress: (keys: number, share: number) => void;
}

export class Comparison {
  readonly #options: ComparisonOptions;
  readonly #comparer: KeyComparer;
  readonly #found = { keys: 0, different: 0, changing: 0, differences: [] as Difference[] };
  #suspects = new KeyMap<true>();
  #suspectBytes = 0;
  /** The keys scanned so far and in total, on both sides together. */
  #scanned = 0;
  #inAll = 0;

  constructor(options: ComparisonOptions) {
    this.#options = options;
    this.#comparer = new KeyComparer(options);
  }

  async run(): Promise<ComparisonResult> {
    const { here, there } = this.#options;
    for (const store of [here, there]) if (store.isPiazza) await expectAllKeys(store);
    const counts = (await Promise.all([here.counts(), there.counts()])).flatMap((side) => [...side]);
    this.#inAll = counts.reduce((sum, [, { keys }]) => sum + keys, 0);
    // Always compare database 0, even if it is reported as empty.
    const numbers = new Set([0, ...counts.map(([number]) => number)]);
    for (const number of [...numbers].sort((one, other) => one - other)) await this.#compare(number);
    const libraries = await this.#comparer.libraries();
    const indexes = await this.#comparer.indexes();
    const unseen = [...libraries.unseen, ...indexes.unseen];
    return { ...this.#found, libraries: libraries.lines, indexes: indexes.lines, unseen };
  }

  async #compare(number: number): Promise<void> {
    const { here, there } = this.#options;
    for await (const page of there.scan(number)) {
      const keys = this.#wanted(page);
      this.#found.keys += keys.length;
      await this.#suspect(number, await this.#comparer.suspects(number, keys));
    }
    for await (const page of here.scan(number)) {
      const keys = this.#wanted(page);
      const onlyHere = await there.missing(number, keys);
      this.#found.keys += onlyHere.length;
      await this.#suspect(number, onlyHere);
    }
    await this.#judge(number);
  }

  #wanted(page: readonly Key[]): readonly Key[] {
    this.#scanned += page.length;
    this.#options.onProgress(this.#found.keys, this.#scanned / Math.max(1, this.#inAll));
    return page.filter((key) => !this.#comparer.isSkipped(key));
  }

  async #suspect(database: number, keys: readonly Key[]): Promise<void> {
    for (const key of keys) {
      this.#suspects.set(key, true);
      this.#suspectBytes += key.length;
    }
    if (this.#suspects.size >= SUSPECTS_MAX || this.#suspectBytes >= SUSPECT_BYTES_MAX)
      await this.#judge(database);
  }

  async #judge(database: number): Promise<void> {
    const found = this.#found;
    const { differences, changing } = await this.#comparer.verdict(database, [...this.#suspects.keys()]);
    this.#suspects = new KeyMap();
    this.#suspectBytes = 0;
    found.different += differences.length;
    found.changing += changing.length;
    addAll(found.differences, differences.slice(0, NAMED_MAX - found.differences.length));
  }
}

/**
 * Throws unless the user may read all keys, since Piazza's SCAN hides unreadable keys. Probes random key names that
 * begin and end with every possible byte, so a restricted ACL pattern fails on at least one.
 */
async function expectAllKeys({ main }: RemoteStore): Promise<void> {
  const middle = randomBytes(16).toString('hex');
  const ends = Array.from({ length: 256 }, (_, byte) => String.fromCharCode(byte));
  await Promise.all(ends.map((end) => main.demand('DUMP', keyOf(Buffer.from(end + middle + end, 'latin1')))));
}
