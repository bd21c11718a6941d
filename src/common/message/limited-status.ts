/** The status for a user who is limited to some keys. It lacks the search indexes, which may be those of others. */
import type { Reply } from '../reply.ts';
import type { Status } from './admin.ts';

export const withoutIndexes = (status: Status): Status => ({
  ...status,
  slaves: status.slaves.map(({ indexes: _, ...slave }) => slave),
});

/** The same for the reply to `PIAZZA STATUS`. Fields of a later version pass unchanged. */
export function replyWithoutIndexes(reply: Reply): Reply {
  if (!Buffer.isBuffer(reply)) return reply;
  return Buffer.from(JSON.stringify(withoutIndexes(JSON.parse(reply.toString()) as Status))); // The leader wrote it.
}

/** The same for the text of `/metrics`. */
export const metricsWithoutIndexes = (text: string): string => text.replaceAll(/^piazza_index.*\n/gm, '');
