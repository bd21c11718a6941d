/**
 * The time limit of scripts and transactions (protocol, L4). It counts processor time, so that whether a script
 * finishes does not depend on the host's load.
 *
 * Reading the processor time costs a system call, and it never advances faster than the clock. So it is read only when
 * the limit may have been reached.
 */

export interface Clocks {
  /** A clock in milliseconds that advances while a script runs. */
  readonly clock: () => number;
  /** The processor time so far, in milliseconds. Without it, elapsed time counts. */
  readonly processorMs?: () => number;
}

/** When the processor time is first read. Most scripts finish sooner. All time until then counts as processor time. */
const FIRST_LOOK_MS = 10;

/** Starts a timer. The returned function says whether `limitMs` of processor time have been used. */
export function timerOf({ clock, processorMs }: Clocks, limitMs: number): () => boolean {
  const began = clock();
  if (processorMs === undefined) return () => clock() >= began + limitMs;
  const firstMs = Math.min(FIRST_LOOK_MS, limitMs);
  let lookAt = began + firstMs;
  let end: number | undefined;
  return () => {
    const now = clock();
    if (now < lookAt) return false;
    const usedMs = processorMs();
    end ??= usedMs - firstMs + limitMs;
    lookAt = now + end - usedMs;
    return usedMs >= end;
  };
}

/** Clocks that stand still while a script is suspended. */
export class Stopwatch implements Clocks {
  readonly #clocks: Clocks;
  /** How far each clock is behind the real one. */
  #behindMs = 0;
  #processorBehindMs = 0;

  constructor(clocks: Clocks) {
    this.#clocks = clocks;
  }

  readonly clock = (): number => this.#clocks.clock() - this.#behindMs;

  readonly processorMs = (): number =>
    (this.#clocks.processorMs ?? this.#clocks.clock)() - this.#processorBehindMs;

  /** Stops the clocks, and returns a function that starts them again. */
  stop(): () => void {
    const stoppedAt = this.clock();
    const usedMs = this.processorMs();
    return () => {
      this.#behindMs += this.clock() - stoppedAt;
      this.#processorBehindMs += this.processorMs() - usedMs;
    };
  }
}
