/**
 * What a user can be allowed to do, by name: commands (`get`), subcommands (`client|kill`), and what Piazza adds
 * (`piazza|drain`), each with its categories.
 */
import { commandMetadata } from '../commands/command-metadata.ts';
import { piazzaSubcommands } from '../resp/piazza/subcommands.ts';
import { commands } from '../commands/registry.ts';

/** Redis' own categories, in its order. Some have no commands here, but rules written for Redis may name them. */
const CORE_CATEGORIES = [
  'keyspace',
  'read',
  'write',
  'set',
  'sortedset',
  'list',
  'hash',
  'string',
  'bitmap',
  'hyperloglog',
  'geo',
  'stream',
  'pubsub',
  'admin',
  'fast',
  'slow',
  'blocking',
  'dangerous',
  'connection',
  'transaction',
  'scripting',
];

const present: ReadonlySet<string> = new Set(
  commands.flatMap(({ name, subcommands = [] }) => [name, ...subcommands.map((spec) => spec.name)]),
);

/**
 * Whether Redis has this command and Piazza does not. Rules such as `+@all -debug` may name it, so that users can be
 * copied from Redis unchanged. A user who may not run it gets a permission error, as in Redis.
 */
export const isAbsent = (name: string): boolean => commandMetadata.has(name) && !present.has(name);

/** The ACL categories of every command and subcommand that a rule can name. */
export const categoriesByCommand: ReadonlyMap<string, readonly string[]> = new Map([
  ...[...commandMetadata.values()].map(
    ({ name, categories }) => [name, categories.map((category) => category.slice(1))] as const,
  ),
  ['piazza', ['slow']],
  ...piazzaSubcommands.flatMap(({ name, categories }) =>
    categories ? [[`piazza|${name}`, categories] as const] : [],
  ),
]);

/** Indexes the names in `categoriesByCommand` by the keys that `keysOf` gives for each. */
function indexOf(keysOf: (name: string, categories: readonly string[]) => readonly string[]) {
  const index = new Map<string, string[]>();
  for (const [name, categories] of categoriesByCommand)
    for (const key of keysOf(name, categories)) {
      const names = index.get(key);
      if (names === undefined) index.set(key, [name]);
      else names.push(name);
    }
  return index;
}

const byCategory = indexOf((_, categories) => categories);
const byName = indexOf((name) => [...new Set([name, name.replace(/\|.*/, '')])]);

/** Redis' own categories, followed by those that only the metadata of commands names, such as `json`. */
export const CATEGORIES: readonly string[] = [
  ...new Set([...CORE_CATEGORIES, ...Array.from(byCategory.keys()).sort()]),
];

/** The names in this category. */
export const commandsIn = (category: string): readonly string[] => byCategory.get(category) ?? [];

/** A command with all its subcommands, or a single subcommand. Empty if there is nothing of this name. */
export const commandsNamed = (name: string): readonly string[] => byName.get(name) ?? [];
