/** Reads SCAN pages by cursor. The owner maps each cursor to a key position (`redis/keyspace/cursor-table.ts`). */
import { key } from '../../../common/ids.ts';
import { isList, type Reply } from '../../../common/reply.ts';
import { nearestSlotIn } from '../../../common/slot.ts';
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
  if (!Buffer.isBuffer(last)) return [undefined, ...rest];
  const after = key(last);
  const slot = nearestSlotIn(page.partition, state.view?.settings.partitions ?? 1, after);
  return [state.cursorTable.note({ slot, after }), ...rest];
}
