/**
 * The version of Redis that a cluster presents (`--redis-version`). Clients infer the available commands from it,
 * although all commands work with either version. Search also takes its defaults from it.
 */

export const REDIS_VERSIONS = ['7.4', '8.4'] as const;

export type RedisVersion = (typeof REDIS_VERSIONS)[number];

/** Programs that were written for earlier releases of Piazza rely on this version. */
export const REDIS_VERSION_PRESET: RedisVersion = '7.4';

export const REDIS_8: RedisVersion = '8.4';

/** The name of the option, and of the setting that CONFIG GET shows. */
export const REDIS_VERSION_OPTION = 'redis-version';

export const redisVersionNamed = (text: string | undefined): RedisVersion | undefined =>
  REDIS_VERSIONS.find((version) => version === text);

/** The version as INFO, HELLO and scripts report it. */
export const fullVersionOf = (version: RedisVersion = REDIS_VERSION_PRESET): string => `${version}.0`;

/** The version as a number, with one byte each for major, minor and patch. */
export const versionNumberOf = (version: RedisVersion): number =>
  fullVersionOf(version)
    .split('.')
    .reduce((number, part) => number * 256 + Number(part), 0);

/** Whether a version from a real server's INFO or dump, such as `8.2.1`, is that of Redis 8 or later. */
export const isRedis8 = (text = ''): boolean => Number.parseInt(text, 10) >= 8;
