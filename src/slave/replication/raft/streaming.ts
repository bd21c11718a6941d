/**
 * How much of the log is on its way to each follower.
 *
 *     entry ─► little is on its way ─► sent at once
 *              └─ much is ─► it waits in the log ─► the follower acknowledges more ─► sent
 *
 * With the other protocols clients wait when a follower falls behind. Here they do not, so the buffers of a follower's socket
 * would take everything that is written while the follower stands still (R18).
 */
import { probe } from '../owner.ts';
import type { Progress } from '../progress.ts';
import type { Host, Replica } from '../replica.ts';

/** Sends a follower what it has not been sent yet, as far as there is room. */
export function stream(replica: Replica, progress: Progress, host: Host): void {
  const { partition, configuration, log, committed } = replica;
  const { member, flow } = progress;
  if (progress.state !== 'streaming') return;
  while (progress.sent < log.end.seq && flow.sentBytes - flow.arrivedBytes < host.limits.streamBytes) {
    const entry = log.entryAt(progress.sent + 1);
    // The log no longer reaches back that far. The follower says what it has, and is sent the rest or everything.
    if (entry === undefined) return probe(replica, progress, host);
    host.out.append(member.slave, host.now, { partition, epoch: configuration.epoch, committed, entry });
    progress.sent = entry.seq;
    flow.sentBytes += entry.length;
    flow.mark ??= { seq: entry.seq, bytes: flow.sentBytes };
  }
}

/** The follower has acknowledged more, so there is room again. */
export function noteArrived({ acked, sent, flow }: Progress): void {
  const { mark } = flow;
  if (mark === undefined || acked < mark.seq) return;
  flow.arrivedBytes = acked >= sent ? flow.sentBytes : mark.bytes;
  flow.mark = acked >= sent ? undefined : { seq: sent, bytes: flow.sentBytes };
}
