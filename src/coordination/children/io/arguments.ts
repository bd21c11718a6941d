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

import { dialHost, isAnyHost } from '../../../common/address.ts';
import { coordinationSettings, type CoordinationConfig } from '../../../common/config/schema.ts';

export function childArguments({
  host,
  logFormat,
  logLevel,
  allowFlush,
  pipelineOrder,
  translateScripts,
  sockets,
  memoryLimitBytes,
  secretFile,
  protectedMode,
  tlsCert,
  tlsKey,
  tlsClientCa,
  tlsOnly,
  sentinelName,
  zone,
}: CoordinationConfig): readonly string[] {
  return [
    ...(host === coordinationSettings.host.preset ? [] : ['--host', host, ...advertiseArguments(host)]),
    ...(zone === undefined ? [] : ['--zone', zone]),
    ...(memoryLimitBytes === 0 ? [] : ['--memory-limit', `${memoryLimitBytes}`]),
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
    // Let the system choose the port; clients learn it from the cluster. A fixed port often collides with a second
    // cluster on this host, whose ports are 1000 higher.
    '--read-port',
    '0',
    // All slaves stop together with this server, so no slave is left to take over their partitions.
    '--drain-timeout',
    '0',
  ];
}

const fileArguments = (option: string, file: string | undefined): readonly string[] =>
  file === undefined ? [] : [option, resolve(file)];

/** A wildcard address cannot be dialled, so slaves bound to it advertise this host's first non-loopback address. */
function advertiseArguments(host: string): readonly string[] {
  if (!isAnyHost(host) || process.env['PIAZZA_ADVERTISE'] !== undefined) return [];
  const outward = Object.values(networkInterfaces())
    .flat()
    .find((address) => address?.family === 'IPv4' && !address.internal);
  return ['--advertise', outward?.address ?? dialHost(host)];
}
