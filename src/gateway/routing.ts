/**
 * Decides a command's way, its *plan*, from the partitions that it concerns.
 *
 *    GET k            ► one partition; the bytes are forwarded unchanged
 *    MGET a b c       ► a subcommand for each partition (`split-commands.ts`)
 *    MSET a 1 b 2     ► a round, if a and b are in different partitions (`waves/`)
 *
 * Finding each partition's owner is left to the gateway's state machine.
 */
import { holderIn } from '../common/message/snapshot.ts';
import { carrying, needsCarrying } from '../redis/commands/piazza/in-database.ts';
import type { CommandContext } from '../redis/commands/context.ts';
import { isSwapdb } from '../redis/commands/generic/swap.ts';
import { keysOf } from '../redis/commands/check.ts';
import { partitionIn } from '../redis/resp/parse/partition-args.ts';
import { type CommandSpec, isOnOnlyPartition } from '../redis/commands/registry.ts';
import { refusalWithoutKeys } from '../redis/commands/run.ts';
import {
  type Key,
  key,
  keysIn,
  type Partition,
  partition,
  type SlaveId,
  type Slot,
  slot as slotAt,
} from '../common/ids.ts';
import { Failure } from '../common/reply.ts';
import type { NamedText } from '../redis/frontend/scripting/script-cache.ts';
import { transactArgs } from '../redis/frontend/transactions/transact-args.ts';
import type { OwnerStep } from '../redis/frontend/transactions/transaction.ts';
import { areTogether, partitionOf, partitionOfKey, type Sharding, slotOfKey } from '../common/slot.ts';
import type { Request } from '../redis/resp/request.ts';
import { encodeCommand } from '../redis/resp/writer.ts';
import { decodeCursor } from './scatter-gather/scan.ts';
import { splitOf, type Subcommand } from './split-commands.ts';
import type { Form } from './state.ts';

/** A client's command, ready for the state machine. `request` is its number at the dispatcher. */
export type Routed =
  | {
      readonly kind: 'single';
      readonly request: number;
      readonly write: boolean;
      /** The command is a WATCH, which is routed like a write. */
      readonly isWatch?: boolean;
      /** The command is a WATCH or an EXEC. */
      readonly isTransaction?: boolean;
      /** The command begins or ends a blocked client's wait. */
      readonly isWait?: boolean;
      /** Only the owner may answer the command. */
      readonly isForOwner?: boolean;
      readonly partition: Partition;
      readonly bytes: Buffer;
      /** The scripts that the command refers to by SHA-1. */
      readonly scripts?: readonly NamedText[];
      /** The key, if the command is known to have only one. */
      readonly key?: Key | undefined;
    }
  | {
      readonly kind: 'split';
      readonly request: number;
      readonly write: false;
      readonly isForOwner?: boolean;
      readonly form: Form;
      readonly parts: readonly Subcommand[];
    }
  /** Jobs of these clients, for the conductor. */
  | {
      readonly kind: 'batch';
      readonly request: number;
      readonly bytes: Buffer;
      readonly scripts: readonly NamedText[];
      readonly clients: readonly number[];
    }
  /** A request of a backup or a search to the partition's owner, which is not sent again. */
  | {
      readonly kind: 'snapshot';
      readonly request: number;
      readonly partition: Partition;
      /** The slave that has the backup's snapshot, and is asked instead while it can be reached. */
      readonly holder?: SlaveId | undefined;
      readonly bytes: Buffer;
    }
  /** A request to a specific slave, for a part of a long reply or for log data to archive. */
  | {
      readonly kind: 'part';
      readonly request: number;
      readonly slave: SlaveId;
      readonly bytes: Buffer;
      /** Whether it takes the link of ordinary commands. */
      readonly isInLine?: boolean;
    };

export type Single = Routed & { readonly kind: 'single' };

/** The plan of a command that only the conductor can run, as a part of a job. */
export const ROUND = { kind: 'round' } as const;

export type Plan = Routed | typeof ROUND;

export const isWrite = (routed: Routed): boolean => 'write' in routed && routed.write;

/** Attaches the scripts that a routed command refers to. */
export const naming = (scripts: readonly NamedText[], plan: Plan): Plan =>
  plan.kind === 'single' ? { scripts, ...plan } : plan;

/**
 * Restricts a command to the partition's owner. A blocked client's retry needs this: the client is woken by a change at
 * the owner, and would block again if a lagging replica did not have that change yet.
 */
export const atOwner = (routed: Routed): Routed =>
  routed.kind === 'single' || routed.kind === 'split' ? { isForOwner: true, ...routed } : routed;

/** Wraps a routed command so that it runs in the context's database, with its mark and its NO-TOUCH. */
export function routedIn(context: CommandContext, routed: Routed): Routed {
  if (!needsCarrying(context)) return routed;
  if (routed.kind !== 'split') return { ...routed, bytes: carrying(context, routed.bytes) };
  return {
    ...routed,
    parts: routed.parts.map((part) => ({ ...part, bytes: carrying(context, part.bytes) })),
  };
}

/** What a key's partition depends on, apart from its name. */
export interface RoutingScope {
  readonly sharding: Sharding;
  /** The client's database. */
  readonly database: number;
  /** Whether even a read that could be split, such as MGET, must stay whole. */
  readonly isWhole?: boolean;
}

/**
 * Plans a command on data that has passed `checkCommand`. If given, `command.keys` decides where the
 * command runs; this serves commands that name no keys. The reply will carry the number `request`.
 */
export function planOf(
  request: number,
  spec: CommandSpec,
  command: Request & { readonly keys?: readonly Key[] },
  scope: RoutingScope,
): Plan | Failure {
  const only = command.args[spec.onlyKey];
  if (spec.onlyKey > 0 && only !== undefined)
    return routeToKey(request, spec, { raw: command.raw, key: key(only) }, scope);
  if (spec.kind === 'ring' && scope.sharding.partitions > 1) return ROUND;
  return planBySlots(request, spec, command, scope);
}

export interface OnOneKey extends Pick<Request, 'raw'> {
  readonly key: Key;
}

export const routeToKey = (
  request: number,
  spec: CommandSpec,
  command: OnOneKey,
  { sharding, database }: RoutingScope,
): Single => single(request, spec, command, partitionOfKey(command.key, sharding, database));

function planBySlots(
  request: number,
  spec: CommandSpec,
  command: Request & { readonly keys?: readonly Key[] },
  { sharding, database, isWhole }: RoutingScope,
): Plan | Failure {
  const { partitions } = sharding;
  const slots = slotsOfCommand(spec, command, sharding, database);
  if ((partitions === 1 && isOnOnlyPartition(spec)) || spec.group === 'search')
    return atOwner(single(request, spec, command, partitionOf(slotAt(0), 1)));
  if (isSwapdb(spec)) return ROUND;
  const [slot] = slots;
  if (slot === undefined) return refusalWithoutKeys(spec, command.args);
  if (slots.every((other) => areTogether(other, slot, partitions)))
    return single(request, spec, command, partitionOf(slot, partitions));
  if (spec.splits === undefined || spec.kind === 'write' || isWhole === true) return ROUND;
  const split = splitOf(
    spec.name,
    command.args,
    slots.map((one) => partitionOf(one, partitions)),
  );
  if (split === undefined) return ROUND;
  return { kind: 'split', request, write: false, form: { kind: split.join }, parts: split.subcommands };
}

const slotsOfCommand = (
  spec: CommandSpec,
  command: Request & { readonly keys?: readonly Key[] },
  sharding: Sharding,
  database: number,
): readonly Slot[] =>
  spec.splits === undefined
    ? (command.keys ?? keysIn(database, keysOf(spec, command.args))).map((name) => slotOfKey(name, sharding))
    : slotsOfArgs(spec, command.args, sharding, database);

/** The slots of a splittable command's keys, of which there may be millions. No name is kept. */
const slotsOfArgs = (
  { keys }: CommandSpec,
  args: readonly Buffer[],
  sharding: Sharding,
  database: number,
): readonly Slot[] =>
  args
    .slice(1, args.length + (keys[0]?.last ?? -1) + 1)
    .map((arg) => slotOfKey(key(arg), sharding, database));

const single = (
  request: number,
  spec: CommandSpec,
  command: Pick<Request, 'raw'> & Partial<OnOneKey>,
  place: Partition,
): Single => ({
  kind: 'single',
  request,
  write: spec.kind === 'write',
  partition: place,
  bytes: command.raw,
  key: command.key,
});

/** Plans a step of a transaction (`transact-args.ts`). */
export function planOfStep(
  request: number,
  step: OwnerStep,
  partitions: number,
  encode: (args: readonly (Buffer | string)[]) => Buffer,
): Plan {
  if ('spanned' in step && partitions > 1) return ROUND;
  const args =
    step.kind === 'watch' ? ['PIAZZA', 'WATCH', `${step.watch}`, ...step.keys] : transactArgs(step);
  const partition = partitionOf(step.slot, partitions);
  const isWatch = step.kind === 'watch';
  return {
    kind: 'single',
    request,
    write: true,
    isWatch,
    isTransaction: true,
    partition,
    bytes: encode(args),
  };
}

/** The maximum number of keys in a page of `PIAZZA SCAN`. Larger pages would make other clients wait. */
export const PAGE_KEYS_MAX = 10_000;

/** Routes `PIAZZA SCAN cursor count`. `args` holds the cursor and the count. */
export function routeScan(
  request: number,
  args: readonly [string, string],
  partitions: number,
): Routed | Failure {
  const cursor = decodeCursor(args[0], partitions);
  if (cursor === undefined) return new Failure('ERR invalid cursor');
  const count = /^\d{1,9}$/.test(args[1]) ? Number(args[1]) : 0;
  if (count < 1) return new Failure('ERR count must be a whole number above 0');
  const { after } = cursor;
  const limit = Math.min(count, PAGE_KEYS_MAX);
  const bytes = encodeCommand(['PIAZZA', 'SCANPART', `${cursor.partition}`, after, `${limit}`]);
  return {
    kind: 'split',
    request,
    write: false,
    form: { kind: 'page', partition: cursor.partition, partitions },
    parts: [{ partition: partition(cursor.partition), bytes, places: [] }],
  };
}

/**
 * Routes `PIAZZA SNAPSHOT subcommand partition name …`, unchanged, to the snapshot's slave or the partition's owner
 * (`slave/serving/backup/snapshots.ts`).
 */
export function routeSnapshot(
  request: number,
  args: readonly Buffer[],
  partitions: number,
): Routed | Failure {
  const owned = partitionIn(args[3], partitions);
  if (owned instanceof Failure) return owned;
  const holder = holderIn(args[4]?.toString('latin1') ?? '');
  return { kind: 'snapshot', request, partition: owned, holder, bytes: encodeCommand(args) };
}
