/**
 * What a Sentinel tells clients of the cluster, and how that follows from the view. It depends on nothing that only one server
 * remembers, so all Sentinels with the same view name the same master.
 */
import type { Address } from '../../common/address.ts';
import { partition, type SlaveId } from '../../common/ids.ts';
import type { SlaveRecord, View } from '../../common/view.ts';

export interface Instance extends Address {
  /** `suspect`: it has not been heard of late, but is not declared dead. */
  readonly health: 'up' | 'suspect' | 'down';
}

export interface Topology {
  readonly master: Instance;
  readonly replicas: readonly Instance[];
  /** The others. */
  readonly sentinels: readonly Address[];
  /** It rises with every failover. */
  readonly epoch: number;
  /** The master is on this machine, which may have several addresses. Each client is told the one that it has dialled. */
  readonly isHostDialled?: boolean;
}

const instanceOf = ({ host, stage }: SlaveRecord, port: number): Instance => ({
  host,
  port,
  health: stage === 'dead' ? 'down' : stage === 'suspect' ? 'suspect' : 'up',
});

/** The owner of the first partition is the master, and its copies are the replicas. Undefined if it has no owner yet. */
export function ownerTopologyOf(view: View, sentinels: readonly Address[]): Topology | undefined {
  const { members = [], epoch = 0 } = view.configurations[partition(0)] ?? {};
  const [owner, ...copies] = members.map(({ slave }) => view.slaves.get(slave));
  if (owner === undefined) return undefined;
  const replicas = copies.flatMap((copy) =>
    copy?.readPort === undefined ? [] : [instanceOf(copy, copy.readPort)],
  );
  return { master: instanceOf(owner, owner.port), replicas, sentinels, epoch };
}

/** Where every slave is a gateway: those that live, beginning with the one that has been there longest. */
export const gatewaysOf = ({ slaves }: View): readonly SlaveRecord[] =>
  [...slaves.values()]
    .filter(({ stage }) => stage !== 'dead')
    .sort((a, b) => (a.arrival ?? 0) - (b.arrival ?? 0) || (a.id < b.id ? -1 : 1));

/** A gateway is the master. It has no replicas. */
export const gatewayTopologyOf = (
  { host, port }: Address,
  sentinels: readonly Address[],
  { epoch }: View,
): Topology => ({ master: { host, port, health: 'up' }, replicas: [], sentinels, epoch });

/** As the gateway in the slave `self` sees it. `isReached`: whether another slave is taken to live. */
export function slaveTopologyOf(
  view: View,
  self: SlaveId,
  isReached: (slave: SlaveId) => boolean,
): Topology | undefined {
  const gateways = gatewaysOf(view).filter(({ id }) => id === self || isReached(id));
  const [master] = gateways;
  const others = gateways.filter(({ id }) => id !== self);
  return master && gatewayTopologyOf(master, others, view);
}
