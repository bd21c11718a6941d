/** What a slave keeps about the partitions in one snapshot of a backup (`snapshots.ts`), and their checkpoints. */
import type { Partition } from '../../../common/ids.ts';
import type { Instant, Stamp } from '../../../common/time.ts';
import type { Time } from '../../../redis/keyspace/time.ts';
import type { Replica } from '../../replication/replica.ts';
import type { State } from '../../state.ts';
import type { Table } from '../../tables/tables.ts';
import type { PinnedMemtables } from '../../tables/pinned-memtables.ts';
import type { Salvage } from './salvage.ts';
import type { StoredDatabases } from './stored-databases.ts';
import type { StoredSnapshot } from './stored-snapshot.ts';

export interface SnapshotHost {
  readonly state: State;
  now(): Instant;
  wall(): Stamp;
  isAwake(): boolean;
  /** Makes the state machine checkpoint the committed data of these partitions. */
  checkpoint(partitions: readonly Partition[]): void;
  /** Makes the state machine renew its leases. */
  tellUse(now: Instant): void;
  /**
   * Runs `then` once ownership of all partitions with expired leases is confirmed. `since` is when the confirmation was
   * requested.
   */
  whenSure(then: (since: Instant) => void): void;
  /** How many commands have come since the start. */
  commandCount(): number;
}

/** A partition in a snapshot. */
export interface Part {
  readonly replica: Replica;
  readonly table: Table;
  /** The log position and the time of the cut. Without a cut, those at which this slave was confirmed as the owner. */
  readonly seq: number;
  readonly time: Time;
  /** What a cut has fixed. */
  readonly stored?: StoredSnapshot;
  readonly memtables?: PinnedMemtables;
  salvage?: Salvage;
  databases?: StoredDatabases;
}

/** Whether all parts are checkpointed. Starts the missing checkpoints, and drops the parts that were wiped. */
export function checkpointAll(host: SnapshotHost, parts: Map<Partition, Part>): boolean {
  const lacking: Partition[] = [];
  for (const [partition, part] of parts) {
    if (isVoid(part)) parts.delete(partition);
    else if (!isCheckpointed(part)) lacking.push(partition);
  }
  if (lacking.length > 0) host.checkpoint(lacking);
  return lacking.length === 0;
}

const isCheckpointed = ({ table, seq }: Part): boolean =>
  !table.hasLeftovers && table.checkpointed.seq >= seq;

/** Whether a part is unusable: its table was wiped, or a new owner may truncate entries that it needs. */
function isVoid(part: Part): boolean {
  const { replica, table, seq } = part;
  const isElsewhere = replica.role.kind !== 'owner' || replica.log.end.seq < seq;
  return replica.table !== table || (isElsewhere && !isCheckpointed(part));
}
