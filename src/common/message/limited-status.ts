/** The status for a user who is limited to some keys. It names no search index, which may be another's. */
import type { Reply } from '../reply.ts';
import type { Status } from './admin.ts';

export const limitedStatus = (status: Status): Status => ({
  ...status,
  slaves: status.slaves.map(({ indexes: _, ...slave }) => slave),
});

/** The same for the reply to `PIAZZA STATUS`. Fields of a later version pass unchanged. */
export function limitedStatusReply(reply: Reply): Reply {
  if (!Buffer.isBuffer(reply)) return reply;
  return Buffer.from(JSON.stringify(limitedStatus(JSON.parse(reply.toString()) as Status))); // The leader wrote it.
}

/** The same for the text of `/metrics`. The totals of all indexes name none, and alerts need them, so they stay. */
export const metricsWithoutIndexes = (text: string): string => text.replaceAll(/^piazza_index_.*\n/gm, '');
