/** Logs one warning when missing servers or slaves have blocked metadata changes for a while. */
import { now } from '../../common/io/clock.ts';
import type { Log } from '../../common/io/log.ts';
import { after, type Instant } from '../../common/time.ts';

/** The delay before the warning, which gives slaves time to start. */
const TROUBLE_MS = 3_000;

export class QuorumWarning {
  readonly #log: Log;
  /** When the trouble began; undefined if there is none. */
  #since: Instant | undefined;
  #isTold = false;

  constructor(log: Log) {
    this.#log = log;
  }

  /** `trouble` describes what currently blocks metadata changes, and is undefined if nothing does. */
  note(trouble: string | undefined): void {
    if (trouble === undefined) {
      this.#since = undefined;
      this.#isTold = false;
      return;
    }
    this.#since ??= now();
    if (this.#isTold || now() < after(this.#since, TROUBLE_MS)) return;
    this.#isTold = true;
    this.#log.warn(trouble);
  }
}
