/**
 * Derives the settings of a `piazza-server`'s two parts, its slave and its coordination server. The ports are:
 *
 *     port          clients                      port + 10002   reads from this machine's replica
 *     port + 80     HTTP                         port + 10500   cluster clients of a ring
 *     port + 10000  the coordination server      port + 20000   Sentinel
 *     port + 10001  other slaves
 *
 * Without `--servers`, no other machine needs the two server-to-server ports. The operating system then chooses them,
 * so that two servers can run on adjacent ports, as with Redis. Such a machine is its whole cluster, so cluster clients
 * stay at its `port`.
 */
import { type Address, dialHost, isLoopback, PORT_MAX } from '../common/address.ts';
import { MACHINES_SAFE, replicasFor, wantsTwoMachines } from '../common/config/redundancy-settings.ts';
import { coordinationFindings, type Findings, slaveFindings } from '../common/config/relations.ts';
import { resolve } from '../common/config/resolve.ts';
import type { Configs, CoordinationConfig, ServerConfig, SlaveConfig } from '../common/config/schema.ts';
import { NODE_PORT_DISTANCE } from '../common/config/slave-settings.ts';
import { invariant } from '../common/invariant.ts';
import type { Additions } from './config/setup.ts';

export const DISTANCES = { coordination: 10_000, peers: 10_001, reads: 10_002 };

/** The facts about this server that are determined at startup. */
export interface Machine {
  /** The name of the machine's slave. */
  readonly id: string;
  /** The folder for both parts. */
  readonly home: string;
  /** The machine's entry in `--servers`, or undefined without that option. */
  readonly entry: Address | undefined;
  readonly secretFile: string | undefined;
}

export interface Parts {
  readonly coordination: CoordinationConfig & Additions;
  /**
   * The slave's settings. Without `--servers`, their `coordination` list is empty, because that port is known only once
   * the coordination server has started.
   */
  readonly slave: SlaveConfig & Additions;
}

const PORTS_OPTION = '--port, from which this port is derived';

/** The machines of `--servers`, each with its port for clients. */
export const serversOf = ({ servers, port }: ServerConfig): readonly Address[] =>
  servers.map((server) => (server.port === 0 ? { ...server, port } : server));

/** The address on which all of the server's ports listen. `bind` must already be reduced to a single address. */
export const hostOf = ({ bind }: ServerConfig, entry: Machine['entry']): string =>
  bind ?? entry?.host ?? '127.0.0.1';

export function partsOf(config: ServerConfig & Additions, { id, home, entry, secretFile }: Machine): Parts {
  const host = hostOf(config, entry);
  const coordination = serversOf(config).map((one) => ({ ...one, port: one.port + DISTANCES.coordination }));
  const above = (distance: number): number =>
    config.port === 0 || config.port + distance > PORT_MAX ? 0 : config.port + distance;
  const between = (distance: number): number => (entry === undefined ? 0 : above(distance));
  const shared = { ...config, host, coordination, secretFile, portsOption: PORTS_OPTION };
  const advertise = config.advertise ?? entry?.host ?? dialHost(host);
  return {
    coordination: {
      ...defaultsOf('coordination-server', {}),
      ...shared,
      advertise: config.advertise ?? entry?.host,
      peerPort: between(DISTANCES.coordination),
      dir: `${home}/coordination`,
      ...copiesOf(config),
      membersMin: membersMinOf(config),
    },
    slave: {
      ...defaultsOf('slave-server', { id }),
      ...shared,
      advertise,
      peerPort: between(DISTANCES.peers),
      readPort: above(DISTANCES.reads),
      nodePort: entry && above(NODE_PORT_DISTANCE),
      dir: `${home}/slave`,
    },
  };
}

const NO_SECRET =
  'requirepass, user and rename-command protect nothing as long as anybody can pass for a server of the cluster: ' +
  'give all machines the same --secret-file as well ("openssl rand -base64 32" makes a secret)';

const hasGuards = ({ usersChange, renames = [] }: Additions): boolean =>
  usersChange !== undefined || renames.length > 0;

/** Whether `host` is a non-loopback IP address. Host names are not resolved, and give false. */
const isFarAddress = (host: string): boolean => /^[\d.]+$|:/.test(host) && !isLoopback(host);

/** The error for binding only to loopback in a cluster. It is a likely mistake, since Debian's `redis.conf` does so. */
const unreachable = ({ host, advertise }: SlaveConfig): string =>
  `the other machines cannot reach ${advertise} with bind ${host}: add that address to bind`;

/** Errors and warnings about settings that conflict. */
export function findingsOf(config: ServerConfig, { coordination, slave }: Parts): Findings {
  const found = [coordinationFindings(coordination, '--bind'), slaveFindings(slave, '--bind')];
  const highest = PORT_MAX - DISTANCES.reads;
  const tooHigh = serversOf(config).filter(({ port }) => port < 1 || port > highest);
  const all = (kind: keyof Findings): readonly string[] => [...new Set(found.flatMap((one) => one[kind]))];
  return {
    complaints: [
      ...tooHigh.map(({ host }) => `the port of ${host} in --servers must be from 1 to ${highest}`),
      ...(hasGuards(coordination) && coordination.secretFile === undefined ? [NO_SECRET] : []),
      ...(isLoopback(slave.host) && isFarAddress(slave.advertise) && config.servers.length > 1
        ? [unreachable(slave)]
        : []),
      ...all('complaints'),
    ],
    warnings: [...nodePortWarnings(config), ...all('warnings')],
  };
}

function nodePortWarnings({ servers, partitions, port }: ServerConfig): readonly string[] {
  const highest = PORT_MAX - NODE_PORT_DISTANCE;
  if (servers.length === 0 || partitions === 1 || port <= highest) return [];
  return [`the port for cluster clients changes with every start: use a --port of at most ${highest}`];
}

/**
 * With three or more servers, writes need two replicas by default, so that an acknowledged write survives any one
 * failure.
 */
const membersMinOf = (config: ServerConfig): number | undefined =>
  config.servers.length >= MACHINES_SAFE && wantsTwoMachines(config) ? 2 : undefined;

/** How many replicas there are besides the owner's when all machines are up. */
export function followersOf(config: ServerConfig): number {
  const replicas = replicasOf(config);
  const machines = Math.max(1, config.servers.length);
  return Math.max(config.minCopies, replicas === 'all' ? machines : Math.min(replicas, machines)) - 1;
}

/** The defaults that follow from the number of machines, which `--servers` tells in advance. */
function copiesOf(config: ServerConfig): Pick<Parts['coordination'], 'replicas' | 'minCopies'> {
  const { servers, minCopies } = config;
  const areFew = servers.length > 0 && servers.length < MACHINES_SAFE;
  return { replicas: replicasOf(config), minCopies: areFew ? Math.max(1, minCopies) : minCopies };
}

function replicasOf(config: ServerConfig): CoordinationConfig['replicas'] {
  const machines = Math.max(1, config.servers.length);
  return config.replicas === 0 ? replicasFor(config, machines, machines) || 'all' : config.replicas;
}

function defaultsOf<Name extends 'coordination-server' | 'slave-server'>(
  program: Name,
  commandLine: Readonly<Record<string, string>>,
): Configs[Name] {
  const resolution = resolve(program, { commandLine, env: {} });
  invariant(resolution.kind === 'config', 'the defaults fit together');
  return resolution.config;
}
