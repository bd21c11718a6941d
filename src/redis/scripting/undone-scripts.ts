/** Scripts that an error has undone after they had written (protocol, L2). Redis keeps such writes, so operators are told. */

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

  /** `what` names the script. Its error is left out, since that may show values. */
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
