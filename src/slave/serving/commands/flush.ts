/**
 * `PIAZZA FLUSH partition [database]`: empties a partition with one log entry, however many keys it has. The reply is 1, or 0 if the
 * keys must be deleted one by one, because another database than the named one has some.
 */
import { databaseOf, DATABASES_MAX, isHidden, type Partition } from '../../../common/ids.ts';
import { supports } from '../../../common/level.ts';
import { Failure } from '../../../common/reply.ts';
import { slotsOf } from '../../../common/slot.ts';
import { databaseFrom } from '../../../redis/commands/database.ts';
import { partitionIn } from '../../../redis/commands/parse/place-words.ts';
import { DATABASE_MAP_KEY } from '../../../redis/keyspace/database-map.ts';
import type { Draft } from '../../../redis/keyspace/draft.ts';
import { KeyMap } from '../../../common/util/key-map.ts';
import type { Changed } from '../../../redis/keyspace/entry.ts';
import type { State } from '../../state.ts';
import { latestOf } from '../ground.ts';
import type { Wanted } from '../request.ts';

/** `words`: what follows FLUSH. */
export function flushWriteIn(state: State, [index, word]: readonly Buffer[]): Wanted | Failure {
  const partition = partitionIn(index, state.view?.settings.partitions);
  const database = word && databaseFrom(word, DATABASES_MAX);
  if (partition instanceof Failure) return partition;
  return database instanceof Failure ? database : flushWrite(state, partition, database);
}

const FLUSH = [Buffer.from('flush')];

/** `database` undefined: all. */
export const flushWrite = (state: State, partition: Partition, database: number | undefined): Wanted => ({
  partition,
  slot: slotsOf(partition, state.view?.settings.partitions ?? 1).first,
  keys: [],
  args: FLUSH,
  run: { kind: 'write', write: (_, draft) => Number(flush(state, partition, draft, database)) },
  grows: false,
});

function flush(state: State, partition: Partition, draft: Draft, database: number | undefined): boolean {
  const { view, replicas } = state;
  const replica = replicas[partition];
  if (replica === undefined || view === undefined || !supports(view, 'table-generations')) return false;
  if (database !== undefined) {
    const changed: Changed = new KeyMap();
    const committed = latestOf(state, replica, changed);
    const written = [...changed].map(([key]) => key);
    const used = [...committed.databases(), ...written.filter((key) => !isHidden(key)).map(databaseOf)];
    if (used.some((one) => one !== draft.databaseMap.stored(database))) return false;
  }
  const map = draft.find(DATABASE_MAP_KEY);
  draft.flush(map === undefined ? [] : [{ ...map, kind: 'put', key: DATABASE_MAP_KEY }]);
  return true;
}
