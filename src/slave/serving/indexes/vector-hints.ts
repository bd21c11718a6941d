/** Gives VSIM the index of a vector set, and keeps such indexes up to date in each tick. */
import type { Key } from '../../../common/ids.ts';
import { SLICE_MS } from '../../../common/scheduler.ts';
import { decodeHeader } from '../../../redis/datatypes/vector-set/layout.ts';
import { pageKey } from '../../../redis/keyspace/pages/write-set-pages.ts';
import type { HintedSet, VectorHints } from '../../../redis/keyspace/vector-hints.ts';
import type { WriteSet } from '../../../redis/keyspace/write-set.ts';
import { isMember, type Replica } from '../../replication/replica.ts';
import { unlessBroken } from '../../replication/table-damage.ts';
import { VectorSetIndexes } from '../../search/vector-sets.ts';
import type { State } from '../../state.ts';
import { lookup, type Table } from '../../tables/tables.ts';
import { reportIndexingError, searchStateOf } from './index-source.ts';
import { existingIndexesOf } from './indexing.ts';

const never = (): boolean => false;

function isCurrent({ replicas }: State, table: Table): boolean {
  const replica = replicas[table.partition];
  return replica?.table === table && isMember(replica) && !table.isDamaged;
}

const indexesOf = (state: State): VectorSetIndexes =>
  (state.vectorSets ??= new VectorSetIndexes({
    clock: state.config.scripts.clock,
    bytesMax: () => existingIndexesOf(state)?.freeBytes ?? state.config.indexMemoryBytes ?? Infinity,
    isCurrent: (table) => isCurrent(state, table),
    read: (table, key) => lookup(state.host.tables, table, key)?.value,
    onDrop: () => state.indexCache?.noteGarbage(),
    onError: (error) => reportIndexingError(state, error),
  }));

/** `prepared` has the uncommitted writes that `writeSet` sees beside its own. Undefined until the index is built. */
export function vectorHintsOf(
  state: State,
  { table }: Replica,
  set: HintedSet,
  {
    writeSet,
    prepared,
  }: { readonly writeSet: WriteSet; readonly prepared: Iterable<readonly [Key, unknown]> },
): VectorHints | undefined {
  const header = decodeHeader(set.header);
  if (header === undefined || !isCurrent(state, table)) return undefined;
  const indexes = indexesOf(state);
  const index = indexes.indexOf(table, pageKey(set.root), header, set.memberCount);
  if (index === undefined) return undefined;
  const isLate = index.isEstablished ? never : searchStateOf(state).sliceTimer(SLICE_MS.indexing);
  const written = [...writeSet.effects.map(({ key }) => key), ...Array.from(prepared, ([key]) => key)];
  const preview = (): void => index.preview(written, (key) => writeSet.find(key)?.value);
  return indexes.update(index, isLate, preview) ? index : undefined;
}

export function indexVectorSets(state: State): void {
  const { vectorSets, host } = state;
  if (vectorSets === undefined) return;
  const isLate = searchStateOf(state).sliceTimer(SLICE_MS.indexing);
  for (const [index, table] of vectorSets.review()) {
    unlessBroken(host, table, () => vectorSets.update(index, isLate));
    if (isLate()) return;
  }
}
