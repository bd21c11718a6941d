/**
 * Counts how long commands took, in buckets that are each a fifth longer than the one before.
 *
 * Recording a duration costs a few nanoseconds, and quantiles are accurate to 10 %.
 */
const SHORTEST_MS = 0.03;
const PER_DOUBLING = 4;
/** The last bucket has everything above 8 s. */
const BUCKETS = 72;

export class Latencies {
  readonly #counts = new Uint32Array(BUCKETS);
  #total = 0;

  get total(): number {
    return this.#total;
  }

  note(ms: number): void {
    const place = ms <= SHORTEST_MS ? 0 : Math.floor(PER_DOUBLING * Math.log2(ms / SHORTEST_MS)) + 1;
    const bucket = Math.min(place, BUCKETS - 1);
    this.#counts[bucket] = (this.#counts[bucket] ?? 0) + 1;
    this.#total += 1;
  }

  /** The latency in ms at the quantile `part` (0 to 1). Returns 0 if nothing was recorded. */
  quantile(part: number): number {
    let left = this.#total * part;
    const bucket = this.#counts.findIndex((count) => (left -= count) <= 0 && count > 0);
    if (bucket <= 0) return bucket === 0 ? SHORTEST_MS : 0;
    return SHORTEST_MS * 2 ** ((bucket - 0.5) / PER_DOUBLING);
  }

  clear(): void {
    this.#counts.fill(0);
    this.#total = 0;
  }
}
