/** How time passes in a simulated slave: for its scripts, and while it stalls. */
import type { MachineClock } from './clock.ts';

/** For scripts, which take no time in this world: each look at it takes some, so that slaves rest now and then. */
export function slowClock(clock: MachineClock): () => number {
  let looks = 0;
  return () => clock.monotonic() + (looks += 1);
}

/** A process is taken off its processor for so long, once: in the middle of a command, or before a reply leaves. */
export interface Stall {
  readonly within: 'command' | 'answer';
  readonly ms: number;
  /** It works meanwhile, and its heartbeats say so (B1). */
  readonly isBusy?: boolean;
}

/** The watchdog takes so long to notice that the main loop is late. */
export const NOTICED_MS = 150;

/** After so many windows without a reply to a heartbeat a slave reports that, as in production. */
export const UNANSWERED_WINDOWS = 3;
