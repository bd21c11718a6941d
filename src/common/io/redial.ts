/** Dials again after a failure. The first pause is short, and each further one is twice as long, up to a limit. */
import type { Clock } from '../runner.ts';
import { doublingPauseMs, type PauseLimits } from '../util/doubling-pause.ts';
import { machineClock } from './clock.ts';

export class Redial {
  readonly #limits: PauseLimits;
  readonly #dial: () => void;
  readonly #clock: Pick<Clock, 'after'>;
  #pauses = 0;
  #callOff: (() => void) | undefined;

  constructor(limits: PauseLimits, dial: () => void, clock: Pick<Clock, 'after'> = machineClock) {
    this.#limits = limits;
    this.#dial = dial;
    this.#clock = clock;
  }

  /** Whether the next pause is the longest one. */
  get isSlowest(): boolean {
    return doublingPauseMs(this.#limits, this.#pauses) >= this.#limits.maxMs;
  }

  /** Dials after the next pause. */
  later(): void {
    this.#callOff = this.#clock.after(doublingPauseMs(this.#limits, this.#pauses), this.#dial);
    this.#pauses += 1;
  }

  /** Call this when the other side has answered: the next pause is short again. */
  reset(): void {
    this.#pauses = 0;
  }

  stop(): void {
    this.#callOff?.();
  }
}
