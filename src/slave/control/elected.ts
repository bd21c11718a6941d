/**
 * Announces election results. With `raft`, a partition's members elect its owner, so the winner must announce itself:
 *
 *     elected and open ─► the coordination server, which commits it
 *                     └─► every other slave, so that clients find the owner while that server is away
 *
 * An owner announces itself once it has opened the partition to clients. By then a majority holds an entry of its
 * epoch, so no older configuration can come back.
 */
import type { SlaveId } from '../../common/ids.ts';
import type { AdoptedConfiguration, HeldPartition } from '../../common/message/control.ts';
import type { View } from '../../common/view.ts';
import { onConfiguration } from './configurations.ts';
import { isPartition, type State } from '../state.ts';

/** Announces the partitions opened in this step to the coordination server and to all linked slaves. */
export function spreadElected(state: State): void {
  const { host, links, isRegistered } = state;
  const items = host.out.elected;
  if (items.length === 0) return;
  host.out.elected = [];
  see(state, items);
  const held = items.map((item) => withLog(state, item));
  if (isRegistered) host.out.tell({ kind: 'elected', items: held });
  for (const slave of links.keys()) host.out.send(slave, { kind: 'elected', items });
}

/** Adds the log positions that the coordination server needs to detect a divergent history (N6). */
function withLog({ replicas }: State, item: AdoptedConfiguration): HeldPartition {
  const replica = replicas[item.partition];
  const elected = replica?.role.kind === 'owner' ? replica.role.elected : undefined;
  return {
    ...item,
    committed: replica?.log.end.seq,
    ...(elected?.epoch === item.configuration.epoch && { opening: elected.opening }),
  };
}

/** Another slave says that it was elected. */
export function onElected(state: State, from: SlaveId, items: readonly AdoptedConfiguration[]): void {
  const its = items.filter(
    ({ partition, configuration }) =>
      isPartition(state, partition) && configuration.members[0]?.slave === from,
  );
  for (const { partition, configuration } of see(state, its))
    onConfiguration(state, partition, configuration);
}

/** Adds the configurations that are newer than the view's to the view, and returns them. */
function see(state: State, items: readonly AdoptedConfiguration[]): readonly AdoptedConfiguration[] {
  const { view } = state;
  if (view === undefined) return [];
  const newer = items.filter(
    ({ partition, configuration }) => configuration.epoch > (view.configurations[partition]?.epoch ?? 0),
  );
  if (newer.length === 0) return newer;
  const configurations = [...view.configurations];
  for (const { partition, configuration } of newer) configurations[partition] = configuration;
  state.view = { ...view, configurations };
  state.extra.push({ kind: 'view-changed', view: state.view });
  return newer;
}

/** Merges a view from the coordination server with any newer election results that this slave knows. */
export function withElections({ view: before, host }: State, view: View): View {
  if (before?.clusterId !== view.clusterId || host.protocol.elections === undefined) return view;
  const configurations = view.configurations.map((configuration, partition) => {
    const known = before.configurations[partition];
    return known !== undefined && known.epoch > configuration.epoch ? known : configuration;
  });
  return { ...view, configurations };
}
