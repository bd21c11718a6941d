/**
 * When a leader on a sick machine gives way to a standby in better health, and how long it then lets the others campaign first
 * (protocol U6). Health is that of the slave in the same process. A server without one only knows whether it is deaf (U5).
 */
import type { SlaveId } from '../../common/ids.ts';
import { severityOf, type Sickness } from '../../common/message/health.ts';
import { after, type Instant, LONG_AGO } from '../../common/time.ts';
import type { View } from '../../common/view.ts';

/** If no other server can lead, this one is elected again. That costs the cluster its leader no more often than this. */
const AGAIN_MS = 10_000;

/** Far longer than an election by the others takes. A candidate's higher term would depose their leader. */
const CAMPAIGN_DELAY_MS = 6_000;

const ABSTAINING_MS = 3_000;

/** A leader whose network is sound first completes the failover of its own slave. */
const FAILOVER_MS = 2_000;

/** Deafness is said again for as long as it lasts. */
const DEAF_MS = 1_000;

export class Resigning {
  readonly #beside: SlaveId | undefined;
  #view: View | undefined;
  #sickSince: Instant | undefined;
  #deafAt = LONG_AGO;
  #resignedAt = LONG_AGO;

  constructor(beside: SlaveId | undefined) {
    this.#beside = beside;
  }

  follow(view: View): void {
    this.#view = view;
  }

  noteDeaf(now: Instant): void {
    this.#deafAt = now;
  }

  /** `standbys`: the slave beside each of the other servers that are here. */
  isDue(standbys: readonly (SlaveId | undefined)[], now: Instant): boolean {
    const own = this.#sicknessOf(this.#beside) ?? (now < after(this.#deafAt, DEAF_MS) ? 'udp' : undefined);
    this.#sickSince = own === undefined ? undefined : (this.#sickSince ?? now);
    if (this.#sickSince === undefined || now < after(this.#resignedAt, AGAIN_MS)) return false;
    if (own !== 'network' && own !== 'udp' && now < after(this.#sickSince, FAILOVER_MS)) return false;
    return this.#isAnyBetter(standbys, own);
  }

  resigned(now: Instant): void {
    this.#resignedAt = now;
  }

  /**
   * Whether it has just resigned, and leaves the election to the others. It has the newest metadata log, which the winner would
   * have to fetch over its network. Slaves must not wait here either.
   */
  isAbstaining(now: Instant): boolean {
    return now < after(this.#resignedAt, ABSTAINING_MS);
  }

  /** How much later than its turn this server campaigns. */
  delayMs(others: readonly (SlaveId | undefined)[], now: Instant): number {
    // After it has resigned, its view may be an old one, and the others have yet to connect again.
    const hasResigned = now < after(this.#resignedAt, AGAIN_MS);
    return hasResigned || this.#isAnyBetter(others, this.#sicknessOf(this.#beside)) ? CAMPAIGN_DELAY_MS : 0;
  }

  #isAnyBetter(others: readonly (SlaveId | undefined)[], own: Sickness | undefined): boolean {
    return others.some((slave) => severityOf(this.#sicknessOf(slave)) < severityOf(own));
  }

  #sicknessOf(slave: SlaveId | undefined): Sickness | undefined {
    return slave === undefined ? undefined : this.#view?.slaves.get(slave)?.sick;
  }
}
