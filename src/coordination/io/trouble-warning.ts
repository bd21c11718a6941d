/** Warns once when changes of the cluster have waited for others for a while. */
import { now } from '../../common/io/clock.ts';
import type { Log } from '../../common/io/log.ts';
import { after, type Instant } from '../../common/time.ts';

/** Slaves that are just starting are no trouble. */
const TROUBLE_MS = 3_000;

export class TroubleWarning {
  readonly #log: Log;
  /** Undefined: there is no trouble. */
  #since: Instant | undefined;
  #isTold = false;

  constructor(log: Log) {
    this.#log = log;
  }

  /** `trouble`: what changes wait for at present. */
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
