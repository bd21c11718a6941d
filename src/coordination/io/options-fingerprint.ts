/**
 * The fingerprint by which a server detects that an operator has edited its cluster-wide options (J14).
 *
 * Fingerprints are stored, so the hashed text is a stored format: if its names, order or stand-ins for absent options
 * changed, an upgrade would look like an edit, and undo what commands have set.
 */
import { createHash } from 'node:crypto';

import { replicasFor } from '../../common/config/redundancy-settings.ts';
import type { CoordinationConfig } from '../../common/config/schema.ts';
import { isSameMaxmemory, maxmemoryOf, NO_MAXMEMORY } from '../../common/maxmemory.ts';
import type { DeclaredUsers } from '../../common/message/servers.ts';
import { linesOf, openUsers } from '../../redis/acl/users.ts';
import { usersBy } from '../settings/merged-users.ts';

/** Stands for an absent `--script-time-limit`. If this very value is given, it is hashed twice. */
const NO_TIME_LIMIT = 5_000;

/** Stands for an absent `--partitions`, whatever number the cluster has. */
const NO_PARTITIONS = 256;

/** A higher `--databases` is hashed under another name. */
const FEW_DATABASES = 256;

export function fingerprintOf(config: CoordinationConfig, declared: DeclaredUsers | undefined): string {
  // Redundant ACL rules, such as `+get` after `+@all`, are not hashed.
  const plain = declared?.kind === 'replace' ? { ...declared, fullLines: undefined } : declared;
  const maxmemory = maxmemoryOf(config);
  const options = [
    hashedSettingsOf(config),
    plain && linesOf(usersBy(plain, openUsers, [])),
    ...(isSameMaxmemory(maxmemory, NO_MAXMEMORY) ? [] : [maxmemory]),
    ...(config.scriptTimeLimitMs === NO_TIME_LIMIT ? [NO_TIME_LIMIT] : []),
    ...(config.redisVersion === undefined ? [] : [config.redisVersion]),
  ];
  return createHash('sha256').update(JSON.stringify(options)).digest('hex');
}

const hashedSettingsOf = (config: CoordinationConfig): object => ({
  partitions: config.partitions ?? NO_PARTITIONS,
  replicas: config.replicas === 'all' ? 0 : config.replicas || replicasFor(config, 1),
  minCopies: Math.max(1, config.minCopies),
  tokens: config.tokens,
  replication: config.replication,
  heartbeatMs: config.heartbeatMs,
  windowMs: config.failureTimeoutMs,
  promiseMs: config.leaseMs,
  requestTimeoutMs: config.requestTimeoutMs,
  databases: Math.min(config.databases, FEW_DATABASES),
  ...(config.databases > FEW_DATABASES && { manyDatabases: config.databases }),
  scriptTimeLimitMs: config.scriptTimeLimitMs ?? NO_TIME_LIMIT,
  ...(config.scriptErrors === 'keep' && { scriptErrors: config.scriptErrors }),
});

/**
 * The given ones among the options that can have the same fingerprint as their absence: `--replicas 2`,
 * `--min-replicas 1` and `--script-errors undo`. Adding or removing one is an edit, too.
 */
export const givenOptionsOf = ({ replicas, minCopies, scriptErrors }: CoordinationConfig): string =>
  [
    ...(replicas === 0 ? [] : ['replicas']),
    ...(minCopies === 0 ? [] : ['min-replicas']),
    ...(scriptErrors === undefined ? [] : ['script-errors']),
  ].join(' ');
