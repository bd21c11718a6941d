/**
 * A slave's wall clock: its own (`steady-wall.ts`), unless the other slaves contradict that. Then the coordination server tells
 * it their time, which goes on by the monotonic clock (protocol U7).
 *
 * What is told is late by the time that the message took, so it costs no key its life.
 */
import type { HealthReport } from '../message/health.ts';
import { type Stamp, stamp } from '../time.ts';
import type { Clocks } from './sleep-detector.ts';
import { SteadyWall } from './steady-wall.ts';

export class ClusterWall {
  readonly #clocks: Clocks;
  readonly #own: SteadyWall;
  /** How far the others' time is ahead of the monotonic clock, while that time counts. */
  #leadMs: number | undefined;

  constructor(clocks: Clocks) {
    this.#clocks = clocks;
    this.#own = new SteadyWall(clocks);
  }

  now(): Stamp {
    if (this.#leadMs === undefined) return this.#own.now();
    return stamp(Math.floor(this.#clocks.monotonic() + this.#leadMs));
  }

  /** `wallMs`: the time of the others. Undefined: this machine's clock is believed. */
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
