/** Something that is due so many times a second, whether what came of it before is done or not. */

const TURN_MS = 1;

/**
 * Calls back once for each time, from now on, with the instant at which it was due: after a stall of this process it catches up.
 * The reply ends it.
 */
export function atRate(perSecond: number, due: (dueAt: number) => void): () => void {
  let next = performance.now();
  const timer = setInterval(() => {
    const now = performance.now();
    for (; next <= now; next += 1_000 / perSecond) due(next);
  }, TURN_MS);
  return () => clearInterval(timer);
}
