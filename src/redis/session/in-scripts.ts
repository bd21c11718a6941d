/** What a script is answered when it asks its server something. */
import type { Reply } from '../../common/reply.ts';
import { commands, type CommandSpec } from '../commands/registry.ts';
import type { PubSub } from '../pubsub/pubsub.ts';
import { isPublish, messageIn } from '../pubsub/transactions.ts';
import { listCommands } from './command-listing.ts';
import { pubsubReply } from '../pubsub/pubsub-command.ts';
import { keylessReply } from './server-commands.ts';
import type { SessionDeps } from './session.ts';
import { info } from './session-commands.ts';

/** Undefined if a script cannot call this command. PUBLISH is only counted. */
export function replyInScript(
  spec: CommandSpec,
  args: readonly Buffer[],
  deps: SessionDeps & { readonly pubsub: PubSub },
): Reply | undefined {
  if (isPublish(spec)) return deps.pubsub.receiversOf(messageIn(spec, args));
  switch (spec.name) {
    case 'pubsub':
      return pubsubReply(args, deps.pubsub);
    case 'info':
      return info(args, { isForReads: false }, deps);
    case 'command':
      return listCommands(args, commands, deps.accounts.names);
    case 'slowlog':
      return deps.slowLog.answer(args);
    default:
      return keylessReply(spec, args, deps);
  }
}
