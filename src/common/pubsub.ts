/** The kinds of pub/sub subscriptions, and a message as it passes from its publisher through the servers. */

export type Listening = 'channel' | 'pattern' | 'shard';

export const KINDS: readonly Listening[] = ['channel', 'pattern', 'shard'];

export interface Message {
  /** True for SPUBLISH. */
  readonly isShard: boolean;
  readonly channel: Buffer;
  readonly payload: Buffer;
}
