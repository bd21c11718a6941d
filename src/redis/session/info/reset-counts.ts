/** What `CONFIG RESETSTAT` makes of the counts in INFO. */
import type { InfoSection } from './info.ts';

/** These are counted elsewhere, since the start, also for others than INFO. */
const COUNTS =
  /^(keyspace_|expired_|evicted_|total_(net|connections|commands)_|rejected_|acl_|client_|eventloop_)/;

export class ResetCounts {
  readonly #atReset = new Map<string, number>();

  /** `sections`: as INFO shows them now. */
  reset(sections: readonly InfoSection[]): void {
    for (const [name, value] of sections.find(([title]) => title === 'Stats')?.[1] ?? [])
      if (COUNTS.test(name)) this.#atReset.set(name, (this.#atReset.get(name) ?? 0) + Number(value));
  }

  /** The sections with what was counted since the last reset. */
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
    // It is a sum, and one of the servers has left or restarted.
    this.#atReset.set(name, Number(value));
    return 0;
  }
}
