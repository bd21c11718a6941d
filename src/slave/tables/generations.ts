/**
 * A partition's table is replaced by an empty one at a wipe and at a flush. The new one is stored under another id, so it need not wait
 * until the records of the old one are deleted (`replication/leftovers.ts`).
 *
 *     wipe    the next incarnation. The old records may go once the hard state that names it is durable
 *     flush   the same incarnation, and the same log. They may go after the first checkpoint of the new table
 *
 * Invariant (I17): of the tables of an incarnation, the one with the latest checkpoint is whole, and the WAL continues it.
 */
import type { Position } from '../log/position.ts';
import { tableIdsOf, type TableId } from '../log/store-layout.ts';
import { emptyTable, type Table } from './tables.ts';

/** `hasGenerations`: whether the store may have a table under another id than its partition's number. */
export function afterWipe(table: Table, at: Position, hasGenerations: boolean): Table {
  const next = successorOf(table, hasGenerations);
  next.applied = next.checkpointed = at;
  return { ...next, incarnation: table.incarnation + 1 };
}

/**
 * The table after the flush in entry `seq`. Until its first checkpoint, the WAL is kept from the old table's last
 * checkpoint.
 */
export function afterFlush(table: Table, seq: number): Table {
  const { applied, checkpointed, stamp, dedupTable, hasPages, isDamaged } = table;
  const exactFrom = Math.max(table.exactFrom, seq);
  return {
    ...successorOf(table, true),
    applied,
    checkpointed,
    stamp,
    dedupTable,
    hasPages,
    isDamaged,
    exactFrom,
  };
}

function successorOf(table: Table, hasGenerations: boolean): Table {
  const { partition, incarnation, leftovers } = table;
  if (table.isStored) leftovers.push({ id: table.id, records: table.count, isObsolete: false });
  const id = hasGenerations ? bestIdOf(table) : table.id;
  const next = emptyTable(partition, undefined, incarnation, id);
  return { ...next, leftovers, hasLeftovers: hasLeftovers(table, id), cacheTag: table.cacheTag + 1 };
}

const hasLeftovers = ({ leftovers }: Table, id: TableId): boolean => leftovers.some((one) => one.id === id);

/**
 * The next table's id: a free id, or else the soonest to be cleared. The newest old table is needed until its successor
 * is stored.
 */
function bestIdOf(table: Table): TableId {
  const free = tableIdsOf(table.partition).find((id) => !hasLeftovers(table, id));
  return free ?? table.leftovers.slice(0, -1).sort((a, b) => a.records - b.records)[0]?.id ?? table.id;
}
