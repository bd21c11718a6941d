/** Checks Valkey's database ACL rules (`db=1,2`, `alldbs`, `resetdbs`) against the databases that a command uses. */
import { EMPTY } from '../../common/util/empty.ts';
import { isNoKey } from '../commands/command-metadata.ts';
import { integerOf } from '../resp/parse/integer.ts';
import { isKeyword } from '../resp/parse/keyword.ts';
import { piazzaSubcommands } from '../resp/piazza/subcommands.ts';
import { type CommandSpec, nameOf, specIn } from '../commands/registry.ts';
import { hasDatabase, type Selector } from '../keyspace/rights.ts';

/** Where a command runs. */
export interface Place {
  /** The selected database. */
  readonly database: number;
  /** The number of databases; undefined if it is not known. */
  readonly databases: number | undefined;
}

const ofPiazza = (usesDatabase: boolean): readonly string[] =>
  piazzaSubcommands
    .filter((row) => row.needsAllKeys === true && (row.usesDatabase === true) === usesDatabase)
    .map(({ name }) => `piazza|${name}`);

/** Commands that show or delete the keys of every database. */
const ON_ALL_DATABASES: ReadonlySet<string> = new Set(['flushall', 'monitor', 'sync', ...ofPiazza(false)]);

/** Commands that show keys of the selected database, although their categories do not say so. */
const ON_SELECTED: ReadonlySet<string> = new Set(['cluster|getkeysinslot', ...ofPiazza(true)]);

const ON_DATA = ['@keyspace', '@read', '@write'];

/** `CLIENT TRACKING ON BCAST` reports all keys that change, whoever has read them. */
export const followsAllKeys = (name: string, args: readonly Buffer[]): boolean =>
  name === 'client|tracking' && args.some((arg) => isKeyword(arg, 'bcast'));

/**
 * Returns undefined if the selector allows every database that the command uses. Otherwise returns the argument that
 * names the forbidden database, or the command's name if there is no such argument.
 */
export function lackingOf(
  selector: Selector,
  spec: CommandSpec,
  args: readonly Buffer[],
  place: Place,
): string | undefined {
  if (selector.databases === undefined) return undefined;
  const name = nameOf(spec, args);
  const lacking = namedBy(name, args).find((arg) => isLacking(selector, arg, place));
  if (lacking !== undefined) return lacking.toString('latin1');
  if (followsAllKeys(name, args)) return hasAll(selector, place) ? undefined : name;
  if (name !== 'swapdb' && isOnData(specIn(spec, args)) && !ON_ALL_DATABASES.has(name))
    return hasDatabase(selector, place.database) ? undefined : name;
  return hasDatabasesFor(selector, name, place) ? undefined : name;
}

/** Whether the selector allows the databases of a command whose arguments do not matter, such as `piazza|snapshot`. */
export function hasDatabasesFor(selector: Selector, name: string, place: Place): boolean {
  if (ON_ALL_DATABASES.has(name)) return hasAll(selector, place);
  return !ON_SELECTED.has(name) || hasDatabase(selector, place.database);
}

const isOnData = ({ keys, categories }: Pick<CommandSpec, 'keys' | 'categories'>): boolean =>
  keys.some((search) => !isNoKey(search)) || categories.some((category) => ON_DATA.includes(category));

/**
 * Whether the selector allows every database. Its numbers are sorted and distinct, so checking the last position is
 * enough.
 */
function hasAll({ databases }: Selector, place: Place): boolean {
  if (databases === undefined) return true;
  const last = Math.max(1, place.databases ?? Infinity) - 1;
  return databases[last] === last;
}

/** Whether the argument names a forbidden database. An invalid number is left for the command to refuse. */
function isLacking(selector: Selector, arg: Buffer, { databases = Infinity }: Place): boolean {
  const number = integerOf(arg);
  if (typeof number !== 'number' || number < 0 || number >= Math.max(1, databases)) return false;
  return !hasDatabase(selector, number);
}

function namedBy(name: string, args: readonly Buffer[]): readonly Buffer[] {
  if (name === 'select' || name === 'swapdb') return args.slice(1);
  if (name === 'move') return args.slice(2);
  return name === 'copy' ? args.filter((_, at) => at > 3 && isKeyword(args[at - 1] ?? EMPTY, 'db')) : [];
}
