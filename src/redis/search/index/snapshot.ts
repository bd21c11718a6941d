/** A point-in-time view of an index and its documents. A query reads nothing else. */
import type { FieldIndexes } from '../fields/field-indexes.ts';
import type { VisibleDocs } from './visible-docs.ts';

export interface Snapshot extends VisibleDocs {
  readonly fields: FieldIndexes;
}
