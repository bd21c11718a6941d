/**
 * Decides when a leader on a sick machine resigns in favour of a healthier standby, and how long it then delays its own
 * campaign (protocol U6). A server's health is that of the slave in the same process. A server without such a slave
 * counts as sick only if it is deaf: UDP heartbeats fail between it and most slaves (U5).
 */
import type { SlaveId } from '../../common/ids.ts';
import { severityOf, type Sickness } from '../../common/message/health.ts';
import { after, type Instant, LONG_AGO } from '../../common/time.ts';
import type { View } from '../../common/view.ts';

/** The minimum time between two resignations, which cause only needless elections if no other server can lead. */
const AGAIN_MS = 10_000;

/**
 * How long a sick server delays its campaign. The others must finish their election first, or this server's higher term
 * would depose their winner.
 */
const CAMPAIGN_DELAY_MS = 6_000;

const ABSTAINING_MS = 3_000;

/** How long a sick leader with a working network waits before resigning, to complete the failover of its own slave. */
const FAILOVER_MS = 2_000;

/** How long a call of `noteDeaf` stays in effect. The call is repeated for as long as heartbeats fail. */
const DEAF_MS = 1_000;

/** A leader resigns this much later: outside the coordinator's step, and after that step's changes were sent. */
export const RESIGN_MS = 20;

export class Resignation {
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
   * Whether this server has just resigned. If so, it does not vote, and sends connecting slaves on to other servers. If
   * it voted, the winner would have to fetch this server's newer metadata log over a bad network.
   */
  isAbstaining(now: Instant): boolean {
    return now < after(this.#resignedAt, ABSTAINING_MS);
  }

  /** The extra delay before this server campaigns, so that a healthier server can win first. */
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
