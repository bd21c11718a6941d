/** Which directories could be voters of the metadata log: our own, those of other servers, and those of slaves that are alive. */
import type { SlaveId, StoreId } from '../../common/ids.ts';
import { votersOf, type List } from '../../common/journal/votes.ts';
import type { View } from '../../common/view.ts';
import type { Called } from './callers.ts';
import type { Candidate } from './voter-choice.ts';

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

export function candidatesOf(callers: readonly Called[], view: View, reign: Reign): readonly Candidate[] {
  const candidates = new Map<StoreId, Candidate>();
  for (const called of callers) {
    const candidate = candidateOf(called, view, reign);
    if (candidate !== undefined) candidates.set(candidate.voter, candidate);
  }
  const { own: voter, zone } = reign;
  candidates.set(voter, { voter, machine: HERE, zone, isServer: true, isLeaving: false });
  return [...candidates.values()];
}

function candidateOf(
  [, { registration, voter, machine, zone, clusterId }]: Called,
  { slaves, clusterId: ours }: View,
  { term, lists, beside }: Reign,
): Candidate | undefined {
  // One with a later term would refuse everything that we write.
  if (voter === undefined || voter.mark.term > term) return undefined;
  const candidate = { voter: voter.store, machine, zone, isServer: false };
  if (registration === undefined)
    return [undefined, ours].includes(clusterId)
      ? { ...candidate, isServer: true, isLeaving: false }
      : undefined;
  const record = slaves.get(registration.slave);
  // It has left the cluster already.
  if (record === undefined && votersOf(lists).has(voter.store)) return { ...candidate, isLeaving: true };
  // Whoever was refused is no candidate, even if he names a slave that is here.
  if (record?.store !== registration.store || record.stage === 'dead') return undefined;
  return { ...candidate, isLeaving: record.stage === 'draining' || beside.has(record.id) };
}
