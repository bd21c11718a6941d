/**
 * `PIAZZA MOVE CLEAR id partition`: deletes a batch of the keys that a live migration has copied, when that migration
 * restarts or is abandoned.
 */
import { databaseOf, isHidden, type Key, type Partition } from '../../../common/ids.ts';
import { mismatchText } from '../../../common/move.ts';
import { Failure, type Reply } from '../../../common/reply.ts';
import { type Batch, clearingIn } from '../../../redis/commands/piazza/batch.ts';
import type { WriteSet } from '../../../redis/keyspace/write-set.ts';
import { flushCatalog } from '../../../redis/search/catalog.ts';
import { CLUSTERDOWN } from '../../replication/history.ts';
import type { Replica } from '../../replication/replica.ts';
import type { State } from '../../state.ts';
import { costOfKey } from '../../tables/expired.ts';
import { type ClientCommand, partitionWrite } from '../../request.ts';
import { committedOf } from '../scans/scan.ts';

/** The number of short keys that one call deletes, which takes a few milliseconds. */
const BUDGET = 4_096;

/** `args`: what follows MOVE. The reply is the number of deleted keys: 0 once the partition is empty. */
export function clearingWrite(state: State, args: readonly Buffer[]): ClientCommand | Failure {
  const partitions = state.view?.settings.partitions;
  const clearing = clearingIn(args, partitions);
  if (clearing instanceof Failure) return clearing;
  return partitionWrite(state, clearing.partition, (_, writeSet) => clear(state, clearing, writeSet), args);
}

function clear(state: State, { id, partition }: Pick<Batch, 'id' | 'partition'>, writeSet: WriteSet): Reply {
  const { move } = state;
  const isWanted = move?.id === id && (move.stage === 'emptying' || move.stage === 'giving-up');
  if (!isWanted) return new Failure(`ERR ${mismatchText(move, id)}`);
  return clearSome(state, partition, writeSet);
}

/** Deletes some keys of `database`, or of all databases if it is omitted. Returns the number deleted. */
export function clearSome(
  state: State,
  partition: Partition,
  writeSet: WriteSet,
  database?: number,
): number | Failure {
  const replica = state.replicas[partition];
  if (replica === undefined) return CLUSTERDOWN;
  writeSet.isFromSource = true;
  if (partition === 0 && (database ?? 0) === 0) flushCatalog(writeSet, true);
  let deleted = 0;
  let cost = 0;
  for (const key of keysOf(
    state,
    replica,
    database === undefined ? undefined : writeSet.databaseMap.stored(database),
  )) {
    if (!writeSet.delete(writeSet.databaseMap.nameFor(key))) continue;
    deleted += 1;
    cost += costOfKey(key);
    if (cost >= BUDGET) break;
  }
  return deleted;
}

/** Yields the keys to clear, including expired and uncommitted keys. Some may already be deleted. */
function* keysOf(state: State, replica: Replica, only: number | undefined): Iterable<Key> {
  for (const [key] of replica.prepared)
    if (only === undefined ? !isHidden(key) : databaseOf(key) === only) yield key;
  if (replica.prepared.hasFlush) return;
  const committed = committedOf(state, replica);
  for (const database of only === undefined ? committed.databases() : [only])
    for (const [key] of committed.entriesIn(database, 0)) yield key;
}
