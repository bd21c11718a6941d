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
  { servers, advertise }: ServerConfig,
  isOwnAddress: (host: string) => boolean = isLoopback,
): { readonly advertise?: string; readonly complaints: readonly Complaint[] } {
  const name = hostNameIn(redis);
  if (name === undefined || servers.length > 0 || advertise !== undefined) return { complaints: [] };
  const host = redis[name];
  if (isOwnAddress(host)) return { advertise: host, complaints: [] };
  const remedy = `add advertise ${host} if the server can reach all its own ports there, or remove the line`;
  return { complaints: [`${name}: ${host} is no address of this machine: ${remedy}`] };
}

const PLAIN_PORTS = ['cluster-announce-client-port', 'cluster-announce-port'] as const;
const TLS_PORTS = ['cluster-announce-client-tls-port', 'cluster-announce-tls-port'] as const;

/**
 * The port that cluster clients are to be told in place of the machine's own. The topology has one port for each node,
 * so that of TLS comes first only if plain TCP is off. A line that names the port at which the server listens stands
 * for no NAT.
 */
export function announcedPortOf(redis: RedisSettings, { port }: ServerConfig): number | undefined {
  if (redis['cluster-enabled'] !== 'yes') return undefined;
  const isTlsOnly = port === 0 && redis['tls-port'] !== '0';
  const names = isTlsOnly ? [...TLS_PORTS, ...PLAIN_PORTS] : [...PLAIN_PORTS, ...TLS_PORTS];
  const announced = names.map((name) => Number(redis[name])).find((given) => given !== 0);
  return announced === port || announced === Number(redis['tls-port']) ? undefined : announced;
}

export function announcingWarnings(
  redis: RedisSettings,
  { advertise, servers, port, announcedPort }: ServerConfig & { readonly announcedPort: number | undefined },
): readonly string[] {
  const name = hostNameIn(redis);
  const nodePort = port + NODE_PORT_DISTANCE;
  return [
    ...(name === undefined || redis[name] === advertise
      ? []
      : [
          `cluster clients are told this machine's name in --servers or --advertise, which overrules ${name}`,
        ]),
    ...(announcedPort === undefined || servers.length === 0
      ? []
      : [
          `cluster clients are told port ${announcedPort}: forward it to ${nodePort}, since ${port} answers for all machines`,
        ]),
  ];
}
