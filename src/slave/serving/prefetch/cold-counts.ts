/** Without an index of keys, a count looks up each key of the memtables. That is done a slice at a time while its client waits. */
import type { Prefetch } from '../../../common/store/ordered-store.ts';
import { READS_AT_ONCE } from '../../../common/store/read-together.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { isWord } from '../../../redis/commands/parse/word.ts';
import { unlessBroken } from '../../replication/damage.ts';
import type { Replica } from '../../replication/replica.ts';
import { replicasOf, type State } from '../../state.ts';
import { countSome, isSlowToCount, storeKeysOf } from '../../storage/tables.ts';

const COUNTING = ['dbsize', 'flushall', 'flushdb', 'flush', 'databases'];

/** Also in the words of a gateway: `PIAZZA DATABASES`, `PIAZZA FLUSH`, and `PIAZZA IN database …`. */
export function isCounting(words: readonly Buffer[]): boolean {
  const [name = EMPTY, next = EMPTY] = words;
  if (!isWord(name, 'piazza')) return COUNTING.some((word) => isWord(name, word));
  const command = (isWord(next, 'in') ? words[3] : next) ?? EMPTY;
  return COUNTING.some((word) => isWord(command, word));
}

export function prefetchCounts(state: State): Prefetch | undefined {
  let slice = nextSlice(state);
  return (
    slice && {
      isDone() {
        if (slice?.isDone() === true) slice = nextSlice(state);
        return slice === undefined;
      },
    }
  );
}

const isUncounted = ({ role, table }: Replica): boolean =>
  role.kind === 'owner' && !table.isDamaged && table.memtables.uncounted > 0;

/** It is counted when its records have arrived. */
function nextSlice(state: State): Prefetch | undefined {
  const { host } = state;
  const replicas = replicasOf(state).filter(isUncounted);
  const [replica] = replicas;
  if (replica === undefined || !isSlowToCount(host.tables, replicas)) return undefined;
  let open = replica.table.memtables.unmerged
    .flatMap((memtable) => storeKeysOf(replica.table, memtable, memtable.counted))
    .flatMap((key) => host.tables.prefetch?.(key) ?? []);
  return {
    isDone() {
      open = open.filter((prefetch) => !prefetch.isDone());
      if (open.length > 0) return false;
      unlessBroken(host, replica.table, () => countSome(host.tables, replica.table, READS_AT_ONCE));
      return true;
    },
  };
}
