/**
 * Ties the search indexes to a table. A wipe and a flush make a new table, and a swap changes what database 0 is. The indexes are
 * then made anew from the catalog (protocol, Q7).
 */
import { INDEXES } from '../../common/ids.ts';
import type { Indexes } from '../../redis/search/index/indexes.ts';
import { isDefinitionKey, nameIn } from '../../redis/search/catalog.ts';
import type { Written } from '../log/entry.ts';

export interface TableIndexes {
  readonly indexes: Indexes;
  /** The number under which database 0 was stored when they were made. */
  readonly database: number;
  /** As in `SearchState`. */
  readonly created: Set<string>;
}

/** Takes an effect that is committed now. No document is read here, since all writers would wait for that (Q5). */
export function noteWritten({ indexes, database, created }: TableIndexes, written: Written): void {
  if (written.database === database)
    indexes.mark(written.nameBuffer, written.keyFrom, written.keyTo, written.isCollection);
  else if (written.database === INDEXES && isDefinitionKey(written.key)) {
    const name = nameIn(written.key);
    const record = written.isDeleted ? undefined : written.buffer.subarray(written.from, written.to);
    indexes.define(name, record, created.delete(name));
  }
}
