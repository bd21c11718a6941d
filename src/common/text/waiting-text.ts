/**
 * Says in one sentence how many partitions are unavailable to clients. The servers and the client library both use it.
 */

export interface Waiting {
  /** Partitions that are unavailable now, as far as the coordination server knows. */
  readonly partitions: number;
  /** Other partitions that answer reads but take no writes. */
  readonly readOnly: number;
  /** The longest time for which any of these partitions has been unavailable or read-only; 0 if there are none. */
  readonly sinceMs: number;
  /** Set if all of them are being handed over as planned, as in a drain, so that nothing has failed. */
  readonly isPlanned?: boolean;
}

/**
 * Shorter outages are not reported. A planned leadership transfer takes less time, and only delays clients slightly.
 */
const NOTICED_MS = 100;

/** The sentence, or undefined if there is nothing to report. `all` is the total number of partitions. */
export function waitingText(waiting: Waiting, all: number): string | undefined {
  if (waiting.sinceMs < NOTICED_MS) return undefined;
  const { partitions, readOnly, sinceMs } = waiting;
  if (partitions + readOnly === 0) return undefined;
  const [count, what] = partitions > 0 ? [partitions, 'been unavailable'] : [readOnly, 'been read-only'];
  const more = partitions > 0 && readOnly > 0 ? `, and ${readOnly} more are read-only` : '';
  const have = count === 1 ? 'has' : 'have';
  const why = waiting.isPlanned === true ? 'a planned move' : 'a failover';
  return `${count} of ${all} partitions ${have} ${what} for up to ${(sinceMs / 1_000).toFixed(1)} s${more}; ${why} is in progress`;
}
