/** The size limit for replies, which both the slave and the gateway must hold entirely in memory. */
import { draw } from '../../common/memory/drawing.ts';
import { fault } from '../../common/fault.ts';
import type { Reply } from '../../common/reply.ts';
import { REPLY_BYTES_MAX } from '../resp/scanner.ts';
import { weightOf } from '../resp/writer.ts';
import { CommandError } from './command-error.ts';

export const replyTooLarge = fault('LIMIT', 'a reply has at most 512 MiB');
const TOO_LARGE = new CommandError(replyTooLarge);

/** The reply to a read, or the error if it cannot be sent. */
export const sendable = (reply: Reply): Reply => (weightOf(reply) > REPLY_BYTES_MAX ? replyTooLarge : reply);

/**
 * Builds a reply for each item.
 * @throws CommandError as soon as the replies exceed the limit, so that the remaining items are never read.
 */
export function repliesTo<Item>(items: readonly Item[], replyTo: (item: Item) => Reply): readonly Reply[] {
  let bytes = 0;
  return items.map((item) => {
    const reply = replyTo(item);
    const weight = weightOf(reply);
    draw(weight);
    bytes += weight;
    if (bytes > REPLY_BYTES_MAX) throw TOO_LARGE;
    return reply;
  });
}
