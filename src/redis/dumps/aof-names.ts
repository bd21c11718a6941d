/** The file names of a multi-part append-only file (AOF), as Redis 7 writes them. */

const ENDING = /^(|\.\d+\.(base|incr)\.(rdb|aof))$/;

export const MANIFEST_ENDING = '.manifest';

/**
 * Whether `name` is a base or incremental file. Redis 7 adopts an earlier version's single file as its base, under the
 * same name.
 */
export const isPartOf = (appendfilename: string, name: string): boolean =>
  name.startsWith(appendfilename) && ENDING.test(name.slice(appendfilename.length));
