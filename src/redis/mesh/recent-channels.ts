/**
 * The channels on which this server has published, each with the sequence number of its last message. When another
 * server (a peer) regains its link to this one, it is told on which channels it missed messages. It then disconnects
 * only its subscribers to those channels, which is how they learn of the loss.
 */
import { type Item, itemOf } from './frames.ts';

/**
 * The memory limit: some thousand channels. Beyond it all are forgotten, and a peer that was away is told that it may
 * have missed any channel.
 */
const BYTES_MAX = 1 << 20;

/** The memory that a channel takes besides its name. */
const CHANNEL_BYTES = 128;

export class RecentChannels {
  readonly #last = { channel: new Map<string, number>(), shard: new Map<string, number>() };
  #bytes = 0;
  /** The number of the last message whose channel was forgotten. */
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

  /**
   * The notices that tell a peer on which channels it missed messages, given the number of the last message that it
   * received.
   */
  missedAfter(number: number): readonly Item[] {
    if (this.#forgotten > number) return [itemOf('missed', '', 'all')];
    return Object.entries(this.#last).flatMap(([kind, channels]) =>
      [...channels].flatMap(([channel, last]) => (last > number ? [itemOf('missed', channel, kind)] : [])),
    );
  }
}
