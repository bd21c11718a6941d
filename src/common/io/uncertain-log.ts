/**
 * Counts and logs why clients were told that the outcome of a write is not known.
 *
 * Each cause is logged separately, at most once a second. So the cause that a client saw in its error is always found
 * in the log.
 */
import { uncertainCauses, type Uncertainty, type UncertainReason } from '../fault.ts';
import type { Log } from './log.ts';
import { RateLimitedLog } from './rate-limited-log.ts';

export class UncertainLog {
  /** The count of each cause since the process started. */
  readonly counts = new Map<UncertainReason, number>();
  readonly #lines = new Map<UncertainReason, RateLimitedLog>();
  readonly #log: Pick<Log, 'info'>;

  constructor(log: Pick<Log, 'info'>) {
    this.#log = log;
  }

  note({ cause, partition, epoch }: Uncertainty): void {
    this.counts.set(cause, (this.counts.get(cause) ?? 0) + 1);
    const where =
      partition === undefined ? 'several partitions' : `partition ${partition}, epoch ${epoch ?? 0}`;
    const why = cause === 'other' ? 'a cause that only another version knows' : uncertainCauses[cause];
    this.#lineOf(cause).warn(`UNCERTAIN ${cause}, ${where}: ${why}`);
  }

  #lineOf(cause: UncertainReason): RateLimitedLog {
    const known = this.#lines.get(cause);
    if (known !== undefined) return known;
    const line = new RateLimitedLog({ warn: (text) => this.#log.info(text) });
    this.#lines.set(cause, line);
    return line;
  }
}
