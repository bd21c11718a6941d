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
  const { indexCache } = state.config;
  if (indexCache === undefined) return;
  const cache = (state.indexCache ??= cacheOf(state, indexCache));
  if (isOfRing(state)) tendInRing(state, cache);
  else tendInOnePartition(state, cache);
  if (state.host.isLowOnSpace) state.vectorSets?.dropGraphs();
  else cache.tendGraphs();
}

function tendInOnePartition(state: State, cache: IndexCache): void {
  const { host, replicas } = state;
  const [replica] = replicas;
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

function cacheOf(state: State, cache: CacheConfig): IndexCache {
  const { config, host } = state;
  let files = 0;
  return new IndexCache({
    ...cache,
    store: config.self.store,
    limits: () => host.limits.search,
    clock: config.scripts.clock,
    vectorSets: () => state.vectorSets,
    newName: (extension) => `${config.nonce}-${(files += 1)}.${extension}`,
    onBug(error) {
      if (config.onBug === undefined) throw error;
      config.onBug('saving indexes', error);
    },
  });
}
