/** Counts and lists the committed keys of one slot, for CLUSTER COUNTKEYSINSLOT and GETKEYSINSLOT. */
import { type Key, keyBytes, nameOf, type Slot } from '../../../common/ids.ts';
import { orMemoryFailure } from '../../../common/memory/drawing.ts';
import { noteProgress } from '../../../common/progress.ts';
import type { Reply } from '../../../common/reply.ts';
import { partitionOf, slotOfKey } from '../../../common/slot.ts';
import { REPLY_TOO_LONG, ResultBudget } from '../../../redis/keyspace/result-budget.ts';
import type { Span } from '../../log/store-layout.ts';
import type { State } from '../../state.ts';
import { snapshotPart } from '../../tables/snapshot-part.ts';
import type { Table } from '../../tables/tables.ts';
import { storedIn } from './scan.ts';
import { spansOfSlot } from './slot-spans.ts';

/** The number of keys of one slot and database in the local replica, whether this slave is owner or follower. */
export function countInSlot(state: State, slot: Slot, database: number): number {
  let count = 0;
  for (const part of partsOfSlot(state, slot, database)) count += part.length;
  return count;
}

/** Up to `count` keys of a slot in one database, or an error if they do not fit into a reply. */
export function keysInSlot(state: State, slot: Slot, database: number, count: number): Reply {
  try {
    return orMemoryFailure(() => firstKeys(partsOfSlot(state, slot, database), count));
  } catch (error) {
    if (error !== REPLY_TOO_LONG) throw error;
    return REPLY_TOO_LONG.failure;
  }
}

function firstKeys(parts: Iterable<readonly Key[]>, count: number): readonly Buffer[] {
  const budget = new ResultBudget();
  const keys: Buffer[] = [];
  for (const part of parts) {
    for (const name of part.slice(0, count - keys.length)) {
      budget.add(name.length, 1);
      keys.push(keyBytes(name));
    }
    if (keys.length >= count) break;
  }
  return keys;
}

function* partsOfSlot(state: State, slot: Slot, selected: number): Iterable<readonly Key[]> {
  const { view } = state;
  const replica = view && state.replicas[partitionOf(slot, view.settings.partitions)];
  if (view === undefined || replica === undefined) return;
  const { table } = replica;
  const database = { id: table.id, selected, stored: storedIn(replica, selected) };
  const isMeant = (name: Key): boolean => slotOfKey(nameOf(name), view.settings, selected) === slot;
  for (const span of spansOfSlot(slot, database, view.settings))
    for (const part of partsOfSpan(state, table, span)) yield part.filter(isMeant);
}

const PART = { records: 4_096, bytes: 4 << 20 };

function* partsOfSpan({ host }: State, table: Table, within: Span): Iterable<readonly Key[]> {
  let from: Buffer | undefined;
  do {
    noteProgress();
    const { records, next } = snapshotPart(host.tables, table, from, { within, ...PART });
    yield records.map(({ key }) => key);
    from = next;
  } while (from !== undefined);
}
