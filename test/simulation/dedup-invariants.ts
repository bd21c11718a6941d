/**
 * Invariants of numbered writes.
 *
 *     E2, O1   no owner evaluates a write that its log has already
 *     O2       an owner remembers a client's write until the write's deadline
 *
 * A write may run again if its entry was cut off, forfeited or lost. So a log counts as having the write only while it
 * has the last entry of the step that evaluated the write.
 */
import { invariant } from '../../src/common/invariant.ts';
import type { DedupTable, Once } from '../../src/slave/log/dedup-table.ts';
import type { Entry } from '../../src/slave/log/entry.ts';
import { clockOf, type Replica } from '../../src/slave/replication/replica.ts';
import type { Own } from '../../src/slave/request.ts';
import type { State } from '../../src/slave/state.ts';
import type { Evaluation } from './evaluations.ts';

/** Machines that are put back to snapshots use positions again (N6), but at another time. */
type EntryId = Pick<Entry, 'epoch' | 'seq' | 'stamp'>;

export class DedupInvariants {
  /** By partition and write. */
  readonly #logged = new Map<string, EntryId>();
  /** For each owner's dedup table, the last write that a client has numbered. */
  readonly #lastOwn = new WeakMap<DedupTable, Own>();

  /** The step that has accepted this write is over. */
  checkAccepted(state: State, evaluation: Evaluation): void {
    const { request, writeSet, replica, dedupTable } = evaluation;
    // An owner that the same step has deposed may have another log by now.
    if (replica.role.kind !== 'owner' || replica.role.dedupTable !== dedupTable) return;
    this.#checkRemembered(state, evaluation);
    const { once, own } = request;
    // A gateway's write that changes nothing has no entry (E4).
    if (once !== undefined && writeSet.effects.length > 0) this.#checkNew(state, replica, nameOf(once));
    if (own === undefined) return;
    this.#checkNew(state, replica, `${nameOf(own.once)} with the deadline ${own.until}`);
    this.#lastOwn.set(dedupTable, own);
  }

  #checkNew({ host }: State, { partition, log }: Replica, write: string): void {
    const name = `write ${write} of partition ${partition}`;
    const before = this.#logged.get(name);
    invariant(
      before === undefined || !log.has(before) || log.entryAt(before.seq)?.stamp !== before.stamp,
      () => `E2, O1: ${host.self.slave} evaluates ${name}, which its log has already`,
    );
    const last = log.entryAt(log.end.seq);
    if (last !== undefined) this.#logged.set(name, { epoch: last.epoch, seq: last.seq, stamp: last.stamp });
  }

  #checkRemembered({ host }: State, { replica, dedupTable }: Evaluation): void {
    const own = this.#lastOwn.get(dedupTable);
    if (own === undefined) return;
    const leftMs = own.until - Math.max(clockOf(replica, host.now), replica.table.stamp);
    invariant(
      leftMs <= 0 || dedupTable.doneBy(own.once) !== 0,
      () => `O2: ${host.self.slave} has forgotten write ${nameOf(own.once)} ${leftMs} ms before its deadline`,
    );
  }
}

const nameOf = ({ writer, start, number }: Once): string =>
  `${Buffer.from(writer, 'latin1').toString('hex')}/${start}/${number}`;
