/**
 * Prefetches for commands that count keys. A key in a memtable adds to the count only if the store on disk does not
 * have it yet. Without the in-memory key index, finding that out takes a disk lookup for each such "uncounted" key. The
 * lookups are done in slices, while only the requesting client waits.
 */
import { READS_AT_ONCE } from '../../../storage/prefetch/read-together.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { isKeyword } from '../../../redis/resp/parse/keyword.ts';
import { unlessBroken } from '../../replication/table-damage.ts';
import type { Replica } from '../../replication/replica.ts';
import { replicasOf, type State } from '../../state.ts';
import { countSome, isSlowToCount, storeKeysOf } from '../../tables/tables.ts';
import type { Prefetch } from '../../../storage/table-store.ts';

const COUNTING = ['dbsize', 'flushall', 'flushdb', 'flush', 'databases'];

/**
 * Whether a command counts keys. This includes a gateway's `PIAZZA DATABASES`, `PIAZZA FLUSH` and `PIAZZA IN database
 * …`.
 */
export function isCounting(args: readonly Buffer[]): boolean {
  const [name = EMPTY, next = EMPTY] = args;
  if (!isKeyword(name, 'piazza')) return COUNTING.some((arg) => isKeyword(name, arg));
  const command = (isKeyword(next, 'in') ? args[3] : next) ?? EMPTY;
  return COUNTING.some((arg) => isKeyword(command, arg));
}

/** Makes one pass over the keys that are uncounted now. Under writes, waiting until none is left would never end. */
export function prefetchCounts(state: State): Prefetch | undefined {
  const { host } = state;
  const replicas = replicasOf(state).filter(isUncounted);
  if (!isSlowToCount(host.tables, replicas)) return undefined;
  const slices = slicesOf(replicas);
  let slice: readonly Replica[] = [];
  let open: readonly Prefetch[] = [];
  const isDone = (): boolean => {
    open = open.filter((prefetch) => !prefetch.isDone());
    if (open.length > 0) return false;
    for (const { table } of slice.filter(isUncounted))
      unlessBroken(host, table, () => countSome(host.tables, table, READS_AT_ONCE));
    const next = slices.next();
    slice = next.done === true ? [] : next.value;
    open = slice.flatMap(nextKeysOf).flatMap((key) => host.tables.prefetch(key) ?? []);
    return next.done === true;
  };
  return isDone() ? undefined : { isDone };
}

const isUncounted = ({ role, table }: Replica): boolean =>
  role.kind === 'owner' && !table.isDamaged && table.memtables.uncounted > 0;

const nextKeysOf = ({ table }: Replica): readonly Buffer[] =>
  table.memtables.unmerged.flatMap((memtable) => storeKeysOf(table, memtable, memtable.counted));

/** Groups replicas into slices of work. Small partitions share a slice, and a large partition spans several. */
function* slicesOf(replicas: readonly Replica[]): Generator<readonly Replica[], void> {
  let slice: Replica[] = [];
  let keys = 0;
  for (const replica of replicas)
    for (
      let left = replica.table.memtables.uncounted;
      left > 0 && isUncounted(replica);
      left -= READS_AT_ONCE
    ) {
      slice.push(replica);
      keys += Math.min(left, READS_AT_ONCE);
      if (keys < READS_AT_ONCE) continue;
      yield slice;
      slice = [];
      keys = 0;
    }
  if (slice.length > 0) yield slice;
}
