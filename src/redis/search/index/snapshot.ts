/** A point-in-time view of an index and its documents. A query reads nothing else. */
import type { FieldIndexes } from '../fields/field-indexes.ts';
import type { VisibleRows } from './visible-rows.ts';

export interface Snapshot extends VisibleRows {
  readonly fields: FieldIndexes;
}
