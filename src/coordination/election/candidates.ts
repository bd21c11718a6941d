/**
 * Lists who is eligible to be a voter (a replica of the metadata log): this server, the other coordination servers, and
 * live slaves.
 */
import type { SlaveId, StoreId } from '../../common/ids.ts';
import { votersOf, type List } from '../../common/metadata-log/votes.ts';
import type { View } from '../../common/view.ts';
import type { Called } from './callers.ts';
import type { Candidate } from './voter-choice.ts';

/** The host name that stands for this server's own host. */
export const HERE = '';

interface Reign {
  readonly own: StoreId;
  readonly zone: string | undefined;
  readonly term: number;
  /** The current list of voters, or the old and the new list during a membership change. */
  readonly lists: readonly List[];
  /**
   * Slaves that run in a coordination server's process. With several servers, such slaves get no vote, because their
   * process would then vote twice.
   */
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
  [, { registration, voter, machine, zone, clusterId, isGatewayOnly }]: Called,
  { slaves, clusterId: ours }: View,
  { term, lists, beside }: Reign,
): Candidate | undefined {
  // A voter with a later term would refuse everything that we write.
  if (voter === undefined || voter.mark.term > term) return undefined;
  const candidate = { voter: voter.store, machine, zone, isServer: false };
  // A slave that has left the cluster, or a server that has become a mere gateway, may still have its vote.
  const leaving = votersOf(lists).has(voter.store) ? { ...candidate, isLeaving: true } : undefined;
  if (isGatewayOnly === true) return leaving;
  if (registration === undefined)
    return [undefined, ours].includes(clusterId)
      ? { ...candidate, isServer: true, isLeaving: false }
      : undefined;
  const record = slaves.get(registration.slave);
  if (record === undefined) return leaving;
  // A slave whose registration was refused is not eligible, even if it uses the id of a known slave.
  if (record.store !== registration.store || record.stage === 'dead') return undefined;
  return { ...candidate, isLeaving: record.stage === 'draining' || beside.has(record.id) };
}
