/**
 * Flow control for `raft`: limits how much of the log is in flight to each follower.
 *
 *     entry ─► below the limit ─► sent at once
 *              └─ at the limit ─► waits in the log ─► the follower acknowledges more ─► sent
 *
 * The other protocols make clients wait when a follower falls behind. `raft` does not, so without a limit, a stalled
 * follower's socket buffers would grow with every write (R18).
 */
import { probe } from '../../replication/owner.ts';
import type { Progress } from '../../replication/progress.ts';
import type { Host, Replica } from '../../replication/replica.ts';

/** Sends a follower its unsent entries, up to the limit on bytes in flight. */
export function stream(replica: Replica, progress: Progress, host: Host): void {
  const { partition, configuration, log, committed } = replica;
  const { member, flow } = progress;
  if (progress.state !== 'streaming') return;
  while (progress.sent < log.end.seq && flow.sentBytes - flow.arrivedBytes < host.limits.streamBytes) {
    const entry = log.entryAt(progress.sent + 1);
    // The entry has been trimmed. Probe the follower's position, which leads to a partial or full resync.
    if (entry === undefined) return probe(replica, progress, host);
    host.out.append(member.slave, host.now, { partition, epoch: configuration.epoch, committed, entry });
    progress.sent = entry.seq;
    flow.sentBytes += entry.length;
    flow.mark ??= { seq: entry.seq, bytes: flow.sentBytes };
  }
}

/** Updates the bytes in flight after an acknowledgement from the follower. */
export function noteArrived({ acked, sent, flow }: Progress): void {
  const { mark } = flow;
  if (mark === undefined || acked < mark.seq) return;
  flow.arrivedBytes = acked >= sent ? flow.sentBytes : mark.bytes;
  flow.mark = acked >= sent ? undefined : { seq: sent, bytes: flow.sentBytes };
}
