/** Reads SCAN pages by cursor. The owner maps each cursor to a key position (`redis/keyspace/cursor-table.ts`). */
import { key } from '../../../common/ids.ts';
import { isList, type Reply } from '../../../common/reply.ts';
import { slotOf } from '../../../common/slot.ts';
import type { CursorQuestion } from '../../../redis/commands/scatter-gather.ts';
import type { Time } from '../../../redis/keyspace/time.ts';
import type { State } from '../../state.ts';
import { type KeysPage, keysPageOf } from './scan.ts';

export const pageAtCursor = (
  { cursorTable }: State,
  { cursor, ...wanted }: Omit<CursorQuestion, 'kind'>,
): KeysPage => ({
  place: cursorTable.recall(cursor),
  ...wanted,
});

/** Like `keysPageOf`, but the reply gives the position to resume from as a cursor instead of a key. */
export function cursorPageOf(state: State, page: KeysPage, time: Pick<Time, 'now'>): Reply {
  const reply = keysPageOf(state, page, time);
  if (!isList(reply)) return reply;
  const [last, ...rest] = reply;
  const after = Buffer.isBuffer(last) ? key(last) : undefined;
  return [after === undefined ? undefined : state.cursorTable.note({ slot: slotOf(after), after }), ...rest];
}
