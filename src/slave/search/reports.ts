/** Builds a slave's status reports on its search indexes. */
import type { IndexReport } from '../../common/index-report.ts';
import { type IndexManager, OVER_LIMIT } from '../../redis/search/index/index-manager.ts';
import type { SearchIndex } from '../../redis/search/index/search-index.ts';
import { unlessBroken } from '../replication/table-damage.ts';
import type { State } from '../state.ts';
import { indexedReplicaOf, indexesOf } from './indexing.ts';

export function indexReportsOf(state: State): readonly IndexReport[] {
  const replica = indexedReplicaOf(state);
  const indexManager =
    state.ringIndexes?.manager ??
    (replica && unlessBroken(state.host, replica.table, () => indexesOf(state, replica)));
  return indexManager === undefined
    ? []
    : [...indexManager.byName.values()].map((index) =>
        reportOf(index, indexManager, state.ringIndexes?.isSettled ?? true),
      );
}

/** `isSettled` is false while a ring's slave indexes a partition that it has just got. */
function reportOf(index: SearchIndex, indexManager: IndexManager, isSettled: boolean): IndexReport {
  const { schema, segment, bytes, unloaded } = index;
  const { failures } = index.failures.in();
  const progress = indexManager.progressOf(index);
  const loaded = progress === undefined && isSettled ? 'ready' : 'building';
  const refused = unloaded === OVER_LIMIT ? 'over-limit' : 'failed';
  return {
    name: schema.name,
    documents: unloaded === undefined ? segment.live.count : 0,
    bytes: bytes + (index.former?.bytes ?? 0),
    progress: progress ?? Number(unloaded === undefined),
    state: unloaded === undefined ? loaded : refused,
    ...(index.quarantinedKey !== undefined && { isQuarantined: true }),
    ...(failures === undefined
      ? { failures: 0 }
      : { failures: failures.count, lastFailure: failures.lastMessage }),
  };
}
