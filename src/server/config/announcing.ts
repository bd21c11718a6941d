/** The `cluster-announce-…` directives, which say where cluster clients reach a node. They need `cluster-enabled yes`. */
import { isLoopback } from '../../common/address.ts';
import type { ServerConfig } from '../../common/config/schema.ts';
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
  { servers, advertise, port }: ServerConfig,
  isOwnAddress: (host: string) => boolean = isLoopback,
): { readonly advertise?: string; readonly complaints: readonly Complaint[] } {
  const name = hostNameIn(redis);
  const complaints = portComplaints(redis, port);
  if (name === undefined || servers.length > 0 || advertise !== undefined) return { complaints };
  const host = redis[name];
  if (isOwnAddress(host)) return { advertise: host, complaints };
  const remedy = `add advertise ${host} if the server can reach all its own ports there, or remove the line`;
  return { complaints: [...complaints, `${name}: ${host} is no address of this machine: ${remedy}`] };
}

/** Piazza announces the ports at which it listens. */
function portComplaints(redis: RedisSettings, port: number): readonly Complaint[] {
  if (redis['cluster-enabled'] !== 'yes') return [];
  const names = [
    'cluster-announce-port',
    'cluster-announce-tls-port',
    'cluster-announce-client-port',
    'cluster-announce-client-tls-port',
  ] as const;
  return names
    .filter((name) => !['0', `${port}`, redis['tls-port']].includes(redis[name]))
    .map(
      (name) =>
        `${name}: not supported: Piazza announces the port at which it listens, so listen at ${redis[name]}`,
    );
}

export function announcingWarnings(redis: RedisSettings, { advertise }: ServerConfig): readonly string[] {
  const name = hostNameIn(redis);
  return name === undefined || redis[name] === advertise
    ? []
    : [`cluster clients are told this machine's name in --servers or --advertise, which overrules ${name}`];
}
