/**
 * Flow control of a partial resync. A backlog comes much faster than a large store takes it, where each key dirties a page. Without
 * a limit, one checkpoint takes gigabytes and minutes, commits wait for it, and the disk passes for hung.
 *
 * So the learner withholds its acknowledgement, without which the owner sends no more, until the next checkpoint has begun.
 * Meanwhile its heartbeats say that it is busy (B2).
 */
import { scaledToMemory } from '../../common/memory-limit.ts';
import { type Host, learningOf, type Replica } from '../replication/replica.ts';
import { takesManyKeys } from '../storage/checkpoint.ts';

/** With a checkpoint of as much under way, commits do not wait yet. */
const WAITING_BYTES_MAX = 32 << 20;

/** A damaged slave makes no checkpoints, and has a limit of its own (K2). */
function isAheadOfTables({ table }: Replica, host: Host): boolean {
  const { size, bytes } = table.memtables.active;
  const hasManyKeys = size >= scaledToMemory(host.limits.learnerKeys) && !takesManyKeys(host.tables);
  return host.damage === undefined && (hasManyKeys || bytes >= scaledToMemory(WAITING_BYTES_MAX));
}

/** If so, the acknowledgement comes from `sendWithheldAcks`. */
export function withholdsAck(replica: Replica, host: Host): boolean {
  const learning = learningOf(replica);
  if (learning?.isOnward !== true) return false;
  learning.isWithholding = isAheadOfTables(replica, host);
  return learning.isWithholding;
}

export const isWithholding = (replica: Replica | undefined): boolean =>
  replica !== undefined && learningOf(replica)?.isWithholding === true;

export function sendWithheldAcks(replicas: readonly Replica[], host: Host): void {
  for (const replica of replicas) {
    const learning = learningOf(replica);
    if (learning?.isWithholding !== true || withholdsAck(replica, host)) continue;
    const { partition, durable: seq } = replica;
    host.out.ack(learning.owner.slave, { partition, epoch: learning.base, seq, echo: 0, isGap: false });
  }
}
