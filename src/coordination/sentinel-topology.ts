/**
 * Chooses the address that a coordination server's Sentinel emulation reports as the master:
 *
 *     in piazza-server                  the slave that owns the first partition
 *     where every slave is a gateway    the longest-serving slave, which the slaves also report as the master
 *     otherwise                         the gateway of the server that leads
 */
import { type Address, isAnyHost, isLoopback } from '../common/address.ts';
import { traits } from '../common/replication.ts';
import type { View } from '../common/view.ts';
import {
  gatewaysOf,
  gatewayTopologyOf,
  ownerTopologyOf,
  type Topology,
} from '../redis/frontend/sentinel/topology.ts';

/** What a coordination server knows about the cluster while a leader is reachable. */
export interface Knowledge {
  readonly view: View;
  /** The gateway of the server that leads. */
  readonly leader: Address;
  /**
   * The other coordination servers. Each has the same kind of port (gateway or Sentinel) as the client connected to
   * here.
   */
  readonly others: readonly Address[];
  /** Whether this is the only coordination server, and always was. */
  readonly isAlone: boolean;
}

export interface Situation {
  /** The address on which this server listens. */
  readonly host: string;
  readonly advertise: string | undefined;
  /** Whether this server is part of `piazza-server`. */
  readonly isBeside: boolean;
}

/** The topology that is reported at the Sentinel port. */
export function sentinelTopologyOf(knowledge: Knowledge, situation: Situation): Topology | undefined {
  const { view, leader, others, isAlone } = knowledge;
  const { host, advertise, isBeside } = situation;
  const [slave] = isBeside ? [] : slaveGatewaysOf(view, host);
  if (slave !== undefined) return gatewayTopologyOf(slave, others, view);
  const topology = isBeside ? ownerTopologyOf(view, others) : gatewayTopologyOf(leader, others, view);
  if (topology === undefined || advertise !== undefined) return topology;
  return { ...topology, isHostDialled: isAlone || (isAnyHost(host) && isLoopback(topology.master.host)) };
}

/**
 * The topology that is reported at the gateway's port. Slaves that are gateways answer SENTINEL, too, so they are
 * listed.
 */
export const gatewaySentinelTopologyOf = (knowledge: Knowledge, situation: Situation): Topology | undefined =>
  sentinelTopologyOf(
    { ...knowledge, others: [...knowledge.others, ...slaveGatewaysOf(knowledge.view, situation.host)] },
    situation,
  );

/** The slaves that are gateways, and that the clients of this server can reach. */
const slaveGatewaysOf = (view: View, host: string): readonly Address[] =>
  traits[view.settings.replication].isServedAnywhere
    ? gatewaysOf(view).filter((slave) => isLoopback(host) || !isLoopback(slave.host))
    : [];
