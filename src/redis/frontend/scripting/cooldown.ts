/**
 * Time slicing for slow commands: after each slice, the server has a short cooldown (protocol, B2), in which it
 * does I/O, so that it can renew its leases, commit evaluated writes, and receive other clients' commands.
 *
 *     slow commands ─► a slice is used up ─► no command begins for a moment ─► the waiting clients resume
 */

/**
 * Commands faster than this do not count towards a slice. Even a connection's full backlog of such commands ends before
 * the cluster would declare this server dead.
 */
const QUICK_MS = 0.2;

/** How long slow commands may run in total before a cooldown. */
const SLICE_MS = 40;

/** The length of a cooldown: enough for a round trip to the replicas. */
const COOLDOWN_MS = 4;

export class Cooldown {
  readonly #clock: () => number;
  #workedMs = 0;
  /** When the last slow command ended. */
  #endedAt = 0;
  /** The end of the current cooldown; undefined if there is none. */
  #until: number | undefined;

  constructor(clock: () => number) {
    this.#clock = clock;
  }

  /** The time left of the current cooldown; 0 if there is none. */
  get leftMs(): number {
    if (this.#until === undefined) return 0;
    const leftMs = this.#until - this.#clock();
    if (leftMs <= 0) this.#until = undefined;
    return Math.max(0, leftMs);
  }

  /** Starts timing a command. Pass the result to `end`. */
  begin(): number {
    return this.#clock();
  }

  end(began: number): void {
    const ended = this.#clock();
    if (ended - began < QUICK_MS) return;
    // A long enough gap between slow commands counts as a cooldown.
    if (began - this.#endedAt >= COOLDOWN_MS) this.#workedMs = 0;
    this.#endedAt = ended;
    this.#workedMs += ended - began;
    if (this.#workedMs < SLICE_MS) return;
    this.#until = ended + COOLDOWN_MS;
    this.#workedMs = 0;
  }
}

/**
 * Removes and returns all waiting clients, with the first moved to the back. The first client usually sent the slow
 * command and has more queued, so it would otherwise starve the others.
 */
export function takeInTurn<T>(waiting: Set<T>): readonly T[] {
  const all = [...waiting];
  waiting.clear();
  return [...all.slice(1), ...all.slice(0, 1)];
}
