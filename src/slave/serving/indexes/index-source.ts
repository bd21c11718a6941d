/** Gives an `IndexManager` the committed data of a slave, with its limits and its quarantine. */
import { scriptTimeLimitMsFor } from '../../../common/busy.ts';
import { StoreFailure } from '../../../common/store/ordered-store.ts';
import { BrokenStore } from '../../../common/store/sealed.ts';
import { nowhere } from '../../../redis/commands/empty-view.ts';
import { LayoutCache } from '../../../redis/keyspace/layouts.ts';
import { NO_TIME } from '../../../redis/keyspace/time.ts';
import type { ReadView } from '../../../redis/keyspace/write-set.ts';
import { SearchState } from '../../../redis/search/commands/search-state.ts';
import { QuarantinedDocument } from '../../../redis/search/index/guarded-view.ts';
import type { IndexSource } from '../../../redis/search/index/index-manager.ts';
import type { State } from '../../state.ts';

export const searchStateOf = (state: State): SearchState =>
  (state.search ??= new SearchState({
    clock: state.config.scripts.clock,
    sliceSteps: state.host.limits.search.sliceSteps,
  }));

type IndexedData = Pick<ReadView, 'find' | 'databaseMap'> & Pick<IndexSource, 'scan' | 'partitionOf'>;

/** `find` should bypass the read caches, so that indexing does not evict what clients read. */
export function sourceOf(state: State, { find, databaseMap, scan, partitionOf }: IndexedData): IndexSource {
  const { host, config, quarantine } = state;
  const { scripts, indexMemoryBytes = Infinity } = config;
  return {
    committed: {
      ...nowhere(NO_TIME),
      databaseMap,
      layouts: (state.layouts ??= new LayoutCache()),
      recordBytes: host.limits.recordBytes,
      find,
      timer: () => scripts.timer(scriptTimeLimitMsFor(scripts.long.thresholdMs)),
      guard: {
        begin(name) {
          if (quarantine.documents.has(name)) throw new QuarantinedDocument(name);
          quarantine.beginDocument(name);
        },
        end: () => quarantine.endDocument(),
      },
    },
    scan,
    partitionOf,
    clock: searchStateOf(state).clock,
    bytesMax: indexMemoryBytes,
    garbageMin: host.limits.search.garbageBytes,
    onLoadChange(name, isLoaded) {
      state.isReportDue = true;
      config.onIndexLoadChange?.(name, isLoaded);
    },
    onError: (error) => reportIndexingError(state, error),
  };
}

export function reportIndexingError({ config: { onBug } }: State, error: unknown): void {
  if (onBug === undefined || error instanceof StoreFailure || error instanceof BrokenStore) throw error;
  onBug('indexing', error);
}
