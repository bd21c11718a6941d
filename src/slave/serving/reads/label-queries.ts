/** `PIAZZA SERIESPART partition command …`: one partition's share of a label query, such as TS.MRANGE. */
import type { Key, Partition } from '../../../common/ids.ts';
import { Failure } from '../../../common/reply.ts';
import { slotsOf } from '../../../common/slot.ts';
import { matchesOf } from '../../../redis/datatypes/time-series/labels/matching.ts';
import { labelQueryIn } from '../../../redis/datatypes/time-series/labels/query.ts';
import type { Read } from '../../../redis/keyspace/data.ts';
import type { Entry } from '../../../redis/keyspace/entry.ts';
import { partitionIn } from '../../../redis/resp/parse/partition-args.ts';
import { CLUSTERDOWN } from '../../replication/history.ts';
import type { Replica } from '../../replication/replica.ts';
import type { State } from '../../state.ts';
import type { ClientCommand } from '../../request.ts';
import { committedOf } from './scan.ts';

/** A slave of a ring knows only some of the series, and must not answer with those alone. */
export const labelsNeedGateway = new Failure(
  'ERR a query by labels covers all partitions: send it to the gateway of this ring',
  'unsupported',
);

export function seriesPartIn(
  state: State,
  [index, ...args]: readonly Buffer[],
  database: number,
): ClientCommand | Failure {
  const partitions = state.view?.settings.partitions;
  const partition = partitionIn(index, partitions);
  if (partition instanceof Failure) return partition;
  const slot = slotsOf(partition, partitions ?? 1).first;
  const run = { kind: 'read', read: readIn(state, partition, database) } as const;
  return { partition, slot, args, database, run, keys: [], grows: false };
}

const readIn =
  (state: State, partition: Partition, selected: number): Read =>
  (args, data) => {
    const replica = state.replicas[partition];
    if (replica === undefined) return CLUSTERDOWN;
    const database = data.databaseMap.stored(selected);
    const keys = { committed: committedOf(state, replica), changed: uncommittedOf(replica), database };
    return matchesOf(labelQueryIn(args), data, keys);
  };

/**
 * The keys of uncommitted writes. A label query takes them only as candidates, so they do no harm to a read that sees
 * only committed data.
 */
function* uncommittedOf({ prepared }: Replica): Iterable<readonly [Key, Entry | undefined]> {
  for (const [key, { stored }] of prepared) yield [key, stored];
}
