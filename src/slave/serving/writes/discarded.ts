/**
 * FLUSHDB of a large database only swaps it with an empty one, and marks the old one as *discarded* in the partition's
 * database map (`redis/keyspace/database-map.ts`). Here the partition's owner deletes the discarded keys, in batches.
 * The map is replicated, so a later owner can continue.
 *
 * Invariant: a database stays marked as discarded until a pass finds no committed key in it. No key is added to it
 * (W11).
 */
import { DATABASE_MAP_KEY } from '../../../redis/keyspace/database-map.ts';
import { WriteSet } from '../../../redis/keyspace/write-set.ts';
import { writeMap } from '../../../redis/commands/generic/swap.ts';
import { databaseSpan, placeInTable } from '../../log/store-layout.ts';
import type { Replica } from '../../replication/replica.ts';
import type { Clearing, Owner } from '../../replication/role.ts';
import type { WriteBatch } from './write-batch.ts';
import type { State } from '../../state.ts';
import { ColdRanges } from '../../tables/cold-ranges.ts';
import { type SnapshotPart, snapshotPart } from '../../tables/snapshot-part.ts';

const PART_BYTES = 1 << 20;

/** Deletes up to `records` keys of a discarded database. Returns whether more can be deleted at once. */
export function clearDiscarded(state: State, batch: WriteBatch, replica: Replica, records: number): boolean {
  const { role, table, prepared } = replica;
  const database = table.databaseMap?.discarded[0];
  if (role.kind !== 'owner' || database === undefined || prepared.has(DATABASE_MAP_KEY)) return false;
  const clearing = clearingOf(role, database);
  const pendingEntry = batch.pendingEntry(replica);
  const writeSet = new WriteSet(pendingEntry.readView);
  // A discarded database has a number too high for SELECT. If the `databases` setting was since raised above it,
  // clients may have written new keys there, so nothing is deleted.
  const isSelectable = writeSet.databaseMap.selected(database) < (writeSet.databases ?? 0);
  const part = isSelectable ? NOTHING : nextPart(state, replica, clearing, records);
  if (part === undefined) return false;
  deletePart(writeSet, clearing, part);
  if (part.next === undefined) role.clearing = undefined;
  batch.add(pendingEntry, writeSet, [], []);
  batch.endIfLarge(pendingEntry);
  return part.next !== undefined;
}

function clearingOf(role: Owner, database: number): Clearing {
  if (role.clearing?.database === database) return role.clearing;
  return (role.clearing = { database, after: undefined, hasFound: false, cold: new ColdRanges() });
}

function deletePart(writeSet: WriteSet, clearing: Clearing, part: SnapshotPart): void {
  const { databaseMap } = writeSet;
  // This flag makes `delete` remove expired keys too, which are otherwise kept during a live migration from Redis.
  writeSet.isFromSource = true;
  for (const { key } of part.records) writeSet.delete(databaseMap.nameFor(key));
  clearing.after = part.next;
  clearing.hasFound ||= part.records.length > 0;
  if (part.next === undefined && !clearing.hasFound)
    writeMap(writeSet, databaseMap.cleared(clearing.database));
}

const NOTHING: SnapshotPart = { records: [], next: undefined, last: undefined };

/** The next records to delete, or undefined while they are being read from disk. */
function nextPart({ host }: State, { table }: Replica, clearing: Clearing, records: number) {
  const { database, after, cold } = clearing;
  const within = databaseSpan(table.id, database);
  const from = after === undefined ? within.from : placeInTable(table.id, after);
  const limit = cold.limitFor(host.tables, { from, to: within.to }, { records, bytes: PART_BYTES }, host.now);
  return limit && snapshotPart(host.tables, table, after, { ...limit, within });
}
