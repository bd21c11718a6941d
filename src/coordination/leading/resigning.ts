/**
 * When a leader on a sick machine gives way to a standby in better health, and how long it then lets the others campaign first
 * (protocol U6). Health is that of the slave in the same process. A server without one only knows whether it is deaf (U5).
 */
import type { SlaveId } from '../../common/ids.ts';
import { severityOf, type Sickness } from '../../common/message/health.ts';
import { after, type Instant, LONG_AGO } from '../../common/time.ts';
import type { View } from '../../common/view.ts';

/** The minimum time between two resignations. If no other server can lead, each one only causes a needless election. */
const AGAIN_MS = 10_000;

/**
 * A sick server campaigns this much later: long after the others' election, whose winner its higher term would depose.
 */
const CAMPAIGN_DELAY_MS = 6_000;

const ABSTAINING_MS = 3_000;

/** A leader whose network is sound first completes the failover of its own slave. */
const FAILOVER_MS = 2_000;

/** How long a report of deafness counts. It is repeated for as long as the deafness lasts. */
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

  /** Whether this server should resign now. `standbys`: the slave in the process of each other connected server. */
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
   * Whether this server has just resigned, and takes no part in the election. It has the newest metadata log, which the
   * winner would have to fetch over a bad network. Slaves must not wait here either.
   */
  isAbstaining(now: Instant): boolean {
    return now < after(this.#resignedAt, ABSTAINING_MS);
  }

  /** How much later than its turn this server campaigns. */
  delayMs(others: readonly (SlaveId | undefined)[], now: Instant): number {
    // After resigning, this server may have an outdated view, and the others have yet to connect again.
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
