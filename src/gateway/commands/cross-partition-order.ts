/**
 * Keeps a connection's commands in order within each partition, although cross-partition transactions bypass the lanes.
 * A command waits for its connection's replies if it shares a partition with an unanswered one, and either of the two is
 * such a transaction.
 */
import type { Partition } from '../../common/ids.ts';
import { Failure } from '../../common/reply.ts';
import { partitionOf, partitionOfKey, type Sharding } from '../../common/slot.ts';
import { checkCommand, keysOf } from '../../redis/commands/check.ts';
import { qualifiedKeysOf } from '../../redis/commands/part.ts';
import type { CommandSpec } from '../../redis/commands/registry.ts';
import type { Client } from '../../redis/frontend/session/role.ts';
import { commandIn } from '../../redis/resp/piazza/wrapped.ts';
import { awaitsReplies } from '../../redis/resp/suspension/suspended-command.ts';
import type { Job } from '../transactions/job.ts';

/** The partitions that a connection has used since it last had all its replies. */
interface Used {
  readonly byTransactions: Set<Partition>;
  readonly byOthers: Set<Partition>;
}

export class CrossPartitionOrder {
  readonly #sharding: () => Sharding;
  /** Only connections with a transaction among those commands are here. */
  readonly #used = new Map<number, Used>();

  constructor(sharding: () => Sharding) {
    this.#sharding = sharding;
  }

  /** Suspends the command, and returns true, if it must wait. `spec` is undefined for a command of Piazza's own. */
  holds(client: Client, spec: CommandSpec | undefined, args: readonly Buffer[]): boolean {
    const { connection } = client;
    if (connection.pending === 0) this.forget(connection.id);
    if (connection.pending === 0 || !isOnData(client, spec)) return false;
    const used = this.#used.get(connection.id);
    if (used === undefined && !maySpan(spec, args)) return false;
    const partitions = this.#partitionsOf(client, spec, args);
    const isTransaction = maySpan(spec, args) && partitions.some((other) => other !== partitions[0]);
    const mustWait = used === undefined ? isTransaction : !admit(used, partitions, isTransaction);
    return mustWait && awaitsReplies(connection);
  }

  /** Like `holds`, for a subcommand of PIAZZA, which may carry a command. */
  holdsCarried(client: Client, args: readonly Buffer[]): boolean {
    const carried = commandIn(args);
    const checked = carried === args || client.transaction.isOpen ? undefined : checkCommand(carried);
    return this.holds(client, checked instanceof Failure ? undefined : checked?.spec, carried);
  }

  /** Notes a transaction that begins now. */
  began({ client, commands, watches }: Job): void {
    const sharding = this.#sharding();
    const used = this.#used.get(client) ?? { byTransactions: new Set(), byOthers: new Set() };
    this.#used.set(client, used);
    for (const command of commands)
      for (const key of qualifiedKeysOf(command)) used.byTransactions.add(partitionOfKey(key, sharding));
    for (const { slot } of watches) used.byTransactions.add(partitionOf(slot, sharding.partitions));
  }

  forget(client: number): void {
    if (this.#used.size > 0) this.#used.delete(client);
  }

  /** Returns no partition if they are not known. */
  #partitionsOf(
    { connection, transaction }: Client,
    spec: CommandSpec | undefined,
    args: readonly Buffer[],
  ): readonly Partition[] {
    if (transaction.isOpen && spec !== undefined) return transaction.partitions;
    const sharding = this.#sharding();
    return spec === undefined
      ? []
      : keysOf(spec, args).map((key) => partitionOfKey(key, sharding, connection.database));
  }
}

function isOnData({ transaction }: Client, spec: CommandSpec | undefined): boolean {
  if (spec === undefined) return true;
  const { kind, name } = spec;
  return transaction.isOpen
    ? name === 'exec'
    : kind === 'read' || kind === 'write' || kind === 'ring' || name === 'watch';
}

/** WATCH and a plain DEL go through the lanes, whatever their keys are. */
function maySpan(spec: CommandSpec | undefined, args: readonly Buffer[]): boolean {
  if (spec === undefined || spec.onlyKey > 0 || spec.name === 'watch') return false;
  return spec.name === 'exec' || (args.length > 2 && (spec.splits === undefined || spec.kind === 'read'));
}

/** Returns whether the command may begin now, and if so notes its partitions. */
function admit(used: Used, partitions: readonly Partition[], isTransaction: boolean): boolean {
  if (partitions.length === 0 || partitions.some((one) => used.byTransactions.has(one))) return false;
  if (isTransaction) return !partitions.some((one) => used.byOthers.has(one));
  for (const one of partitions) used.byOthers.add(one);
  return true;
}
