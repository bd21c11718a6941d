/** Measures how busy the calling thread is, and how late its event loop runs. Commands pay nothing for it. */
import { emptyHistogram, observe } from '../histogram.ts';
import { LoadHistory, type Reading } from '../load-history.ts';
import type { ThreadUsage } from '../message/thread-usage.ts';
import { now, processorMs, threadClock } from './clock.ts';

const READ_EVERY_MS = 250;

export class ThreadMeter {
  readonly #threadMs = threadClock();
  readonly #history = new LoadHistory();
  readonly #delays = emptyHistogram();
  #last = this.#read();

  /** The meter runs until the process ends, and does not keep it running. */
  constructor() {
    this.#history.add(this.#last);
    setInterval(() => this.#onTimer(), READ_EVERY_MS).unref();
  }

  get usage(): ThreadUsage {
    const { busyMs, processorMs: threadMs } = this.#last;
    return {
      processMs: Math.round(processorMs()),
      processorMs: Math.round(threadMs),
      busyMs: Math.round(busyMs),
      delays: this.#delays,
      ...this.#history.loads,
    };
  }

  #onTimer(): void {
    const reading = this.#read();
    observe(this.#delays, reading.atMs - this.#last.atMs - READ_EVERY_MS);
    this.#history.add(reading);
    this.#last = reading;
  }

  #read(): Reading {
    return { atMs: now(), busyMs: performance.eventLoopUtilization().active, processorMs: this.#threadMs() };
  }
}
