/**
 * Checks of settings that are valid on their own but do not fit together.
 *
 * A combination that cannot work is an error ("complaint"), and the program does not start. A combination that works,
 * but probably not as intended, gets a warning. Each message says which options to change, and all problems are
 * reported at once.
 */
import { isAnyHost, isLoopback, PORT_MAX } from '../address.ts';
import { hasTooFewPartitions } from '../partition-count.ts';
import { traits } from '../replication.ts';
import type { CoordinationConfig, SlaveConfig } from './schema.ts';
import { portsOf } from './value.ts';
import { NO_PATTERN } from './division-settings.ts';
import { listsOtherServers } from './voter-settings.ts';

interface Relation<Config> {
  readonly kind: 'complaint' | 'warning';
  readonly holds: (config: Config) => boolean;
  readonly otherwise: (config: Config, hostOption: string) => string;
}

/** Whether this server runs a whole ring for this machine alone, and so can make the ring's secret itself. */
export const makesLocalSecret = (config: CoordinationConfig): boolean =>
  config.withSlaves > 0 &&
  config.protectedMode === 'yes' &&
  isLoopback(config.host) &&
  !listsOtherServers(config);

const hasSecret = (config: CoordinationConfig | SlaveConfig): boolean =>
  config.secretFile !== undefined || ('withSlaves' in config && makesLocalSecret(config));

const namesUsers = ({ password, passwordFile, usersFile }: CoordinationConfig): boolean =>
  (password ?? passwordFile ?? usersFile) !== undefined;

/** A server that other hosts can reach needs a cluster secret, because any server that joins receives the data. */
const mustHaveSecret: Relation<CoordinationConfig | SlaveConfig> = {
  kind: 'complaint',
  holds: ({ host, secretFile, protectedMode }) =>
    isLoopback(host) || secretFile !== undefined || protectedMode === 'no',
  otherwise: ({ host }, hostOption) =>
    `${hostOption} ${host} opens this server to other machines, and anyone there could join the cluster: ` +
    'give all servers the same --secret-file ("openssl rand -base64 32" makes a secret), or set --protected-mode no',
};

const tlsRelations: readonly Relation<CoordinationConfig | SlaveConfig>[] = [
  {
    kind: 'complaint',
    holds: ({ tlsCert, tlsKey }) => (tlsCert === undefined) === (tlsKey === undefined),
    otherwise: ({ tlsCert }) =>
      `--tls-cert and --tls-key belong together: add --tls-${tlsCert === undefined ? 'cert' : 'key'} FILE`,
  },
  {
    kind: 'complaint',
    holds: ({ tlsCert, tlsClientCa }) => tlsClientCa === undefined || tlsCert !== undefined,
    otherwise: () =>
      '--tls-client-ca has no effect without a certificate of this server: add --tls-cert FILE and --tls-key FILE',
  },
  {
    kind: 'complaint',
    holds: (config) => config.tlsCert === undefined || hasSecret(config),
    otherwise: () =>
      '--tls-cert needs --secret-file, or the same data would travel between servers in plain text: ' +
      'run "(umask 077; openssl rand -base64 32 > secret)", and start all servers with a copy of it and --secret-file secret',
  },
];

export interface Findings {
  readonly complaints: readonly string[];
  readonly warnings: readonly string[];
}

/**
 * The minimum number of heartbeats per failure timeout. With fewer, one or two lost datagrams would look like a
 * failure.
 */
const HEARTBEATS_PER_WINDOW_MIN = 3;

/** The renewals per lease duration. A slave that gets no renewal for a whole failure timeout counts as cut off. */
const LEASE_RENEWALS = 3;

const PEER_DISTANCE = 10_000;

/** The allowed number of replicas for quorum replication. With more, a write would cost too many messages. */
const REPLICAS = { least: 3, most: 7 };

const isMajorityPossible = (replicas: number | 'all'): boolean =>
  replicas !== 'all' && replicas >= REPLICAS.least && replicas <= REPLICAS.most;

const coordinationRelations: readonly Relation<CoordinationConfig>[] = [
  mustHaveSecret,
  ...tlsRelations,
  {
    kind: 'complaint',
    holds: (config) => hasSecret(config) || !namesUsers(config),
    otherwise: () =>
      'passwords protect nothing as long as anybody can pass for a server of the cluster: ' +
      'give all servers the same --secret-file as well ("openssl rand -base64 32" makes a secret)',
  },
  {
    kind: 'complaint',
    holds: ({ password, passwordFile, usersFile }) =>
      [password, passwordFile, usersFile].filter((given) => given !== undefined).length <= 1,
    otherwise: () =>
      'only one of --password, --password-file and --users-file can be given; a users file sets the password in a line ' +
      '"user default on >PASSWORD ~* &* +@all"',
  },
  {
    kind: 'complaint',
    holds: ({ failureTimeoutMs, heartbeatMs }) => failureTimeoutMs >= HEARTBEATS_PER_WINDOW_MIN * heartbeatMs,
    otherwise: ({ failureTimeoutMs, heartbeatMs }) =>
      `--failure-timeout ${failureTimeoutMs} is too short for three heartbeats, so lost datagrams would look like failures: ` +
      `with --heartbeat ${heartbeatMs}, choose ${HEARTBEATS_PER_WINDOW_MIN * heartbeatMs} or more`,
  },
  {
    kind: 'complaint',
    holds: ({ failureTimeoutMs, leaseMs }) => leaseMs < LEASE_RENEWALS * failureTimeoutMs,
    otherwise: ({ failureTimeoutMs, leaseMs }) =>
      `--lease ${leaseMs} is too long: leases are renewed every third of it, and a slave without one for the failure timeout counts as cut off: ` +
      `with --failure-timeout ${failureTimeoutMs}, choose less than ${LEASE_RENEWALS * failureTimeoutMs}`,
  },
  {
    kind: 'complaint',
    holds: ({ together = [] }) => together.length === 1 || !together.includes(NO_PATTERN),
    otherwise: () => `--together ${NO_PATTERN} cannot be combined with a pattern`,
  },
  {
    kind: 'complaint',
    holds: ({ togetherDatabase = [], databases }) => togetherDatabase.every((one) => Number(one) < databases),
    otherwise: ({ databases }) => `--together-database must be below --databases ${databases}`,
  },
  {
    kind: 'complaint',
    // A move out writes a marker into each partition, for which one database must spread.
    holds: ({ togetherDatabase = [], databases }) => new Set(togetherDatabase.map(Number)).size !== databases,
    otherwise: () =>
      '--together-database must leave out one database: raise --databases, or use --partitions 1',
  },
  {
    kind: 'warning',
    holds: ({ partitions, together, togetherDatabase }) =>
      partitions !== 1 || (together ?? togetherDatabase) === undefined,
    otherwise: () =>
      '--together and --together-database have no effect with --partitions 1: all keys are together',
  },
  {
    kind: 'complaint',
    holds: ({ gatewayOnly, coordination }) => gatewayOnly === 'no' || coordination.length > 0,
    otherwise: () =>
      '--gateway-only needs the coordination servers of its cluster: add --coordination HOST:PEER_PORT for each',
  },
  {
    kind: 'complaint',
    holds: (config) => config.gatewayOnly === 'no' || !namesUsers(config),
    otherwise: () =>
      '--gateway-only takes its users from the cluster: give --password, --password-file and --users-file only to the coordination servers',
  },
  {
    kind: 'complaint',
    holds: ({ minCopies, replicas }) => replicas === 'all' || replicas === 0 || minCopies <= replicas,
    otherwise: ({ minCopies, replicas }) =>
      `--min-replicas ${minCopies} is more than --replicas ${replicas}: every write would be refused`,
  },
  {
    kind: 'complaint',
    holds: ({ replication, replicas }) =>
      !traits[replication].isMajorityEnough || replicas === 0 || isMajorityPossible(replicas),
    otherwise: ({ replication, replicas }) =>
      `--replication ${replication} does not work with --replicas ${replicas}: a quorum must survive the loss of a replica: ` +
      `choose from ${REPLICAS.least} to ${REPLICAS.most}`,
  },
  {
    kind: 'warning',
    holds: ({ replication, replicas }) =>
      !traits[replication].isMajorityEnough || replicas === 0 || Number(replicas) % 2 === 1,
    otherwise: ({ replicas }) =>
      `--replicas ${replicas} survives no more failures than ${Number(replicas) - 1} replicas, since a quorum is a majority`,
  },
  {
    kind: 'complaint',
    holds: (config) => slavePortsOf(config).length === config.withSlaves,
    otherwise: ({ slavePorts, withSlaves }) =>
      `--slave-ports ${slavePorts} must name one port for each slave of --with-slaves ${withSlaves}`,
  },
  {
    kind: 'complaint',
    holds: (config) => sharedPortOf(portsOfCoordination(config)) === undefined,
    otherwise: (config) => sharedPortOf(portsOfCoordination(config)) ?? '',
  },
  {
    kind: 'warning',
    holds: ({ requestTimeoutMs, failureTimeoutMs, leaseMs }) => requestTimeoutMs > failureTimeoutMs + leaseMs,
    otherwise: ({ requestTimeoutMs, failureTimeoutMs, leaseMs }) =>
      `--request-timeout ${requestTimeoutMs} is shorter than a failover can take (--failure-timeout ${failureTimeoutMs} plus --lease ${leaseMs}): ` +
      'requests during a failover get errors',
  },
  {
    kind: 'warning',
    // Without the option, the number is the cluster's, which only the diagnosis knows.
    holds: ({ partitions, withSlaves }) =>
      partitions === undefined || !hasTooFewPartitions(partitions, withSlaves),
    otherwise: ({ partitions, withSlaves }) =>
      `--partitions ${partitions} is low for --with-slaves ${withSlaves}: the slaves get uneven shares`,
  },
];

const slaveRelations: readonly Relation<SlaveConfig>[] = [
  mustHaveSecret,
  ...tlsRelations,
  {
    kind: 'complaint',
    holds: (config) => sharedPortOf(portsOfSlave(config)) === undefined,
    otherwise: (config) => sharedPortOf(portsOfSlave(config)) ?? '',
  },
  {
    kind: 'complaint',
    holds: ({ advertise }) => !isAnyHost(advertise),
    otherwise: ({ advertise }) =>
      `${advertise} means every address of this machine, and others cannot connect to that: ` +
      'use --advertise to name the address that they should use',
  },
];

export const coordinationFindings = (config: CoordinationConfig, hostOption = '--host'): Findings =>
  findings(coordinationRelations, config, hostOption);

export const slaveFindings = (config: SlaveConfig, hostOption = '--host'): Findings =>
  findings(slaveRelations, config, hostOption);

function findings<Config>(
  relations: readonly Relation<Config>[],
  config: Config,
  hostOption: string,
): Findings {
  const broken = relations.filter(({ holds }) => !holds(config));
  const ofKind = (wanted: Relation<Config>['kind']): readonly string[] =>
    broken.filter(({ kind }) => kind === wanted).map(({ otherwise }) => otherwise(config, hostOption));
  return { complaints: ofKind('complaint'), warnings: ofKind('warning') };
}

/** The name of a listener and its port. */
type PortOption = readonly [string, number];

const portsOfSlave = ({ port, peerPort, readPort, nodePort = 0 }: SlaveConfig): readonly PortOption[] => [
  ['--port', port],
  ['--peer-port', peerPort],
  ['--read-port', readPort],
  ['--node-port', nodePort],
];

/** The ports of this server, and of the slaves that it starts. */
function portsOfCoordination(config: CoordinationConfig): readonly PortOption[] {
  const { port, peerPort, httpPort, sentinelPort = 0 } = config;
  const ports: PortOption[] = [
    ['--port', port],
    ['--peer-port', peerPort],
    ['--http-port', httpPort],
    ['--sentinel-port', sentinelPort],
  ];
  for (const [index, at] of slavePortsOf(config).entries()) {
    if (at === 0) continue;
    ports.push([`the port of slave s${index + 1}`, at]);
    if (at + PEER_DISTANCE <= PORT_MAX)
      ports.push([`the peer port of slave s${index + 1}`, at + PEER_DISTANCE]);
  }
  return ports;
}

/** The ports of the slaves that this server starts. 0 lets the system choose, as when this server's own port is 0. */
export function slavePortsOf({ port, withSlaves, slavePorts }: CoordinationConfig): readonly number[] {
  if (slavePorts !== undefined && slavePorts !== '0') return portsOf(slavePorts) ?? [];
  return Array.from({ length: withSlaves }, (_, index) => {
    const next = port + 1 + index;
    return port === 0 || slavePorts === '0' || next > PORT_MAX ? 0 : next;
  });
}

/** A complaint if two listeners on one machine have the same port. */
function sharedPortOf(ports: readonly PortOption[]): string | undefined {
  const holders = new Map<number, string>();
  for (const [name, number] of ports) {
    const holder = number === 0 ? undefined : holders.get(number);
    if (holder !== undefined) return `${holder} and ${name} must differ: both are ${number}`;
    holders.set(number, name);
  }
  return undefined;
}
