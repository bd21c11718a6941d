/** Counts and lists the committed keys of one slot, for CLUSTER COUNTKEYSINSLOT and GETKEYSINSLOT. */
import { keyBytes, type Slot } from '../../../common/ids.ts';
import { noteProgress } from '../../../common/progress.ts';
import { partitionOf } from '../../../common/slot.ts';
import { keyAbove } from '../../../common/store/ordered-store.ts';
import { slotSpan, type Span } from '../../log/store-layout.ts';
import type { Replica } from '../../replication/replica.ts';
import type { State } from '../../state.ts';
import { keyOfRecord } from '../../tables/record.ts';
import { snapshotPart } from '../../tables/snapshot-part.ts';
import { completeRange, type Table } from '../../tables/tables.ts';
import { before, storedIn } from './scan.ts';

/** The number of keys of one slot and database in the local replica, whether this slave is owner or follower. */
export function countInSlot(state: State, slot: Slot, database: number): number {
  const { view, host } = state;
  const replica = view && state.replicas[partitionOf(slot, view.settings.partitions)];
  if (replica === undefined) return 0;
  return keysIn(host.tables, replica, slotSpan(replica.table.id, slot, storedIn(replica, database)));
}

/** The maximum number of keys returned, since listing more would delay other clients. */
const SLOT_KEYS_MAX = 100_000;

/** Up to `count` keys of a slot in one database. */
export function keysInSlot(state: State, slot: Slot, selected: number, count: number): readonly Buffer[] {
  const { view, host } = state;
  const replica = view && state.replicas[partitionOf(slot, view.settings.partitions)];
  if (replica === undefined) return [];
  const database = storedIn(replica, selected);
  const wanted = Math.min(count, SLOT_KEYS_MAX);
  const limit = { ...PART, within: slotSpan(replica.table.id, slot, database) };
  const keys: Buffer[] = [];
  let from = before(replica.table.id, database, { slot, after: undefined });
  do {
    const { records, next } = snapshotPart(host.tables, replica.table, from, limit);
    for (const { key: name } of records) keys.push(keyBytes(name));
    from = next;
  } while (from !== undefined && keys.length < wanted);
  return keys.slice(0, wanted);
}

const PART = { records: 4_096, bytes: 4 << 20 };

function keysIn(store: State['host']['tables'], { table }: Replica, span: Span): number {
  let count = inMemtablesOf(table, span);
  for (let { from } = span; ;) {
    const part = completeRange(store, table, { from, to: span.to }, PART);
    for (const record of part) if (!table.memtables.has(keyOfRecord(record))) count += 1;
    const last = part.at(-1)?.key;
    if (last === undefined) return count;
    from = keyAbove(last);
  }
}

function inMemtablesOf(table: Table, span: Span): number {
  let count = 0;
  for (const [, { isDeleted }] of table.memtables.within(span)) {
    noteProgress();
    if (!isDeleted) count += 1;
  }
  return count;
}
