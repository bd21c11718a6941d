/** Waits longer and longer while nothing comes, and gives up in the end. */
import { RefusedError } from '../../client/errors.ts';
import type { Context } from '../context.ts';

/** A failover takes less, and so does a slave that must write its tables first. */
const PATIENCE_MS = 30_000;
const PAUSE_FIRST_MS = 5;
const PAUSE_MAX_MS = 200;

export class Patience {
  readonly #context: Context;
  #pauseMs = PAUSE_FIRST_MS;
  #heardMs: number;

  constructor(context: Context) {
    this.#context = context;
    this.#heardMs = context.world.monotonicMs();
  }

  /** Something has come. */
  renew(): void {
    this.#heardMs = this.#context.world.monotonicMs();
    this.#pauseMs = PAUSE_FIRST_MS;
  }

  /** `index`: the partition that it waits for. */
  async pause(index: number): Promise<void> {
    const { world, call } = this.#context;
    if (world.monotonicMs() - this.#heardMs > PATIENCE_MS) {
      const seconds = PATIENCE_MS / 1_000;
      throw new RefusedError('TRYAGAIN', `no slave could show partition ${index} for ${seconds} seconds`);
    }
    await world.sleep(this.#pauseMs, call.signal);
    this.#pauseMs = Math.min(PAUSE_MAX_MS, 2 * this.#pauseMs);
  }
}
