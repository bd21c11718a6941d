/**
 * Makes a connection's commands take effect in order over all partitions, as in Redis (`--pipeline-order connection`).
 * Within one partition the gateway keeps that order anyway, so only a command for another partition has to wait.
 *
 * Invariant: a connection's unanswered commands on data are all for one partition, or there is only one of them.
 */
import type { Partition } from '../../common/ids.ts';
import { partitionOfKey, type Sharding } from '../../common/slot.ts';
import { keysOf } from '../../redis/commands/check.ts';
import type { CommandSpec } from '../../redis/commands/registry.ts';
import type { Client, DispatcherConnection } from '../../redis/frontend/session/dispatcher.ts';
import { awaitsReplies } from '../../redis/resp/suspension/suspended-command.ts';

export class PipelineOrder {
  readonly #sharding: () => Sharding;
  /** The partition of each connection's latest command on data; undefined if it may concern several. */
  readonly #latest = new WeakMap<DispatcherConnection, Partition | undefined>();

  constructor(sharding: () => Sharding) {
    this.#sharding = sharding;
  }

  /** Suspends the command, and returns true, if it could overtake an earlier command of its client. */
  holds({ connection, transaction }: Client, spec: CommandSpec, args: readonly Buffer[]): boolean {
    if (transaction.isOpen) return spec.name === 'exec' && this.holdsFor(connection, undefined);
    // A message waits for the earlier replies by itself, and no later command may pass it meanwhile.
    if (spec.kind === 'pubsub') this.#latest.delete(connection);
    if (spec.kind === 'read' || spec.kind === 'write')
      return this.holdsFor(connection, this.#partitionOf(spec, args, connection.database));
    return (spec.kind === 'ring' || spec.name === 'watch') && this.holdsFor(connection, undefined);
  }

  /** Like `holds`, for a command on this partition, or on any if it is undefined. */
  holdsFor(connection: DispatcherConnection, partition: Partition | undefined): boolean {
    if (partition !== undefined && partition === this.#latest.get(connection)) return false;
    if (awaitsReplies(connection)) return true;
    this.#latest.set(connection, partition);
    return false;
  }

  #partitionOf(spec: CommandSpec, args: readonly Buffer[], database: number): Partition | undefined {
    const partitions = keysOf(spec, args).map((name) => partitionOfKey(name, this.#sharding(), database));
    return partitions.every((other) => other === partitions[0]) ? partitions[0] : undefined;
  }
}
