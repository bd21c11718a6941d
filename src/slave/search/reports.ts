/** Builds a slave's status reports on its search indexes. */
import type { IndexReport } from '../../common/index-report.ts';
import { type Indexes, OVER_LIMIT } from '../../redis/search/index/indexes.ts';
import type { SearchIndex } from '../../redis/search/index/search-index.ts';
import { unlessBroken } from '../replication/table-damage.ts';
import type { State } from '../state.ts';
import { indexedReplicaOf, indexesOf } from './indexing.ts';

export function indexReportsOf(state: State): readonly IndexReport[] {
  const replica = indexedReplicaOf(state);
  const indexes = replica && unlessBroken(state.host, replica.table, () => indexesOf(state, replica));
  return indexes === undefined ? [] : [...indexes.byName.values()].map((index) => reportOf(index, indexes));
}

function reportOf(index: SearchIndex, indexes: Indexes): IndexReport {
  const { definition, contents, bytes, failures, unloaded } = index;
  const progress = indexes.progressOf(index);
  const loaded = progress === undefined ? 'ready' : 'building';
  return {
    name: definition.name,
    documents: unloaded === undefined ? contents.live.count : 0,
    bytes: bytes + (index.former?.bytes ?? 0),
    progress: progress ?? Number(unloaded === undefined),
    state: unloaded === undefined ? loaded : unloaded === OVER_LIMIT ? 'over-limit' : 'failed',
    ...(index.quarantinedKey !== undefined && { isQuarantined: true }),
    failures: failures?.count ?? 0,
    ...(failures !== undefined && { lastFailure: failures.lastMessage }),
  };
}
