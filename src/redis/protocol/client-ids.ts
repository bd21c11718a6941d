/**
 * The ids of clients where several machines are one Redis: the time of the connection, and the machine's place in `--servers`.
 * So they rise on each machine, and differ between machines and between starts, without anybody being asked. They stay below 2^53
 * for two centuries.
 */

/** As many as `--servers` takes. */
const MACHINES_MAX = 16;

/** More than a process can accept, so the ids do not run ahead of the clock, where the next start would repeat them. */
const IDS_A_MS = 64;

/** Returns what gives the next id. `wall`: milliseconds since 1970. */
export function clientIdsOf(machine: number, wall: () => number): () => number {
  let last = 0;
  return () => {
    last = Math.max(last + 1, Math.floor(wall()) * IDS_A_MS);
    return last * MACHINES_MAX + machine;
  };
}
