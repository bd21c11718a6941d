/**
 * Invariants (invariants) about large collections, in what a table holds once it is filled:
 *
 *     no page is missing    every way from a key, or from an abandoned page, leads to pages that are there
 *     none is left behind   every page has exactly one way that leads to it
 *     no field is forgotten a hash has a note that expires with its first field, and there are no other notes
 */
import {
  fieldNoteOf,
  isFieldNote,
  isHidden,
  isAppliedOffset,
  type Key,
  nameOf,
  type Partition,
  databaseOf,
  INDEXES,
  LABELS,
  SWAPS,
  TRANSACTIONS,
} from '../../src/common/ids.ts';
import { invariant } from '../../src/common/invariant.ts';
import { lifetimeOf } from '../../src/redis/keyspace/field-times.ts';
import { NEVER } from '../../src/redis/keyspace/time.ts';
import { pageKey } from '../../src/redis/keyspace/pages/write-set-pages.ts';
import { rootsAt } from '../../src/redis/keyspace/pages/large.ts';
import { idsBelow, type PageId } from '../../src/redis/keyspace/pages/page.ts';
import type { StoredValue } from '../../src/slave/tables/record.ts';

export function checkPages(partition: Partition, records: ReadonlyMap<Key, StoredValue>): void {
  const left = new Map<Key, StoredValue>();
  const ways: PageId[] = [];
  for (const [key, stored] of records)
    if (!isHidden(key)) ways.push(...rootsAt(stored));
    else if (pageKey(nameOf(key)) === key) left.set(key, stored);
    else if (
      !isFieldNote(key) &&
      !isAppliedOffset(key) &&
      ![INDEXES, TRANSACTIONS, LABELS, SWAPS].includes(databaseOf(key))
    )
      ways.push(nameOf(key));
  for (let id = ways.pop(); id !== undefined; id = ways.pop()) {
    const page = left.get(pageKey(id));
    invariant(page !== undefined, `partition ${partition} lacks a page, or two ways lead to it`);
    left.delete(pageKey(id));
    ways.push(...idsBelow(page.value));
  }
  invariant(left.size === 0, () => `partition ${partition} has ${left.size} pages to which nothing leads`);
}

export function checkFieldNotes(partition: Partition, records: ReadonlyMap<Key, StoredValue>): void {
  const left = new Set([...records.keys()].filter(isFieldNote));
  for (const [key, stored] of records) {
    if (isHidden(key)) continue;
    const note = fieldNoteOf(key);
    const [first, noted] = [lifetimeOf(stored).first, records.get(note)?.expiresAt ?? NEVER];
    invariant(
      first === noted,
      () => `the first field of ${key} expires at ${first}, and its note at ${noted}`,
    );
    left.delete(note);
  }
  invariant(left.size === 0, () => `partition ${partition} has ${left.size} notes without a hash`);
}
