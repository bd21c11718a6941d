/**
 * Decides whether a server accepts one more connection. The fuller the server is, the fewer hosts may connect: first
 * any host, then only hosts that hold at most a quarter of the `max` connections, and finally only the local host.
 *
 *      ├── everybody ─────────────────────┬─ hosts under max / 4  ─┬─ this machine ─┤
 *      0                                max · 7/8               max − 32            max
 *
 * Otherwise an attacker, or an application that leaks connections, could lock out all other applications, and even the
 * operator who could fix the problem.
 */
export interface Places {
  readonly max: number;
  readonly taken: number;
  /** The number of existing connections from the client's host. */
  readonly takenByHost: number;
}

/** The number of connections reserved for clients on the server's own host. */
const KEPT = 32;

export function hasPlace(isLocal: boolean, { max, taken, takenByHost }: Places): boolean {
  const free = max - taken;
  if (isLocal) return free > 0;
  const hasTooMany = free < max / 8 && takenByHost > max / 4;
  return free > KEPT && !hasTooMany;
}
