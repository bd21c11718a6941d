/** Builds a slave's status reports on its search indexes. */
import type { Partition } from '../../../common/ids.ts';
import type { IndexReport } from '../../../common/index-report.ts';
import { type IndexManager, OVER_LIMIT } from '../../../redis/search/index/index-manager.ts';
import type { SearchIndex } from '../../../redis/search/index/search-index.ts';
import { unlessBroken } from '../../replication/table-damage.ts';
import { ownOf } from '../../own-and-previous.ts';
import type { State } from '../../state.ts';
import { indexedReplicaOf, indexesOf } from './indexing.ts';

export function indexReportsOf(state: State): readonly IndexReport[] {
  const replica = indexedReplicaOf(state);
  const indexManager =
    state.ringIndexes?.manager ??
    (replica && unlessBroken(state.host, replica.table, () => indexesOf(state, replica)));
  if (indexManager === undefined) return [];
  const share = state.ringIndexes && {
    isSettled: state.ringIndexes.isSettled,
    owned: ownOf(state).map(({ partition }) => partition),
  };
  return [...indexManager.byName.values()].map((index) => reportOf(index, indexManager, share));
}

/** A ring's slave reports the documents and failures of the partitions that it owns, so that those of all add up. */
interface RingShare {
  /** False while the slave indexes a partition that it has just got. */
  readonly isSettled: boolean;
  readonly owned: readonly Partition[];
}

function documentsOf({ segment, unloaded }: SearchIndex, share: RingShare | undefined): number {
  if (unloaded !== undefined) return 0;
  const owned = share && segment.isFilled ? segment.partitions?.liveIn(share.owned) : undefined;
  return (owned ?? segment.live).count;
}

const omissionsOf = ({ segment, unloaded }: SearchIndex): Pick<IndexReport, 'hasOmissions'> =>
  unloaded === undefined && segment.omissions.byKeyId.size > 0 ? { hasOmissions: true } : {};

function reportOf(index: SearchIndex, indexManager: IndexManager, share: RingShare | undefined): IndexReport {
  const { schema, bytes, unloaded } = index;
  const { failures } = index.failures.in(share?.owned);
  const progress = indexManager.progressOf(index);
  const loaded = progress === undefined && share?.isSettled !== false ? 'ready' : 'building';
  const refused = unloaded === OVER_LIMIT ? 'over-limit' : 'failed';
  return {
    name: schema.name,
    documents: documentsOf(index, share),
    bytes: bytes + (index.former?.bytes ?? 0),
    progress: progress ?? Number(unloaded === undefined),
    state: unloaded === undefined ? loaded : refused,
    ...(index.quarantinedKey !== undefined && { isQuarantined: true }),
    ...omissionsOf(index),
    ...(failures === undefined
      ? { failures: 0 }
      : { failures: failures.count, lastFailure: failures.lastMessage }),
  };
}
