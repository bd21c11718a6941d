/**
 * The docs of an index that a query sees, with their documents.
 *
 * Each version of a document is a *doc*, whose *doc id* counts from 0 in the order of indexing. The field indexes are
 * append-only: they keep the docs of old versions, and gain new docs while a query is paused. So each query carries a
 * bitmap of the docs that are visible to it.
 */
import type { SearchSettings } from '../../keyspace/configured.ts';
import type { IndexSchema } from '../schema/index-schema.ts';
import type { SearchDocument } from '../document.ts';
import type { MemoryAccount } from '../../../common/memory/account.ts';

/** Distinct doc ids in ascending order. The array may share memory with an index, so it must not be modified. */
export type DocIdList = Uint32Array;

export interface VisibleDocs {
  readonly schema: IndexSchema;
  readonly settings: SearchSettings;
  /** The account for the query's own memory, closed when the query ends. */
  readonly memory: MemoryAccount;
  /** A bitmap of the visible docs. */
  readonly visible: Uint32Array;
  /** All visible docs are below this doc id. */
  readonly end: number;
  /** The number of visible docs. If it equals `end`, every doc below `end` is visible. */
  readonly count: number;
  /** The sum of `fields.lengthOf` over the visible docs. */
  readonly totalLength: number;
  keyOf(docId: number): Buffer;
  /** The visible doc of a key. */
  docIdOf(key: string): number | undefined;
  /**
   * The document of a visible doc, in the version that was indexed. Reading one can take from microseconds to a second,
   * so a query must yield after each document.
   */
  documentOf(docId: number): SearchDocument;
}

export const isVisible = (visible: Uint32Array, docId: number): boolean =>
  (((visible[docId >>> 5] ?? 0) >>> (docId & 31)) & 1) === 1;
