/**
 * The settings that cannot be combined with `--local`, which runs a whole cluster on this host. All other settings are
 * passed on to each of its servers.
 */
import { PORT_MAX } from '../../common/address.ts';
import { serverSettings } from '../../common/config/server-settings.ts';
import type { Setup } from '../config/setup.ts';
import { DISTANCES } from '../parts.ts';

/** The highest `--port` for `--local`, whose servers use the nine ports above it, and nine more 10,000 higher. */
const HIGHEST_PORT = PORT_MAX - DISTANCES.coordination - 9;

export function localComplaints(setup: Setup, hasFile: boolean): readonly string[] {
  const { local, port } = setup.config;
  if (local === 'no') return [];
  const clashes = Object.entries(clashesOf(setup, hasFile)).flatMap(([why, options]) =>
    Object.entries(options)
      .filter(([, isGiven]) => isGiven)
      .map(([option]) => `--local cannot be combined with ${option}: ${why}`),
  );
  return port >= 1 && port <= HIGHEST_PORT
    ? clashes
    : [...clashes, `--local needs a --port from 1 to ${HIGHEST_PORT}`];
}

/** Maps each reason to the options that it rules out, and each option to whether it is given. */
const clashesOf = ({ config, redis }: Setup, hasFile: boolean): Record<string, Record<string, boolean>> => ({
  'it chooses the addresses of its machines, all on 127.0.0.1': {
    '--servers': config.servers.length > 0,
    '--bind': config.bind !== undefined,
    '--advertise': config.advertise !== undefined,
    '--sentinel-port': ![0, config.port + serverSettings.sentinelPort.preset.plus].includes(
      config.sentinelPort,
    ),
  },
  'the machines cannot share one file': {
    'a redis.conf': hasFile,
    '--unixsocket': redis.unixsocket !== '',
    '--pidfile': redis.pidfile !== '',
    '--aclfile': redis.aclfile !== '',
  },
  'it runs one Redis; "npm start" runs a sharded cluster': {
    '--partitions or --cluster-enabled': config.partitions !== 1,
  },
  'writes must go on when any one machine dies': {
    '--replicas other than 3': config.replicas !== 0 && config.replicas !== 3,
    '--min-replicas above 2': config.minCopies > 2,
    '--replication two-phase': config.replication === 'two-phase',
  },
  'it asks the machines for their master without TLS or a password': {
    TLS: config.tlsCert !== undefined || redis['tls-port'] !== '0',
    '--sentinel-password': config.sentinelPassword !== undefined,
  },
  'it runs in the foreground': { '--daemonize': redis.daemonize === 'yes' },
});
