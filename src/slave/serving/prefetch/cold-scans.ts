/**
 * Prefetches the disk pages that the next batch of a key scan is likely to read, including scans that a gateway runs
 * for its clients. Prefetching the wrong pages costs only time.
 */
import { Failure } from '../../../common/reply.ts';
import { keyAbove } from '../../../common/store/ordered-store.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { noView } from '../../../redis/resp/errors.ts';
import { KEY_BYTES_MAX } from '../../../common/limits.ts';
import { partitionIn } from '../../../redis/resp/parse/partition-args.ts';
import { isKeyword } from '../../../redis/resp/parse/keyword.ts';
import { databaseSpan, placeInTable } from '../../log/store-layout.ts';
import type { State } from '../../state.ts';
import { cursorPageIn, keysPageIn, pageIn } from '../scans/whole-partitions.ts';
import { before, type KeysPage, limitOfPage, type Page, placeOf } from '../scans/scan.ts';
import { carriedOf } from './cold-keys.ts';
import type { Prefetch } from '../../../storage/table-store.ts';

const NAMES = ['keyspart', 'cursorpart', 'scanpart'] as const;

export interface Scan {
  readonly name: (typeof NAMES)[number];
  readonly args: readonly Buffer[];
  readonly database: number;
}

/** `selected`: the database of the connection. */
export function scanOf(sentArgs: readonly Buffer[], selected: number): Scan | undefined {
  const carried = carriedOf(sentArgs, selected);
  if (carried instanceof Failure) return undefined;
  const { args, database } = carried;
  const name = nameOf(args);
  return name === undefined || args.some(({ length }) => length > KEY_BYTES_MAX)
    ? undefined
    : { name, args, database };
}

const nameOf = ([name = EMPTY, arg = EMPTY]: readonly Buffer[]): Scan['name'] | undefined =>
  isKeyword(name, 'piazza') ? NAMES.find((one) => isKeyword(arg, one)) : undefined;

/** Returns undefined if the scan needs no disk read, or will be refused. */
export function prefetchScan(state: State, scan: Scan): Prefetch | undefined {
  const page = pageAskedBy(state, scan);
  return page instanceof Failure ? undefined : prefetchPage(state, page);
}

/** Returns undefined if the page needs no disk read, or this slave does not own its partition. */
export function prefetchPage(state: State, page: Page | KeysPage): Prefetch | undefined {
  const replica = state.replicas[page.partition];
  const database = replica?.table.databaseMap?.stored(page.database);
  if (replica?.role.kind !== 'owner' || database === undefined) return undefined;
  const { id } = replica.table;
  const after =
    'place' in page
      ? before(id, database, page.place, state.view?.settings.partitions)
      : placeOf(page, database);
  if (after instanceof Failure) return undefined;
  const { from, to } = databaseSpan(id, database);
  const start = after === undefined ? from : keyAbove(placeInTable(id, after));
  return state.host.tables.prefetchScan(start, to, limitOfPage(page.count));
}

function pageAskedBy(state: State, { name, args, database }: Scan): Page | KeysPage | Failure {
  const partitions = state.view?.settings.partitions;
  if (partitions === undefined) return noView;
  const partition = partitionIn(args[2], partitions);
  if (partition instanceof Failure) return partition;
  const asked = { args: args.slice(2), database };
  if (name === 'cursorpart') return cursorPageIn(state, partition, asked);
  return name === 'keyspart' ? keysPageIn(state, partition, asked) : pageIn(partition, asked);
}
