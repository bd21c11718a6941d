/**
 * How late the timers of this thread fire, and timeouts that allow for it (U9).
 *
 * On a starved machine an answer is late because nobody gets a processor. To give up and dial again costs more processor time
 * than to wait, and so makes every later answer later still.
 */
import { now } from '../../io/clock.ts';
import { type Lateness, noteLate, noteSlack, OURSELVES, slackOf } from '../lateness.ts';

const LOOK_EVERY_MS = 250;

const lateness: Lateness = new Map();

/** The lateness that the leader has reported. */
const reported: Lateness = new Map();

/** Starts measuring. A server calls this once in each thread; otherwise the thread's own slack stays 0. */
export function watchLateness(): void {
  let lookedAt = now();
  setInterval(() => {
    noteLate(lateness, OURSELVES, now() - lookedAt - LOOK_EVERY_MS, now());
    lookedAt = now();
  }, LOOK_EVERY_MS).unref();
}

export const ownSlackMs = (): number => slackOf(lateness, now());

/**
 * Records the leader's slack. A leader has far more to do than a standby on the same machine, whose own timers may all
 * be on time.
 */
export function noteSlackElsewhere(ms: number): void {
  noteSlack(reported, ms, now());
}

/** How much longer than usual an answer may take at present. */
export const slackMs = (): number => Math.max(ownSlackMs(), slackOf(reported, now()));

/** Calls `then` after `ms` plus the slack that applies by then. Returns a function that cancels the timer. */
export function afterSlack(ms: number, then: () => void): () => void {
  let timer = setTimeout(() => {
    const moreMs = slackMs();
    if (moreMs === 0) then();
    else timer = setTimeout(then, moreMs);
  }, ms);
  return () => clearTimeout(timer);
}
