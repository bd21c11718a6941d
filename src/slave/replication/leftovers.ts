/**
 * Deletes the records of tables that were replaced with empty ones, because the local replica was dropped or a flush
 * command ran (`tables/generations.ts`). Only one deleting commit runs at a time, so that checkpoints can run in
 * between. A slave with a damaged store deletes nothing (K2).
 */
import { clearingJob, deletionsOf, type Slice } from '../tables/clearing.ts';
import type { Leftovers } from '../tables/tables.ts';
import type { Continuation, Host, Replica } from './replica.ts';

/** Call only when recovery no longer needs these tables. Otherwise a crash could bring back a partly deleted table. */
export function clearLeftovers(replica: Replica, leftovers: readonly Leftovers[], host: Host): void {
  for (const one of leftovers) {
    if (one.isObsolete) continue;
    one.isObsolete = true;
    host.obsolete.push({ replica, leftovers: one });
    if (host.obsolete.length === 1) clearNext(host);
  }
}

/** The number of records still to delete, for monitoring. Each table counts as at least one. */
export const leftoverRecordsOf = (replicas: readonly (Replica | undefined)[]): number =>
  replicas
    .flatMap((replica) => replica?.table.leftovers ?? [])
    .reduce((sum, { records }) => sum + Math.max(1, records), 0);

function clearNext(host: Host): void {
  const { obsolete, tables, out, limits } = host;
  // Table ids are reused. First clear an old table whose id its partition's current table already has, since that
  // table's checkpoints wait for the deletion. Otherwise take the smallest table, to free an id soon.
  obsolete.sort((a, b) => a.leftovers.records - b.leftovers.records);
  const next = obsolete.find(({ replica, leftovers }) => replica.table.id === leftovers.id) ?? obsolete[0];
  if (next === undefined || host.damage !== undefined) return;
  const { replica, leftovers } = next;
  let isLast = true;
  const then: Continuation = (later) => {
    if (isLast) remove(obsolete, next);
    clearNext(later);
    if (isLast) noteCleared(replica, leftovers, later);
  };
  const onResult = (slice: Slice): void => {
    ({ isLast } = slice);
    leftovers.records -= slice.records;
  };
  const isForThread = tables.bytes > limits.inPlace.bytes && tables.startJobs();
  out.writeTables(
    isForThread ? [clearingJob(leftovers.id, onResult, limits)] : deletionsOf(leftovers.id),
    then,
  );
}

function noteCleared(replica: Replica, leftovers: Leftovers, host: Host): void {
  const { table, afterCheckpoint } = replica;
  remove(table.leftovers, leftovers);
  if (table.id !== leftovers.id) return;
  table.hasLeftovers = false;
  replica.afterCheckpoint = undefined;
  afterCheckpoint?.(host);
}

const remove = <Item>(list: Item[], item: Item): void => void list.splice(list.indexOf(item), 1);
