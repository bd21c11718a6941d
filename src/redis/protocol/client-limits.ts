/**
 * `client-output-buffer-limit`, `client-query-buffer-limit` and `maxmemory-clients`: which clients have to go because an operator allows them no more.
 * They hold beside what the server can afford in any case (`holdings.ts`). A limit of Infinity is none.
 */
export interface OutputLimit {
  readonly hardBytes: number;
  /** A client may leave more unread for `softMs`. */
  readonly softBytes: number;
  readonly softMs: number;
}

/** Of a COMMANDLOG for large requests or replies. */
export interface SizeLog {
  /** What has more is logged. */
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
  /** Of a command that is not complete yet, together with those of an open transaction. */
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

/** Whether clients must be looked at from time to time. Hard limits are checked whenever something is sent. */
export const needsLooks = ({ normal, pubsub, bytesMax }: ClientLimits): boolean =>
  Math.min(normal.softBytes, pubsub.softBytes, bytesMax) < Infinity;

export class SoftLimits<One extends Limited> {
  /** Those that were above their limit at the last look, and since when. */
  #since = new Map<One, number>();

  /** The clients that have been above their limit for too long. */
  among(clients: readonly One[], now: number, { normal, pubsub }: ClientLimits): readonly One[] {
    const limitOf = (one: One): OutputLimit => (one.subscriptions > 0 ? pubsub : normal);
    const above = clients.filter((one) => one.unreadBytes >= limitOf(one).softBytes);
    this.#since = new Map(above.map((one) => [one, this.#since.get(one) ?? now]));
    return above.filter((one) => now - (this.#since.get(one) ?? now) > limitOf(one).softMs);
  }
}

/** The clients with the largest buffers, without which the others have at most so many bytes. */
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
