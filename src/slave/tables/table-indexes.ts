/**
 * Connects the search indexes to a table. The indexes are rebuilt from the catalog (their stored schemas) after a
 * wipe or flush, which creates a new table, and after a SWAPDB that replaces database 0 (protocol, Q7).
 */
import { INDEXES, type Key } from '../../common/ids.ts';
import type { IndexManager } from '../../redis/search/index/index-manager.ts';
import { isSchemaKey, isSerialKey, nameIn, numberIn } from '../../redis/search/catalog.ts';
import type { Written } from '../log/entry.ts';
import type { Entry } from '../../redis/keyspace/entry.ts';
import { NEVER } from '../../redis/keyspace/time.ts';

export interface TableIndexes {
  readonly indexManager: IndexManager;
  /** A cache of all committed catalog records, since every search reads the catalog. */
  readonly catalog: Map<Key, Entry>;
  /** The physical number of logical database 0 (SWAPDB changes it) when the indexes were created. */
  readonly database: number;
  /** The indexes whose creation is not committed yet (`SearchState.created`). */
  readonly created: Set<string>;
}

/**
 * Marks a committed write's key for reindexing, or updates the catalog. Reads no document, since that would delay all
 * writers (Q5).
 */
export function noteWritten(search: TableIndexes, written: Written): void {
  const { database, nameBuffer, keyFrom, keyTo, isCollection, isDeleted, buffer, from, to } = written;
  if (database === search.database) search.indexManager.mark(nameBuffer, keyFrom, keyTo, isCollection);
  else if (database === INDEXES) {
    const isCreation = isSchemaKey(written.key) && !search.catalog.has(written.key);
    noteRecord(search, written.key, isDeleted ? undefined : buffer.subarray(from, to));
    if (isCreation) search.indexManager.skipScanIfAsked(nameIn(written.key));
  }
}

/** Applies a committed catalog record, or its deletion if `bytes` is undefined. */
export function noteRecord(
  { indexManager, catalog, created }: TableIndexes,
  key: Key,
  bytes: Buffer | undefined,
): void {
  const value = bytes && Buffer.from(bytes);
  if (value === undefined) catalog.delete(key);
  else catalog.set(key, { value, isCollection: false, expiresAt: NEVER });
  if (isSerialKey(key)) indexManager.noteSerial(nameIn(key), value && numberIn(value));
  if (isSchemaKey(key)) indexManager.define(nameIn(key), value, created.delete(nameIn(key)));
}
