/** Whether a user may run a command with these arguments: the command itself, its databases, keys and channels. */
import { foundBy } from '../commands/check.ts';
import type { KeySearch } from '../commands/command-metadata.ts';
import { matchesExactly } from '../../common/glob/glob.ts';
import { piazzaSubcommands } from '../resp/piazza/subcommands.ts';
import { type CommandSpec, nameOf, specIn } from '../commands/registry.ts';
import { sortOptionsOf } from '../commands/generic/sort-options.ts';
import { ArgumentParser } from '../resp/parse/argument-parser.ts';
import { isKeyword } from '../resp/parse/keyword.ts';
import { key } from '../../common/ids.ts';
import { Failure } from '../../common/reply.ts';
import { followsAllKeys, hasDatabasesFor, lackingOf, type Place } from './databases.ts';
import { isAbsent } from './acl-categories.ts';
import { type Grant, mayRun, mayUse, type Use, type User } from '../keyspace/rights.ts';
import { hasEveryChannel, hasEveryKey } from './user.ts';

export interface Denial {
  readonly reason: 'database' | 'command' | 'key' | 'channel';
  /** The denied command, key or channel. For a database, this is its argument, or else the command's name. */
  readonly object: string;
}

/** The text of a denial, as in Valkey. It names the key, channel or database only with `isVerbose`. */
export function denialText(userName: string, { reason, object }: Denial, isVerbose: boolean): string {
  const start = `User ${userName} has no permissions to`;
  if (reason === 'command') return `${start} run the '${object}' command`;
  if (reason === 'database')
    return isVerbose ? `${start} access database ${object}` : 'No permissions to access database';
  return isVerbose ? `${start} access the '${object}' ${reason}` : `No permissions to access a ${reason}`;
}

/** Commands that show, delete or move keys without naming them, and so require access to all keys. */
const ON_ALL_KEYS: ReadonlySet<string> = new Set([
  'flushall',
  'flushdb',
  'swapdb',
  'monitor',
  'cluster|getkeysinslot',
  ...piazzaSubcommands.filter((row) => row.needsAllKeys).map(({ name }) => `piazza|${name}`),
]);

/** Why the user may not run this command, if at all: an ACL denial, or the error for SORT's BY and GET patterns. */
export const refusalOf = (
  user: User,
  spec: CommandSpec,
  args: readonly Buffer[],
  place: Place,
): Denial | Failure | undefined =>
  denialOf(user, spec, args, place) ?? refusalOfPatterns(user, spec, args, place);

/** `args` begins with the command's name and has passed `checkCommand`. */
export function denialOf(
  user: User,
  spec: CommandSpec,
  args: readonly Buffer[],
  place: Place,
): Denial | undefined {
  if (user.mayDoAll) return undefined;
  let nearest: Denial | undefined;
  for (const grant of user.grants) {
    const denial = denialBy(grant, spec, args, place);
    if (denial === undefined) return undefined;
    if (nearest === undefined || isNearer(denial, nearest, args)) nearest = denial;
  }
  return nearest;
}

function denialBy(
  grant: Grant,
  spec: CommandSpec,
  args: readonly Buffer[],
  place: Place,
): Denial | undefined {
  const lacking = lackingOf(grant, spec, args, place);
  if (lacking !== undefined) return { reason: 'database', object: lacking };
  const name = nameOf(spec, args);
  if (!spec.flags.includes('no_auth') && !isAllowed(grant, name, args))
    return { reason: 'command', object: name };
  if (setsSearch(name, args) && !maySetSearch(grant)) return { reason: 'command', object: 'ft.config|set' };
  return denialOfKeys(grant, spec, args, name) ?? denialOfChannels(grant, spec, args);
}

const setsSearch = (name: string, [, action]: readonly Buffer[]): boolean =>
  name === 'ft.config' && action !== undefined && isKeyword(action, 'set');

/**
 * FT.CONFIG SET changes what everybody finds. `+@search` alone must not allow it to a user who may not write, while
 * FT.CONFIG GET stays allowed.
 */
const maySetSearch = (grant: Grant): boolean =>
  hasEveryKey(grant) &&
  (grant.allowed.has('ft.create') ||
    grant.allowed.has('config|set') ||
    grant.commands.includes('+ft.config'));

/** The reasons for a denial, in the order in which they are checked. */
const REASONS: readonly Denial['reason'][] = ['database', 'command', 'key', 'channel'];

/** Whether `denial` arose at a later check than `other`. As in Redis, the selector that got furthest is reported. */
function isNearer(denial: Denial, other: Denial, args: readonly Buffer[]): boolean {
  if (denial.reason !== other.reason) return REASONS.indexOf(denial.reason) > REASONS.indexOf(other.reason);
  if (denial.reason === 'command') return false;
  const placeOf = ({ object }: Denial): number => {
    const wanted = Buffer.from(object, 'latin1');
    return args.findIndex((arg) => arg.equals(wanted));
  };
  return placeOf(denial) > placeOf(other);
}

/** Like `denialOf`, for a command that Redis has and Piazza does not. */
export function denialOfAbsent(user: User, args: readonly Buffer[]): Denial | undefined {
  if (user.mayDoAll) return undefined;
  const [name = '', arg = ''] = args.slice(0, 2).map((arg) => arg.toString('latin1').toLowerCase());
  const found = [`${name}|${arg}`, name].find(isAbsent);
  return found === undefined || user.grants.some((grant) => isAllowed(grant, found, args))
    ? undefined
    : { reason: 'command', object: found };
}

/** Like `denialOf`, for Piazza's own commands, such as `piazza|drain`. */
export function denialOfOurs(user: User, name: string, place: Place): Denial | undefined {
  if (!mayRun(user, name)) return { reason: 'command', object: name };
  const grants = user.grants.filter(
    (grant) => grant.allowed.has(name) && hasDatabasesFor(grant, name, place),
  );
  if (grants.length === 0) return { reason: 'database', object: name };
  return ON_ALL_KEYS.has(name) && !grants.some(hasEveryKey) ? { reason: 'key', object: '*' } : undefined;
}

/** `select|0` allows SELECT with this first argument. */
const isAllowed = ({ allowed }: Grant, name: string, [, first]: readonly Buffer[]): boolean =>
  allowed.has(name) ||
  (first !== undefined && allowed.has(`${name}|${first.toString('latin1').toLowerCase()}`));

function denialOfKeys(
  grant: Grant,
  spec: CommandSpec,
  args: readonly Buffer[],
  name: string,
): Denial | undefined {
  if (hasEveryKey(grant)) return undefined;
  if (name === 'sync') return mayReadAll(grant) ? undefined : { reason: 'key', object: '*' };
  if (ON_ALL_KEYS.has(name) || followsAllKeys(name, args)) return { reason: 'key', object: '*' };
  for (const search of specIn(spec, args).keys) {
    const use = useOf(search, name, args);
    const denied = foundBy(search, args)
      .map(key)
      .find((wanted) => !mayUse(grant.keys, wanted, use));
    if (denied !== undefined) return { reason: 'key', object: denied };
  }
  return undefined;
}

/**
 * Whether the user may not read all keys, and so must not learn the names of others' search indexes from the status. A
 * user for monitoring needs them: it has no key, and its rules name the status.
 */
export function isLimitedToSomeKeys({ grants }: User): boolean {
  const isMonitor =
    grants.every(({ keys }) => keys.length === 0) &&
    grants.some(({ commands }) => commands.includes('+piazza|status'));
  return !isMonitor && !grants.some(mayReadAll);
}

const mayReadAll = ({ keys }: Grant): boolean => keys.some(({ glob, mayRead }) => glob === '*' && mayRead);

/** What a command does with a key. */
function useOf({ flags }: KeySearch, name: string, args: readonly Buffer[]): Use {
  const reads = comparesOrReturns(name, args) ?? flags.includes('access');
  if (name === 'bitfield' && onlyGets(args)) return { reads, writes: false };
  return { reads, writes: ['insert', 'update', 'delete'].some((flag) => flags.includes(flag)) };
}

/** Whether a BITFIELD has nothing but `GET type offset` and `OVERFLOW mode`. */
function onlyGets(args: readonly Buffer[]): boolean {
  const parser = new ArgumentParser(args, 2);
  for (;;) {
    if (parser.take('get', 2)) parser.several(2);
    else if (parser.take('overflow', 1)) parser.bytes();
    else return !parser.hasMore;
  }
}

/**
 * Whether the command returns or compares the value. Comparing counts as reading, since it reveals the value by trial.
 * Undefined if the arguments make no difference.
 */
function comparesOrReturns(name: string, args: readonly Buffer[]): boolean | undefined {
  if (name === 'delex' || name === 'delifeq') return args.length > 2;
  if (name !== 'set') return undefined;
  return args.slice(3).some((arg) => ['get', 'ifeq', 'ifne'].some((option) => isKeyword(arg, option)));
}

/** SORT's BY and GET patterns can read any key. So, as in Redis, they require read access to all keys. */
function refusalOfPatterns(
  user: User,
  spec: CommandSpec,
  args: readonly Buffer[],
  place: Place,
): Failure | undefined {
  const hasPatterns = spec.keys.some(({ from }) => from === 0);
  if (
    !hasPatterns ||
    user.grants.some((grant) => mayReadAll(grant) && denialBy(grant, spec, args, place) === undefined)
  )
    return undefined;
  const options = sortOptionsOf(args);
  if (options instanceof Failure || (options.by === undefined && options.gets.length === 0)) return undefined;
  const option = options.by === undefined ? 'GET' : 'BY';
  return new Failure(`ERR ${option} option of SORT denied due to insufficient ACL permissions.`);
}

function denialOfChannels(grant: Grant, { name }: CommandSpec, args: readonly Buffer[]): Denial | undefined {
  if (hasEveryChannel(grant)) return undefined;
  const named = /^s?publish$/.test(name)
    ? args.slice(1, 2)
    : /^[ps]?subscribe$/.test(name)
      ? args.slice(1)
      : [];
  const denied = named
    .map((channel) => channel.toString('latin1'))
    .find((channel) => !hasChannel(grant, channel, name === 'psubscribe'));
  return denied === undefined ? undefined : { reason: 'channel', object: denied };
}

/** Whether the grant allows this channel. A PSUBSCRIBE pattern must be identical to one of the grant's patterns. */
const hasChannel = (grant: Grant, channel: string, isPattern: boolean): boolean =>
  hasEveryChannel(grant) ||
  grant.channels.some((glob) => (isPattern ? glob === channel : matchesExactly(glob, channel)));

export const mayHear = ({ grants }: User, channel: string, isPattern: boolean): boolean =>
  grants.some((grant) => hasChannel(grant, channel, isPattern));
