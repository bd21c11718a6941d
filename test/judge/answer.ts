/** What a reply of the store is in a history: what a client hears that speaks RESP2. */
import { Failure, type Reply, Simple } from '../../src/common/reply.ts';
import { decodeReply } from '../../src/redis/resp/scanner.ts';
import { encodeReply } from '../../src/redis/resp/writer.ts';
import type { Answer } from './history.ts';

export function replyOf(reply: Reply): Answer {
  if (reply === undefined) return null;
  if (typeof reply === 'number') return reply;
  if (Buffer.isBuffer(reply)) return reply.toString('latin1');
  if (reply instanceof Simple) return reply.text;
  if (reply instanceof Failure) return { error: reply.text };
  if (Array.isArray(reply)) return reply.map((item: Reply) => replyOf(item));
  return replyOf(decodeReply(encodeReply(reply, 2)));
}
