/** Choices that a seed decides. */
import { below, type Prng, prng } from '../../src/common/util/prng.ts';

export class Dice {
  readonly #random: Prng;

  constructor(seed: number) {
    this.#random = prng(seed);
  }

  below(limit: number): number {
    return below(this.#random, Math.max(1, limit));
  }

  oneIn(count: number): boolean {
    return this.below(count) === 0;
  }

  pick<Choice>(choices: readonly Choice[]): Choice {
    return choices[this.below(choices.length)] as Choice; // No list of choices is empty.
  }

  /** From 1 to `most`, and as often between 1 and 10 as between 100 and 1,000. */
  upTo(most: number): number {
    return Math.floor((Math.max(1, most) + 1) ** this.#random.next());
  }

  /** These arguments, or none. */
  maybe(...args: readonly string[]): readonly string[] {
    return this.oneIn(2) ? args : [];
  }
}

export const times = <Item>(count: number, make: (index: number) => Item): readonly Item[] =>
  Array.from({ length: count }, (_, index) => make(index));
