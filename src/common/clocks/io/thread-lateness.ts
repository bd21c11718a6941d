/**
 * Measures how late this thread's timers fire, and extends timeouts accordingly (U9). The extension is called "slack".
 *
 * On an overloaded host, replies are late because processes get no CPU time. Giving up and reconnecting costs more CPU
 * time than waiting, and so would delay later replies even more.
 */
import { now } from '../../io/clock.ts';
import { type Lateness, noteLate, noteSlack, OURSELVES, slackOf } from '../lateness.ts';

const LOOK_EVERY_MS = 250;

const lateness: Lateness = new Map();

/** The lateness that the leading coordination server has reported. */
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
 * Records the slack that the leading coordination server reports. A standby needs this because it has far less work
 * than the leader, so its own timers may be punctual even on the same overloaded host.
 */
export function noteSlackElsewhere(ms: number): void {
  noteSlack(reported, ms, now());
}

/** How much longer than usual a reply may take at present. */
export const slackMs = (): number => Math.max(ownSlackMs(), slackOf(reported, now()));

/**
 * Calls `then` after `ms`, plus the slack as measured when `ms` has passed. Returns a function that cancels the timer.
 */
export function afterSlack(ms: number, then: () => void): () => void {
  let timer = setTimeout(() => {
    const moreMs = slackMs();
    if (moreMs === 0) then();
    else timer = setTimeout(then, moreMs);
  }, ms);
  return () => clearTimeout(timer);
}
