/**
 * The topology that a Sentinel reports to clients. It is derived only from the cluster's shared metadata (the "view"),
 * so all Sentinels with the same view name the same master.
 */
import type { Address } from '../../../common/address.ts';
import { partition, type SlaveId } from '../../../common/ids.ts';
import type { SlaveRecord, View } from '../../../common/view.ts';

export interface Instance extends Address {
  /** `suspect`: the instance has been silent lately, but is not declared dead. */
  readonly health: 'up' | 'suspect' | 'down';
}

export interface Topology {
  readonly master: Instance;
  readonly replicas: readonly Instance[];
  /** The other Sentinels. */
  readonly sentinels: readonly Address[];
  /** Rises with every failover. */
  readonly epoch: number;
  /** Set if the master is on this host, which may have several addresses. Each client gets the address that it used. */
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

/**
 * The live slaves, longest-serving first. For clusters in which every slave is also a gateway (a proxy for all keys).
 */
export const gatewaysOf = ({ slaves }: View): readonly SlaveRecord[] =>
  [...slaves.values()]
    .filter(({ stage }) => stage !== 'dead')
    .sort((a, b) => (a.arrival ?? 0) - (b.arrival ?? 0) || (a.id < b.id ? -1 : 1));

/** The topology in which a gateway is the master, without replicas. */
export const gatewayTopologyOf = (
  { host, port }: Address,
  sentinels: readonly Address[],
  { epoch }: View,
): Topology => ({ master: { host, port, health: 'up' }, replicas: [], sentinels, epoch });

/**
 * The topology as seen by the gateway in the slave `self`. `isReached` says whether another slave is considered alive.
 */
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
