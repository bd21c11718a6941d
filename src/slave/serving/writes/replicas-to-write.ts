/**
 * Redis' `min-replicas-to-write`, when set by `CONFIG SET`. Operators raise it to stop writers, so writes fail at once,
 * while read-only scripts and transactions still run. A value from a config file or `--min-replicas` makes writes wait
 * instead (`isShort`).
 */
import { copyCountOf } from '../../../common/failure-domains.ts';
import { noGoodReplicas } from '../../../common/fault.ts';
import { Failure } from '../../../common/reply.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { replicasMinOf } from '../../../common/view.ts';
import { isKeyword } from '../../../redis/resp/parse/keyword.ts';
import type { Part } from '../../../redis/commands/part.ts';
import { commandOf, type CommandSpec, specIn } from '../../../redis/commands/registry.ts';
import type { Write } from '../../../redis/keyspace/write-set.ts';
import type { Partition } from '../../../common/ids.ts';
import type { State } from '../../state.ts';

export const noGoodReplicasInExec = new Failure(
  `EXECABORT Transaction discarded because of: ${noGoodReplicas.text}`,
);

/**
 * Sets `minCopies`: writes wait while a partition has fewer members than this. `CONFIG SET min-replicas-to-write` can
 * only lower it. A higher setting is enforced by `lacksGoodReplicas`, which makes writes fail rather than wait.
 */
export function noteMinCopies({ host, view }: State): void {
  if (view === undefined) return;
  host.minCopies = Math.min(replicasMinOf(view.settings), replicasMinOf(view.settings, host.replicasToWrite));
  const neighbours = [...view.slaves.keys()].filter(
    (slave) => copyCountOf(view, [host.self.slave, slave]) === 1,
  );
  host.neighbours = neighbours.length > 1 ? new Set(neighbours) : undefined;
}

/** Whether the partition has fewer followers than `min-replicas-to-write`. As in Redis, the owner does not count. */
export function lacksGoodReplicas({ host, replicas }: State, partition: Partition): boolean {
  const { replicasToWrite = 0 } = host;
  return replicasToWrite > 0 && (replicas[partition]?.configuration.members.length ?? 0) <= replicasToWrite;
}

export const writes = (spec: CommandSpec | undefined, args: readonly Buffer[]): boolean =>
  spec !== undefined && specIn(spec, args).flags.includes('write');

/**
 * The error for a command while there are too few replicas. Undefined for reads. Also undefined for scripts and
 * transactions, which are checked when they run.
 */
export function refusalWithoutReplicas(args: readonly Buffer[]): Failure | undefined {
  const [name = EMPTY] = args;
  return writes(commandOf(name), args) || isKeyword(name, 'flush') ? noGoodReplicas : undefined;
}

/** Wraps a transaction, so that it is discarded if any of its commands writes while replicas are lacking. */
export const needingReplicas =
  (state: State, partition: Partition, commands: readonly Part[], write: Write): Write =>
  (args, writeSet) =>
    lacksGoodReplicas(state, partition) && commands.some((one) => writes(one.spec, one.args))
      ? noGoodReplicasInExec
      : write(args, writeSet);
