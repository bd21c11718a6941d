/**
 * Tracks links between the slaves of a sharded cluster that stay slow while other links are fast (protocol U2).
 *
 * Such links are only reported in the status, and neither slave is removed: a single slow link does not show which end
 * is at fault, and it affects only the partitions that its two ends share.
 */
import type { SlaveId } from '../../common/ids.ts';

export type Ends = readonly [SlaveId, SlaveId];

interface SlowLink {
  readonly ends: Ends;
  /** For how long the link has been slow. The value decays while it is not. */
  readonly ms: number;
  readonly isNamed: boolean;
}

/** The status reports a link once it has been slow for this long, and until its slow time has decayed to zero. */
const NAMED_MS = 2_000;

/**
 * Lost packets show only in some of the probes, so slow time decays slowly: from its maximum to zero in eight seconds.
 */
const DECAY = 1 / 4;

export class LossyLinks {
  readonly #links = new Map<string, SlowLink>();

  /** Advances each link's slow time by `passedMs`. `slow` lists the links that are slow now. */
  note(slow: readonly Ends[], passedMs: number): void {
    const slowNow = new Map(slow.map((ends) => [ends.join(' '), ends]));
    for (const [name, ends] of slowNow)
      if (!this.#links.has(name)) this.#links.set(name, { ends, ms: 0, isNamed: false });
    for (const [name, link] of this.#links) {
      const ms = Math.min(link.ms + (slowNow.has(name) ? passedMs : -DECAY * passedMs), NAMED_MS);
      if (ms <= 0) this.#links.delete(name);
      else this.#links.set(name, { ends: link.ends, ms, isNamed: link.isNamed || ms === NAMED_MS });
    }
  }

  get named(): readonly Ends[] {
    return [...this.#links.values()].flatMap(({ ends, isNamed }) => (isNamed ? [ends] : []));
  }
}
