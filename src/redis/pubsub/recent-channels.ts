/**
 * The channels on which this server has published, with the number of the last message on each. A peer that was away is told
 * which of them it has missed, so that it cuts off only their subscribers.
 */
import { type Item, itemOf } from './frames.ts';

/** Some thousand channels. Beyond that all are forgotten, and a peer that was away has missed any of them. */
const BYTES_MAX = 1 << 20;

/** What a channel takes besides its name. */
const CHANNEL_BYTES = 128;

export class RecentChannels {
  readonly #last = { channel: new Map<string, number>(), shard: new Map<string, number>() };
  #bytes = 0;
  /** The last message whose channel is not known any more. */
  #forgotten = 0;

  note(isShard: boolean, channel: string, number: number): void {
    const last = isShard ? this.#last.shard : this.#last.channel;
    const { size } = last;
    if (last.set(channel, number).size === size) return;
    this.#bytes += CHANNEL_BYTES + channel.length;
    if (this.#bytes <= BYTES_MAX) return;
    this.#last.channel.clear();
    this.#last.shard.clear();
    this.#bytes = 0;
    this.#forgotten = number;
  }

  /** What a peer is told that has got no message with a higher number than this. */
  missedAfter(number: number): readonly Item[] {
    if (this.#forgotten > number) return [itemOf('missed', '', 'all')];
    return Object.entries(this.#last).flatMap(([kind, channels]) =>
      [...channels].flatMap(([channel, last]) => (last > number ? [itemOf('missed', channel, kind)] : [])),
    );
  }
}
