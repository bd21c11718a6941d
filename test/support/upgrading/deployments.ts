/** The two modes of a cluster, as an operator who stops and starts its servers sees them. */
import { join } from 'node:path';

import { ClusterProcesses, HOST } from '../processes/cluster-processes.ts';
import { freePort } from '../processes/free-port.ts';
import { removeAll, startPiazzaServers } from '../processes/piazza-servers.ts';
import { Program } from '../processes/program.ts';

export interface Server {
  readonly dir: string;
  program(): Program;
  /** Starts it with the build in use, and resolves at its line `ready`. */
  start(): Promise<unknown>;
  /** Whether it has a cluster to serve. Only a slave waits for that with its line `ready`. */
  isReady(): Promise<boolean>;
}

export interface Deployment {
  readonly addresses: readonly string[];
  readonly slaves: number;
  /** In the order of an upgrade. The first has a coordination server, and the second owns data. */
  servers(): Promise<readonly Server[]>;
  end(): Promise<void>;
}

const RING = { slaves: 2, coordination: ['--partitions', '8'] };

const isReadyAt = async (host: string, httpPort: number): Promise<boolean> =>
  (await fetch(`http://${host}:${httpPort}/readyz`)).ok;

const serversOf = (cluster: ClusterProcesses): readonly Server[] => [
  {
    dir: join(cluster.dir, 'coordination'),
    program: () => cluster.coordination,
    start: () => cluster.startCoordination(),
    isReady: () => isReadyAt(HOST, cluster.ports.httpPort),
  },
  ...cluster.ids.map((id) => ({
    dir: cluster.location(id).dir,
    program: () => cluster.slave(id),
    start: () => cluster.startSlave(id),
    isReady: () => Promise.resolve(cluster.slave(id).lines.some((line) => line.startsWith('ready '))),
  })),
];

/** One coordination server and two slaves. */
export async function startRing(): Promise<Deployment> {
  const cluster = await ClusterProcesses.start(RING);
  return {
    addresses: [`${HOST}:${cluster.ports.port}`],
    slaves: cluster.ids.length,
    servers: () => Promise.resolve(serversOf(cluster)),
    end: () => cluster.end(),
  };
}

/** The same, with a second coordination server, which is the last of the servers. */
export async function startRingWithStandby(): Promise<Deployment> {
  const [port, peerPort, httpPort] = [await freePort(), await freePort(), await freePort()];
  const own = ['--coordination', `${HOST}:${peerPort}`];
  const cluster = await ClusterProcesses.start({ ...RING, slave: own });
  const dir = join(cluster.dir, 'standby');
  const ports = ['--port', `${port}`, '--peer-port', `${peerPort}`, '--http-port', `${httpPort}`];
  const first = ['--coordination', `${HOST}:${cluster.ports.peerPort}`];
  let program: Program;
  const standby: Server = {
    dir,
    program: () => program,
    start() {
      program = new Program('coordination-server', ['--dir', dir, ...ports, ...first, ...own]);
      return program.line('ready ');
    },
    isReady: () => isReadyAt(HOST, httpPort),
  };
  await cluster.reach('kept by everybody', ({ journal }) => journal?.keepers.length === 3);
  await standby.start();
  return {
    addresses: [cluster.ports.port, port].map((each) => `${HOST}:${each}`),
    slaves: cluster.ids.length,
    servers: () => Promise.resolve([...serversOf(cluster), standby]),
    end: () => program.kill().then(() => cluster.end()),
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
      return [2, 3, 4]
        .map((ahead) => machines[(master + ahead) % machines.length])
        .map((machine) => ({
          dir: machine.dir,
          program: () => machine.program,
          start: () => machine.start(),
          isReady: () => isReadyAt(machine.host, machine.httpPort),
        }));
    },
    end: () => removeAll(machines),
  };
}
