/**
 * Ties the search indexes to a table. A wipe and a flush make a new table, and a swap changes what database 0 is. The indexes are
 * then made anew from the catalog (protocol, Q7).
 */
import { INDEXES, type Key } from '../../common/ids.ts';
import type { Indexes } from '../../redis/search/index/indexes.ts';
import { isDefinitionKey, nameIn } from '../../redis/search/catalog.ts';
import type { Written } from '../log/entry.ts';
import type { Entry } from '../../redis/keyspace/entry.ts';
import { NEVER } from '../../redis/keyspace/time.ts';

export interface TableIndexes {
  readonly indexes: Indexes;
  /** A copy of all committed records of the catalog, since each search reads some. */
  readonly catalog: Map<Key, Entry>;
  /** The number under which database 0 was stored when they were made. */
  readonly database: number;
  /** As in `SearchState`. */
  readonly created: Set<string>;
}

/** Takes an effect that is committed now. No document is read here, since all writers would wait for that (Q5). */
export function noteWritten(search: TableIndexes, written: Written): void {
  const { database, nameBuffer, keyFrom, keyTo, isCollection, isDeleted, buffer, from, to } = written;
  if (database === search.database) search.indexes.mark(nameBuffer, keyFrom, keyTo, isCollection);
  else if (database === INDEXES)
    noteRecord(search, written.key, isDeleted ? undefined : buffer.subarray(from, to));
}

/** Takes a committed record of the catalog, or its deletion. */
export function noteRecord(
  { indexes, catalog, created }: TableIndexes,
  key: Key,
  bytes: Buffer | undefined,
): void {
  const value = bytes && Buffer.from(bytes);
  if (value === undefined) catalog.delete(key);
  else catalog.set(key, { value, isCollection: false, expiresAt: NEVER });
  if (isDefinitionKey(key)) indexes.define(nameIn(key), value, created.delete(nameIn(key)));
}
