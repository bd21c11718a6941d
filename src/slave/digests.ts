/**
 * The digests that a slave reports, so that the coordination server can compare the replicas (K7).
 *
 * Only checkpoints at the same log position can be compared, as those of an idle partition are. In a busy partition,
 * all members checkpoint at the same entry (`replication/checkpointer.ts`), and keep that digest until the next such
 * entry.
 *
 * A full sync copies a table in parts, which are read at different log positions. So a new member's table matches no
 * single position at first. The member records the end of its log when it is first asked for digests (`exactFrom`), and
 * reports no digests for earlier positions. All parts were read at or before that position.
 */
import type { Partition } from '../common/ids.ts';
import type { PartitionDigests } from '../common/message/control.ts';
import { after } from '../common/time.ts';
import { noteDamage } from './replication/table-damage.ts';
import { isMember, type Replica } from './replication/replica.ts';
import { replicasOf, type State } from './state.ts';
import { digestOfTable } from './tables/tables.ts';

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
