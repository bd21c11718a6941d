/**
 * The latest resource usage reported over each link, and the offset of the sender's clock.
 *
 * Transit time makes the sender's clock seem further behind than it is. So the offset comes from the fastest of the
 * last few reports, and a brief pause of the leader does not make all clocks look wrong.
 */
import { type Usage, USAGE_AGE_MS_MAX, type UsageReport } from '../../common/message/usage.ts';
import { after, type Instant } from '../../common/time.ts';
import type { LinkId, Timed } from '../state.ts';

const OFFSETS_KEPT = 5;

interface Heard {
  readonly usage: Usage;
  readonly at: Instant;
  readonly offsetsMs: readonly number[];
}

export class Usages {
  readonly #heard = new Map<LinkId, Heard>();

  heard(link: LinkId, { usage, wallMs }: UsageReport, { now, wall }: Timed): void {
    const earlier = this.#heard.get(link)?.offsetsMs ?? [];
    this.#heard.set(link, { usage, at: now, offsetsMs: [...earlier, wallMs - wall].slice(-OFFSETS_KEPT) });
  }

  closed(link: LinkId): void {
    this.#heard.delete(link);
  }

  /** The latest usage reported on this link, or undefined if there is no recent report. */
  of(link: LinkId, now: Instant): Usage | undefined {
    const heard = this.#heard.get(link);
    if (heard === undefined || now > after(heard.at, USAGE_AGE_MS_MAX)) return undefined;
    return { ...heard.usage, clockOffsetMs: Math.round(Math.max(...heard.offsetsMs)) };
  }
}
