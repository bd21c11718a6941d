/**
 * Answers KEYS from a search index's sorted key names, if the pattern begins with one of the index's prefixes
 * (protocol, Q17).
 */
import type { Key } from '../../common/ids.ts';
import { type Table, databaseMapOf, lookup } from '../tables/tables.ts';
import type { SnapshotPart } from '../tables/snapshot-part.ts';
import type { TableStore } from '../../storage/table-store.ts';
import { noteProgress } from '../../common/progress.ts';

/** The limit on the total size of the matching values. As in any scan, each value is copied when it is read. */
const BYTES_MAX = 32 << 20;

/**
 * All records of database 0 that the pattern may match, returned as a scan result with no continuation. Undefined if
 * the caller must scan the table instead.
 */
export function indexedPartOf(
  store: TableStore,
  table: Table,
  pattern: string,
  countMax: number,
): SnapshotPart | undefined {
  const names = namesOf(table, pattern, countMax);
  const records: SnapshotPart['records'][number][] = [];
  let bytes = 0;
  for (const name of names ?? []) {
    noteProgress();
    const key = databaseMapOf(table).storedKey(name);
    const stored = lookup(store, table, key);
    if (stored === undefined) continue;
    records.push({ key, stored });
    bytes += stored.value.length;
    if (bytes > BYTES_MAX) return undefined;
  }
  return names && { records, next: undefined, last: undefined };
}

/**
 * The key names that the pattern may match, possibly including deleted keys. Undefined if no index covers the pattern,
 * or if there are more than `countMax`.
 */
function namesOf(
  { search, isDamaged }: Table,
  pattern: string,
  countMax: number,
): readonly Key[] | undefined {
  if (search === undefined || isDamaged) return undefined;
  const [start = ''] = pattern.split(/[*?[\\]/, 1);
  const segment = search.indexManager
    .covering(start)
    .flatMap(({ isPartial, segment }) => (isPartial ? [] : [segment]))
    .find(({ listsKeys, isFilled, broken }) => listsKeys && isFilled && broken === undefined);
  if (segment === undefined) return undefined;
  const names: Key[] = [];
  for (const id of segment.keys.names.from(start)) {
    const name = segment.keys.nameOf(id);
    if (!name.startsWith(start)) break;
    if (names.push(name) > countMax) return undefined;
  }
  return names;
}
