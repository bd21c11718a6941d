/** The types of clients in Redis, for CLIENT LIST and CLIENT KILL. Here all clients are `normal` or `pubsub`. */
import type { Failure } from '../../../common/reply.ts';
import { echoing, textOf } from '../../resp/errors.ts';
import type { Session } from '../session/session.ts';

const TYPES: readonly string[] = ['normal', 'master', 'primary', 'replica', 'slave', 'pubsub'];

/** A test for sessions of this type, or an error if there is no such type. */
export function clientTypeOf(arg: Buffer): ((session: Session) => boolean) | Failure {
  const type = textOf(arg).toLowerCase();
  if (!TYPES.includes(type)) return echoing(`ERR Unknown client type '${textOf(arg)}'`);
  return ({ subscriptions }) => type === (subscriptions > 0 ? 'pubsub' : 'normal');
}
