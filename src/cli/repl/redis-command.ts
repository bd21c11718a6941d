/** Sends a Redis command from the program's arguments or from the prompt, and prints its replies. */
import type { Reply } from '../../common/reply.ts';
import type { Context } from '../commands/command.ts';
import { repliesOf, replyOf } from '../../client/io/own-connection.ts';
import { isEndless, isForPrompt, isInDatabase, isRead } from './command-traits.ts';
import { jsonReply, rawReply, replyText } from '../format/reply-text.ts';
import { exit, type ExitStatus } from '../world.ts';

export async function runRedisCommand(args: readonly Buffer[], context: Context): Promise<ExitStatus> {
  const { world, cluster, call, target, database } = context;
  const texts = args.map((arg) => arg.toString('latin1'));
  if (isEndless(texts)) for await (const reply of repliesOf(args, target, world)) await print(reply, context);
  else if (!isForPrompt(texts)) await print(await replyOf(args, target, world), context);
  else {
    const purpose = isRead(texts) ? 'read' : 'write';
    const options = { ...call, purpose, database: isInDatabase(texts) ? database : 0 } as const;
    await print(await cluster.command(args, options), context);
  }
  return exit.done;
}

function print(reply: Reply, { world, json }: Context): Promise<void> {
  if (json) return world.out(`${jsonReply(reply)}\n`);
  return world.out(world.terminal.out ? `${replyText(reply)}\n` : rawReply(reply));
}
