/**
 * Measures the longest event loop stall between two health reports. Heartbeats only sample the lag, and miss most short
 * stalls.
 * Node's `monitorEventLoopDelay` misses the stall that follows each reset.
 */
import { now } from '../../../common/io/clock.ts';

const LOOK_EVERY_MS = 25;

export class LoopDelay {
  #timer: NodeJS.Timeout | undefined;
  #lookedAt = now();
  #longestMs = 0;

  /** Returns and resets the longest stall. `isWanted` says whether to keep measuring, which wakes the loop. */
  take(isWanted: boolean): number {
    if (this.#timer !== undefined) this.#look();
    const ms = this.#longestMs;
    this.#longestMs = 0;
    this.#lookedAt = now();
    if (isWanted) this.#timer ??= setInterval(() => this.#look(), LOOK_EVERY_MS).unref();
    else {
      clearInterval(this.#timer);
      this.#timer = undefined;
    }
    return ms;
  }

  #look(): void {
    this.#longestMs = Math.max(this.#longestMs, now() - this.#lookedAt - LOOK_EVERY_MS);
    this.#lookedAt = now();
  }
}
