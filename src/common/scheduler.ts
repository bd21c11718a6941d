/**
 * Divides a slave's one thread between its clients and long work: indexing, long queries, the scrub and backups.
 *
 * Long work runs in *slices*, and clients are served between them. Work that clients wait for gets a slice in each turn
 * of the event loop. Other work gets a *share* of the time: after each slice it pauses for a multiple of that slice.
 */

export const SLICE_MS = {
  /** For changed documents, and again for builds. */
  indexing: 4,
  /** For all running queries together. */
  queries: 4,
  /** For a command that waits for an index. Short, since many may wait, and the slave builds in the background anyway. */
  awaitedIndex: 0.2,
  /** The scrub counts records instead of time, and reads fewer after a slice that was longer than this. */
  scrub: 10,
} as const;

interface Share {
  /** The milliseconds of pause that pay for one millisecond of work. */
  readonly pauseFactor: number;
  /**
   * How long the work may run before it pays. It then pays for all slices, also for one that could not be interrupted
   * in time. Work without a credit owes only for its last slice, since its caller may shorten the pauses.
   */
  readonly creditMs?: number;
}

const SHARES = {
  /** Index builds inside scripts and transactions, during which all other clients wait. */
  inlineBuild: { pauseFactor: 10, creditMs: 500 },
  /** The gateway and the backup's client, often on the same host, spend about as much time on each page again. */
  backup: { pauseFactor: 12 },
  scrub: { pauseFactor: 30 },
  /** Saving search indexes, and adding a few vectors to a graph. Each writes a whole file. */
  indexCache: { pauseFactor: 20 },
} satisfies Record<string, Share>;

type SharedWork = keyof typeof SHARES;

export const pauseMsAfter = (work: SharedWork, sliceMs: number): number => SHARES[work].pauseFactor * sliceMs;

/**
 * Begins a slice, and returns a function that says whether it is over. The simulation's clock stands still during a
 * slice, so the slice also ends after `checksMax` calls.
 */
export function sliceTimer(clock: () => number, ms: number, checksMax: number): (nowMs?: number) => boolean {
  const endMs = clock() + ms;
  let checks = 0;
  return (nowMs = clock()) => (checks += 1) > checksMax || nowMs >= endMs;
}

/** The account of one piece of work that has a share of the time. */
export class TimeShare {
  readonly #work: SharedWork;
  /** The pause that the work may owe while it goes on. */
  readonly #debtMsMax: number;
  #paidAtMs = -Infinity;

  constructor(work: SharedWork) {
    const { creditMs = 0 }: Share = SHARES[work];
    this.#work = work;
    this.#debtMsMax = pauseMsAfter(work, creditMs);
  }

  charge(fromMs: number, toMs: number): void {
    const debtMs = this.#debtMsMax === 0 ? 0 : Math.max(0, this.#paidAtMs - fromMs);
    this.#paidAtMs = toMs + debtMs + pauseMsAfter(this.#work, toMs - fromMs);
  }

  /** How long the work must still pause. */
  pauseMs(nowMs: number): number {
    return Math.max(0, this.#paidAtMs - this.#debtMsMax - nowMs);
  }

  /** Returns a function that charges the time since its last call, and says whether the work must pause. */
  meter(clock: () => number): () => boolean {
    let lastMs: number | undefined;
    return () => {
      const nowMs = clock();
      this.charge(lastMs ?? nowMs, nowMs);
      lastMs = nowMs;
      return this.pauseMs(nowMs) > 0;
    };
  }
}
