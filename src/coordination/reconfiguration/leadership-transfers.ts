/**
 * Batches planned changes of a partition's owner or members. Each change is a "fence", which closes the partition to
 * commands until it reopens under a new epoch. Planned changes are not urgent, because they follow a slave joining,
 * returning or leaving rather than a failure.
 *
 *     due ─► batch: one epoch, one commit, one frame for each slave ─► all partitions are open again ─► next batch
 *
 * While a partition is transferred, its commands wait, as do all commands pipelined behind them. Most of that time is
 * spent on disk writes, which the partitions of a batch share. So a batch takes little longer than a single partition,
 * and batches run back to back, limited only in size.
 */
import type { SlaveId } from '../../common/ids.ts';
import { after } from '../../common/time.ts';
import { TOGETHER_BYTES } from './copying-limits.ts';
import type { Step } from './situation.ts';
import { settingsOf, type State } from '../state.ts';
import { severityIn } from '../health/severity.ts';

type Fence = Step & { readonly kind: 'fence' };

/**
 * The batch sizes, as divisors of the partition count. A draining slave has little time, so its batches are larger. A
 * stopping slave gets the largest batches: it may be in all partitions, and those still left at its deadline would all
 * fail over at once.
 */
export const ONE_IN = { stopping: 4, leaving: 16, balance: 64 };

/**
 * A partition that is closed for longer than this is waiting for something else, and does not hold up the next batch.
 */
const BATCH_MS_MAX = 1_000;

/** The fences that may begin now. */
export function nextBatch(state: State, due: readonly Fence[]): readonly Fence[] {
  if (due.length === 0 || isAnyUnderWay(state)) return [];
  const quick = due.filter(({ ask }) => ask.every(({ slave }) => !hasForgotten(state, slave)));
  const ofSick = quick.filter(
    ({ ask: [owner] }) => owner !== undefined && severityIn(state.view, owner.slave) > 0,
  );
  const leaving = ofSick.length > 0 ? ofSick : quick.filter(({ ask }) => isAnyLeaving(state, ask));
  const hurried = state.stopping.size > 0 || ofSick.length > 0 ? ONE_IN.stopping : ONE_IN.leaving;
  const [batch, oneIn] = leaving.length > 0 ? [leaving, hurried] : [quick, ONE_IN.balance];
  return batch.slice(0, batchSizeOf(state, oneIn));
}

/** A nearly empty cluster takes the largest batches, since its healing time depends only on the number of rounds. */
export function batchSizeOf(state: State, oneIn: number): number {
  const reports = [...state.sessions.values()].map(({ report }) => report);
  const bytes = reports.reduce((sum, report) => sum + (report?.ownBytes ?? Infinity), 0);
  const isNearlyEmpty = reports.length > 0 && bytes <= TOGETHER_BYTES;
  return Math.max(1, Math.floor(settingsOf(state).partitions / (isNearlyEmpty ? ONE_IN.stopping : oneIn)));
}

function isAnyUnderWay({ closed, lost, now }: State): boolean {
  for (const [partition, { since }] of closed)
    if (now - since < BATCH_MS_MAX && !lost.has(partition)) return true;
  return false;
}

/**
 * Whether a slave has just started, and so does not know which leases it granted before its restart. A fence would have
 * to wait until any such lease has expired (F1), and the partition's clients would wait as well.
 */
function hasForgotten(state: State, slave: SlaveId): boolean {
  const session = state.sessions.get(slave);
  return session !== undefined && state.now < after(session.since, settingsOf(state).leaseMs);
}

/** Whether one of these slaves is leaving, or steps down. */
export const isAnyLeaving = (state: State, members: readonly { readonly slave: SlaveId }[]): boolean =>
  members.some(
    ({ slave }) => state.view.slaves.get(slave)?.stage === 'draining' || state.stopping.has(slave),
  );
