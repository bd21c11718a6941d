/** The RDB auxiliary field in which Piazza stores the cluster's `--redis-version`, on which search results depend. */
import {
  isRedis8,
  REDIS_8,
  REDIS_VERSION_PRESET,
  type RedisVersion,
  redisVersionNamed,
} from '../../common/redis-version.ts';

export const VERSION_FIELD = 'piazza-redis-version';

/** The `--redis-version` that matches a dump's origin. Undefined if its auxiliary fields do not tell. */
export function redisVersionIn(about: ReadonlyMap<string, string>): RedisVersion | undefined {
  // In a dump of Piazza, `redis-ver` only names the oldest Redis that is meant to load it.
  if (about.has('piazza-time')) return redisVersionNamed(about.get(VERSION_FIELD));
  if (!about.has('redis-ver')) return undefined;
  return isRedis8(about.get('redis-ver')) ? REDIS_8 : REDIS_VERSION_PRESET;
}
