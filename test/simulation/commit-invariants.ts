/**
 * An owner commits an entry only when enough disks have had it: those of all members, or with `raft` those of a
 * majority, which must also have an entry of the owner's epoch (R8).
 *
 * The check counts what the storage engines have made durable, and not the acknowledgements that the owner has seen. A
 * disk that was lost afterwards still counts, since its acknowledgement may have been on its way.
 */
import type { Partition, StoreId } from '../../src/common/ids.ts';
import { invariant } from '../../src/common/invariant.ts';
import type { Change } from '../../src/common/store/ordered-store.ts';
import { decodeItems } from '../../src/slave/log/entry.ts';
import type { Position } from '../../src/slave/log/position.ts';
import type { Replica } from '../../src/slave/replication/replica.ts';
import { replicasOf } from '../../src/slave/state.ts';
import { isOfLog } from './slave-store.ts';
import type { SlaveProcess } from './slave.ts';

export class CommitInvariants {
  /** By store and partition, and then by epoch: the highest sequence number that has been durable. */
  readonly #stored = new Map<string, Map<number, number>>();

  /** A start may find entries that were never reported as durable. */
  noteStarted({ directory, state }: SlaveProcess): void {
    for (const { partition, log } of replicasOf(state)) this.#note(directory.store, partition, log.end);
  }

  noteStored({ directory }: SlaveProcess, changes: readonly Change[]): void {
    for (const item of changes.filter(isOfLog).flatMap(({ value }) => decodeItems(value) ?? [])) {
      // A reset names the position of the snapshot that takes the place of all earlier entries.
      if (item.kind === 'reset') this.#note(directory.store, item.partition, item);
      if (item.kind === 'entry') this.#note(directory.store, item.entry.partition, item.entry);
    }
  }

  /** An open owner has advanced its commit position. */
  checkCommitted({ id, state }: SlaveProcess, { partition, configuration, committed, log }: Replica): void {
    const { members } = configuration;
    const isRaft = state.host.protocol.elections !== undefined;
    const epoch = isRaft ? configuration.epoch : log.epochAt(committed);
    if (epoch === undefined) return;
    const { length } = members.filter(({ store }) => this.#has(store, partition, { epoch, seq: committed }));
    invariant(
      isRaft ? 2 * length > members.length : length === members.length,
      () =>
        `${id} commits entry ${committed} of partition ${partition} in epoch ${epoch} on ${length} of ${members.length} disks`,
    );
  }

  #note(store: StoreId, partition: Partition, { epoch, seq }: Position): void {
    const name = `${store}/${partition}`;
    const ends = this.#stored.get(name) ?? new Map<number, number>();
    this.#stored.set(name, ends.set(epoch, Math.max(seq, ends.get(epoch) ?? 0)));
  }

  #has(store: StoreId, partition: Partition, { epoch, seq }: Position): boolean {
    for (const [itsEpoch, end] of this.#stored.get(`${store}/${partition}`) ?? [])
      if (itsEpoch >= epoch && end >= seq) return true;
    return false;
  }
}
