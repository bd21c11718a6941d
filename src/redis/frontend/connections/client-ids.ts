/**
 * Client ids for several machines that act as one Redis. An id combines the time of the connection with the machine's
 * index in `--servers`. So ids rise on each machine, and are unique across machines and restarts without coordination.
 * They stay below 2^53 for two centuries.
 */

/** The maximum number of machines in `--servers`. */
const MACHINES_MAX = 16;

/**
 * More ids per millisecond than a process can accept clients. So ids never run ahead of the clock, and a restart cannot
 * repeat them.
 */
const IDS_A_MS = 64;

/** Returns a function that generates the next id. `wall` gives milliseconds since 1970. */
export function clientIdsOf(machine: number, wall: () => number): () => number {
  let last = 0;
  return () => {
    last = Math.max(last + 1, Math.floor(wall()) * IDS_A_MS);
    return last * MACHINES_MAX + machine;
  };
}
