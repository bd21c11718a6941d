/**
 * Fixes what a backup reads of each partition, while a cut holds the keys of all partitions. That copies nothing and
 * waits for no disk, so writes go on at once:
 *
 *     a partition at the cut = its memtables, pinned ─ over ─► a snapshot of the store, shared with other partitions
 *
 * A cut lives as long as the backup's snapshot (`snapshots.ts`), which ends if the backup vanishes. It keeps at most
 * two memtables of each partition in memory.
 */
import { fault } from '../../../common/fault.ts';
import type { Partition } from '../../../common/ids.ts';
import type { Failure } from '../../../common/reply.ts';
import { timeOf } from '../../../redis/keyspace/time.ts';
import { isOpen, type Replica } from '../../replication/replica.ts';
import { replicasOf, type State } from '../../state.ts';
import { PinnedMemtables } from '../../tables/pinned-memtables.ts';
import { ownersTime } from '../reads/committed-reads.ts';
import type { Part } from './open-snapshot.ts';
import { StoredSnapshot } from './stored-snapshot.ts';

/**
 * A partition needs a new snapshot of the store if one of its checkpoints has finished since the last was opened. Each
 * snapshot takes read transactions and a file, so a cut that needs more than this fails, and is tried again.
 */
const STORE_SNAPSHOTS_MAX = 4;

const SCATTERED = fault('TRYAGAIN', 'a slave finished too many checkpoints during the cut');

/**
 * Call when the partition's keys are held, and all entries up to the cut are applied. A backup that has no snapshot
 * here learns of that from the slave at which it expects the partition.
 */
export function noteCut(state: State, replica: Replica, name: string): Failure | undefined {
  return state.cuts.get(name)?.note(replica) === false ? SCATTERED : undefined;
}

interface CutPart extends Part {
  readonly stored: StoredSnapshot;
  readonly memtables: PinnedMemtables;
}

export class Cut {
  readonly #state: State;
  readonly #parts = new Map<Partition, CutPart>();
  /** The newest comes last. */
  #snapshots: readonly StoredSnapshot[] = [];

  constructor(state: State) {
    this.#state = state;
  }

  /** Fixes the partition's present state, in place of an earlier one. Returns false if the cut must begin again. */
  note(replica: Replica): boolean {
    const { partition, table, committed: seq } = replica;
    const { host } = this.#state;
    this.#drop([partition]);
    const stored = this.#snapshotFor(replica);
    if (stored === undefined) {
      this.close();
      return false;
    }
    const time = timeOf(ownersTime(replica, host), host.wall);
    this.#parts.set(partition, { replica, table, seq, time, stored, memtables: new PinnedMemtables(table) });
    return true;
  }

  /** The parts at these log positions, or undefined unless all were fixed there. Other parts are dropped. */
  partsAt(seqs: ReadonlyMap<Partition, number>): Map<Partition, Part> | undefined {
    if (![...seqs].every(([partition, seq]) => this.#parts.get(partition)?.seq === seq)) return undefined;
    this.#drop([...this.#parts.keys()].filter((partition) => !seqs.has(partition)));
    for (const stored of this.#snapshots)
      stored.keepOnly((partition) => this.#parts.get(partition)?.stored === stored);
    return new Map(this.#parts);
  }

  close(): void {
    this.#drop([...this.#parts.keys()]);
  }

  #snapshotFor(replica: Replica): StoredSnapshot | undefined {
    const last = this.#snapshots.at(-1);
    if (last?.hasLastCheckpointOf(replica.table) === true) return last;
    if (this.#snapshots.length === STORE_SNAPSHOTS_MAX) return undefined;
    const owned = replicasOf(this.#state).filter((one) => one === replica || isOpen(one));
    const stored = new StoredSnapshot(this.#state.host.tables, owned);
    this.#snapshots = [...this.#snapshots, stored];
    return stored;
  }

  #drop(partitions: readonly Partition[]): void {
    for (const partition of partitions) {
      this.#parts.get(partition)?.memtables.release();
      this.#parts.delete(partition);
    }
    const used = new Set(Array.from(this.#parts.values(), ({ stored }) => stored));
    for (const stored of this.#snapshots) if (!used.has(stored)) stored.close();
    this.#snapshots = this.#snapshots.filter((stored) => used.has(stored));
  }
}
