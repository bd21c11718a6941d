/**
 * Creates the search indexes of a replica's table, and updates them in each tick. Only single-partition clusters have
 * indexes.
 */
import { scriptTimeLimitMsFor } from '../../common/busy.ts';
import { INDEXES } from '../../common/ids.ts';
import { StoreFailure } from '../../common/store/ordered-store.ts';
import { BrokenStore } from '../../common/store/sealed.ts';
import { nowhere } from '../../redis/commands/empty-view.ts';
import { NO_TIME } from '../../redis/keyspace/time.ts';
import { SearchState } from '../../redis/search/commands/search-state.ts';
import { QuarantinedDocument } from '../../redis/search/index/guarded-view.ts';
import { IndexManager, type IndexSource } from '../../redis/search/index/index-manager.ts';
import { LayoutCache } from '../../redis/keyspace/layouts.ts';
import type { Replica } from '../replication/replica.ts';
import { unlessBroken } from '../replication/table-damage.ts';
import { committedOf } from '../serving/reads/scan.ts';
import type { State } from '../state.ts';
import { checkComplete, databaseMapOf, lookup } from '../tables/tables.ts';
import { noteRecord, type TableIndexes } from './table-indexes.ts';
import { SLICE_MS } from '../../common/scheduler.ts';

export const searchStateOf = (state: State): SearchState =>
  (state.search ??= new SearchState({
    clock: state.config.scripts.clock,
    sliceSteps: state.host.limits.search.sliceSteps,
  }));

/**
 * The replica to index, if any. A learner (a replica still being copied) is not indexed, since it may hold only part of
 * a large document.
 */
export function indexedReplicaOf({ replicas }: State): Replica | undefined {
  const replica = replicas[0];
  if (replica?.table.hasCatalog !== true || replica.table.isDamaged) return undefined;
  return replica.role.kind === 'owner' || replica.role.kind === 'follower' ? replica : undefined;
}

/** @throws BrokenStore if the table is damaged, since its indexes may lack documents (protocol, K3). */
export function indexesOf(state: State, replica: Replica): IndexManager {
  const { table } = replica;
  checkComplete(table);
  if (table.search !== undefined) return table.search.indexManager;
  const { created } = searchStateOf(state);
  const indexManager = new IndexManager(sourceOf(state, replica));
  const search: TableIndexes = {
    indexManager,
    catalog: new Map(),
    database: databaseMapOf(table).stored(0),
    created,
  };
  for (const [key, { value }] of committedOf(state, replica).entriesIn(INDEXES, 0))
    noteRecord(search, key, value);
  table.search = search;
  return indexManager;
}

export function isIndexingDue(state: State): boolean {
  const table = indexedReplicaOf(state)?.table;
  return table !== undefined && table.search?.indexManager.hasWork !== false;
}

export function indexSome(state: State): void {
  state.search?.forgetIdle();
  const replica = indexedReplicaOf(state);
  if (replica !== undefined) indexReplica(state, replica);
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

function sourceOf(state: State, replica: Replica): IndexSource {
  const { table } = replica;
  const { host, config, quarantine } = state;
  const { scripts, onBug, indexMemoryBytes = Infinity } = config;
  const databaseMap = databaseMapOf(table);
  return {
    committed: {
      ...nowhere(NO_TIME),
      databaseMap,
      layouts: (state.layouts ??= new LayoutCache()),
      recordBytes: host.limits.recordBytes,
      // Bypass the read caches, so that indexing does not evict what clients read.
      find: (key) => lookup(host.tables, table, key),
      timer: () => scripts.timer(scriptTimeLimitMsFor(scripts.long.thresholdMs)),
      guard: {
        begin(name) {
          if (quarantine.documents.has(name)) throw new QuarantinedDocument(name);
          quarantine.beginDocument(name);
        },
        end: () => quarantine.endDocument(),
      },
    },
    scan: () => committedOf(state, replica).entriesIn(databaseMap.stored(0), 0),
    clock: searchStateOf(state).clock,
    bytesMax: indexMemoryBytes,
    garbageMin: host.limits.search.garbageBytes,
    onLoadChange(name, isLoaded) {
      state.isReportDue = true;
      config.onIndexLoadChange?.(name, isLoaded);
    },
    onError(error) {
      if (onBug === undefined || error instanceof StoreFailure || error instanceof BrokenStore) throw error;
      onBug('indexing', error);
    },
  };
}
