/**
 * `PIAZZA FLUSH partition [database [swaps]]` empties a partition with one log entry, however many keys it has.
 *
 * The reply is 1 on success. It is 0 if the caller must delete the keys one by one: there are many, another database
 * also has keys, and deleting in the background is not possible. It is 2, and nothing is done, if a SWAPDB has
 * intervened. To detect that, `swaps` is the checksum of the database map, or -1 if no databases are swapped.
 */
import {
  DATABASES_MAX,
  isOfTransaction,
  type Key,
  type Partition,
  TRANSACTIONS,
} from '../../../common/ids.ts';
import { Failure } from '../../../common/reply.ts';
import { databaseFrom } from '../../../redis/keyspace/database.ts';
import { contextIn } from '../../../redis/commands/context.ts';
import { checksum } from '../../../common/util/checksum.ts';
import {
  type FlushQuestion,
  NO_SWAPS,
  PAGE_KEYS,
  WAS_SWAPPED,
} from '../../../redis/commands/scatter-gather.ts';
import { emptyDatabases } from '../../../redis/commands/generic/flush.ts';
import { partitionIn } from '../../../redis/resp/parse/partition-args.ts';
import { DATABASE_MAP_KEY, FLUSH_KEY } from '../../../redis/keyspace/database-map.ts';
import type { Effect, Entry, WriteSet } from '../../../redis/keyspace/write-set.ts';
import { KeyMap } from '../../../common/util/key-map.ts';
import type { Changed, Committed } from '../../../redis/keyspace/entry.ts';
import { leavesNoKey, type PartitionKeys } from '../../../redis/keyspace/flush-plan.ts';
import type { Replica } from '../../replication/replica.ts';
import type { State } from '../../state.ts';
import { latestOf } from '../reads/read-view.ts';
import { type ClientCommand, partitionWrite } from '../../request.ts';
import { keptOf } from '../../../redis/rounds/records.ts';
import { catalogOf, outlastsFlush } from '../../../redis/search/catalog.ts';

/** `args`: what follows FLUSH. */
export function flushWriteIn(state: State, [index, arg, swaps]: readonly Buffer[]): ClientCommand | Failure {
  const partition = partitionIn(index, state.view?.settings.partitions);
  const database = arg && databaseFrom(arg, DATABASES_MAX);
  if (partition instanceof Failure) return partition;
  return database instanceof Failure
    ? database
    : emptyingWrite(state, { partition, database, swaps: swaps && Number(String(swaps)) });
}

const FLUSH = [Buffer.from('flush')];

/**
 * Up to this much data is deleted key by key, which is cheaper than the usual flush: replacing the partition's table
 * with an empty one.
 */
const FEW = { records: PAGE_KEYS, bytes: 1 << 20 };

/** The write that flushes `database`, or all databases if that is undefined. */
export const flushWrite = (state: State, partition: Partition, database: number | undefined): ClientCommand =>
  partitionWrite(
    state,
    partition,
    (_, writeSet) => Number(replaceTable(state, partition, writeSet, database)),
    FLUSH,
  );

/** Like `flushWrite`, but with a single partition a few keys are deleted without starting a new table. */
export function emptyingWrite(
  state: State,
  { partition, database, swaps }: Omit<FlushQuestion, 'kind'>,
): ClientCommand {
  const wanted = flushWrite(state, partition, database);
  if (state.view?.settings.partitions !== 1) return wanted;
  const empties = (writeSet: WriteSet): boolean => {
    const way = emptyDatabases(writeSet, database === undefined, { beforeTable: FEW, mayReplaceTable: true });
    return way === 'replace' ? replaceTable(state, partition, writeSet, database) : way !== undefined;
  };
  return {
    ...wanted,
    context: contextIn(wanted.context, database ?? 0),
    run: {
      kind: 'write',
      write: (_, writeSet) =>
        swaps === undefined || swaps === swapsOf(writeSet) ? Number(empties(writeSet)) : WAS_SWAPPED,
    },
  };
}

const swapsOf = ({ databaseMap: { isSwapped, record } }: WriteSet): number =>
  isSwapped ? checksum(record) : NO_SWAPS;

/** Returns false, and changes nothing, if another database has keys. */
function replaceTable(
  state: State,
  partition: Partition,
  writeSet: WriteSet,
  database: number | undefined,
): boolean {
  const { view, replicas } = state;
  const replica = replicas[partition];
  if (replica === undefined || view === undefined) return false;
  const changed: Changed = new KeyMap();
  const keys = { committed: latestOf(state, replica, changed), changed };
  const { databaseMap } = writeSet;
  if (
    database !== undefined &&
    !leavesNoKey({ keys, map: databaseMap, databases: [databaseMap.stored(database)] })
  )
    return false;
  const map = writeSet.find(DATABASE_MAP_KEY);
  // A ring's catalog is dropped by a request of its own, when all partitions are empty.
  const kept =
    view.settings.partitions > 1
      ? keptInRing(replica, keys)
      : catalogOf(keys)
          .filter(([key]) => outlastsFlush(key, database))
          .map(putOf);
  flushAllBut(writeSet, map === undefined ? kept : [putOf([DATABASE_MAP_KEY, map]), ...kept]);
  return true;
}

const putOf = ([key, entry]: readonly [Key, Entry]): Effect => ({ ...entry, kind: 'put', key });

/** The records that the new table of a ring's partition takes over. */
export const keptInRing = (replica: Replica, keys: PartitionKeys): readonly Effect[] =>
  [...catalogOf(keys), ...transactionRecordsOf(replica, keys.committed, keys.changed)].map(putOf);

/** Other partitions depend on the ledger, and gateways on their answers, so a flush keeps them (Y6). */
function transactionRecordsOf(
  { table }: Replica,
  committed: Committed,
  changed: Changed,
): (readonly [Key, Entry])[] {
  const stored = table.rounds === undefined ? [] : [...committed.entriesIn(TRANSACTIONS, 0)];
  const records = stored.filter(([key]) => !changed.has(key));
  for (const [key, entry] of changed)
    if (entry !== undefined && isOfTransaction(key)) records.push([key, entry]);
  return records.map(([key, entry]) => [key, { ...entry, value: keptOf(key, entry.value) }]);
}

/** Deletes everything in the partition except the records in `kept`. The command must do nothing else. */
export function flushAllBut(writeSet: WriteSet, kept: readonly Effect[]): void {
  writeSet.replay({ effects: [{ kind: 'delete', key: FLUSH_KEY }, ...kept] });
}
