/** Creates the search indexes of a single partition's table, and updates them, or those of a ring, in each tick. */
import { INDEXES } from '../../../common/ids.ts';
import { partitionOfKey, type Sharding } from '../../../common/slot.ts';
import { UNSWAPPED } from '../../../redis/keyspace/database-map.ts';
import { IndexManager } from '../../../redis/search/index/index-manager.ts';
import type { Replica } from '../../replication/replica.ts';
import { unlessBroken } from '../../replication/table-damage.ts';
import { committedOf } from '../scans/scan.ts';
import { replicasOf, type State } from '../../state.ts';
import { checkComplete, databaseMapOf, lookup } from '../../tables/tables.ts';
import { searchStateOf, sourceOf } from './index-source.ts';
import { RingIndexes } from '../../search/ring/ring-indexes.ts';
import { noteRecord, type TableIndexes } from '../../tables/table-indexes.ts';
import { SLICE_MS } from '../../../common/scheduler.ts';
import type { SearchSettings } from '../../../redis/keyspace/configured.ts';
import { SETTINGS_KEY } from '../../../redis/search/catalog.ts';
import { storedSettingsIn } from '../../../redis/search/commands/config.ts';

/** Until its first view, a slave knows only which partitions it has. */
export const isOfRing = ({ view, replicas }: State): boolean =>
  (view?.settings.partitions ?? replicas.length) > 1;

/**
 * The only replica, if it is to be indexed. A learner (a replica still being copied) is not indexed, since it may hold
 * only part of a large document.
 */
export function indexedReplicaOf(state: State): Replica | undefined {
  const replica = state.replicas[0];
  if (replica?.table.hasCatalog !== true || replica.table.isDamaged || isOfRing(state)) return undefined;
  return replica.role.kind === 'owner' || replica.role.kind === 'follower' ? replica : undefined;
}

/** The slave's indexes, if it has built any. */
export const existingIndexesOf = ({ ringIndexes, replicas }: State): IndexManager | undefined =>
  ringIndexes?.manager ?? replicas[0]?.table.search?.indexManager;

/** @throws BrokenStore if the table is damaged, since its indexes may lack documents (protocol, K3). */
export function indexesOf(state: State, replica: Replica): IndexManager {
  const { table } = replica;
  checkComplete(table);
  if (table.search !== undefined) return table.search.indexManager;
  const { created } = searchStateOf(state);
  const databaseMap = databaseMapOf(table);
  const indexManager = new IndexManager(
    sourceOf(state, {
      databaseMap,
      find: (key) => lookup(state.host.tables, table, key),
      scan: () => committedOf(state, replica).entriesIn(databaseMap.stored(0), 0),
    }),
  );
  const search: TableIndexes = {
    indexManager,
    catalog: new Map(),
    database: databaseMap.stored(0),
    created,
  };
  for (const [key, { value }] of committedOf(state, replica).entriesIn(INDEXES, 0))
    noteRecord(search, key, value);
  table.search = search;
  return indexManager;
}

export const ringIndexesOf = (state: State, sharding: Sharding): RingIndexes =>
  (state.ringIndexes ??= new RingIndexes({
    sharding,
    host: state.host,
    replicas: state.replicas,
    sourceOf: (data) => sourceOf(state, { databaseMap: UNSWAPPED, ...data }),
    entriesOf: (replica, stored) => committedOf(state, replica).entriesIn(stored, 0),
    hasQuarantined: (partition) =>
      state.quarantine.documents.size > 0 &&
      [...state.quarantine.documents].some((name) => partitionOfKey(name, sharding) === partition),
    onIndexed: () => state.onIndexed?.(),
  }));

export function isIndexingDue(state: State): boolean {
  if (state.ringIndexes !== undefined) return state.ringIndexes.hasWork;
  const table = indexedReplicaOf(state)?.table;
  return table !== undefined && table.search?.indexManager.hasWork !== false;
}

export function indexSome(state: State): void {
  state.search?.forgetIdle();
  const replica = indexedReplicaOf(state);
  if (replica !== undefined) indexReplica(state, replica);
  else if (isOfRing(state)) indexRing(state);
  endWaits(state);
}

/** Reports that an index is no longer worth waiting for, because it is ready or will not become so here (Q10). */
function endWaits(state: State): void {
  const awaited = state.search?.awaited;
  if (awaited === undefined) return;
  const { size } = awaited;
  for (const index of awaited)
    if (index.isCurrent || index.isDropped || index.unloaded !== undefined || !isIndexingDue(state))
      awaited.delete(index);
  if (awaited.size < size) state.onIndexed?.();
}

function indexRing(state: State): void {
  const {
    replicas: [first],
    ringIndexes,
    host,
  } = state;
  // A slave that has only partition 0 may have taken it for the only one, before its first view.
  if (first !== undefined) first.table.search = undefined;
  if (ringIndexes === undefined) return;
  ringIndexes.review();
  if (ringIndexes.hasWork) {
    ringIndexes.work(() => searchStateOf(state).sliceTimer(SLICE_MS.indexing));
    state.isReportDue = true;
  }
  ringIndexes.manager.reload(host.now);
}

function indexReplica(state: State, replica: Replica): void {
  if (isIndexingDue(state)) {
    const search = searchStateOf(state);
    unlessBroken(state.host, replica.table, () =>
      indexesOf(state, replica).work(() => search.sliceTimer(SLICE_MS.indexing)),
    );
    state.isReportDue = true;
  }
  // After the work, so that no report shows an index as unloaded whose reload is due.
  replica.table.search?.indexManager.reload(state.host.now);
}

/** What FT.CONFIG SET has stored. It is read from this slave's own replica, so CONFIG never waits for an owner. */
export function storedSearchSettingsOf(state: State): Partial<SearchSettings> {
  const { host, view } = state;
  const table = view?.settings.partitions === 1 ? replicasOf(state)[0]?.table : undefined;
  return storedSettingsIn(
    table && unlessBroken(host, table, () => lookup(host.tables, table, SETTINGS_KEY)?.value),
  );
}
