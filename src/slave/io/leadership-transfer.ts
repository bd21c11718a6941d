/**
 * Graceful shutdown: a slave that is to stop asks to be drained, and waits for that for a limited time.
 *
 *     stop ─► ask ─► drained ─► end         nothing is left to heal
 *                └─► refused, out of time, or nobody there to ask ─► end, and the ring heals as after a death
 *
 * Clients are served meanwhile, and the server that leads may change. This file only waits, and decides nothing.
 */
import type { Log } from '../../common/io/log.ts';

export interface LeadershipTransferOptions {
  /** The longest time to wait, in ms; 0: do not ask at all. */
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

  /** Returns whether everything was handed over. */
  async finish(): Promise<boolean> {
    const { boundMs, ask, mayAsk, log } = this.#options;
    if (this.#isDrained || boundMs === 0 || !mayAsk()) return this.#isDrained;
    log.info(`draining before stopping: moving all data to other slaves, for at most ${boundMs} ms`);
    await new Promise<void>((resolve) => {
      const timer = setTimeout(() => this.#giveUp(`the drain took longer than ${boundMs} ms`), boundMs);
      this.#settle = () => {
        // From here on the link may close. That is a part of the end, and needs no warning.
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

  /** No coordination server can be reached, and without one nothing is handed over. */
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
