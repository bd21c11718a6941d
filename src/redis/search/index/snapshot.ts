/** An index and its documents at one moment, which is all that a query sees. */
import type { FieldIndexes } from '../fields/field-indexes.ts';
import type { VisibleRows } from './visible-rows.ts';

export interface Snapshot extends VisibleRows {
  readonly fields: FieldIndexes;
}
