/**
 * Counts and logs scripts whose writes were rolled back after an error (protocol, L2). Operators are warned because
 * Redis would have kept those writes.
 */

/**
 * The minimum interval between warnings, since an application that relies on Redis' behaviour triggers them all the
 * time.
 */
const LOG_EVERY_MS = 60_000;

export class UndoneScripts {
  /** The number of undone scripts since the process started. */
  count = 0;
  readonly #clock: () => number;
  readonly #warn: (text: string) => void;
  #loggedAt = -Infinity;

  constructor(clock: () => number, warn: (text: string) => void) {
    this.#clock = clock;
    this.#warn = warn;
  }

  /** Records a rolled-back script, named by `what`. Its error is not logged, since it may contain user data. */
  note(what: string): void {
    this.count += 1;
    const now = this.#clock();
    if (now < this.#loggedAt + LOG_EVERY_MS) return;
    this.#loggedAt = now;
    this.#warn(
      `${what} failed after it had written, and was undone (${this.count} so far): ` +
        'Redis keeps such writes, and so does --script-errors keep',
    );
  }
}
