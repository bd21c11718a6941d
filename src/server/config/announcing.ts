/** The `cluster-announce-…` directives, which say where cluster clients reach a node. They need `cluster-enabled yes`. */
import { isLoopback } from '../../common/address.ts';
import type { ServerConfig } from '../../common/config/schema.ts';
import { NODE_PORT_DISTANCE } from '../../common/config/slave-settings.ts';
import type { Complaint } from './directives.ts';
import type { RedisSettings } from './redis-settings.ts';

type HostName = `cluster-announce-${'hostname' | 'client-ipv4' | 'client-ipv6' | 'ip'}`;

/** The directive with the host that clients are to be told, if there is one. */
function hostNameIn(redis: RedisSettings): HostName | undefined {
  if (redis['cluster-enabled'] !== 'yes') return undefined;
  const names: HostName[] = [
    'cluster-announce-client-ipv4',
    'cluster-announce-client-ipv6',
    'cluster-announce-ip',
  ];
  if (redis['cluster-preferred-endpoint-type'] === 'hostname') names.unshift('cluster-announce-hostname');
  return names.find((name) => redis[name] !== '');
}

/**
 * The `advertise` that the directives stand for. A machine's own name, in `servers` or `advertise`, overrules them. A
 * server also reaches itself at that host, at more ports than Redis has, so only an address of this machine is taken.
 */
export function announcedOf(
  redis: RedisSettings,
  config: ServerConfig,
  isOwnAddress: (host: string) => boolean = isLoopback,
): { readonly advertise?: string; readonly complaints: readonly Complaint[] } {
  const name = hostNameIn(redis);
  const complaints = portComplaints(redis, config);
  if (name === undefined || config.servers.length > 0 || config.advertise !== undefined)
    return { complaints };
  const host = redis[name];
  if (isOwnAddress(host)) return { advertise: host, complaints };
  const remedy = `add advertise ${host} if the server can reach all its own ports there, or remove the line`;
  return { complaints: [...complaints, `${name}: ${host} is no address of this machine: ${remedy}`] };
}

const PLAIN_PORTS = ['cluster-announce-client-port', 'cluster-announce-port'] as const;
const TLS_PORTS = ['cluster-announce-client-tls-port', 'cluster-announce-tls-port'] as const;

type PortName = (typeof PLAIN_PORTS | typeof TLS_PORTS)[number];

const isTlsOnly = (redis: RedisSettings, { port }: ServerConfig): boolean =>
  port === 0 && redis['tls-port'] !== '0';

const firstGiven = (redis: RedisSettings, names: readonly PortName[]): PortName | undefined =>
  redis['cluster-enabled'] === 'yes' ? names.find((name) => redis[name] !== '0') : undefined;

/** Whether the directive names `port` or `tls-port`. */
const namesOwnPort = (redis: RedisSettings, { port }: ServerConfig, name: PortName): boolean =>
  [`${port}`, redis['tls-port']].includes(redis[name]);

const namesNodePort = (redis: RedisSettings, { port, servers }: ServerConfig, name: PortName): boolean =>
  servers.length > 0 && Number(redis[name]) === (port || Number(redis['tls-port'])) + NODE_PORT_DISTANCE;

/**
 * The port that cluster clients are to be told in place of the machine's own. The topology has one port for each node,
 * so that of TLS counts only if plain TCP is off. A line that names a port at which the server listens stands for no
 * NAT.
 */
export function announcedPortOf(redis: RedisSettings, config: ServerConfig): number | undefined {
  const name = firstGiven(redis, isTlsOnly(redis, config) ? [...TLS_PORTS, ...PLAIN_PORTS] : PLAIN_PORTS);
  if (name === undefined || namesOwnPort(redis, config, name)) return undefined;
  return namesNodePort(redis, config, name) ? undefined : Number(redis[name]);
}

/** Refuses a NAT for TLS alone, since plain clients would be sent there too. */
function portComplaints(redis: RedisSettings, config: ServerConfig): readonly Complaint[] {
  const name = firstGiven(redis, TLS_PORTS);
  if (name === undefined || namesOwnPort(redis, config, name) || namesNodePort(redis, config, name))
    return [];
  if (isTlsOnly(redis, config) || announcedPortOf(redis, config) !== undefined) return [];
  const remedy = 'add port 0 to serve only TLS, or use cluster-announce-port';
  return [`${name}: plain and TLS clients are told the same port: ${remedy}`];
}

type Announcing = ServerConfig & { readonly announcedPort: number | undefined };

export function announcingWarnings(redis: RedisSettings, config: Announcing): readonly string[] {
  const name = hostNameIn(redis);
  const ofHost =
    name === undefined || redis[name] === config.advertise
      ? []
      : [`cluster clients are told this machine's name in --servers or --advertise, which overrules ${name}`];
  return [...ofHost, ...portWarnings(redis, config)];
}

/** In a ring of machines, `port` belongs to a gateway, so the topology never names it. */
function portWarnings(redis: RedisSettings, config: Announcing): readonly string[] {
  const { servers, partitions, port, announcedPort } = config;
  if (servers.length === 0) return [];
  const nodePort = port + NODE_PORT_DISTANCE;
  const why = `since ${port} answers for all machines`;
  if (announcedPort !== undefined)
    return [`cluster clients are told port ${announcedPort}: forward it to ${nodePort}, ${why}`];
  const name = firstGiven(redis, [...PLAIN_PORTS, ...TLS_PORTS]);
  if (name === undefined || partitions === 1 || !namesOwnPort(redis, config, name)) return [];
  return [`${name}: cluster clients are told port ${nodePort}, ${why}: open that port, and name it here`];
}
