/** PUBSUB: who has subscribed to what. */
import { EMPTY } from '../../../common/util/empty.ts';
import { type Reply, Simple } from '../../../common/reply.ts';
import type { PubSub } from './pubsub.ts';

/** The subscribers of all servers, or of one node. */
export type SubscriberCounts = Pick<PubSub, 'countOf' | 'namesOf'>;

export function pubsubReply([, arg = EMPTY, ...rest]: readonly Buffer[], pubsub: SubscriberCounts): Reply {
  const subcommand = arg.toString('latin1').toLowerCase();
  const kind = subcommand.startsWith('shard') ? 'shard' : 'channel';
  switch (subcommand) {
    case 'channels':
    case 'shardchannels':
      return pubsub.namesOf(kind, rest[0]?.toString('latin1')).map((name) => Buffer.from(name, 'latin1'));
    case 'numsub':
    case 'shardnumsub':
      return rest.flatMap((name) => [name, pubsub.countOf(kind, name.toString('latin1'))]);
    case 'numpat':
      return pubsub.namesOf('pattern').length;
    default:
      return help;
  }
}

const help: Reply = [
  'PUBSUB <subcommand> [<arg> [value] [opt] ...]. Subcommands are:',
  'CHANNELS [<pattern>]',
  "    Return the currently active channels matching a <pattern> (default: '*').",
  'NUMPAT',
  '    Return number of subscriptions to patterns.',
  'NUMSUB [<channel> ...]',
  '    Return the number of subscribers for the specified channels, excluding',
  '    pattern subscriptions(default: no channels).',
  'SHARDCHANNELS [<pattern>]',
  "    Return the currently active shard level channels matching a <pattern> (default: '*').",
  'SHARDNUMSUB [<shardchannel> ...]',
  '    Return the number of subscribers for the specified shard level channel(s)',
  'HELP',
  '    Prints this help.',
].map((line) => new Simple(line));
