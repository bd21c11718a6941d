/** Limits the rate at which a backup reads. */
import type { Context } from '../context.ts';

export class ReadThrottle {
  readonly #context: Context;
  readonly #rate: number;
  /** When more may be read without exceeding the rate. */
  #freeMs: number;

  /** `rate`: in bytes per second; 0: no limit. */
  constructor(context: Context, rate: number) {
    this.#context = context;
    this.#rate = rate;
    this.#freeMs = context.world.monotonicMs();
  }

  /** Call after each read, with its size. */
  async wait(bytes: number): Promise<void> {
    if (this.#rate === 0) return;
    const { world, call } = this.#context;
    const now = world.monotonicMs();
    this.#freeMs = Math.max(now, this.#freeMs) + (bytes * 1_000) / this.#rate;
    await world.sleep(this.#freeMs - now, call.signal);
  }
}
