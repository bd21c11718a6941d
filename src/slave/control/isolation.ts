/**
 * Detects whether this slave can still reach any server of its cluster, or is isolated ("alone") (P6). In
 * the diagram, a "window" is the failure timeout, and a "look" is one check.
 *
 *     heartbeats answered ──► connected
 *     no reply for a window ──► the peers are asked, at each look ──► one of them answers ──► connected
 *                                                                 └─► none for half a window ──► alone
 *
 * An open link does not prove contact: when packets are lost, it seems open for seconds. Expired leases do not prove
 * isolation, since idle slaves may hold none. If this process has stalled since the last check, replies may be waiting
 * unread, so the peers are pinged again. The consequences of isolation are decided elsewhere.
 */
import type { Instant } from '../../common/time.ts';

export interface Connectivity {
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
export function look(connectivity: Connectivity, signs: Signs): 'connected' | 'ask' | 'alone' {
  const { now, answeredAt, heardAt, failureTimeoutMs } = signs;
  const isLate = now - connectivity.lookedAt >= failureTimeoutMs;
  connectivity.lookedAt = now;
  if (now - answeredAt < failureTimeoutMs) {
    connectivity.askedAt = undefined;
    return 'connected';
  }
  const { askedAt } = connectivity;
  if (askedAt === undefined || isLate || heardAt >= askedAt) connectivity.askedAt = now;
  else if (now - askedAt >= failureTimeoutMs / 2) return 'alone';
  return 'ask';
}
