/**
 * Decides whether one more client gets a place at a server.
 *
 *      ├── everybody ─────────────────────┬─ nobody with too many ─┬─ this machine ─┤
 *      0                                max · 7/8               max − 32            max
 *
 * An application that leaks connections, or somebody who wants to do harm, would otherwise keep out all others: other
 * applications, and the operator, who could put an end to it.
 */
export interface Places {
  readonly max: number;
  readonly taken: number;
  /** How many of the taken places belong to the client's host. */
  readonly takenByHost: number;
}

/** The number of places reserved for clients on the server's own machine. */
const KEPT = 32;

export function hasPlace(isLocal: boolean, { max, taken, takenByHost }: Places): boolean {
  const free = max - taken;
  if (isLocal) return free > 0;
  const hasTooMany = free < max / 8 && takenByHost > max / 4;
  return free > KEPT && !hasTooMany;
}
