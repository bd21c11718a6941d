/** How many subscribers each channel and pattern has at one server. Names have one character for each byte. */
import { matchesExactly } from '../commands/glob.ts';
import type { Listening } from './channels.ts';

export class Subscriptions {
  readonly #counts: Record<Listening, Map<string, number>> = {
    channel: new Map(),
    pattern: new Map(),
    shard: new Map(),
  };

  /** Only names that have a subscriber. */
  of(kind: Listening): ReadonlyMap<string, number> {
    return this.#counts[kind];
  }

  countOf(kind: Listening, name: string): number {
    return this.#counts[kind].get(name) ?? 0;
  }

  set(kind: Listening, name: string, count: number): void {
    if (count > 0) this.#counts[kind].set(name, count);
    else this.#counts[kind].delete(name);
  }

  /** How many times a message on this channel is delivered. */
  receiversOf(isShard: boolean, channel: string): number {
    if (isShard) return this.countOf('shard', channel);
    let count = this.countOf('channel', channel);
    for (const [pattern, subscribers] of this.#counts.pattern)
      if (matchesExactly(pattern, channel)) count += subscribers;
    return count;
  }
}
