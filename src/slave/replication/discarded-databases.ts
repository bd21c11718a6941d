/** Whether a replica holds keys that FLUSHDB has discarded. `slave/serving/writes/discarded.ts` deletes them. */
import { DATABASE_MAP_KEY } from '../../redis/keyspace/database-map.ts';
import type { Replica } from './replica.ts';

export const hasDiscarded = ({ table }: Replica): boolean => (table.databaseMap?.discarded.length ?? 0) > 0;

/** Like `hasDiscarded`, but also true while a change of the database map, perhaps a FLUSHDB, is uncommitted. */
export const mayHaveDiscarded = (replica: Replica): boolean =>
  hasDiscarded(replica) || replica.prepared.has(DATABASE_MAP_KEY);
