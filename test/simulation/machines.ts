/**
 * Machines with a coordination server and a slave each: C with s1, C2 with s2, C3 with s3. Worlds with as many of each, three or more,
 * have this shape. With one partition, the two are one process, as in `piazza-server`.
 */
import { slaveId, type SlaveId } from '../../src/common/ids.ts';
import type { ClusterSettings } from '../../src/common/view.ts';
import type { Arrangement, Cluster } from './cluster.ts';
import { type Place, serverAt } from './weather.ts';

export const MACHINES = [0, 1, 2];

export const hasMachines = ({
  servers,
  slaves,
}: {
  readonly servers: number;
  readonly slaves?: number;
}): boolean => servers >= MACHINES.length && slaves === servers;

/** Whether a machine's coordination server and slave share a process. */
export const isOneProcess = ({ partitions }: ClusterSettings, arrangement: Arrangement): boolean =>
  partitions === 1 || arrangement.hasGatewaysInSlaves === true || arrangement.sicknesses !== undefined;

export const slaveAt = (place: number): SlaveId => slaveId(`s${place + 1}`);

/** The address from which a slave connects. Slaves named `a.1` and `a.2` share one, and thereby a machine. */
export const sourceOf = (slave: string): string => slave.replace(/\.\d$/, '');

/** Machines, and slaves without one, are dealt to the zones in turn. */
export const zoneAt = (place: number, zones: number): string | undefined =>
  zones === 0 ? undefined : `zone${place % zones}`;

/** By the name of its coordination server. A slave that has joined later has a machine of its own. */
export function machineOf(name: Place, machines = MACHINES.length): Place {
  const place = [...Array(machines).keys()].find((one) => slaveAt(one) === name);
  return place === undefined ? name : serverAt(place);
}

export function crashMachine(cluster: Cluster, place: number): void {
  const [server, slave] = [cluster.servers[place], cluster.slaves.get(slaveAt(place))];
  if (server !== undefined) cluster.crashServer(server);
  if (slave !== undefined) cluster.crashSlave(slave);
}

export function startMachine(cluster: Cluster, place: number): void {
  const [server, slave] = [cluster.servers[place], cluster.slaves.get(slaveAt(place))];
  if (server !== undefined) cluster.startServer(server);
  if (slave !== undefined) cluster.startSlave(slave);
}

/** One machine dies, and another one so much later. The first is back long before the second. */
export function crashInTurn(cluster: Cluster, first: number, second: number, ms: number): void {
  const { world } = cluster;
  crashMachine(cluster, first);
  world.in(ms, () => {
    if (!cluster.isAtPeace) crashMachine(cluster, second);
  });
  world.in(ms + world.between(20, 1_000), () => startMachine(cluster, first));
  world.in(2 * ms + 1_000, () => {
    if (!cluster.isAtPeace) startMachine(cluster, second);
  });
}
