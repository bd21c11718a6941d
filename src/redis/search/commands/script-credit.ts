/** The time that all scripts and transactions together may spend on index builds, during which other clients wait. */

const CREDIT_MS_MAX = 500;

/**
 * The share of the passing time that is earned back. Adding one document cannot be interrupted, and may overdraw the
 * credit. That debt is paid in full, or a client that retries would take more than this share.
 */
const REFILL_SHARE = 0.1;

export class ScriptCredit {
  #leftMs = CREDIT_MS_MAX;
  #refilledAt = -Infinity;

  /** Returns a function that charges the time since its last call, and says whether the credit is used up. */
  meter(clock: () => number): () => boolean {
    let lastMs: number | undefined;
    return () => {
      const nowMs = clock();
      const earnedMs = REFILL_SHARE * (nowMs - this.#refilledAt);
      this.#leftMs = Math.min(
        CREDIT_MS_MAX,
        this.#leftMs + (lastMs === undefined ? earnedMs : lastMs - nowMs),
      );
      this.#refilledAt = lastMs = nowMs;
      return this.#leftMs <= 0;
    };
  }
}
