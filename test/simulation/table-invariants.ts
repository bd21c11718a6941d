/**
 * Invariants about what each transaction leaves of a slave's tables, since the power may fail right behind it.
 *
 *     no orphans          a table that has records has its sum
 *     whole checkpoints   records are written only together with their table's sum
 *     nothing forgotten   each stored table is its partition's present one, or waits to be cleared
 */
import type { Table } from '../../src/slave/tables/tables.ts';
import { dataSpan, isDataKey, sumKey, tableIdsOf, tableOfKey } from '../../src/slave/log/store-layout.ts';
import type { Reader } from './storage/records.ts';
import type { Change } from '../../src/common/store/ordered-store.ts';
import { invariant } from '../../src/common/invariant.ts';

export function checkSums(tables: Reader, changes: readonly Change[]): void {
  const puts = changes.filter(({ kind }) => kind === 'put');
  const written = new Set(puts.filter(({ key }) => isDataKey(key)).map(({ key }) => tableOfKey(key)));
  for (const id of new Set(changes.map(({ key }) => tableOfKey(key)))) {
    const sum = sumKey(id);
    const { from, to } = dataSpan(id);
    invariant(
      !written.has(id) || puts.some(({ key }) => key.equals(sum)),
      () => `a checkpoint of table ${id} is half committed`,
    );
    invariant(
      tables.get(sum) !== undefined || tables.range(from, to, { records: 1, bytes: 0 }).length === 0,
      () => `table ${id} has records without their sum`,
    );
  }
}

export function checkGenerations(tables: Reader, table: Table): void {
  const known = [table, ...table.leftovers].map(({ id }) => id);
  for (const id of tableIdsOf(table.partition))
    invariant(
      known.includes(id) || tables.get(sumKey(id)) === undefined,
      () => `table ${id} counts as cleared, and is stored`,
    );
}
