/**
 * Table generations. A wipe (dropping the local replica) or a flush command replaces a partition's table with an empty
 * table. The new table gets another id, so it need not wait until the old records are deleted
 * (`replication/leftovers.ts`). The *incarnation* counts the wipes.
 *
 *     wipe    the next incarnation. The old records may be deleted once the new incarnation is durable
 *     flush   the same incarnation and log. The old records may be deleted after the new table's first checkpoint
 *
 * Invariant (I17): within an incarnation, the table with the latest checkpoint is complete, and the WAL has all later
 * entries.
 */
import type { Position } from '../log/position.ts';
import { tableIdsOf, type TableId } from '../log/store-layout.ts';
import { emptyTable, type Table } from './tables.ts';

/** The empty table after a wipe. */
export function afterWipe(table: Table, at: Position): Table {
  const next = successorOf(table);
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
    ...successorOf(table),
    applied,
    checkpointed,
    stamp,
    dedupTable,
    hasPages,
    isDamaged,
    exactFrom,
  };
}

function successorOf(table: Table): Table {
  const { partition, incarnation, leftovers } = table;
  if (table.isStored) leftovers.push({ id: table.id, records: table.count, isObsolete: false });
  const id = bestIdOf(table);
  const next = emptyTable(partition, undefined, incarnation, id);
  return { ...next, leftovers, hasLeftovers: hasLeftovers(table, id), cacheTag: table.cacheTag + 1 };
}

const hasLeftovers = ({ leftovers }: Table, id: TableId): boolean => leftovers.some((one) => one.id === id);

/**
 * Chooses the next table's id: a free id, or else that of the smallest old table. The newest old table is excluded,
 * since recovery needs it until the new table is checkpointed.
 */
function bestIdOf(table: Table): TableId {
  const free = tableIdsOf(table.partition).find((id) => !hasLeftovers(table, id));
  return free ?? table.leftovers.slice(0, -1).sort((a, b) => a.records - b.records)[0]?.id ?? table.id;
}
