/**
 * Graceful shutdown: a slave that is to stop asks the others to take over, and waits for that for a limited time. It
 * steps down and keeps its data (protocol F8), or is drained if it has `--drain-timeout` or `--storage memory`.
 *
 *     stop ─► ask ─► stepped down, or drained ─► end
 *                └─► refused, timed out, or no server reachable ─► end; the cluster recovers as after a crash
 *
 * Clients are served meanwhile, and the coordination leader may change. This file only waits, and decides nothing.
 */
import type { SlaveConfig } from '../../common/config/schema.ts';
import { stopMsOf } from '../../common/config/slave-settings.ts';
import type { Log } from '../../common/io/log.ts';

export interface LeadershipTransferOptions {
  /** The longest time to wait for a drain. With 0, nothing is requested. If undefined, the slave steps down instead. */
  readonly drainTimeoutMs: number | undefined;
  readonly ask: (kind: 'leave' | 'step-down') => void;
  /** Whether there is a coordination server to ask. */
  readonly mayAsk: () => boolean;
  readonly log: Log;
}

/** Data in memory does not survive a stop, so a slave with `--storage memory` always drains. */
export const drainTimeoutMsOf = (config: SlaveConfig): number | undefined =>
  config.storage === 'memory' ? stopMsOf(config) : config.drainTimeoutMs;

export class LeadershipTransfer {
  /** Whether the slave has stepped down, or is drained. */
  isComplete = false;
  readonly #options: LeadershipTransferOptions;
  readonly #name: string;
  #isDrained = false;
  #settle: (() => void) | undefined;

  constructor(options: LeadershipTransferOptions) {
    this.#options = options;
    this.#name = options.drainTimeoutMs === undefined ? 'leadership transfer' : 'drain';
  }

  /** Makes the request and waits for it. Returns whether all data was handed over. */
  async finish(): Promise<boolean> {
    const { drainTimeoutMs, ask, mayAsk, log } = this.#options;
    const boundMs = stopMsOf(this.#options);
    if (this.isComplete || boundMs === 0 || !mayAsk()) return this.#isDrained;
    if (drainTimeoutMs !== undefined)
      log.info(`draining before stopping: moving all data to other slaves, for at most ${boundMs} ms`);
    await new Promise<void>((resolve) => {
      const timer = setTimeout(
        () => this.#giveUp(`the ${this.#name} took longer than ${boundMs} ms`),
        boundMs,
      );
      this.#settle = () => {
        // Disable `#giveUp`: from now on a closing link is part of the shutdown, and needs no warning.
        this.#settle = undefined;
        clearTimeout(timer);
        resolve();
      };
      ask(drainTimeoutMs === undefined ? 'step-down' : 'leave');
    });
    return this.#isDrained;
  }

  steppedDown(): void {
    this.isComplete = true;
    this.#settle?.();
  }

  drained(): void {
    this.#isDrained = true;
    this.steppedDown();
  }

  /** The coordination server refuses to drain this slave. */
  stays(why: string): void {
    this.#giveUp(why);
  }

  /** Gives up, because no coordination server can be reached. */
  alone(): void {
    this.#giveUp('the coordination server cannot be reached');
  }

  #giveUp(why: string): void {
    if (this.#settle === undefined) return;
    this.#options.log.warn(
      `stopping before the ${this.#name} is complete; the data stays in this slave's directory: ${why}`,
    );
    this.#settle();
  }
}
