/**
 * Reports a digest (checksum) of each partition's checkpointed data, so that the coordination server can detect
 * replicas that differ (K7).
 *
 * Digests are comparable only at the same log position. An idle partition's replicas all reach the same position
 * anyway. In a busy partition, they all checkpoint at designated log entries (`replication/checkpointer.ts`), and keep
 * the digest of the latest of these checkpoints.
 *
 * A full sync copies the data in parts while writes continue, so a new replica's data matches no single log position at
 * first. The replica therefore notes where its log ends when `digestsOf` is first called (`exactFrom`). All parts were
 * read by then, so it reports digests only from that position on.
 */
import type { Partition } from '../../common/ids.ts';
import type { PartitionDigests } from '../../common/message/control.ts';
import { after } from '../../common/time.ts';
import { noteDamage } from '../replication/table-damage.ts';
import { isMember, type Replica } from '../replication/replica.ts';
import { replicasOf, type State } from '../state.ts';
import { digestOfTable } from '../tables/tables.ts';

/** To be called on each tick. */
export function reportDigests(state: State): void {
  const { host, scrub } = state;
  if (host.now < scrub.digestsDueAt || !state.isRegistered || host.damage !== undefined) return;
  scrub.digestsDueAt = after(host.now, scrub.intervalMs);
  const items = replicasOf(state).filter(isMember).flatMap(digestsOf);
  if (items.length > 0) host.out.tell({ kind: 'digests', items });
}

/** The digests to report for a replica, which must be a member. */
export function digestsOf({ partition, table, log }: Replica): readonly PartitionDigests[] {
  const exactFrom = (table.exactFrom = Math.min(table.exactFrom, log.end.seq));
  const { agreed } = table;
  const last = digestOfTable(table);
  const all = agreed === undefined || agreed.seq === last.seq ? [last] : [agreed, last];
  const digests = table.isStored ? all.filter(({ seq }) => seq > 0 && seq >= exactFrom) : [];
  return digests.length === 0 ? [] : [{ partition, digests }];
}

export function onDiverged({ host, replicas }: State, partition: Partition): void {
  const replica = replicas[partition];
  if (replica === undefined || !isMember(replica)) return;
  noteDamage(host, replica.table, `partition ${partition} holds other data than a majority of its replicas`);
}
