/** Measures the latency of WAL commits, with one probe in flight at a time. */
import type { Instant } from '../../common/time.ts';

/** The result is the median of this many probes, so that one hiccup does not show. */
const RECENT = 5;

/** The minimum number of probes for a meaningful median. */
const PROBES_MIN = 3;

/** Measurements are discarded once the latest is older than this. */
const STALE_MS = 3_000;

export class DiskProbes {
  #begunAt: Instant | undefined;
  #recent: { readonly ms: number; readonly at: Instant }[] = [];

  get isUnderWay(): boolean {
    return this.#begunAt !== undefined;
  }

  begun(now: Instant): void {
    this.#begunAt = now;
  }

  done(now: Instant): void {
    this.#recent = [...this.#recent, { ms: now - (this.#begunAt ?? now), at: now }].slice(-RECENT);
    this.#begunAt = undefined;
  }

  /** The median commit time, or the age of a pending probe if that is longer. Undefined if unknown. */
  commitMs(now: Instant): number | undefined {
    const ageMs = now - (this.#begunAt ?? now);
    const last = this.#recent.at(-1);
    if (last !== undefined && !this.isUnderWay && now - last.at > STALE_MS) this.#recent = [];
    const sorted = this.#recent.map(({ ms }) => ms).sort((a, b) => a - b);
    if (sorted.length < PROBES_MIN) return ageMs > 0 ? ageMs : undefined;
    return Math.max(ageMs, sorted[Math.floor((sorted.length - 1) / 2)] ?? 0);
  }
}
