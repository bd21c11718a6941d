/** The two modes of a cluster, as an operator who restarts one server after the other sees them. */
import { ClusterProcesses, HOST } from '../processes/cluster-processes.ts';
import { removeAll, startPiazzaServers } from '../processes/piazza-servers.ts';
import type { Program } from '../processes/program.ts';

export interface Server {
  program(): Program;
  start(): Promise<unknown>;
}

export interface Deployment {
  readonly addresses: readonly string[];
  readonly slaves: number;
  /** The three servers, in the order of an upgrade. The second owns data. */
  servers(): Promise<readonly Server[]>;
  end(): Promise<void>;
}

export async function startRing(partitions = 4): Promise<Deployment> {
  const cluster = await ClusterProcesses.start({
    slaves: 2,
    coordination: ['--partitions', `${partitions}`],
  });
  const servers = [
    { program: () => cluster.coordination, start: () => cluster.startCoordination() },
    ...cluster.ids.map((id) => ({ program: () => cluster.slave(id), start: () => cluster.startSlave(id) })),
  ];
  return {
    addresses: [`${HOST}:${cluster.ports.port}`],
    slaves: cluster.ids.length,
    servers: () => Promise.resolve(servers),
    end: () => cluster.end(),
  };
}

export async function startThreeMachines(): Promise<Deployment> {
  const machines = await startPiazzaServers(3);
  const addresses = machines.map(({ host, port }) => `${host}:${port}`);
  return {
    addresses,
    slaves: machines.length,
    async servers() {
      const master = addresses.indexOf(await machines[0].namedMaster());
      const inOrder = [2, 3, 4].map((ahead) => machines[(master + ahead) % machines.length]);
      return inOrder.map((machine) => ({ program: () => machine.program, start: () => machine.start() }));
    },
    end: () => removeAll(machines),
  };
}
