/** Implements `CONFIG RESETSTAT` for counters in INFO, by subtracting their values at the last reset. */
import type { InfoSection } from './info.ts';

/** The counters that must not really be zeroed, because code other than INFO relies on their totals since startup. */
const COUNTS =
  /^(keyspace_|expired_|evicted_|total_(net|connections|commands|reads)_|rejected_|acl_|client_|eventloop_)/;

export class ResetCounts {
  readonly #atReset = new Map<string, number>();

  /** Records the current values as the new baseline. `sections` must be the output of `shown`. */
  reset(sections: readonly InfoSection[]): void {
    for (const [name, value] of sections.find(([title]) => title === 'Stats')?.[1] ?? [])
      if (COUNTS.test(name)) this.#atReset.set(name, (this.#atReset.get(name) ?? 0) + Number(value));
  }

  /** The sections with the baseline subtracted from each counter. */
  shown(sections: readonly InfoSection[]): readonly InfoSection[] {
    return sections.map(([title, fields]) => [
      title,
      fields.map(([name, value]) => [name, this.#since(name, value)]),
    ]);
  }

  #since(name: string, value: string | number): string | number {
    const before = this.#atReset.get(name);
    if (before === undefined) return value;
    if (Number(value) >= before) return Number(value) - before;
    // The counter has fallen: it is a sum over servers, and one of them has left or restarted.
    this.#atReset.set(name, Number(value));
    return 0;
  }
}
