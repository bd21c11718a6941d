/** Exponential backoff while a snapshot makes no progress, with a time limit. */
import { doublingPauseMs } from '../../common/util/doubling-pause.ts';
import { RefusedError } from '../../client/errors.ts';
import type { Context } from '../context.ts';

/** How long to retry without a reply: longer than a failover takes. */
const RETRY_MS_MAX = 30_000;

/**
 * How long to retry while a slave answers WAIT, which means that it must first flush (checkpoint) recent writes to its
 * store. That may take two checkpoints, and in a large store each reads and writes tens of thousands of scattered
 * pages.
 */
const CHECKPOINTS_MS = 600_000;

const PAUSE = { firstMs: 5, maxMs: 200 };

export class Backoff {
  readonly #context: Context;
  #pauses = 0;
  /** The time of the first pause since the last progress. */
  #sinceMs: number | undefined;
  /** When a slave last said WAIT. */
  #answeredMs = -Infinity;

  constructor(context: Context) {
    this.#context = context;
  }

  /** Resets the backoff after progress. */
  renew(): void {
    this.#sinceMs = undefined;
    this.#pauses = 0;
  }

  /** Pauses because no slave has answered for partition `index`. */
  pause(index: number): Promise<void> {
    return this.#pauseOr(() => notShown(index, RETRY_MS_MAX));
  }

  /** Pauses because a cut has failed. */
  awaitCut(why: string): Promise<void> {
    const text = `the ring could not be read at one instant for ${RETRY_MS_MAX / 1_000} seconds: ${why}`;
    return this.#pauseOr(() => new RefusedError('TRYAGAIN', text));
  }

  /** Pauses because the owner of partition `index` has answered WAIT. */
  async awaitCheckpoint(index: number): Promise<void> {
    this.#answeredMs = this.#context.world.monotonicMs();
    this.#sinceMs ??= this.#answeredMs;
    if (this.#answeredMs - this.#sinceMs > CHECKPOINTS_MS) throw notShown(index, CHECKPOINTS_MS);
    await this.#sleep();
  }

  async #pauseOr(refusal: () => RefusedError): Promise<void> {
    const nowMs = this.#context.world.monotonicMs();
    this.#sinceMs ??= nowMs;
    if (nowMs - Math.max(this.#sinceMs, this.#answeredMs) > RETRY_MS_MAX) throw refusal();
    await this.#sleep();
  }

  async #sleep(): Promise<void> {
    const { world, call } = this.#context;
    await world.sleep(doublingPauseMs(PAUSE, this.#pauses), call.signal);
    this.#pauses += 1;
  }
}

const notShown = (index: number, ms: number): RefusedError =>
  new RefusedError(
    'TRYAGAIN',
    `no slave could provide a snapshot of partition ${index} for ${ms / 1_000} seconds`,
  );
