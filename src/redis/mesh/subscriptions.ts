/** How many subscribers each channel and pattern has at one server. Names have one character for each byte. */
import type { Listening } from '../../common/pubsub.ts';
import { KeyMap } from '../../common/util/key-map.ts';
import { PatternMap } from '../../common/glob/pattern-map.ts';

export class Subscriptions {
  readonly #counts = {
    channel: new KeyMap<number, string>(),
    pattern: new PatternMap<number>(),
    shard: new KeyMap<number, string>(),
  };

  /** The subscriber counts by name. Names without subscribers are absent. */
  of(kind: Listening): Omit<KeyMap<number, string>, 'set' | 'delete'> {
    return kind === 'pattern' ? this.#counts.pattern.all : this.#counts[kind];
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
    for (const [, subscribers] of this.#counts.pattern.matching(channel)) count += subscribers;
    return count;
  }
}
