/** A point-in-time view of an index and its documents. A query reads nothing else. */
import type { FieldIndexes } from '../fields/field-indexes.ts';
import type { Lexicon } from '../matching/corpus.ts';
import type { VisibleDocs } from './visible-docs.ts';

export interface Snapshot extends VisibleDocs {
  readonly fields: FieldIndexes;
  /** Set in a ring, where ties go by key instead of by doc id. */
  readonly compareKeys?: ((docId: number, otherDocId: number) => number) | undefined;
  /** Set in a ring if the query's terms are counted over all slaves. */
  readonly lexicon?: Lexicon | undefined;
}
