/** Whether the event loop has lately had little idle time. Background work then yields to clients. */
import type { EventLoopUtilization } from 'node:perf_hooks';

import { after, type Instant, LONG_AGO } from '../../../common/time.ts';

const WINDOW_MS = 250;
const LOADED_SHARE = 0.5;

export class LoopLoad {
  #sums: EventLoopUtilization = performance.eventLoopUtilization();
  #dueAt = LONG_AGO;
  #isLoaded = false;

  isLoaded(now: Instant): boolean {
    if (now < this.#dueAt) return this.#isLoaded;
    const sums = performance.eventLoopUtilization();
    this.#isLoaded = performance.eventLoopUtilization(sums, this.#sums).utilization > LOADED_SHARE;
    this.#sums = sums;
    this.#dueAt = after(now, WINDOW_MS);
    return this.#isLoaded;
  }
}
