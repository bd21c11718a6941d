/** Keeps a slave's quarantine up to date with its links, its data and the time. */
import type { Key } from '../../common/ids.ts';
import { partitionOfKey, UNSHARDED } from '../../common/slot.ts';
import { isMember, type Replica } from '../replication/replica.ts';
import { unlessBroken } from '../replication/table-damage.ts';
import { existingIndexesOf, isOfRing } from '../serving/indexes/indexing.ts';
import type { State } from '../state.ts';
import { databaseMapOf, lookup } from '../tables/tables.ts';

export function reviewQuarantine(state: State): void {
  const { quarantine, links } = state;
  quarantine.review((slave) => links.has(slave), existingIndexesOf(state)?.isBuilding === true);
  if (quarantine.documents.size === 0 || quarantine.isLoading) return;
  releaseDeleted(state);
}

/** A document's quarantine ends with its key, so that its indexes return, and a corrected document may take its name. */
function releaseDeleted(state: State): void {
  const { quarantine, replicas, view } = state;
  for (const name of quarantine.documents) {
    if (view === undefined && isOfRing(state)) return;
    const replica = replicas[partitionOfKey(name, view?.settings ?? UNSHARDED)];
    // A learner has not got all keys yet. A ring's indexes need no document of a partition that has moved away.
    if (replica === undefined || !isMember(replica)) state.ringIndexes?.manager.release(name);
    else if (isDeleted(state, replica, name)) {
      quarantine.release(name);
      existingIndexesOf(state)?.release(name);
    }
  }
}

function isDeleted(state: State, replica: Replica, name: Key): boolean {
  const { host } = state;
  if (!isRecovered(state, replica)) return false;
  const { table } = replica;
  const isAbsent = (): boolean =>
    lookup(host.tables, table, databaseMapOf(table).storedKey(name)) === undefined;
  return !table.isDamaged && unlessBroken(host, table, isAbsent) === true;
}

/** Whether the table has all writes that its log had after the start. */
function isRecovered(
  { quarantine: { recoveredSeqs } }: State,
  { partition, log, committed }: Replica,
): boolean {
  const seq = Math.min(recoveredSeqs.get(partition) ?? Infinity, log.end.seq);
  recoveredSeqs.set(partition, seq);
  return committed >= seq;
}
