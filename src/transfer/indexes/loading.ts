/**
 * Adds the search indexes of a file to a cluster. Indexes are loaded before any key, so a refused index never leaves
 * unindexed data behind.
 */
import { AnswerError, RefusedError } from '../../client/errors.ts';
import { counted } from '../../common/text/amounts.ts';
import { type CatalogItem, itemsIn } from '../../redis/rdb/indexes/catalog-item.ts';
import { nameText } from '../apply/apply-error.ts';
import type { Context } from '../context.ts';
import { areEqual, byTitle, changesBetween, titleOf, isIndex } from './differences.ts';
import { Misfits } from '../misfits.ts';
import { fitting, withoutSkipped } from './fitness.ts';
import { lacksSearch } from './remote-catalog.ts';
import { EMPTY } from '../../common/util/empty.ts';

export const indexesText = (count: number): string => counted(count, 'search index', 'search indexes');

export const refusalText = ([word = EMPTY, name = EMPTY]: readonly Buffer[], error: string): string =>
  `${word.toString()} ${nameText(name)} was answered with "${error.replace(/,? with args beginning.*/s, '')}"`;

/** The cluster's search indexes, aliases and settings, or undefined if this user may not list them. */
export async function catalogOf({ cluster, call }: Context): Promise<readonly CatalogItem[] | undefined> {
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

/**
 * Loads the items, and returns those that the cluster then has, or why that failed. `merge` says what to do if the
 * cluster has an item with a different definition.
 */
export async function loadCatalog(
  context: Context,
  items: readonly CatalogItem[],
  merge: 'keep' | 'replace' | undefined,
): Promise<readonly CatalogItem[] | string> {
  if (items.length === 0) return items;
  // Validate first, so that no index is dropped for a definition that the cluster would refuse.
  const misfits = new Misfits();
  fitting(items, 1, misfits);
  if (misfits.count > 0) return misfits.text;
  const before = (await catalogOf(context)) ?? [];
  const known = byTitle(before);
  // A new index would take over the queries of an alias with its name.
  const rivalOf = (item: CatalogItem): CatalogItem =>
    known.get(titleOf(item)) ?? known.get(titleOf({ ...item, kind: 'alias' })) ?? item;
  const conflicts = items.filter((item) => item.kind !== 'setting' && !areEqual(item, rivalOf(item)));
  const [conflict] = conflicts;
  if (merge === undefined && conflict !== undefined)
    return `the cluster has another ${titleOf(rivalOf(conflict))}: --merge keep leaves it as it is, --merge replace overwrites it`;
  const loaded = merge === 'keep' ? withoutKept(context, items, conflicts) : items;
  const after = byTitle(merge === 'keep' ? [...loaded, ...before] : [...before, ...loaded]);
  return (await runAll(context, changesBetween(before, [...after.values()]))) ?? loaded;
}

/** Reports the conflicts of `--merge keep`. Aliases of those indexes are left out, since they would lead to different indexes. */
function withoutKept(
  { world }: Context,
  items: readonly CatalogItem[],
  conflicts: readonly CatalogItem[],
): readonly CatalogItem[] {
  for (const item of conflicts)
    world.complain(`not restored: the cluster keeps its different ${titleOf(item)}`);
  const kept = new Set(conflicts.filter(isIndex).map(({ name }) => name));
  return withoutSkipped(items, (index) => kept.has(index));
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
