/** What a script is answered when it asks its server something. */
import type { Reply } from '../../common/reply.ts';
import { commands, type CommandSpec } from '../commands/registry.ts';
import type { PubSub } from '../pubsub/pubsub.ts';
import { isPublish, messageIn } from '../pubsub/transactions.ts';
import { listCommands } from './command-listing.ts';
import { pubsubReply } from '../pubsub/pubsub-command.ts';
import { keylessReply } from './server-commands.ts';
import type { Surroundings } from './session.ts';
import { info } from './session-commands.ts';

/** Undefined if a script cannot call this command. PUBLISH is only counted. */
export function replyInScript(
  spec: CommandSpec,
  args: readonly Buffer[],
  around: Surroundings & { readonly pubsub: PubSub },
): Reply | undefined {
  if (isPublish(spec)) return around.pubsub.receiversOf(messageIn(spec, args));
  switch (spec.name) {
    case 'pubsub':
      return pubsubReply(args, around.pubsub);
    case 'info':
      return info(args, { isForReads: false }, around);
    case 'command':
      return listCommands(args, commands, around.accounts.names);
    case 'slowlog':
      return around.slowLog.answer(args);
    default:
      return keylessReply(spec, args, around);
  }
}
