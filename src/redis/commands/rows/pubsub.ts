/** Pub/sub and MONITOR: the commands for messages that clients receive without asking. */
import { command, type Row } from '../row.ts';

export const pubsub: readonly Row[] = [
  command('pubsub', 'subscribe', 'Receive what is published to these channels'),
  command('pubsub', 'unsubscribe', 'Receive no more from these channels, or from any'),
  command('pubsub', 'psubscribe', 'Receive what is published to all channels with such names'),
  command('pubsub', 'punsubscribe', 'Receive no more from channels with such names, or from any'),
  command('pubsub', 'ssubscribe', 'Receive what is published to these shard channels', {
    remark: 'at any server, whichever slave owns the slot',
  }),
  command('pubsub', 'sunsubscribe', 'Receive no more from these shard channels, or from any'),
  command('pubsub', 'publish', 'Send a message to all who listen to a channel', {
    remark: 'reaches and counts the subscribers at every server',
  }),
  command('pubsub', 'spublish', 'Send a message to all who listen to a shard channel', {
    remark: 'like `PUBLISH`: subscribers at every server get the message',
  }),
  command('pubsub', 'pubsub', 'Who listens to what', {
    remark: 'counts at every server',
    subcommands: {
      numpat: 'How many patterns somebody listens to',
      shardnumsub: 'How many listen to each of these shard channels',
      channels: 'The channels to which somebody listens',
      numsub: 'How many listen to each of these channels',
      shardchannels: 'The shard channels to which somebody listens',
    },
  }),
  command('pubsub', 'monitor', 'See every command that this server receives, as it comes', {
    remark: 'shows the commands that this server receives; those of a transaction as they are queued',
  }),
];
