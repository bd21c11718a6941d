/** Predicts from a command's arguments which records it will read, for prefetching. A wrong guess costs only time. */
import { DATABASES_MAX, type Key, keysIn } from '../../../common/ids.ts';
import { Failure } from '../../../common/reply.ts';
import { partitionOfKey } from '../../../common/slot.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { checkCommand, keysOf } from '../../../redis/commands/check.ts';
import { isKeyword } from '../../../redis/resp/parse/keyword.ts';
import { commandIn } from '../../../redis/resp/piazza/wrapped.ts';
import { carriedIn } from '../../../redis/commands/piazza/in-database.ts';
import type { CommandSpec } from '../../../redis/commands/registry.ts';
import { prefetchRecord } from '../../tables/tables.ts';
import type { State } from '../../state.ts';
import type { Prefetch } from '../../../storage/table-store.ts';

const OVERWRITING: ReadonlySet<string> = new Set(['mset', 'setex', 'psetex']);

/** Whether a command overwrites without reading. Only the checkpoint reads the old value, in its own thread. */
function overwrites({ name }: CommandSpec, args: readonly Buffer[]): boolean {
  if (name !== 'set') return OVERWRITING.has(name);
  const [option = EMPTY] = args.slice(3, 4);
  return args.length === 3 || (args.length === 5 && (isKeyword(option, 'ex') || isKeyword(option, 'px')));
}

export interface ReadingCommand {
  readonly spec: CommandSpec;
  readonly args: readonly Buffer[];
  readonly database: number;
  readonly keys: readonly Key[];
}

/**
 * Parses a command, or returns undefined if it reads no keys. `selected` is the connection's database. With
 * `isReplacedRead`, plain overwrites also count as reading the old value.
 */
export function readingCommandOf(
  sentArgs: readonly Buffer[],
  selected: number,
  isReplacedRead = false,
): ReadingCommand | undefined {
  const carried = carriedOf(sentArgs, selected);
  if (carried instanceof Failure) return undefined;
  const { database } = carried;
  const args = commandIn(carried.args);
  const checked = checkCommand(args);
  if (checked instanceof Failure) return undefined;
  const { spec } = checked;
  const isReading =
    (spec.kind === 'read' || spec.kind === 'write') && (isReplacedRead || !overwrites(spec, args));
  return isReading ? { spec, args, database, keys: keysIn(database, keysOf(spec, args)) } : undefined;
}

export const carriedOf = (
  args: readonly Buffer[],
  selected: number,
): Pick<ReadingCommand, 'database' | 'args'> | Failure =>
  isCarried(args) ? carriedIn(args, DATABASES_MAX) : { database: selected, args };

const isCarried = ([name = EMPTY, arg = EMPTY]: readonly Buffer[]): boolean =>
  isKeyword(name, 'piazza') && isKeyword(arg, 'in');

/**
 * Whether even plain overwrites read the old value. They do under `maxmemory`, which needs its size, and while it is
 * unknown which keys hold paged collections, whose pages an overwrite must free.
 */
export const readsReplaced = ({ share, replicas }: State): boolean =>
  share !== undefined || replicas.some((replica) => replica?.table.paged.isUnknown === true);

/** Undefined if the key can be read without the disk. */
export function prefetch({ view, replicas, host }: State, selected: Key): Prefetch | undefined {
  const table = view && replicas[partitionOfKey(selected, view.settings)]?.table;
  const key = table?.databaseMap?.storedKey(selected);
  return table === undefined || key === undefined ? undefined : prefetchRecord(host.tables, table, key);
}
