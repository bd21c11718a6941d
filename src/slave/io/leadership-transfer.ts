/**
 * Graceful shutdown: a slave that is to stop asks to be drained, and waits for that for a limited time.
 *
 *     stop ─► ask ─► drained ─► end         no replica needs rebuilding
 *                └─► refused, timed out, or no server reachable ─► end; the cluster recovers as after a crash
 *
 * Clients are served meanwhile, and the coordination leader may change. This file only waits, and decides nothing.
 */
import type { Log } from '../../common/io/log.ts';

export interface LeadershipTransferOptions {
  /** The longest time to wait for the drain. With 0, no drain is requested. */
  readonly boundMs: number;
  readonly ask: () => void;
  /** Whether there is a coordination server to ask. */
  readonly mayAsk: () => boolean;
  readonly log: Log;
}

export class LeadershipTransfer {
  readonly #options: LeadershipTransferOptions;
  #isDrained = false;
  #settle: (() => void) | undefined;

  constructor(options: LeadershipTransferOptions) {
    this.#options = options;
  }

  /** Requests the drain and waits for it. Returns whether all data was handed over. */
  async finish(): Promise<boolean> {
    const { boundMs, ask, mayAsk, log } = this.#options;
    if (this.#isDrained || boundMs === 0 || !mayAsk()) return this.#isDrained;
    log.info(`draining before stopping: moving all data to other slaves, for at most ${boundMs} ms`);
    await new Promise<void>((resolve) => {
      const timer = setTimeout(() => this.#giveUp(`the drain took longer than ${boundMs} ms`), boundMs);
      this.#settle = () => {
        // Disable `#giveUp`: from now on a closing link is part of the shutdown, and needs no warning.
        this.#settle = undefined;
        clearTimeout(timer);
        resolve();
      };
      ask();
    });
    return this.#isDrained;
  }

  drained(): void {
    this.#isDrained = true;
    this.#settle?.();
  }

  /** The coordination server refuses to drain this slave. */
  stays(why: string): void {
    this.#giveUp(why);
  }

  /** Gives up the drain, because no coordination server can be reached. */
  alone(): void {
    this.#giveUp('the coordination server cannot be reached');
  }

  #giveUp(why: string): void {
    if (this.#settle === undefined) return;
    this.#options.log.warn(
      `stopping before the drain is complete; the data stays in this slave's directory: ${why}`,
    );
    this.#settle();
  }
}
