/**
 * How often an owner has restored each key, so that MIGRATE notices a key that has come back with the same value. Without the
 * count, two servers that send each other the same key would both delete it.
 *
 * Keys share counters, so the memory is fixed. A key whose counter has risen for another key is only sent once more.
 */
import type { Key } from '../../common/ids.ts';
import { checksum } from '../../common/util/checksum.ts';
import type { Prng } from '../../common/util/prng.ts';

/** The counters of all partitions together. */
const COUNTERS = 1 << 18;

/** The least that one partition has. */
const COUNTERS_MIN = 1 << 10;

export class RestoreCounts {
  /** Tells these counts from those of another owner, or from before a restart. */
  readonly #id: number;
  readonly #counts: Uint32Array;

  constructor(random: Prng, partitions: number) {
    this.#id = random.next();
    this.#counts = new Uint32Array(Math.max(COUNTERS_MIN, Math.floor(COUNTERS / partitions)));
  }

  count(key: Key): void {
    const at = this.#indexOf(key);
    this.#counts[at] = (this.#counts[at] ?? 0) + 1;
  }

  /** A text that changes with each RESTORE of the key. */
  versionOf(key: Key): string {
    return `${this.#id} ${this.#counts[this.#indexOf(key)]}`;
  }

  #indexOf(key: Key): number {
    return (checksum(Buffer.from(key, 'latin1')) >>> 0) % this.#counts.length;
  }
}
