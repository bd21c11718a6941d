/**
 * Compares two search catalogs (indexes, aliases, dictionaries and settings), and generates the commands that turn one
 * into the other. These commands never delete documents.
 */
import { quoted } from '../../common/text/quoted.ts';
import { type CatalogItem, fieldOf, isDictionary, isUnread } from '../../redis/dumps/indexes/catalog-item.ts';
import { type Field, HNSW_PRESET } from '../../redis/search/schema/index-schema.ts';
import { commandOf, portableCommandsOf, argsOf } from '../../redis/search/schema/create-command.ts';
import { sortedSynonyms } from '../../redis/search/schema/synonyms.ts';
import { schemaOf } from './compatibility.ts';
import { dictionaryChangesBetween, dictionaryDifferences } from './dictionaries.ts';

type Items = readonly CatalogItem[];
type Command = readonly Buffer[];

/** A title such as `search index "jobs"`, which is unique within a catalog, except for the items of a dictionary. */
export const titleOf = ({ kind, name }: CatalogItem): string =>
  `search ${kind} ${quoted(Buffer.from(name, 'latin1'))}`;

/** Leaves out the dictionaries. */
export const byTitle = (items: Items): ReadonlyMap<string, CatalogItem> =>
  new Map(items.filter((item) => !isDictionary(item)).map((item) => [titleOf(item), item]));

/** Of several items with one title, keeps the last. The items of dictionaries all stay. */
export const distinct = (items: Items): Items => [...byTitle(items).values(), ...items.filter(isDictionary)];

/**
 * Items are equal if FT.INFO and FT.SYNDUMP could not tell them apart. An index whose definition is not shown is
 * compared by its name.
 */
export function areEqual(one: CatalogItem, other: CatalogItem | undefined): boolean {
  if (other === undefined) return false;
  return one === other || isUnread(one) || isUnread(other) || shownOf(one).equals(shownOf(other));
}

function shownOf(item: CatalogItem): Buffer {
  if (item.kind !== 'index') return fieldOf(item);
  const schema = schemaOf(item);
  if (typeof schema === 'string') return Buffer.from(schema);
  // Earlier versions of RediSearch do not show NOHL.
  const options = new Set([...schema.options].filter((option) => option !== 'NOHL'));
  return fieldOf({
    ...item,
    command: argsOf({
      ...schema,
      options,
      initialScan: undefined,
      synonyms: sortedSynonyms(schema.synonyms),
      fields: schema.fields.map(shownField),
    }),
  });
}

const shownField = (field: Field): Field =>
  field.kind === 'VECTOR'
    ? { ...field, efRuntime: HNSW_PRESET.efRuntime, epsilon: HNSW_PRESET.epsilon }
    : field;

/** One line for each item that differs. */
export function catalogDifferences(here: Items, there: Items): readonly string[] {
  const ours = byTitle(here);
  const theirs = byTitle(there);
  const lines = [...byTitle([...here, ...there]).keys()].flatMap((title) => {
    const item = ours.get(title);
    if (item === undefined) return [`${title}: only there`];
    if (!theirs.has(title)) return [`${title}: only here`];
    return areEqual(item, theirs.get(title)) ? [] : [`${title}: another definition`];
  });
  return [...lines, ...dictionaryDifferences(here, there)];
}

/**
 * The commands that turn `before` into `after`. RediSearch understands them too, unless they are for a Piazza, which
 * gets each index with all its synonyms in one command.
 */
export function changesBetween(before: Items, after: Items, isForPiazza = false): readonly Command[] {
  const old = [...byTitle(before).values()];
  const wanted = [...byTitle(after).values()];
  return [...definitionChangesBetween(old, wanted, isForPiazza), ...dictionaryChangesBetween(before, after)];
}

function definitionChangesBetween(before: Items, after: Items, isForPiazza: boolean): readonly Command[] {
  const wanted = byTitle(after);
  const changed = new Set(before.filter((item) => !areEqual(item, wanted.get(titleOf(item)))));
  const dropped = new Set<string | undefined>([...changed].filter(isIndex).map(({ name }) => name));
  // An index that is dropped loses its aliases.
  const kept = byTitle(before.filter((item) => !changed.has(item) && !dropped.has(item.index)));
  const added = after.filter((item) => !kept.has(titleOf(item)));
  const removals = (kind: CatalogItem['kind'], arg: string): Command[] =>
    [...changed].filter((item) => item.kind === kind).map(({ name }) => commandOf([arg, name]));
  return [
    ...removals('alias', 'FT.ALIASDEL'),
    ...removals('index', 'FT.DROPINDEX'),
    ...added.filter(isIndex).flatMap((item) => creationOf(item, isForPiazza)),
    ...added.filter((item) => !isIndex(item)).map(({ command }) => command),
  ];
}

export const isIndex = ({ kind }: CatalogItem): boolean => kind === 'index';

function creationOf(item: CatalogItem, isForPiazza: boolean): readonly Command[] {
  const schema = schemaOf(item);
  if (typeof schema === 'string') return [item.command];
  return isForPiazza ? [argsOf(schema)] : portableCommandsOf(schema);
}
