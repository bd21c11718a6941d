/**
 * Decides which clients to disconnect under the operator's `client-output-buffer-limit`, `client-query-buffer-limit`
 * and `maxmemory-clients`. These apply in addition to the server's own limits
 * (`frontend/connections/client-memory.ts`). Infinity means no limit.
 */
export interface OutputLimit {
  readonly hardBytes: number;
  /** A client may leave more than this unread for at most `softMs`. */
  readonly softBytes: number;
  readonly softMs: number;
}

/** The settings of a COMMANDLOG for large requests or replies. */
export interface SizeLog {
  /** The size above which a request or reply is logged. */
  readonly bytes: number;
  readonly entriesMax: number;
}

/** How many clients were cut off since the start: for `maxmemory-clients`, for their output, and for their input. */
export interface Dismissals {
  evicted: number;
  overLimit: number;
  overInputLimit: number;
}

export interface ClientLimits {
  /** A command that takes this long is reported as slow. */
  readonly slowMs: number;
  readonly largeRequests: SizeLog;
  readonly largeReplies: SizeLog;
  /** The limit for a client's incomplete command plus the commands of its open transaction. */
  readonly inputBytesMax: number;
  readonly normal: OutputLimit;
  readonly pubsub: OutputLimit;
  /** What all clients may have in their buffers together. */
  readonly bytesMax: number;
}

export interface Limited {
  readonly subscriptions: number;
  readonly inputBytes: number;
  readonly unreadBytes: number;
  /** `CLIENT NO-EVICT` */
  readonly isNoEvict: boolean;
}

/** Whether the limits require periodic checks. Hard limits do not, since they are checked on every send. */
export const needsLooks = ({ normal, pubsub, bytesMax }: ClientLimits): boolean =>
  Math.min(normal.softBytes, pubsub.softBytes, bytesMax) < Infinity;

export class SoftLimits<One extends Limited> {
  /** The clients that were above their soft limit at the last check, and since when. */
  #since = new Map<One, number>();

  /** The clients that have been above their limit for too long. */
  among(clients: readonly One[], now: number, { normal, pubsub }: ClientLimits): readonly One[] {
    const limitOf = (one: One): OutputLimit => (one.subscriptions > 0 ? pubsub : normal);
    const above = clients.filter((one) => one.unreadBytes >= limitOf(one).softBytes);
    this.#since = new Map(above.map((one) => [one, this.#since.get(one) ?? now]));
    return above.filter((one) => now - (this.#since.get(one) ?? now) > limitOf(one).softMs);
  }
}

/** The clients to evict, largest buffers first, so that the rest use at most `bytesMax`. */
export function evictedAmong<One extends Limited>(clients: readonly One[], bytesMax: number): readonly One[] {
  const bytesOf = ({ inputBytes, unreadBytes }: One): number => inputBytes + unreadBytes;
  let excess = clients.reduce((sum, one) => sum + bytesOf(one), -bytesMax);
  if (excess <= 0) return [];
  const largestFirst = clients
    .filter((one) => !one.isNoEvict && bytesOf(one) > 0)
    .sort((one, other) => bytesOf(other) - bytesOf(one));
  const last = largestFirst.findIndex((one) => (excess -= bytesOf(one)) <= 0);
  return last < 0 ? largestFirst : largestFirst.slice(0, last + 1);
}
