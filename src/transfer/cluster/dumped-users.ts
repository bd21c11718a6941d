/**
 * The users of a cluster in its backup: the lines of ACL LIST, in a field of the dump that Redis skips.
 * `restored-users.ts` brings them back.
 */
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
  Buffer.from(HIDDEN + (await userLinesOf(context)).join('\n'), 'latin1');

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

/** The lines in a dump's users field. */
export const userLinesIn = (field: Buffer): readonly string[] =>
  field.toString('latin1').slice(HIDDEN.length).split('\n');

/** The lines of ACL LIST, with one character per byte. */
export async function userLinesOf({ cluster, call }: Context): Promise<readonly string[]> {
  const reply = await cluster.command(['ACL', 'LIST'], { ...call, purpose: 'read' });
  if (!isList(reply)) throw new RefusedError('ERR', 'ACL LIST did not return a list');
  return reply.map((line) => line.toString('latin1'));
}

const isList = (reply: Reply): reply is readonly Buffer[] =>
  Array.isArray(reply) && reply.every((line) => Buffer.isBuffer(line));
