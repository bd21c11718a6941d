/**
 * Throttles a partition's writes if a learner (a replica that is catching up) cannot keep pace, so that the catch-up
 * finishes under any load (G8).
 *
 *     watching ──(in one window, nearly as much was written as the learner got)──► throttling, until the learner is in sync
 *
 * Throttled writers may write half as many bytes as the learner receives. Each wait is short, even if the learner
 * stalls.
 */
import { after, type Instant, LONG_AGO } from '../../common/time.ts';

const WINDOW_MS = 10_000;

/** Throttling begins when the bytes written exceed this fraction of the bytes sent to the learner. */
const GAINING_SHARE = 0.75;
const WRITERS_SHARE = 0.5;

/**
 * No throttling begins below this many written bytes per window: the learner is then stalled, and slower writers would
 * not help.
 */
const LOAD_BYTES_MIN = 1 << 20;

const HOLD_MS_MAX = 300;
/** How long writes run freely after a hold has timed out. */
const RELIEF_MS = 20;

const DEBT_BYTES_MAX = 16 << 20;

export class WriteThrottle {
  #window: { readonly since: Instant; written: number; taken: number } | undefined;
  /** The number of bytes that may be written, or undefined before throttling begins. */
  #credit: number | undefined;
  #heldSince: Instant | undefined;
  #reliefUntil = LONG_AGO;

  get isHolding(): boolean {
    return this.#heldSince !== undefined;
  }

  /** Counts a new entry that was not sent because the learner is too far behind. */
  noteWritten(bytes: number, now: Instant): void {
    if (this.#credit === undefined) return this.#watch(bytes, now);
    this.#credit = Math.max(-DEBT_BYTES_MAX, this.#credit - bytes);
    if (this.#credit < 0 && now >= this.#reliefUntil) this.#heldSince ??= now;
  }

  #watch(bytes: number, now: Instant): void {
    const window = (this.#window ??= { since: now, written: 0, taken: 0 });
    window.written += bytes;
    if (now < after(window.since, WINDOW_MS)) return;
    if (window.written > Math.max(LOAD_BYTES_MIN, GAINING_SHARE * window.taken)) this.#credit = 0;
    this.#window = undefined;
  }

  noteTaken(bytes: number): void {
    if (this.#window !== undefined) this.#window.taken += bytes;
    if (this.#credit !== undefined) this.#credit += WRITERS_SHARE * bytes;
  }

  /** Stops holding back writes once `#credit` is no longer negative, or on timeout. Returns whether it did so. */
  release(now: Instant): boolean {
    if (this.#heldSince === undefined) return false;
    const isPaid = (this.#credit ?? 0) >= 0;
    if (!isPaid && now < after(this.#heldSince, HOLD_MS_MAX)) return false;
    if (!isPaid) this.#reliefUntil = after(now, RELIEF_MS);
    this.#heldSince = undefined;
    return true;
  }
}
