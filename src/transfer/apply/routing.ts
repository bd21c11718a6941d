/**
 * Routes a replicated command to its partitions, leaving out the keys that match `--skip`.
 *
 * Commands that treat each key independently (DEL, MSET) are split by partition. Any other command must have all its
 * keys in one partition, since a batch writes to only one. Otherwise a move copies the keys that it writes (T11).
 */
import { isSwapdb } from '../../redis/commands/generic/swap.ts';
import { type Key, key } from '../../common/ids.ts';
import { partitionOfKey, type Sharding } from '../../common/slot.ts';
import { addAll } from '../../common/util/add-to.ts';
import { foundBy, keysOf } from '../../redis/commands/check.ts';
import type { Part } from '../../redis/commands/part.ts';
import { specIn } from '../../redis/commands/registry.ts';
import { ApplyError, commandText } from './apply-error.ts';

export interface Routing extends Sharding {
  readonly isSkipped: (key: Key) => boolean;
}

/** The command to send to each partition. Empty if the command is skipped. */
export type Routes = readonly (readonly [partition: number, command: Part])[];

/**
 * Commands that can be split by key. `width` is the number of arguments per key. With `isCounted`, the number of keys
 * precedes them, and options may follow.
 */
const DIVISIBLE: ReadonlyMap<string, { readonly width: number; readonly isCounted: boolean }> = new Map([
  ['del', { width: 1, isCounted: false }],
  ['unlink', { width: 1, isCounted: false }],
  ['mset', { width: 2, isCounted: false }],
  ['msetex', { width: 2, isCounted: true }],
  ['ts.madd', { width: 3, isCounted: false }],
]);

/**
 * Returns the routes, or the reason why the command can be neither applied nor skipped.
 * @throws ApplyError if the command names no key.
 */
export function routesOf(command: Part, routing: Routing): Routes | string {
  const { isSkipped } = routing;
  if (isSwapdb(command.spec)) return [[0, command]];
  const keys = keysOf(command.spec, command.args);
  const [first] = keys;
  if (first === undefined)
    throw new ApplyError(`Piazza cannot apply ${commandText(command)}: it names no key`);
  const partition = partitionOfKey(first, routing, command.database);
  const isTogether =
    keys.length === 1 || keys.every((one) => partitionOfKey(one, routing, command.database) === partition);
  const hasSkipped = keys.some(isSkipped);
  if (isTogether && !hasSkipped) return [[partition, command]];
  if (isDivisible(command)) return divided(command, keys.length, routing);
  if (!hasSkipped) return `${commandText(command)} has keys in several partitions`;
  return writtenKeysOf(command).every(isSkipped)
    ? []
    : `${commandText(command)} names both skipped keys and keys that are not skipped`;
}

export const isDivisible = ({ spec }: Part): boolean => DIVISIBLE.has(spec.name);

export const writtenKeysOf = ({ spec, args }: Part): readonly Key[] =>
  specIn(spec, args)
    .keys.filter(({ flags }) => !flags.includes('RO'))
    .flatMap((search) => foundBy(search, args).map(key));

function divided({ spec, args, database = 0 }: Part, count: number, routing: Routing): Routes {
  const { width = 1, isCounted = false } = DIVISIBLE.get(spec.name) ?? {};
  const from = isCounted ? 2 : 1;
  const to = from + count * width;
  const shares = new Map<number, Buffer[]>();
  for (let at = from; at < to; at += width) {
    const name = key(args[at] as Buffer); // `keysOf` found a key here.
    if (routing.isSkipped(name)) continue;
    const partition = partitionOfKey(name, routing, database);
    const share = shares.get(partition) ?? args.slice(0, from);
    addAll(share, args.slice(at, at + width));
    shares.set(partition, share);
  }
  return [...shares].map(([partition, share]) => {
    if (isCounted) share[1] = Buffer.from(`${(share.length - from) / width}`);
    return [partition, { spec, database, args: share.concat(args.slice(to)) }];
  });
}
