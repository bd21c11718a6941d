/** Gives the cache of search indexes (`cache/index-cache.ts`) its turn in each tick. */
import { canResume, isMember, type Replica } from '../../replication/replica.ts';
import { unlessBroken } from '../../replication/table-damage.ts';
import type { State } from '../../state.ts';
import type { Subject } from '../../search/cache/cache-context.ts';
import type { CacheConfig } from '../../search/cache/cache-files.ts';
import { IndexCache } from '../../search/cache/index-cache.ts';
import { isAging, originOf, visitChanges } from '../../search/cache/log-origin.ts';
import { indexesOf, isOfRing } from './indexing.ts';

export function tendIndexCache(state: State): void {
  const { config, host, replicas } = state;
  const [replica] = replicas;
  if (config.indexCache === undefined) return;
  const cache = (state.indexCache ??= cacheOf(state, config.indexCache));
  if (isOfRing(state)) return tendInRing(state, cache);
  const isUsable = !host.isLowOnSpace && replica?.table.hasCatalog === true && !replica.table.isDamaged;
  if (!isUsable) return cache.tend(undefined);
  // A former member loads its indexes before it catches up, since its log may then move past their origin.
  cache.tend(isMember(replica) || canResume(replica) ? subjectOf(state, replica) : undefined);
}

function subjectOf(state: State, replica: Replica): Subject | undefined {
  const { table } = replica;
  const manager = unlessBroken(state.host, table, () => indexesOf(state, replica));
  const { search } = table;
  if (manager === undefined || search === undefined) return undefined;
  const { database } = search;
  return {
    manager,
    identity: [table.partition, table.incarnation, database].join(),
    isCurrent: () => replica.table.search === search,
    origins() {
      const origin = originOf(replica);
      return origin && [origin];
    },
    isAging: (origins) => origins.some((origin) => isAging(origin, replica)),
    visitChanges: ([origin], visit) =>
      origin && visitChanges(origin, replica, database, visit) ? {} : undefined,
  };
}

/** A ring's slave keeps its files until it has heard which indexes there are, or has served for a while without that. */
function tendInRing({ host, ringIndexes, isRegistered }: State, cache: IndexCache): void {
  if (host.isLowOnSpace) cache.tend(undefined);
  else if (ringIndexes?.definitions.isComplete === true) cache.tend(ringIndexes.subject);
  else if (ringIndexes === undefined && isRegistered) cache.giveUpAfter(CATALOG_WAIT_MS);
}

const CATALOG_WAIT_MS = 60_000;

function cacheOf({ config, host }: State, cache: CacheConfig): IndexCache {
  let files = 0;
  return new IndexCache({
    ...cache,
    store: config.self.store,
    limits: () => host.limits.search,
    clock: config.scripts.clock,
    newName: (extension) => `${config.nonce}-${(files += 1)}.${extension}`,
    onBug(error) {
      if (config.onBug === undefined) throw error;
      config.onBug('saving indexes', error);
    },
  });
}
