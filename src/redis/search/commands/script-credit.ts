/** The time that all scripts and transactions together may spend on index builds, during which other clients wait. */

const CREDIT_MS_MAX = 500;

/** One step can take long, as for a huge document. Its debt must not lock out other clients' short builds for long. */
const DEBT_MS_MAX = 100;

/** The share of the passing time that is earned back. */
const REFILL_SHARE = 0.1;

export class ScriptCredit {
  #leftMs = CREDIT_MS_MAX;
  /** The same without the bound on debt. */
  #balanceMs = CREDIT_MS_MAX;
  #refilledAt = -Infinity;

  /** Whether an earlier long step is still unpaid. A step that may be long must not begin then. */
  get isInDebt(): boolean {
    return this.#balanceMs <= 0;
  }

  /** Returns a function that charges the time since its last call, and says whether the credit is used up. */
  meter(clock: () => number): () => boolean {
    let lastMs: number | undefined;
    return () => {
      const nowMs = clock();
      const changeMs = lastMs === undefined ? REFILL_SHARE * (nowMs - this.#refilledAt) : lastMs - nowMs;
      this.#balanceMs = Math.min(CREDIT_MS_MAX, this.#balanceMs + changeMs);
      this.#leftMs = Math.min(CREDIT_MS_MAX, Math.max(-DEBT_MS_MAX, this.#leftMs + changeMs));
      this.#refilledAt = lastMs = nowMs;
      return this.#leftMs <= 0;
    };
  }
}
