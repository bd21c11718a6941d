/**
 * Checks a command before any data is read: its name, the number of arguments, their sizes, and where its keys are.
 *
 *     checkCommand ──► keysOf ──► slotOfKeys ──► (route, or evaluate)
 *
 * The arguments are those that the client sent, beginning with the command's name.
 */
import { addAll } from '../../common/util/add-to.ts';
import { EMPTY } from '../../common/util/empty.ts';
import { fault } from '../../common/fault.ts';
import { type Key, key, type Slot } from '../../common/ids.ts';
import { noteProgress, noteSize } from '../../common/progress.ts';
import type { Failure } from '../../common/reply.ts';
import { areTogether, type Sharding, slotOfKey } from '../../common/slot.ts';
import { crossSlot, tooLarge, wrongArity } from '../resp/errors.ts';
import { isNoKey, type KeySearch } from './command-metadata.ts';
import { integerOf } from '../resp/parse/integer.ts';
import {
  COSTLY_BYTES_MAX,
  KEY_BYTES_MAX,
  PAYLOAD_BYTES_MAX,
  VALUE_BYTES_MAX,
  ARG_BYTES,
} from '../../common/limits.ts';
import { refusalOfCostlyPatterns, WILD_PLACES_MAX } from './pattern-limits.ts';
import { commandOf, type CommandSpec, specIn, subcommandOf } from './registry.ts';
import { destinationIn } from './generic/sort-options.ts';
import { firstMigratedIn, KEY_AT } from './migrate/options.ts';
import { firstStreamIn } from '../datatypes/stream/read-options.ts';
import { isKeyword } from '../resp/parse/keyword.ts';
import { unknownCommand, unknownSubcommand } from './unknown.ts';

export interface Checked {
  readonly spec: CommandSpec;
}

/** Looks up and validates the command in `args`, whose first element is its name. Errors match those of Redis. */
export function checkCommand(args: readonly Buffer[]): Checked | Failure {
  noteSize(args);
  const name = args[0];
  const spec = name === undefined ? undefined : commandOf(name);
  if (spec === undefined) return unknownCommand(args);
  return checkSubcommand(spec, args) ?? checkArity(spec, args) ?? checkSizes(spec, args);
}

/** Whether this is a valid number of arguments, the name included. */
export const hasArity = ({ arity }: CommandSpec, count: number): boolean =>
  arity >= 0 ? count === arity : count >= -arity;

const checkArity = (spec: CommandSpec, args: readonly Buffer[]): Failure | undefined =>
  hasArity(spec, args.length) ? undefined : wrongArity(spec.name);

function checkSubcommand(spec: CommandSpec, args: readonly Buffer[]): Failure | undefined {
  const name = args[1];
  if (spec.subcommands === undefined || name === undefined) return undefined;
  const subcommand = subcommandOf(spec, name);
  return subcommand === undefined ? unknownSubcommand(args) : checkArity(subcommand, args);
}

function checkSizes(spec: CommandSpec, args: readonly Buffer[]): Checked | Failure {
  const bytesMax = spec.name === 'restore' ? PAYLOAD_BYTES_MAX : VALUE_BYTES_MAX;
  let longest = 0;
  let bytes = 0;
  for (const { length } of args) {
    noteProgress();
    bytes += ARG_BYTES + length;
    if (length > longest) longest = length;
  }
  if (bytes <= KEY_BYTES_MAX && longest <= WILD_PLACES_MAX) return { spec };
  const refusal = checkCost(specIn(spec, args), args, bytes);
  if (refusal !== undefined) return refusal;
  if (longest <= KEY_BYTES_MAX) return { spec };
  if (longest > bytesMax || argsOfKeys(spec, args).some(isLongKey)) return tooLarge;
  return { spec };
}

function checkCost({ name }: CommandSpec, args: readonly Buffer[], bytes: number): Failure | undefined {
  const costlyMax = COSTLY_BYTES_MAX.get(name) ?? Infinity;
  if (bytes > costlyMax) return fault('LIMIT', `the arguments of '${name}' may take ${costlyMax >> 20} MiB`);
  return refusalOfCostlyPatterns(name, args);
}

const isLongKey = (arg: Buffer): boolean => arg.length > KEY_BYTES_MAX;

/** The keys of a command that has passed `checkCommand`, in order, with repetitions. */
export function keysOf(spec: CommandSpec, args: readonly Buffer[]): Key[] {
  const only = args[spec.onlyKey];
  return spec.onlyKey > 0 && only ? [key(only)] : argsOfKeys(spec, args).map(nextKey);
}

function nextKey(arg: Buffer): Key {
  noteProgress();
  return key(arg);
}

function argsOfKeys(spec: CommandSpec, args: readonly Buffer[]): readonly Buffer[] {
  const { keys } = specIn(spec, args);
  const [search] = keys;
  if (search !== undefined && keys.length === 1) return foundBy(search, args);
  const found: Buffer[] = [];
  for (const each of keys) addAll(found, foundBy(each, args));
  return found;
}

/** The arguments that are keys. Missing keys or an invalid key count are left for the command's function to refuse. */
export function foundBy(search: KeySearch, args: readonly Buffer[]): readonly Buffer[] {
  const { flags, from, isCounted, step } = search;
  // Redis' key specs give no position for these keys. Only SORT's STORE destination is an argument; its other keys are
  // derived from patterns.
  if (from === 0) {
    const destination = flags.includes('update') ? destinationIn(args) : undefined;
    return destination === undefined ? [] : [destination];
  }
  const start = startOf(search, args);
  if (start === 0 || isNoKey(search)) return [];
  const found = args.slice(isCounted ? start + 1 : start, lastOf(search, start, args) + 1);
  return step === 1 ? found : found.filter((_, index) => index % step === 0);
}

/** The index of the argument at which the keys begin; 0 if there are none. */
function startOf({ word, from }: KeySearch, args: readonly Buffer[]): number {
  if (word === undefined) return from === KEY_AT && isLeftEmpty(args) ? 0 : from;
  const wanted = word.toLowerCase();
  if (wanted === 'streams') return firstStreamIn(args);
  if (STORE_ARGS.includes(wanted)) return storedAt(wanted, from, args);
  if (wanted === 'keys') return firstMigratedIn(args);
  return 1 + args.findIndex((arg, place) => place >= from && isKeyword(arg, wanted));
}

/** Whether this is a MIGRATE with the KEYS option, whose single-key argument is empty. */
const isLeftEmpty = (args: readonly Buffer[]): boolean =>
  args[KEY_AT]?.length === 0 && isKeyword(args[0] ?? EMPTY, 'migrate') && firstMigratedIn(args) > 0;

const STORE_ARGS = ['store', 'storedist'];

/** The index of GEORADIUS' destination key, or 0 if the last STORE or STOREDIST option (which wins) is not `wanted`. */
function storedAt(wanted: string, from: number, args: readonly Buffer[]): number {
  let found = 0;
  for (let place = from; place < args.length - 1; place += 1) {
    const arg = STORE_ARGS.find((each) => isKeyword(args[place] ?? EMPTY, each));
    if (arg === undefined) continue;
    place += 1;
    found = arg === wanted ? place : 0;
  }
  return found;
}

function lastOf({ isCounted, last, step, limit }: KeySearch, start: number, args: readonly Buffer[]): number {
  if (isCounted) return start + step * Math.max(0, Number(integerOf(args[start] ?? EMPTY) ?? 0));
  if (last >= 0) return start + last;
  return last + (limit === 0 ? args.length : start + Math.floor((args.length - start) / limit));
}

/**
 * The slot of the first key; undefined if there are no keys. CROSSSLOT if the keys span several partitions, which a
 * gateway takes as the sign for a transaction. The keys must have their database prefix (`keysIn`).
 */
export function slotOfKeys(keys: readonly Key[], sharding: Sharding): Slot | undefined | Failure {
  const first = keys[0];
  if (first === undefined) return undefined;
  const { partitions } = sharding;
  const slot = slotOfKey(first, sharding);
  if (partitions === 1) return slot;
  for (const other of keys) {
    noteProgress();
    if (!areTogether(slotOfKey(other, sharding), slot, partitions)) return crossSlot;
  }
  return slot;
}
