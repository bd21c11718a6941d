/**
 * Notices that this thread has *stood still* for a failure timeout (E14): it was stopped, suspended or hung, rather than
 * at work. Its clients may have given their commands up meanwhile, and written the same keys at another server.
 *
 *     time between two samples ─ the thread's work in that time ─► the standstill
 *
 * It also notices a *long turn*: a shorter or busy time without a look at the sockets, in which some clients may have
 * given up (E13).
 */
import type { Clocks } from '../common/clocks/sleep-detector.ts';
import { GIVEN_UP_MS } from '../redis/frontend/connections/input-end.ts';

export interface StandstillClocks extends Clocks {
  /** Each gives a measure of this thread's work so far, in milliseconds. The one that has risen most counts. */
  readonly work: readonly (() => number)[];
  /** For how long this thread has waited for input so far. */
  idleMs(): number;
}

/** After a long turn, a thread that never waits for input is taken to have caught up in this time. */
const CATCH_UP_MS_MAX = 3_000;

/** An idle thread samples this often, since its wait for input passes for standing still, or for a long turn. */
export const sampleEveryMs = (failureTimeoutMs: number): number =>
  Math.min(failureTimeoutMs / 4, 0.6 * GIVEN_UP_MS);

interface Sample {
  readonly monotonic: number;
  readonly wall: number;
  readonly uptime: number;
  readonly work: readonly number[];
}

export class Standstill {
  failureTimeoutMs: number;
  readonly #clocks: StandstillClocks;
  readonly #onStandstill: (ms: number) => void;
  #last: Sample;
  #longTurnEnd = { at: -Infinity, idleMs: 0 };

  constructor(clocks: StandstillClocks, failureTimeoutMs: number, onStandstill: (ms: number) => void) {
    this.#clocks = clocks;
    this.failureTimeoutMs = failureTimeoutMs;
    this.#onStandstill = onStandstill;
    this.#last = this.#read();
  }

  /** A quick check, for use before input is read or a command is sent on. The wall clock also shows a suspend. */
  check(): void {
    const passedMs = Math.abs(this.#clocks.wall() - this.#last.wall);
    if (passedMs >= Math.min(this.failureTimeoutMs, GIVEN_UP_MS)) this.sample();
  }

  /**
   * Whether input that has waited through a long turn may still be coming in. Only a thread that has waited for more
   * knows that it has read all. Valid after `check`.
   */
  get isAfterLongTurn(): boolean {
    const { at, idleMs } = this.#longTurnEnd;
    return this.#last.monotonic - at < CATCH_UP_MS_MAX && this.#clocks.idleMs() - idleMs < GIVEN_UP_MS;
  }

  /** Unlike the wall clock, the uptime tells a suspend from a clock that was set. */
  sample(): void {
    const last = this.#last;
    const now = (this.#last = this.#read());
    const passedMs = Math.max(now.monotonic - last.monotonic, now.uptime - last.uptime);
    if (passedMs >= GIVEN_UP_MS) this.#longTurnEnd = { at: now.monotonic, idleMs: this.#clocks.idleMs() };
    const workedMs = Math.max(0, ...now.work.map((ms, place) => ms - (last.work[place] ?? ms)));
    if (passedMs - workedMs >= this.failureTimeoutMs) this.#onStandstill(passedMs - workedMs);
  }

  #read(): Sample {
    const clocks = this.#clocks;
    const work = clocks.work.map((read) => read());
    return { monotonic: clocks.monotonic(), wall: clocks.wall(), uptime: clocks.uptime(), work };
  }
}
