/**
 * Tells whether the machine was suspended, by comparing its clocks.
 *
 * The monotonic clock may stand still while the machine is suspended (protocol P5). The wall clock and the time since
 * boot go on, so a sleep shows as a difference between them:
 *
 *      monotonic  ├────┤zzzzzz├──┤         elapsed 1.2 s
 *      wall       ├──────────────┤         elapsed 61.2 s      differ by more than the allowance: slept
 *      uptime     ├──────────────┤
 *
 * A paused virtual machine goes undetected if its host stops all three clocks, as QEMU does for guests that use
 * kvm-clock (`kvmclock_vm_state_change`). The guest cannot notice such a pause, so Piazza's guarantees exclude this
 * case.
 *
 * Setting the wall clock looks like a sleep, and has the same effect: all leases are dropped. That costs a round trip,
 * but keeping a lease for too long could cause stale reads.
 *
 * Clocks can only be compared if they are read at the same moment, and a thread may lose the processor between two
 * readings. So the monotonic clock is read before and after the others, and if too much time has passed, all are read
 * again.
 */
import { SLEEP_ALLOWANCE_MS } from '../time.ts';

/** Clocks in milliseconds. */
export interface Clocks {
  monotonic(): number;
  wall(): number;
  uptime(): number;
}

/** Reading the uptime opens a file, so it is done rarely, and at once when the wall clock moves oddly. */
const UPTIME_EVERY_MS = 1_000;

/** The wall clock is read in whole milliseconds, so its steps may differ from the elapsed time by this much. */
const WALL_GRAIN_MS = 1.5;

/**
 * If reading the clocks takes longer than this, they are read again. After LOOKS_MAX attempts the last reading is used,
 * because a false alarm is better than an endless loop.
 */
const LOOK_MS_MAX = 1;
const LOOKS_MAX = 10;

/**
 * How often the baseline reading advances. The baseline is one to two of these periods old: old enough to notice
 * several short sleeps during a lease, but not so old that clock drift adds up.
 */
const BASELINE_MS = 1_000;

interface Reading {
  readonly monotonic: number;
  readonly wall: number;
  readonly uptime: number;
}

/** Tells whether the machine was suspended, or its clock was set, since the last call. */
export class SleepDetector {
  readonly #clocks: Clocks;
  readonly #allowanceMs: number;
  #baseline: Reading;
  /** The next baseline. */
  #later: Reading;
  #uptimeReadAt: number;
  /**
   * The latest reading of the clocks. It is taken for each command, so it is kept in plain fields to avoid an
   * allocation.
   */
  #monotonic = 0;
  #wall = 0;

  constructor(clocks: Clocks, allowanceMs = SLEEP_ALLOWANCE_MS) {
    this.#clocks = clocks;
    this.#allowanceMs = allowanceMs;
    this.#baseline = this.#later = this.#read();
    this.#uptimeReadAt = this.#baseline.monotonic;
  }

  slept(): boolean {
    const { monotonic, wall } = this.#baseline;
    const isUptimeDue = this.#look();
    const elapsed = this.#monotonic - monotonic;
    const slept = this.#isApart(this.#wall - wall, elapsed) || (isUptimeDue && this.#uptimeIsApart());
    if (slept || this.#monotonic - this.#later.monotonic >= BASELINE_MS) {
      const now = this.#read();
      this.#baseline = slept ? now : this.#later;
      this.#later = now;
      this.#uptimeReadAt = now.monotonic;
    }
    return slept;
  }

  /**
   * Reads the wall clock together with the monotonic clock. Returns whether the uptime must be read too, which is the
   * case periodically, and after even a small jump of the wall clock. A small jump may hide a long sleep, if the wall
   * clock was set back by almost exactly the sleep's duration.
   */
  #look(): boolean {
    const ahead = this.#wall - this.#monotonic;
    let before = this.#clocks.monotonic();
    for (let looks = 1; ; looks += 1) {
      this.#wall = this.#clocks.wall();
      const behind = this.#clocks.monotonic();
      if (behind - before <= LOOK_MS_MAX || looks >= LOOKS_MAX) break;
      before = behind;
    }
    this.#monotonic = before;
    const oddMs = Math.abs(this.#wall - before - ahead);
    return oddMs > WALL_GRAIN_MS || before - this.#uptimeReadAt >= UPTIME_EVERY_MS;
  }

  #uptimeIsApart(): boolean {
    // Reading the uptime takes time, so the monotonic clock must be read together with it.
    const { monotonic, uptime: up } = this.#read();
    this.#uptimeReadAt = monotonic;
    return this.#isApart(up - this.#baseline.uptime, monotonic - this.#baseline.monotonic);
  }

  #isApart(elapsed: number, monotonicElapsed: number): boolean {
    return Math.abs(elapsed - monotonicElapsed) > this.#allowanceMs;
  }

  #read(): Reading {
    for (let looks = 1; ; looks += 1) {
      this.#look();
      const reading = { monotonic: this.#monotonic, wall: this.#wall, uptime: this.#clocks.uptime() };
      if (this.#clocks.monotonic() - reading.monotonic <= LOOK_MS_MAX || looks >= LOOKS_MAX) return reading;
    }
  }
}
