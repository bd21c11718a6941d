/**
 * The rows of an index that a query sees, with their documents.
 *
 * Each version of a document is a *row*, numbered from 0 in the order of indexing. The field indexes are append-only:
 * they keep the rows of old versions, and gain new rows while a query is paused. So each query carries a bitmap of the
 * rows that are visible to it.
 */
import type { SearchSettings } from '../../keyspace/configured.ts';
import type { Definition } from '../definition/definition.ts';
import type { SearchDocument } from '../document.ts';
import type { MemoryAccount } from '../../../common/memory/account.ts';

/** Distinct row numbers in ascending order. The array may share memory with an index, so it must not be modified. */
export type RowList = Uint32Array;

export interface VisibleRows {
  readonly definition: Definition;
  readonly settings: SearchSettings;
  /** The account for the query's own memory, closed when the query ends. */
  readonly memory: MemoryAccount;
  /** A bitmap of the visible rows. */
  readonly visible: Uint32Array;
  /** All visible rows are below this row number. */
  readonly end: number;
  /** The number of visible rows. If it equals `end`, every row below `end` is visible. */
  readonly count: number;
  /** The sum of `fields.lengthOf` over the visible rows. */
  readonly totalLength: number;
  keyOf(row: number): Buffer;
  /** The visible row of a key. */
  rowOf(key: string): number | undefined;
  /**
   * The document of a visible row, in the version that was indexed. Reading one can take from microseconds to a second, so a
   * query must yield after each document.
   */
  documentOf(row: number): SearchDocument;
}

export const isVisible = (visible: Uint32Array, row: number): boolean =>
  (((visible[row >>> 5] ?? 0) >>> (row & 31)) & 1) === 1;
