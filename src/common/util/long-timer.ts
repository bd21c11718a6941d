/** Timers beyond the range of Node's own. */
import type { Clock } from '../runner.ts';

/** The longest delay of a Node timer, 24 days. With a longer one it fires at once. */
const TIMER_MS_MAX = 2 ** 31 - 1;

/** Starts a timer of any length. Returns a function that cancels it. */
export function afterTimeout(clock: Pick<Clock, 'after'>, ms: number, then: () => void): () => void {
  let cancel = clock.after(Math.min(ms, TIMER_MS_MAX), () => {
    if (ms > TIMER_MS_MAX) cancel = afterTimeout(clock, ms - TIMER_MS_MAX, then);
    else then();
  });
  return () => cancel();
}
