/**
 * Decides the version of Redis that the cluster presents. It is part of the shared record, and absent there until
 * something asks for one:
 *
 *     `--redis-version` of a server that begins to lead     if the option was edited (J14), or the record has none
 *     a configuration or data files of Redis 8              only for a new cluster, whose record has none
 */
import { type DumpLoad, loadedOfferOf } from '../../common/dump-load.ts';
import { REDIS_8, type RedisVersion, redisVersionNamed } from '../../common/redis-version.ts';
import { linesOf, openUsers } from '../../redis/acl/users.ts';
import type { UsersRecord } from '../metadata-log.ts';

export interface VersionOptions {
  readonly redisVersion?: string | undefined;
  /** What of a Redis 8 this server was started with, such as a line of its `redis.conf`. */
  readonly redis8Origin?: string | undefined;
}

interface Start {
  readonly isNewCluster: boolean;
  readonly areOptionsNew: boolean;
}

/** The record with which a server begins to lead. */
export function withRedisVersion(
  record: UsersRecord | undefined,
  options: VersionOptions,
  start: Start,
): UsersRecord | undefined {
  const redisVersion = versionOfStart(record?.redisVersion, options, start);
  if (redisVersion === record?.redisVersion) return record;
  return { lines: linesOf(openUsers), ...record, version: (record?.version ?? 0) + 1, redisVersion };
}

function versionOfStart(
  stored: RedisVersion | undefined,
  { redisVersion, redis8Origin }: VersionOptions,
  { isNewCluster, areOptionsNew }: Start,
): RedisVersion | undefined {
  const given = redisVersionNamed(redisVersion);
  if (isNewCluster) return given ?? (redis8Origin === undefined ? undefined : REDIS_8);
  return areOptionsNew ? (given ?? stored) : (stored ?? given);
}

/** Whether the files that the cluster is loading were written by a Redis 8. */
export const isLoadingRedis8 = (load: DumpLoad | undefined): boolean =>
  load?.stage === 'loading' && loadedOfferOf(load)?.age?.isOfRedis8 === true;

export const takenVersionText = (origin: string): string =>
  `this cluster takes --redis-version ${REDIS_8}, because ${origin} comes from a Redis 8`;

/** What the log says when a server that begins to lead has changed the version. */
export const versionNewsOf = ({ redisVersion, redis8Origin = '' }: VersionOptions): string =>
  redisVersion === undefined
    ? takenVersionText(redis8Origin)
    : `this cluster now has --redis-version ${redisVersion}`;
