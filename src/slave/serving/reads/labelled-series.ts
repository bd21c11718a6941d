/**
 * Gives queries by labels a table's label index. The first query builds it from the notes, and `tables.ts` then passes
 * it every committed write of a note (protocol, X10).
 */
import { LABELS } from '../../../common/ids.ts';
import { scaledToMemory } from '../../../common/memory/limits.ts';
import { LabelIndex } from '../../../redis/datatypes/time-series/labels/label-index.ts';
import type { Committed } from '../../../redis/keyspace/entry.ts';
import { checkComplete, type Table } from '../../tables/tables.ts';

/**
 * The memory of the label indexes, of which each partition gets an equal share. A partition that needs more has none,
 * and each query reads all its notes.
 */
const BYTES_MAX = 64 << 20;

/** Undefined if the index would be too large. @throws BrokenStore */
export function labelIndexOf(
  table: Table,
  committed: Pick<Committed, 'entriesIn'>,
  partitions: number,
): LabelIndex | undefined {
  checkComplete(table);
  table.labels ??= built(committed, scaledToMemory(BYTES_MAX) / partitions);
  return table.labels.isDropped ? undefined : table.labels;
}

function built(committed: Pick<Committed, 'entriesIn'>, bytesMax: number): LabelIndex {
  const index = new LabelIndex(bytesMax);
  for (const [key, { value }] of committed.entriesIn(LABELS, 0)) {
    index.note(key, value);
    if (index.isDropped) break;
  }
  return index;
}
