/**
 * A server rests after slow scripts (protocol, L4). Each ends in time, but thirty in a row would keep the server from its leases
 * and heartbeats until it is taken for dead, and then the next owner, too.
 *
 *     slow scripts ─► some time is used up ─► no command begins for a quarter of that ─► those who waited, the last one last
 */

/** Quicker ones are not counted. As many of them as can be unanswered take less than a slow one may. */
const QUICK_MS = 0.2;

/** No script begins when so much was taken since the last rest. */
const WORK_MS = 40;

const REST_SHARE = 1 / 4;

export class Rest {
  readonly #clock: () => number;
  #workedMs = 0;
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

  /** A script has run from one time to the other. */
  note(began: number, ended: number): void {
    if (ended - began < QUICK_MS) return;
    this.#workedMs += ended - began;
    if (this.#workedMs < WORK_MS) return;
    this.#until = ended + REST_SHARE * this.#workedMs;
    this.#workedMs = 0;
  }
}

/**
 * Takes out those who have waited for the end of a rest. The first to wait is usually the one whose script was slow, and has more
 * of them. It goes behind the others, or they would never have their turn.
 */
export function takeInTurn<T>(waiting: Set<T>): readonly T[] {
  const all = [...waiting];
  waiting.clear();
  return [...all.slice(1), ...all.slice(0, 1)];
}
