/**
 * Decides which search indexes Piazza supports. An unsupported index stops a load or a move, unless it is skipped by
 * name (protocol, Q4).
 */
import { withoutPromise } from '../../common/fault.ts';
import { CommandError } from '../../redis/keyspace/command-error.ts';
import { type CatalogItem, isDictionary } from '../../redis/dumps/indexes/catalog-item.ts';
import type { IndexSchema } from '../../redis/search/schema/index-schema.ts';
import { parseSchema } from '../../redis/search/schema/parser.ts';
import { BAD_INDEX, UnsupportedData } from '../unsupported-data.ts';
import type { IsSkipped } from '../skipped-keys.ts';
import { oversizedDictionariesIn } from './dictionaries.ts';

export const SKIP_ADVICE = '--skip-index leaves indexes out';

export const onlyInDatabase0 = (database: number): string =>
  `it is in database ${database}, and Piazza has indexes only in database 0`;

const causeOf = ({ failure }: CommandError): string =>
  (withoutPromise(failure) ?? failure.text).replace(/^(ERR|LIMIT) /, '');

/** The parsed definition of an index, or the reason why Piazza does not support it. */
export function schemaOf({ command, lack }: Pick<CatalogItem, 'command' | 'lack'>): IndexSchema | string {
  try {
    return lack ?? parseSchema(command);
  } catch (error) {
    if (error instanceof CommandError) return causeOf(error);
    throw error;
  }
}

/** Removes the skipped indexes, along with their aliases, and the dictionaries whose names are skipped. */
export const withoutSkipped = (items: readonly CatalogItem[], isSkipped: IsSkipped): readonly CatalogItem[] =>
  items.filter((item) =>
    isDictionary(item) ? !isSkipped(item.name) : item.index === undefined || !isSkipped(item.index),
  );

/** Returns the items that a cluster can hold, and adds the other indexes to `unsupported`. */
export function fitting(items: readonly CatalogItem[], unsupported: UnsupportedData): readonly CatalogItem[] {
  const unfit = new Set<string>();
  for (const item of items.filter(({ kind }) => kind === 'index')) {
    const why = schemaOf(item);
    if (typeof why !== 'string') continue;
    unsupported.add(BAD_INDEX, Buffer.from(item.name, 'latin1'), why);
    unfit.add(item.name);
  }
  const refused = refusedDictionariesIn(items);
  for (const [name, why] of refused) unsupported.add(BAD_INDEX, Buffer.from(name, 'latin1'), why);
  const fits = (item: CatalogItem): boolean =>
    isDictionary(item) ? !refused.has(item.name) : item.index === undefined || !unfit.has(item.index);
  return items.filter(fits);
}

/** The reason for each dictionary that the cluster cannot hold. */
function refusedDictionariesIn(items: readonly CatalogItem[]): ReadonlyMap<string, string> {
  return new Map(
    Array.from(oversizedDictionariesIn(items), ([name, error]) => [
      name,
      `${causeOf(error)}, so remove words with FT.DICTDEL`,
    ]),
  );
}

/** An error message that lists the unsupported indexes, or undefined if there are none. */
export function obstacleIn(items: readonly CatalogItem[]): string | undefined {
  const unsupported = new UnsupportedData();
  fitting(items, unsupported);
  return unsupported.count === 0 ? undefined : `the source has ${unsupported.text}; ${SKIP_ADVICE}`;
}
