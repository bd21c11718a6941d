/**
 * The time limit of scripts and transactions (protocol, L4). It counts processor time, so that the same script fits on an idle
 * machine and on a busy one.
 *
 * That time costs a call of the system, and never passes faster than the clock. So it is read only when it may be over.
 */

export interface Clocks {
  /** In milliseconds. It goes on while a script runs. */
  readonly clock: () => number;
  /** The processor time so far, in milliseconds. Left out: all time counts. */
  readonly processorMs?: () => number;
}

/** Most are done sooner. They are taken to have had a processor until then. */
const FIRST_LOOK_MS = 10;

/** From now on it says whether so much processor time was used. */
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
