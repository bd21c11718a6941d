/** The names of an append-only file with several parts, as Redis 7 gives them. */

const ENDING = /^(|\.\d+\.(base|incr)\.(rdb|aof))$/;

export const MANIFEST_ENDING = '.manifest';

/**
 * Whether `name` is a base or incremental file. Redis 7 adopts an earlier version's single file as its base, under the
 * same name.
 */
export const isPartOf = (appendfilename: string, name: string): boolean =>
  name.startsWith(appendfilename) && ENDING.test(name.slice(appendfilename.length));
