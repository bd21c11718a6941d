/**
 * Detects whether this slave can still reach any server of its cluster ("company") or is isolated ("alone") (P6). In
 * the diagram, a "window" is the failure timeout, and a "look" is one check.
 *
 *     heartbeats answered ──► company
 *     no answer for a window ──► the peers are asked, at each look ──► one of them answers ──► company
 *                                                                  └─► none for half a window ──► alone
 *
 * An open link does not prove contact: when packets are lost, it seems open for seconds. Expired leases do not prove
 * isolation, since idle slaves may hold none. If this process has stalled since the last check, answers may be waiting
 * unread, so the peers are pinged again. The consequences of isolation are decided elsewhere.
 */
import type { Instant } from '../../common/time.ts';

export interface Company {
  lookedAt: Instant;
  /** Since when the peers have left every ping unanswered, or undefined if they were not asked. */
  askedAt: Instant | undefined;
}

export interface Signs {
  readonly now: Instant;
  /** When the coordination server last answered a heartbeat. */
  readonly answeredAt: Instant;
  /** When any peer was last heard. */
  readonly heardAt: Instant;
  /** How long heartbeats may remain unanswered before the peers are asked. Spans several calls of `look`. */
  readonly failureTimeoutMs: number;
}

/** Checks for isolation; call it with each heartbeat. If it returns `ask`, the caller must ping all peers. */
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
