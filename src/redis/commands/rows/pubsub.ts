/** Pub/sub and MONITOR: the commands for messages that clients receive without asking. */
import { command, type Row } from '../../datatypes/row.ts';

export const pubsub: readonly Row[] = [
  command('pubsub', 'subscribe', 'Subscribe to channels'),
  command('pubsub', 'unsubscribe', 'Unsubscribe from these channels, or from all'),
  command('pubsub', 'psubscribe', 'Subscribe to channels that match patterns'),
  command('pubsub', 'punsubscribe', 'Unsubscribe from these patterns, or from all'),
  command('pubsub', 'ssubscribe', 'Subscribe to shard channels', {
    remark: 'at any server, whichever slave owns the slot',
  }),
  command('pubsub', 'sunsubscribe', 'Unsubscribe from these shard channels, or from all'),
  command('pubsub', 'publish', 'Publish a message to a channel', {
    remark: 'reaches and counts the subscribers at every server',
  }),
  command('pubsub', 'spublish', 'Publish a message to a shard channel', {
    remark: 'like `PUBLISH`: subscribers at every server get the message',
  }),
  command('pubsub', 'pubsub', 'Inspect the state of pub/sub', {
    remark:
      'a gateway counts at every server, and a [node](clients.md#what-a-cluster-client-sees) its own subscribers',
    subcommands: {
      numpat: 'The number of subscribed patterns',
      shardnumsub: 'The number of subscribers of each shard channel',
      channels: 'The channels that have subscribers',
      numsub: 'The number of subscribers of each channel',
      shardchannels: 'The shard channels that have subscribers',
    },
  }),
  command('pubsub', 'monitor', 'Stream every command that this server receives', {
    remark: 'in a ring, only a slave shows the commands that scripts call',
  }),
];
