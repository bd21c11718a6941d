/** Compares the dictionaries of two search catalogs word by word, since each side divides them into items as it likes. */
import { quoted } from '../../common/text/quoted.ts';
import { type CatalogItem, dictionaryItems, isDictionary } from '../../redis/dumps/indexes/catalog-item.ts';
import { CommandError } from '../../redis/keyspace/command-error.ts';
import { commandOf } from '../../redis/search/schema/create-command.ts';
import { DictionaryEditor } from '../../redis/search/spelling/dictionaries.ts';

type Items = readonly CatalogItem[];
type Command = readonly Buffer[];

function wordsByName(items: Items): ReadonlyMap<string, ReadonlySet<string>> {
  const byName = new Map<string, Set<string>>();
  for (const { name, command } of items.filter(isDictionary)) {
    const words = byName.get(name) ?? new Set();
    byName.set(name, words);
    for (const word of command.slice(2)) words.add(word.toString('latin1'));
  }
  return byName;
}

/** The items for the words that only the first catalog has. */
function surplusOf(items: Items, others: Items): Items {
  const theirs = wordsByName(others);
  return [...wordsByName(items)].flatMap(([name, words]) =>
    dictionaryItems(
      name,
      [...words].filter((word) => theirs.get(name)?.has(word) !== true),
    ),
  );
}

/** One line for each dictionary that differs. */
export function dictionaryDifferences(here: Items, there: Items): readonly string[] {
  const names = new Set([...surplusOf(here, there), ...surplusOf(there, here)].map(({ name }) => name));
  return Array.from(names, (name) => `search dictionary ${quoted(Buffer.from(name, 'latin1'))}: other words`);
}

/** The commands that turn the dictionaries of `before` into those of `after`. */
export const dictionaryChangesBetween = (before: Items, after: Items): readonly Command[] => [
  ...surplusOf(before, after).map(({ command }) => [...commandOf(['FT.DICTDEL']), ...command.slice(1)]),
  ...surplusOf(after, before).map(({ command }) => command),
];

/** For each dictionary that exceeds Piazza's limits, the error that it would get. */
export function oversizedDictionariesIn(items: Items): ReadonlyMap<string, CommandError> {
  const errors = new Map<string, CommandError>();
  for (const [name, words] of wordsByName(items))
    try {
      const editor = new DictionaryEditor(name, () => undefined);
      for (const word of words) editor.add(Buffer.from(word, 'latin1'));
    } catch (error) {
      if (!(error instanceof CommandError)) throw error;
      errors.set(name, error);
    }
  return errors;
}
