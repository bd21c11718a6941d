/**
 * Adds the search indexes of a file to a cluster. Indexes are loaded before any key, so a refused index never leaves
 * unindexed data behind.
 */
import { AnswerError, RefusedError } from '../../client/errors.ts';
import { counted } from '../../common/text/amounts.ts';
import { type CatalogItem, itemsIn } from '../../redis/dumps/indexes/catalog-item.ts';
import { nameText } from '../apply/apply-error.ts';
import type { Context } from '../context.ts';
import { leftOut, type WithOmissions } from '../omission.ts';
import { areEqual, byTitle, changesBetween, titleOf, isIndex } from './differences.ts';
import { UnsupportedData } from '../unsupported-data.ts';
import { fitting } from './compatibility.ts';
import { lacksSearch } from './remote-catalog.ts';
import { EMPTY } from '../../common/util/empty.ts';

type Items = readonly CatalogItem[];

export const indexesText = (count: number): string => counted(count, 'search index', 'search indexes');

export const refusalText = ([arg = EMPTY, name = EMPTY]: readonly Buffer[], error: string): string =>
  `${arg.toString()} ${nameText(name)} was answered with "${error.replace(/,? with args beginning.*/s, '')}"`;

/** The cluster's search indexes, aliases and settings, or undefined if this user may not list them. */
export async function catalogOf({ cluster, call }: Context): Promise<Items | undefined> {
  try {
    const items = itemsIn((await cluster.command(['FT._CATALOG'], { ...call, purpose: 'read' })) ?? []);
    if (items === undefined) throw new AnswerError('FT._CATALOG was answered with something unexpected');
    return items;
  } catch (error) {
    if (!(error instanceof RefusedError)) throw error;
    if (error.code === 'NOPERM') return undefined;
    if (lacksSearch(error.message)) return [];
    throw error;
  }
}

interface LoadedCatalog extends WithOmissions {
  readonly items: Items;
}

/**
 * Loads the items, and returns those that the cluster then has, or why that failed. `merge` says what to do if the
 * cluster has an item with a different definition. The words of a dictionary are added to those that the cluster has.
 * `earlier` has the names of the indexes that were loaded from the same file before.
 */
export async function loadCatalog(
  context: Context,
  items: Items,
  merge: 'keep' | 'replace' | undefined,
  earlier: ReadonlySet<string> = new Set(),
): Promise<LoadedCatalog | string> {
  if (items.length === 0) return { items, omissions: [] };
  // Validate first, so that no index is dropped for a definition that the cluster would refuse.
  const unsupported = new UnsupportedData();
  fitting(items, unsupported);
  if (unsupported.count > 0) return unsupported.text;
  const before = (await catalogOf(context)) ?? [];
  const conflicts = conflictsBetween(items, before);
  const rivals = [...conflicts.values()];
  if (merge === undefined && rivals[0] !== undefined)
    return `the cluster has another ${titleOf(rivals[0])}: --merge keep leaves it as it is, --merge replace loads the file's`;
  const load = (after: Items): Promise<string | undefined> =>
    runAll(context, changesBetween(before, after, true));
  if (merge !== 'keep') {
    const ofFile = new Set(items.filter(isIndex).map(({ name }) => name));
    const omissions = [...conflicts].flatMap(([item, rival]) => {
      if (isIndex(item) || !isIndex(rival))
        context.world.complain(`replacing the cluster's different ${titleOf(rival)}`);
      else if (!ofFile.has(rival.name) && !earlier.has(rival.name))
        return leftOut(`the ${titleOf(item)} has no effect until you drop the ${titleOf(rival)}`);
      return [];
    });
    // An index that is replaced keeps its aliases.
    const removed = rivals.filter((rival) => !isIndex(rival));
    return (await load([...without(before, removed), ...items])) ?? { items, omissions };
  }
  for (const rival of rivals)
    context.world.complain(`not restored: the cluster keeps its different ${titleOf(rival)}`);
  const loaded = without(items, [...conflicts.keys()]);
  return (await load([...loaded, ...before])) ?? { items: loaded, omissions: [] };
}

/**
 * Maps each of the file's items to the different item that has its name in the cluster. An index and an alias conflict
 * too, since the index would take over the alias's queries.
 */
function conflictsBetween(file: Items, cluster: Items): ReadonlyMap<CatalogItem, CatalogItem> {
  const inCluster = byTitle(cluster);
  const conflicts = new Map<CatalogItem, CatalogItem>();
  for (const item of file.filter(({ kind }) => kind === 'index' || kind === 'alias')) {
    const namesake = titleOf({ ...item, kind: isIndex(item) ? 'alias' : 'index' });
    const rival = inCluster.get(titleOf(item)) ?? inCluster.get(namesake);
    if (rival !== undefined && !areEqual(item, rival)) conflicts.set(item, rival);
  }
  return conflicts;
}

/** Leaves out the unwanted items, and the aliases of the indexes among them. */
function without(items: Items, unwanted: Items): Items {
  const titles = byTitle(unwanted);
  const indexes = new Set<string | undefined>(unwanted.filter(isIndex).map(({ name }) => name));
  return items.filter((item) => !indexes.has(item.index) && !titles.has(titleOf(item)));
}

async function runAll(
  { cluster, call }: Context,
  commands: readonly (readonly Buffer[])[],
): Promise<string | undefined> {
  for (const command of commands) {
    try {
      await cluster.command(command, call);
    } catch (error) {
      if (error instanceof RefusedError) return refusalText(command, `${error.code} ${error.message}`);
      throw error;
    }
  }
  return undefined;
}
