/** Rate-limits a warning that remote peers can trigger at will: one per second is logged, and the rest are counted. */
import type { Log } from './log.ts';

const LINES_EVERY_MS = 1_000;

export class RateLimitedLog {
  readonly #log: Pick<Log, 'warn'>;
  #silentUntil = 0;
  #unsaid = 0;

  constructor(log: Pick<Log, 'warn'>) {
    this.#log = log;
  }

  warn(text: string): void {
    const at = performance.now();
    if (at < this.#silentUntil) {
      this.#unsaid += 1;
      return;
    }
    this.#log.warn(
      this.#unsaid === 0 ? text : `${text} (and ${this.#unsaid} more like this since the last line)`,
    );
    this.#silentUntil = at + LINES_EVERY_MS;
    this.#unsaid = 0;
  }
}
