/** The first lines that `piazza-server` shows: its version, address, directory and dashboard. */
import { resolve } from 'node:path';

import { type Address, dialHost, formatAddress } from '../../common/address.ts';
import type { Log } from '../../common/io/log.ts';
import { packageVersion } from '../../common/io/version.ts';
import { fullVersionOf, type RedisVersion } from '../../common/redis-version.ts';
import type { Setup } from '../config/setup.ts';

interface Greeting extends Address {
  readonly httpPort: number;
  readonly redisVersion?: RedisVersion;
  readonly dir: string;
  /** Whether the dashboard is served with TLS. */
  readonly hasTls: boolean;
  /** The path of the Unix socket, if clients have no TCP port. */
  readonly socket?: string | undefined;
}

export const greetingOf = ({
  host,
  port,
  httpPort,
  dir,
  hasTls,
  socket,
  redisVersion,
}: Greeting): readonly string[] => [
  `Piazza ${packageVersion()}, for clients of Redis ${fullVersionOf(redisVersion)}`,
  `address    ${socket ?? formatAddress({ host, port })}`,
  `directory  ${dir}`,
  `dashboard  ${hasTls ? 'https' : 'http'}://${formatAddress({ host: dialHost(host), port: httpPort })}/`,
];

export function logGreeting(
  { config, redis, isPlainOff }: Setup,
  bound: Pick<Greeting, 'host' | 'port' | 'httpPort' | 'redisVersion'>,
  log: Log,
): void {
  const socket = isPlainOff && redis['tls-port'] === '0' ? redis.unixsocket : undefined;
  const hasTls = config.tlsCert !== undefined;
  for (const line of greetingOf({ ...bound, dir: resolve(config.dir), hasTls, socket })) log.info(line);
}
