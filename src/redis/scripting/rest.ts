/**
 * A throttle: slow commands run in slices, with a short rest between them (protocol, B2). In the rest a server reads its
 * sockets: it renews its leases, commits what it has evaluated, and hears of other clients.
 *
 *     slow commands ─► a slice is used up ─► no command begins for a moment ─► those who waited, the last one last
 */

/** Quicker ones are not counted. As many of them as a connection can have unanswered take less than a window. */
const QUICK_MS = 0.2;

/** No command begins when so much was taken since the last rest. */
const SLICE_MS = 40;

/** Enough for a round trip to the replicas. */
const REST_MS = 4;

export class Rest {
  readonly #clock: () => number;
  #workedMs = 0;
  /** When the last slow command ended. */
  #endedAt = 0;
  /** Undefined: it does not rest. */
  #until: number | undefined;

  constructor(clock: () => number) {
    this.#clock = clock;
  }

  /** How long it still rests. 0: not at all. */
  get leftMs(): number {
    if (this.#until === undefined) return 0;
    const leftMs = this.#until - this.#clock();
    if (leftMs <= 0) this.#until = undefined;
    return Math.max(0, leftMs);
  }

  /** A command begins. What this returns is for `end`. */
  begin(): number {
    return this.#clock();
  }

  end(began: number): void {
    const ended = this.#clock();
    if (ended - began < QUICK_MS) return;
    // Such a gap was as good as a rest.
    if (began - this.#endedAt >= REST_MS) this.#workedMs = 0;
    this.#endedAt = ended;
    this.#workedMs += ended - began;
    if (this.#workedMs < SLICE_MS) return;
    this.#until = ended + REST_MS;
    this.#workedMs = 0;
  }
}

/**
 * Takes out those who have waited for the end of a rest. The first to wait is usually the one whose command was slow, and has more
 * of them. It goes behind the others, or they would never have their turn.
 */
export function takeInTurn<T>(waiting: Set<T>): readonly T[] {
  const all = [...waiting];
  waiting.clear();
  return [...all.slice(1), ...all.slice(0, 1)];
}
