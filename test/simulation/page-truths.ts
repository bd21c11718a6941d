/**
 * Invariants (truths) about large collections, in what a table holds once it is filled:
 *
 *     no page is missing    every way from a key, or from an abandoned page, leads to pages that are there
 *     none is left behind   every page has exactly one way that leads to it
 */
import { isHidden, type Key, nameOf, type Partition } from '../../src/common/ids.ts';
import { invariant } from '../../src/common/invariant.ts';
import { pageKey } from '../../src/redis/keyspace/pages/draft-pages.ts';
import { rootsAt } from '../../src/redis/keyspace/pages/large.ts';
import { idsBelow, type PageId } from '../../src/redis/keyspace/pages/page.ts';
import type { StoredValue } from '../../src/slave/storage/record.ts';

export function checkPages(partition: Partition, records: ReadonlyMap<Key, StoredValue>): void {
  const left = new Map<Key, StoredValue>();
  const ways: PageId[] = [];
  for (const [key, stored] of records)
    if (!isHidden(key)) ways.push(...rootsAt(stored));
    else if (pageKey(nameOf(key)) === key) left.set(key, stored);
    else ways.push(nameOf(key));
  for (let id = ways.pop(); id !== undefined; id = ways.pop()) {
    const page = left.get(pageKey(id));
    invariant(page !== undefined, `partition ${partition} lacks a page, or two ways lead to it`);
    left.delete(pageKey(id));
    ways.push(...idsBelow(page.value));
  }
  invariant(left.size === 0, () => `partition ${partition} has ${left.size} pages to which nothing leads`);
}
