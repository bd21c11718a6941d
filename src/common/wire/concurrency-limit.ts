/**
 * An adaptive limit on how many of a connection's commands are in progress at once.
 *
 *     fast reply     the limit rises by one, if the client uses at least half of it
 *     slow reply     the limit falls by one
 *
 * Commands beyond the limit wait at the client, and their request timeouts have not started. So an overloaded server
 * answers late rather than with errors. The scheme resembles TCP's slow start.
 */
const FIRST = 64;
const LEAST = 16;

export class ConcurrencyLimit {
  readonly #most: number;
  readonly #longMs: number;
  #size: number;

  /** `most` is the highest limit. A reply that takes longer than `longMs` counts as slow. */
  constructor(most: number, longMs: number) {
    this.#most = most;
    this.#longMs = longMs;
    this.#size = Math.min(FIRST, most);
  }

  get size(): number {
    return this.#size;
  }

  /** Call this for each reply. `inHand` is the number of commands in progress, including this one. */
  onAnswered(tookMs: number, inHand: number): void {
    if (tookMs > this.#longMs) this.#size = Math.max(LEAST, this.#size - 1);
    else if (inHand * 2 >= this.#size) this.#size = Math.min(this.#most, this.#size + 1);
  }
}
