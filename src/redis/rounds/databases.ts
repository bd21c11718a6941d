/**
 * What the flushes and swaps of a round amount to (protocol, W10 and W11): first some databases are emptied, and then
 * the databases change places. An *origin* is the number that a database had when the round began.
 */
import { DatabaseMap, type DatabaseOrder } from '../keyspace/database-map.ts';
import { EMPTY } from '../../common/util/empty.ts';

export interface DatabaseChanges {
  /** The origins of the databases that were emptied. Undefined if all were. */
  readonly flushed: readonly number[] | undefined;
  /** The record of a `DatabaseMap` from the present numbers to the origins. */
  readonly swaps: Buffer;
  readonly dropsIndexes: boolean;
}

export const UNCHANGED: DatabaseChanges = { flushed: [], swaps: EMPTY, dropsIndexes: false };

export const isFlushed = ({ flushed }: DatabaseChanges, origin: number): boolean =>
  flushed === undefined || flushed.includes(origin);

/** Undefined if the database has none of the keys from before the round. */
export function originOf(changes: DatabaseChanges, database: number): number | undefined {
  if (changes === UNCHANGED) return database;
  const origin = new DatabaseMap(changes.swaps).stored(database);
  return isFlushed(changes, origin) ? undefined : origin;
}

export function changesAfter(before: DatabaseChanges, order: DatabaseOrder): DatabaseChanges {
  if (order.kind === 'swap')
    return { ...before, swaps: new DatabaseMap(before.swaps).swapped(order.one, order.other).record };
  if (order.database === undefined) return { flushed: undefined, swaps: EMPTY, dropsIndexes: true };
  const origin = originOf(before, order.database);
  return {
    flushed: origin === undefined ? before.flushed : before.flushed?.concat(origin),
    swaps: before.swaps,
    dropsIndexes: before.dropsIndexes || order.database === 0,
  };
}

/** Whether the order changes what this database holds. */
export const concerns = (order: DatabaseOrder, database: number): boolean =>
  order.kind === 'swap'
    ? database === order.one || database === order.other
    : order.database === undefined || database === order.database;
