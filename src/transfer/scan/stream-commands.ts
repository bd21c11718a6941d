/**
 * Recreates a large stream at a target Redis with standard commands, since only Piazza has the XRESTORE command.
 *
 *     RESTORE of its groups, without entries ─► XADD for each entry ─► XSETID
 *
 * The groups need RESTORE, because no other command can create a pending id whose entry was deleted.
 */
import type { Args } from '../../client/args.ts';
import { payloadOf } from '../../redis/dumps/payload.ts';
import { recordOf, rowsOf } from '../../redis/datatypes/sorted-rows.ts';
import { ID_MIN, idText } from '../../redis/datatypes/stream/id.ts';
import {
  decodeFields,
  decodeHead,
  encodeHead,
  FIRST_HEAD,
  HEAD_KEY,
  idIn,
  ROW,
} from '../../redis/datatypes/stream/layout.ts';
import { streamType } from '../../redis/datatypes/stream/type.ts';
import type { Part } from '../parts.ts';

/**
 * A placeholder for the count of added entries, until the real one is known. Redis refuses a group that has read more
 * than was added.
 */
const ADDED_MEANWHILE = 2n ** 62n;

/**
 * Yields the commands that build the stream. `pages` come from `remote/stream-pages.ts`: first the header and groups,
 * then the entries.
 */
export async function* addingStream(
  name: Buffer,
  pages: AsyncIterable<Part>,
): AsyncGenerator<readonly Args[]> {
  let head = FIRST_HEAD;
  let length = 0n;
  for await (const page of pages) {
    const rows = rowsOf(page);
    const [first, ...others] = rows;
    if (first?.[0][0] === ROW.head) {
      head = decodeHead(first[1]);
      const start = encodeHead({ lastId: ID_MIN, maxDeletedId: ID_MIN, removed: ADDED_MEANWHILE });
      const value = recordOf(streamType, [[HEAD_KEY, start], ...others]);
      yield [['RESTORE', name, '0', payloadOf({ value, isCollection: true })]];
    } else {
      length += BigInt(rows.length);
      yield rows.map(([key, fields]) => ['XADD', name, idText(idIn(key)), ...decodeFields(fields)]);
    }
  }
  const counts = ['ENTRIESADDED', `${head.removed + length}`, 'MAXDELETEDID', idText(head.maxDeletedId)];
  yield [['XSETID', name, idText(head.lastId), ...counts]];
}
