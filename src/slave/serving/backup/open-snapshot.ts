/** What a slave keeps about one snapshot of a backup (`snapshots.ts`), and the checkpoints that the snapshot needs. */
import type { Partition } from '../../../common/ids.ts';
import { Simple } from '../../../common/reply.ts';
import type { Instant, Stamp } from '../../../common/time.ts';
import type { Answering } from '../../../redis/frontend/session/local-slave.ts';
import type { Time } from '../../../redis/keyspace/time.ts';
import type { Replica } from '../../replication/replica.ts';
import type { SnapshotRequest, State } from '../../state.ts';
import type { Table } from '../../tables/tables.ts';
import type { LockBarrier } from './lock-barrier.ts';
import type { Salvage } from './salvage.ts';
import type { StoredDatabases } from './stored-databases.ts';
import type { StoredSnapshot } from './stored-snapshot.ts';

export interface SnapshotHost {
  readonly state: State;
  now(): Instant;
  wall(): Stamp;
  isAwake(): boolean;
  /** Hands a request to the state machine. */
  submit(request: SnapshotRequest): void;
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
  /** The owner role that this slave had when the snapshot was opened. */
  readonly role: Replica['role'];
  readonly table: Table;
  /** The end of the log, and the time, when this slave was confirmed as the owner. CAPTURE advances `seq`. */
  seq: number;
  readonly time: Time;
  salvage?: Salvage;
  databases?: StoredDatabases;
}

export type Link = Pick<Answering, 'database' | 'reply' | 'defer'>;

export interface Snapshot {
  readonly name: string;
  readonly backup: string;
  readonly link: object;
  /** The number of partitions that were requested. */
  readonly size: number;
  readonly openedAt: Instant;
  usedAt: Instant;
  /** Undefined until this slave's ownership is confirmed. */
  parts: Map<Partition, Part> | undefined;
  /** Undefined until everything is checkpointed. */
  stored: StoredSnapshot | undefined;
  /** The deferred reply to a pending HOLD. */
  held: ReturnType<Link['defer']> | undefined;
  /** Why the snapshot's pause was broken, if it was. */
  why: string | undefined;
  isExact: boolean;
  barrier?: LockBarrier;
  /** The partitions for which the reader has sent SALVAGE, each with whether the reply was SALVAGED. */
  readonly salvaged: Map<Partition, boolean>;
}

export const TAKEN = new Simple('TAKEN');

/** The reply if a pause or a barrier has failed. */
export const no = ({ host }: State, why: string): Simple => new Simple(`NO ${host.self.slave} ${why}`);

/** Whether all parts are checkpointed. Starts the missing checkpoints, and drops the parts that were wiped. */
export function checkpointAll(host: SnapshotHost, parts: Map<Partition, Part>): boolean {
  const lacking: Partition[] = [];
  for (const [partition, part] of parts) {
    if (isVoid(part)) parts.delete(partition);
    else if (!isCheckpointed(part)) lacking.push(partition);
  }
  if (lacking.length > 0) host.submit({ kind: 'checkpoint', partitions: lacking });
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
