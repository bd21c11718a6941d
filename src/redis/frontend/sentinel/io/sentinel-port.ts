/** Opens the Sentinel port: connects `sentinel-handler.ts` to sockets, a clock and its password. */
import { idleClock } from '../../../../common/io/clock.ts';
import type { Log } from '../../../../common/io/log.ts';
import type { Bound } from '../../../../common/io/ports.ts';
import { RateLimitedLog } from '../../../../common/io/rate-limited-log.ts';
import { packageVersion } from '../../../../common/io/version.ts';
import {
  type RespLimits,
  type RespServer,
  type RespServerOptions,
  serveResp,
} from '../../connections/io/server.ts';
import { infoSections, versionSection } from '../../info/info.ts';
import { ProcessInfo } from '../../session/io/process-info.ts';
import { Accounts } from '../../../acl/accounts.ts';
import { passwords } from '../../../acl/io/passwords.ts';
import { DEFAULT_USER } from '../../../acl/user.ts';
import { openUsers, type Users, usersFrom } from '../../../acl/users.ts';
import { SentinelHandler, type SentinelHandlerOptions } from '../sentinel-handler.ts';
import type { RedisVersion } from '../../../../common/redis-version.ts';

const KiB = 1024;
const MiB = 1024 * 1024;

/** Tight limits, since anybody may connect, and Sentinel commands and replies are short. */
const LIMITS: Partial<RespLimits> = {
  request: { argumentBytesMax: KiB, argumentsMax: 128, commandBytesMax: 16 * KiB },
  processGatheredBytesMax: 32 * MiB,
  processUnreadBytesMax: 32 * MiB,
  pushedBytesMax: MiB,
  isPublic: true,
};

export interface SentinelPortOptions
  extends
    Pick<SentinelHandlerOptions, 'names' | 'topology' | 'failover' | 'mayFailOver'>,
    Pick<RespServerOptions, 'host' | 'port' | 'sockets' | 'encryption'> {
  readonly redisVersion: () => RedisVersion;
  readonly password: string | undefined;
  readonly log: Log;
}

export interface SentinelPort extends Bound {
  /** To be called when the topology may have changed. */
  refresh(): void;
}

/** Rejects if it cannot listen, for instance because the port is taken. */
export async function serveSentinel(options: SentinelPortOptions): Promise<SentinelPort> {
  const { host, port, sockets, encryption, names, topology, failover, mayFailOver, password, log } = options;
  const { redisVersion } = options;
  const refusals = new RateLimitedLog(log);
  const hangUps = new RateLimitedLog(log);
  // As in Redis, a Sentinel without a password accepts remote clients, since it reveals only addresses.
  const accounts = new Accounts({
    passwords,
    isProtected: false,
    onRefused: (who) => refusals.warn(`wrong password at the Sentinel port: ${who}`),
  });
  accounts.replace(password === undefined ? openUsers : usersWith(password));
  const process = new ProcessInfo({ version: packageVersion(), role: 'sentinel' });
  const handler = new SentinelHandler({
    names,
    topology,
    failover,
    mayFailOver,
    accounts,
    clock: idleClock,
    redisVersion,
    info: (commands) => infoSections(process.facts(server, commands), [versionSection(redisVersion())]),
    warn: (text) => hangUps.warn(text),
  });
  const server: RespServer = await serveResp({
    host,
    port,
    sockets,
    encryption,
    log,
    handler,
    limits: LIMITS,
  });
  return { port: server.port, close: () => server.close(), refresh: () => handler.refresh() };
}

function usersWith(password: string): Users {
  const hash = passwords.hash(Buffer.from(password, 'utf8').toString('latin1'));
  return usersFrom([`user ${DEFAULT_USER} on #${hash} +@all`]);
}
