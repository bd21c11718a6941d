/**
 * The command-line options that this server passes to the slaves that it starts (`--with-slaves`).
 *
 * The slaves inherit neither this server's environment settings nor its config file (see `supervisor.ts`), so shared
 * settings are passed explicitly: the bind address, the zone, the secret, the TLS certificate, the log format, the kind
 * of sockets, the memory limit, the Sentinel names, the order of pipelines, whether scripts are translated, and whether
 * `FLUSHALL` is allowed.
 */
import { networkInterfaces } from 'node:os';
import { resolve } from 'node:path';

import { type Address, dialHost, formatAddress, isAnyHost } from '../../../common/address.ts';
import { coordinationSettings, type CoordinationConfig } from '../../../common/config/schema.ts';
import { listsOtherServers } from '../../../common/config/voter-settings.ts';
import { systemMemoryBytes } from '../../../common/io/resources.ts';
import { ownPlaceOf } from '../../io/own-address.ts';

export function childArguments(config: CoordinationConfig, servers: readonly Address[]): readonly string[] {
  const { host, zone, secretFile, protectedMode, tlsCert, tlsKey, tlsClientCa, tlsOnly } = config;
  const { logFormat, logLevel, allowFlush, pipelineOrder, translateScripts, sockets, sentinelName } = config;
  return [
    ...servers.flatMap((server) => ['--coordination', formatAddress(server)]),
    ...(host === coordinationSettings.host.preset
      ? []
      : ['--host', host, '--advertise', advertisedHostOf(config)]),
    ...(zone === undefined ? [] : ['--zone', zone]),
    ...fileArguments('--secret-file', secretFile),
    ...fileArguments('--tls-cert', tlsCert),
    ...fileArguments('--tls-key', tlsKey),
    ...fileArguments('--tls-client-ca', tlsClientCa),
    ...(pipelineOrder === 'partition' ? ['--pipeline-order', pipelineOrder] : []),
    ...(translateScripts === 'no' ? ['--translate-scripts', translateScripts] : []),
    '--tls-only',
    tlsOnly,
    '--protected-mode',
    protectedMode,
    '--log-format',
    logFormat,
    '--log-level',
    logLevel,
    '--allow-flush',
    allowFlush,
    '--sentinel-name',
    sentinelName.join(','),
    '--sockets',
    sockets,
    '--memory-limit',
    `${memoryShareOf(config)}`,
    ...(listsOtherServers(config) ? [] : OF_ONE_MACHINE),
  ];
}

const fileArguments = (option: string, file: string | undefined): readonly string[] =>
  file === undefined ? [] : [option, resolve(file)];

/** The host at which others reach the slaves. A wildcard address cannot be dialled. */
export function advertisedHostOf(config: CoordinationConfig): string {
  const { host, advertise, coordination } = config;
  if (!isAnyHost(host)) return host;
  const outward = Object.values(networkInterfaces())
    .flat()
    .find((address) => address?.family === 'IPv4' && !address.internal);
  const listed = coordination[ownPlaceOf(config).place];
  return advertise ?? listed?.host ?? outward?.address ?? dialHost(host);
}

/** Without `--memory-limit`, the slaves share the machine's memory evenly. Each would otherwise count on all of it. */
const memoryShareOf = ({ memoryLimitBytes, withSlaves }: CoordinationConfig): number =>
  memoryLimitBytes || Math.floor(systemMemoryBytes / Math.max(1, withSlaves));

/** The options for slaves whose cluster stops together with this server. */
const OF_ONE_MACHINE = [
  // Let the system choose these ports; clients learn them from the cluster. A fixed port often collides with a second
  // cluster on this host, whose ports are 1000 higher.
  ['--read-port', '0'],
  ['--node-port', '0'],
  // No slave is left to take over the partitions.
  ['--drain-timeout', '0'],
].flat();
