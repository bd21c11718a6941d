/** The cluster's `--redis-version`, which decides how searches rank their results, and which of them are errors. */
import { RefusedError } from '../../client/errors.ts';
import { fieldOf } from '../../client/handshake.ts';
import { fullVersionOf, REDIS_VERSIONS, type RedisVersion } from '../../common/redis-version.ts';
import type { Context } from '../context.ts';
import { leftOut, type Omission, unverified } from '../omission.ts';

/** Asks with HELLO, which needs no permission. Undefined if `rename-command` hides that. */
export async function redisVersionOf({ cluster, call }: Context): Promise<RedisVersion | undefined> {
  const greeting = await cluster.command(['HELLO'], { ...call, purpose: 'read' }).catch((error: unknown) => {
    if (!(error instanceof RefusedError && error.message.includes('unknown command'))) throw error;
    return undefined;
  });
  const shown = fieldOf(greeting, 'version');
  return REDIS_VERSIONS.find((one) => Buffer.isBuffer(shown) && shown.toString() === fullVersionOf(one));
}

/**
 * The omission if the cluster would not answer searches as the origin of the file `name` did. With `mayChange`, it is only
 * a warning.
 */
export async function otherVersionOf(
  context: Context,
  name: string,
  wanted: string,
  mayChange: boolean,
): Promise<readonly Omission[]> {
  const version = await redisVersionOf(context);
  if (version === wanted) return [];
  const need = `the search indexes of ${name} give the same results only with --redis-version ${wanted}`;
  const other =
    version === undefined
      ? unverified(`${need}, and the cluster does not tell its version`)
      : leftOut(`${need}, and the cluster has ${version}: restart it with that option`);
  if (!mayChange) return [{ ...other, text: `${other.text}; --other-version accepts that` }];
  context.world.complain(other.text);
  return [];
}
