/**
 * A throttle: slow commands run in slices, with a short rest between them (protocol, B2). In the rest a server reads its
 * sockets: it renews its leases, commits what it has evaluated, and hears of other clients.
 *
 *     slow commands ─► a slice is used up ─► no command begins for a moment ─► those who waited, the last one last
 */

/**
 * Commands faster than this are not counted. Even a connection's full backlog of them takes less than the failure
 * timeout.
 */
const QUICK_MS = 0.2;

/** How long slow commands may run in total before a rest. */
const SLICE_MS = 40;

/** The length of a rest: enough for a round trip to the replicas. */
const REST_MS = 4;

export class Rest {
  readonly #clock: () => number;
  #workedMs = 0;
  /** When the last slow command ended. */
  #endedAt = 0;
  /** The end of the current rest; undefined if there is none. */
  #until: number | undefined;

  constructor(clock: () => number) {
    this.#clock = clock;
  }

  /** The time left of the current rest; 0 if there is none. */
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
    // A long enough gap between slow commands counts as a rest.
    if (began - this.#endedAt >= REST_MS) this.#workedMs = 0;
    this.#endedAt = ended;
    this.#workedMs += ended - began;
    if (this.#workedMs < SLICE_MS) return;
    this.#until = ended + REST_MS;
    this.#workedMs = 0;
  }
}

/**
 * Empties the set of those waiting for a rest to end, and returns them with the first moved to the back. The first
 * usually sent the slow command and has more, so it would otherwise starve the others.
 */
export function takeInTurn<T>(waiting: Set<T>): readonly T[] {
  const all = [...waiting];
  waiting.clear();
  return [...all.slice(1), ...all.slice(0, 1)];
}
