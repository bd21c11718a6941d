/** A clock that stands still until a test moves it. */
import type { Clock } from '../../../src/common/runner.ts';
import { after, type Instant, instant, stamp } from '../../../src/common/time.ts';

export class HandClock implements Clock {
  time = instant(0);
  readonly timers: { readonly at: Instant; readonly then: () => void }[] = [];

  now(): Instant {
    return this.time;
  }

  wall = () => stamp(0);

  after(ms: number, then: () => void): () => void {
    const timer = { at: after(this.time, ms), then };
    this.timers.push(timer);
    return () => this.timers.includes(timer) && this.timers.splice(this.timers.indexOf(timer), 1);
  }

  /** Moves on by so long, and lets the timers go off that are due then. */
  advance(ms: number): void {
    this.time = after(this.time, ms);
    for (const timer of this.timers.filter(({ at }) => at <= this.time)) {
      this.timers.splice(this.timers.indexOf(timer), 1);
      timer.then();
    }
  }

  /** Moves on to the next timer, and lets it go off. */
  ring(): void {
    const timer = this.timers.shift();
    if (timer === undefined) throw new Error('no timer is set');
    this.time = timer.at;
    timer.then();
  }
}
