/**
 * Flow control for a learner (a replica being rebuilt) during a partial resync. The replication backlog arrives much
 * faster than a large store can absorb it, since each key dirties a page. Without a limit, one checkpoint would take
 * gigabytes and minutes, commits would stall, and the disk would seem hung.
 *
 * So the learner withholds its acknowledgement until the next checkpoint has begun, which stops the owner from sending.
 * Meanwhile it repeats an old acknowledgement, so that the owner does not time out (`migration/sender.ts`). The slave
 * does not declare itself busy to the whole cluster (B2), since it serves its other partitions normally.
 */
import { scaledToMachine } from '../../common/disk-space.ts';
import { CHECKPOINT_BYTES, hasFullMemtable } from './checkpointer.ts';
import { type Host, learningOf, type Replica } from './replica.ts';

/** Whether the learner's memtables are too large. A damaged slave makes no checkpoints, and has its own limit (K2). */
function isAheadOfTables(replica: Replica, host: Host): boolean {
  const { size, bytes } = replica.table.memtables.active;
  const bytesMax = scaledToMachine(CHECKPOINT_BYTES);
  // Many partitions may catch up at once, so the total over all memtables is limited, too.
  const hasManyBytes = bytes >= bytesMax || (size > 0 && host.heldBytes >= 2 * bytesMax);
  return host.damage === undefined && (hasFullMemtable(replica, host) || hasManyBytes);
}

/**
 * Whether the learner withholds its acknowledgement, which `sendWithheldAcks` then sends later. `isOld` means that the
 * entry was already committed when sent. New entries are always acknowledged: the owner sends them regardless, and
 * needs their acknowledgement to make the learner a member.
 */
export function withholdsAck(
  replica: Replica,
  { isOld, echo }: { readonly isOld: boolean; readonly echo: number },
  host: Host,
): boolean {
  const learning = learningOf(replica);
  if (learning?.isOnward !== true) return false;
  const latest = Math.max(echo, learning.withheldEcho ?? echo);
  learning.withheldEcho = isOld && isAheadOfTables(replica, host) ? latest : undefined;
  return isWithholding(replica);
}

export const isWithholding = (replica: Replica): boolean => learningOf(replica)?.withheldEcho !== undefined;

export function sendWithheldAcks(replicas: readonly Replica[], host: Host): void {
  for (const replica of replicas) {
    const learning = learningOf(replica);
    if (learning?.withheldEcho === undefined) continue;
    const { partition, durable } = replica;
    const echo = learning.withheldEcho;
    const seq = withholdsAck(replica, { isOld: true, echo }, host) ? learning.begin.seq : durable;
    host.out.ack(learning.owner.slave, { partition, epoch: learning.base, seq, echo, isGap: false });
  }
}
