/**
 * The users of a cluster in its backup: the lines of ACL LIST, in a field of the dump that Redis skips.
 *
 * A restore only adds users. The user who runs it already exists, and so cannot be locked out.
 */
import { counted } from '../../common/text/amounts.ts';
import { USERS_FIELD } from '../../redis/dumps/users-field.ts';
import type { Reply } from '../../common/reply.ts';
import { RefusedError } from '../../client/errors.ts';
import type { Context } from '../context.ts';
import { leftOut, type WithOmissions } from '../omission.ts';

/**
 * A prefix that hides the password hashes from redis-check-rdb, which prints each field up to its first zero byte,
 * often into a log.
 */
const HIDDEN = '\0';

/** The cluster's users, encoded for a dump. */
export const usersOf = async (context: Context): Promise<Buffer> =>
  Buffer.from(HIDDEN + (await listOf(context, 'LIST')).join('\n'), 'latin1');

interface UsersField extends WithOmissions {
  readonly fields: Readonly<Record<string, Buffer>>;
}

/** The users field for a new dump. There is none if this user may not list users. */
export async function usersField(context: Context): Promise<UsersField> {
  try {
    return { fields: { [USERS_FIELD]: await usersOf(context) }, omissions: [] };
  } catch (error) {
    if (!(error instanceof RefusedError)) throw error;
    const text = `the backup is without users: ${error.message}; --without-users accepts that`;
    return { fields: {}, omissions: [leftOut(text)] };
  }
}

/** Adds the users in a dump's users field that the cluster does not have yet. */
export async function addUsers(context: Context, field: Buffer): Promise<void> {
  const { cluster, call, world, json } = context;
  const there = new Set(await listOf(context, 'USERS'));
  const users = field
    .toString('latin1')
    .slice(HIDDEN.length)
    .split('\n')
    .map((line) => line.split(' ').slice(1));
  const missing = users.filter(([name = '']) => !there.has(name));
  for (const args of missing) {
    try {
      await cluster.command(['ACL', 'SETUSER', ...args.map((arg) => Buffer.from(arg, 'latin1'))], call);
    } catch (error) {
      world.complain(`stopped at user ${args[0] ?? ''}: run it again with --merge keep to add the rest`);
      throw error;
    }
  }
  const kept = users.length - missing.length;
  if (!json) world.complain(`added ${counted(missing.length, 'user', 'users')}; ${kept} kept as they were`);
}

async function listOf({ cluster, call }: Context, what: 'LIST' | 'USERS'): Promise<readonly string[]> {
  const reply = await cluster.command(['ACL', what], { ...call, purpose: 'read' });
  if (!isList(reply)) throw new RefusedError('ERR', `ACL ${what} did not return a list`);
  return reply.map((line) => line.toString('latin1'));
}

const isList = (reply: Reply): reply is readonly Buffer[] =>
  Array.isArray(reply) && reply.every((line) => Buffer.isBuffer(line));
