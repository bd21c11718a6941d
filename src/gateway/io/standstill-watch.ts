/** Gives `../standstill.ts` this machine's clocks, and its timer. */
import { machineClocks, runnableClock } from '../../common/io/clock.ts';
import { busyMs } from '../../common/progress.ts';
import { sampleEveryMs, Standstill } from '../standstill.ts';

/** Made for this thread's first gateway, since the clock keeps a file open. */
let runnableMs: (() => number) | undefined;

export class StandstillWatch {
  readonly #standstill: Standstill;
  #timer: NodeJS.Timeout;
  #isStopped = false;

  constructor(failureTimeoutMs: number, onStandstill: (ms: number) => void) {
    const work = [(runnableMs ??= runnableClock()), busyMs];
    const idleMs = (): number => performance.nodeTiming.idleTime;
    this.#standstill = new Standstill({ work, idleMs, ...machineClocks }, failureTimeoutMs, onStandstill);
    this.#timer = this.#startTimer();
  }

  readonly check = (): void => {
    if (!this.#isStopped) this.#standstill.check();
  };

  get isAfterLongTurn(): boolean {
    return !this.#isStopped && this.#standstill.isAfterLongTurn;
  }

  follow(failureTimeoutMs: number): void {
    if (this.#isStopped || failureTimeoutMs === this.#standstill.failureTimeoutMs) return;
    this.#standstill.sample();
    this.#standstill.failureTimeoutMs = failureTimeoutMs;
    clearInterval(this.#timer);
    this.#timer = this.#startTimer();
  }

  stop(): void {
    this.#isStopped = true;
    clearInterval(this.#timer);
  }

  #startTimer(): NodeJS.Timeout {
    const everyMs = sampleEveryMs(this.#standstill.failureTimeoutMs);
    return setInterval(() => this.#standstill.sample(), everyMs).unref();
  }
}
