/** Which directories could be voters of the metadata log: our own, those of other servers, and those of slaves that are alive. */
import type { SlaveId, StoreId } from '../../common/ids.ts';
import { keepersOf, type List } from '../../common/journal/votes.ts';
import type { View } from '../../common/view.ts';
import type { Called } from './callers.ts';
import type { Seat } from './seats.ts';

/** The coordination server's own machine. */
export const HERE = '';

interface Reign {
  readonly own: StoreId;
  readonly zone: string | undefined;
  readonly term: number;
  /** Who has votes. */
  readonly lists: readonly List[];
  /** Slaves in the process of one of several coordination servers: a vote of theirs would be its second one. */
  readonly beside: ReadonlySet<SlaveId | undefined>;
}

export function candidatesOf(callers: readonly Called[], view: View, reign: Reign): readonly Seat[] {
  const seats = new Map<StoreId, Seat>();
  for (const called of callers) {
    const seat = seatOf(called, view, reign);
    if (seat !== undefined) seats.set(seat.keeper, seat);
  }
  const { own: keeper, zone } = reign;
  seats.set(keeper, { keeper, machine: HERE, zone, isServer: true, isLeaving: false });
  return [...seats.values()];
}

function seatOf(
  [, { registration, keeper, machine, zone, clusterId }]: Called,
  { slaves, clusterId: ours }: View,
  { term, lists, beside }: Reign,
): Seat | undefined {
  // One with a later term would refuse everything that we write.
  if (keeper === undefined || keeper.mark.term > term) return undefined;
  const seat = { keeper: keeper.store, machine, zone, isServer: false };
  if (registration === undefined)
    return [undefined, ours].includes(clusterId) ? { ...seat, isServer: true, isLeaving: false } : undefined;
  const record = slaves.get(registration.slave);
  // It has left the cluster already.
  if (record === undefined && keepersOf(lists).has(keeper.store)) return { ...seat, isLeaving: true };
  // Whoever was refused has no seat, even if he names a slave that is here.
  if (record?.store !== registration.store || record.stage === 'dead') return undefined;
  return { ...seat, isLeaving: record.stage === 'draining' || beside.has(record.id) };
}
