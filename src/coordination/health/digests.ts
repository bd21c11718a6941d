/**
 * Compares the digests of replicas (K7). Members that have applied the same entries must hold the same records.
 *
 *     a majority of the members agrees    each of the others is told that it is damaged (`damaged-slaves.ts`)
 *     all have reported, no majority      nobody knows who is right: the partition is reported as diverged
 *
 * Only the last report of each slave is kept. Nothing of this is in the metadata log.
 */
import type { Partition, SlaveId } from '../../common/ids.ts';
import type { PartitionDigests, TableDigest } from '../../common/message/control.ts';
import { addTo } from '../../common/util/add-to.ts';
import { hasMember } from '../../common/view.ts';
import { configurationAt, note, sendTo, type State } from '../state.ts';
import { joined, named, phrase } from '../../common/text/phrase.ts';

export function onDigests(state: State, slave: SlaveId, items: readonly PartitionDigests[]): void {
  const session = state.sessions.get(slave);
  if (session === undefined) return;
  session.digests = new Map(items.map(({ partition, digests }) => [partition, digests]));
  for (const { partition, digests } of items)
    if (hasMember(configurationAt(state, partition), session))
      for (const digest of digests) compare(state, partition, digest);
}

function compare(state: State, partition: Partition, at: TableDigest): void {
  const { length: members } = configurationAt(state, partition).members;
  const groups = groupsAt(state, partition, at);
  const majority = groups.find(({ length }) => 2 * length > members);
  const isByAll = groups.flat().length === members;
  if (majority === undefined) return isByAll ? noteDiverged(state, partition, groups.flat()) : undefined;
  if (isByAll) state.diverged.delete(partition);
  for (const slave of groups.filter((group) => group !== majority).flat())
    sendTo(state, slave, { kind: 'diverged', partition });
}

/** The members that have reported a digest for this log position, grouped by digest. */
function groupsAt(state: State, partition: Partition, at: TableDigest): readonly (readonly SlaveId[])[] {
  const groups = new Map<string, SlaveId[]>();
  for (const { slave, store } of configurationAt(state, partition).members) {
    const session = state.sessions.get(slave);
    const digests = session?.store === store ? session.digests?.get(partition) : undefined;
    const its = digests?.find(({ epoch, seq }) => epoch === at.epoch && seq === at.seq);
    if (its !== undefined) addTo(groups, `${its.count} ${its.digest}`, slave);
  }
  return [...groups.values()];
}

function noteDiverged(state: State, partition: Partition, slaves: readonly SlaveId[]): void {
  if (state.diverged.has(partition)) return;
  state.diverged.set(partition, slaves);
  const text = phrase`the replicas of partition ${partition} hold different data, and no majority says which is right: ${joined(slaves.map(named))}`;
  note(state, 'diverged', text, { level: 'warn' });
}
