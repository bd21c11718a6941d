/**
 * Company: whether this slave still hears anybody of its cluster (P6).
 *
 *     heartbeats answered ──► company
 *     no answer for a window ──► the peers are asked, at each look ──► one of them answers ──► company
 *                                                                  └─► none for half a window ──► alone
 *
 * An open link is no proof: where packets are simply lost, it looks open for seconds. Leases are no proof either, since
 * idle slaves may have none. A look that comes late proves nothing, because answers may still wait to be read. So it
 * only asks again. What follows from being alone is decided elsewhere.
 */
import type { Instant } from '../../common/time.ts';

export interface Company {
  lookedAt: Instant;
  /** Since when the peers have left every question unanswered. Undefined: they were not asked. */
  askedAt: Instant | undefined;
}

export interface Signs {
  readonly now: Instant;
  /** When the coordination server last answered a heartbeat. */
  readonly answeredAt: Instant;
  /** When any peer was last heard. */
  readonly heardAt: Instant;
  /** How long heartbeats may remain unanswered before the peers are asked. Several looks fit into it. */
  readonly failureTimeoutMs: number;
}

/** To be called with each heartbeat. `ask`: the caller must now ask all peers for a sign of life. */
export function look(company: Company, signs: Signs): 'company' | 'ask' | 'alone' {
  const { now, answeredAt, heardAt, failureTimeoutMs } = signs;
  const isLate = now - company.lookedAt >= failureTimeoutMs;
  company.lookedAt = now;
  if (now - answeredAt < failureTimeoutMs) {
    company.askedAt = undefined;
    return 'company';
  }
  const { askedAt } = company;
  if (askedAt === undefined || isLate || heardAt >= askedAt) company.askedAt = now;
  else if (now - askedAt >= failureTimeoutMs / 2) return 'alone';
  return 'ask';
}
