/**
 * A slave's wall clock. It normally follows the host's clock (`steady-clock.ts`). If that disagrees with the other
 * slaves' clocks, the coordination server sends their time, and the slave advances it by its monotonic clock (protocol
 * U7).
 *
 * The received time lags by the message's delay, so it never expires a key early.
 */
import type { HealthReport } from '../message/control.ts';
import { type Stamp, stamp } from '../time.ts';
import type { Clocks } from './sleep-detector.ts';
import { SteadyClock } from './steady-clock.ts';

export class ClusterClock {
  readonly #clocks: Clocks;
  readonly #own: SteadyClock;
  /** How far the other slaves' time is ahead of the monotonic clock. Undefined while the slave uses its own clock. */
  #leadMs: number | undefined;

  constructor(clocks: Clocks) {
    this.#clocks = clocks;
    this.#own = new SteadyClock(clocks);
  }

  now(): Stamp {
    if (this.#leadMs === undefined) return this.#own.now();
    return stamp(Math.floor(this.#clocks.monotonic() + this.#leadMs));
  }

  /** Adopts the other slaves' time, or returns to this machine's clock if `wallMs` is undefined. */
  follow(wallMs: number | undefined): void {
    this.#leadMs = wallMs === undefined ? undefined : wallMs - this.#clocks.monotonic();
  }

  /** What this machine's own clocks say, for a health report. */
  get readings(): Pick<HealthReport, 'atMs' | 'wallMs' | 'systemWallMs' | 'toldWallMs'> {
    return {
      atMs: this.#clocks.monotonic(),
      wallMs: this.#own.now(),
      systemWallMs: this.#clocks.wall(),
      toldWallMs: this.#leadMs === undefined ? undefined : this.now(),
    };
  }
}
