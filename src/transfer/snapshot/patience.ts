/** Waits longer and longer while nothing comes, and gives up in the end. */
import { RefusedError } from '../../client/errors.ts';
import type { Context } from '../context.ts';

/** A failover takes less. */
const PATIENCE_MS = 30_000;

/** A snapshot waits for up to two checkpoints. In a large store, each reads and writes tens of thousands of scattered pages. */
const CHECKPOINTS_MS = 600_000;

const PAUSE_FIRST_MS = 5;
const PAUSE_MAX_MS = 200;

export class Patience {
  readonly #context: Context;
  #pauseMs = PAUSE_FIRST_MS;
  #heardMs: number;
  /** When a slave last said WAIT. */
  #answeredMs = -Infinity;

  constructor(context: Context) {
    this.#context = context;
    this.#heardMs = context.world.monotonicMs();
  }

  /** Something has come. */
  renew(): void {
    this.#heardMs = this.#context.world.monotonicMs();
    this.#pauseMs = PAUSE_FIRST_MS;
  }

  /** Nobody has answered. `index`: the partition that it waits for. */
  async pause(index: number): Promise<void> {
    if (this.#context.world.monotonicMs() - Math.max(this.#heardMs, this.#answeredMs) > PATIENCE_MS)
      throw notShown(index, PATIENCE_MS);
    await this.#sleep();
  }

  /** Its owner has answered WAIT. */
  async awaitCheckpoint(index: number): Promise<void> {
    this.#answeredMs = this.#context.world.monotonicMs();
    if (this.#answeredMs - this.#heardMs > CHECKPOINTS_MS) throw notShown(index, CHECKPOINTS_MS);
    await this.#sleep();
  }

  async #sleep(): Promise<void> {
    const { world, call } = this.#context;
    await world.sleep(this.#pauseMs, call.signal);
    this.#pauseMs = Math.min(PAUSE_MAX_MS, 2 * this.#pauseMs);
  }
}

const notShown = (index: number, ms: number): RefusedError =>
  new RefusedError('TRYAGAIN', `no slave could show partition ${index} for ${ms / 1_000} seconds`);
