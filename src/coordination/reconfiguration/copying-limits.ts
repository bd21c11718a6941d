/**
 * Limits how many partitions a slave sends or receives at the same time while new replicas are built.
 *
 * Missing replicas, and those of a leaving slave, are copied with high concurrency. Rebalancing can wait, so it runs
 * slowly and leaves resources to clients. Small partitions cost mostly round trips, so many are copied at once.
 */
import type { SlaveId } from '../../common/ids.ts';
import type { SlaveReport } from '../../common/message/control.ts';

const PER_SLAVE_MAX = { heal: 32, leave: 16, balance: 1 };

/** Small partitions are copied at the same time, up to this total size. */
export const TOGETHER_BYTES = 1 << 20;

/**
 * The maximum number of concurrent copies. Even an empty partition takes a record in the metadata log and a message.
 */
const TOGETHER_MAX = 128;

type Urgency = 'heal' | 'balance';

/** The limit on a slave's concurrent copies. `isForLeaving`: a member is leaving. `report`: the owner's last report. */
export function mostReplicas(urgency: Urgency, isForLeaving: boolean, report?: SlaveReport): number {
  const usual = PER_SLAVE_MAX[urgency === 'balance' && isForLeaving ? 'leave' : urgency];
  if (report === undefined) return usual;
  const together = Math.floor((TOGETHER_BYTES * report.ownPartitions) / Math.max(1, report.ownBytes));
  return Math.max(usual, Math.min(TOGETHER_MAX, together));
}

export const urgentFirst = <One extends { readonly urgency: Urgency }>(
  steps: readonly One[],
): readonly One[] =>
  [...steps].sort((a, b) => Number(a.urgency === 'balance') - Number(b.urgency === 'balance'));

/** Counts one more copy under way for these slaves, unless one of them is at its limit already. */
export function reserve(busy: Map<SlaveId, number>, slaves: readonly SlaveId[], most: number): boolean {
  if (slaves.some((slave) => (busy.get(slave) ?? 0) >= most)) return false;
  for (const slave of slaves) busy.set(slave, (busy.get(slave) ?? 0) + 1);
  return true;
}
