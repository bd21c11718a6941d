/**
 * Finds the heaviest keys of a stream in bounded memory. This is a weighted Space-Saving sketch that evicts in batches:
 * when it is full, it drops the lighter half of its keys.
 *
 * Invariants
 *   1. A key's `weight` is what was added since the key last entered the sketch, so it never exceeds the true sum.
 *   2. The true sum is at most `weight + missedMax`. For a key that is not in the sketch, it is at most `#droppedMax`.
 */
import { scaledToMemory } from '../../../common/memory/limits.ts';
import { KeyMap } from '../../../common/util/key-map.ts';

export interface WeightedKey {
  /** One character for each byte. */
  readonly key: string;
  readonly weight: number;
}

interface Entry extends WeightedKey {
  weight: number;
  /** The most that the key can have gathered before it entered the sketch. */
  readonly missedMax: number;
}

/** The number of keys at which a sketch evicts. Sorting that many takes about a millisecond. */
const KEYS_MAX = 4_096;

/** The memory of an entry, apart from its key. */
const ENTRY_BYTES = 128;

/** The memory at which a sketch evicts. Half of the full limit holds about 64 keys of the greatest length. */
export const sketchBytesMax = (): number => scaledToMemory(8 << 20);

const upperBoundOf = ({ weight, missedMax }: Entry): number => weight + missedMax;

export const heaviestOf = (keys: readonly WeightedKey[], count: number): readonly WeightedKey[] =>
  keys
    .toSorted((a, b) => b.weight - a.weight)
    .slice(0, count)
    .map(({ key, weight }) => ({ key, weight }));

export class KeySketch {
  readonly #entries = new KeyMap<Entry, string>();
  readonly #bytesMax = sketchBytesMax();
  #bytes = 0;
  #droppedMax = 0;

  get bytes(): number {
    return this.#bytes;
  }

  add(key: string, weight: number): void {
    const entry = this.#entries.get(key);
    if (entry === undefined) this.#enter(key, weight);
    else entry.weight += weight;
  }

  heaviest(count: number): readonly WeightedKey[] {
    return heaviestOf(this.#entries.list(), count);
  }

  #enter(key: string, weight: number): void {
    this.#entries.set(key, { key, weight, missedMax: this.#droppedMax });
    this.#bytes += ENTRY_BYTES + key.length;
    if (this.#entries.size > KEYS_MAX || this.#bytes > this.#bytesMax) this.#evict();
  }

  #evict(): void {
    for (const entry of this.#entries.list().sort((a, b) => upperBoundOf(a) - upperBoundOf(b))) {
      if (this.#entries.size <= KEYS_MAX / 2 && this.#bytes <= this.#bytesMax / 2) return;
      this.#entries.delete(entry.key);
      this.#bytes -= ENTRY_BYTES + entry.key.length;
      this.#droppedMax = Math.max(this.#droppedMax, upperBoundOf(entry));
    }
  }
}
