/**
 * REPLCONF and SYNC, as far as `redis-cli --rdb` needs them:
 *
 *     REPLCONF capa eof ─► REPLCONF rdb-only 1 ─► SYNC ─► a backup, and the end of the connection
 *
 * A SYNC without `rdb-only` comes from a real replica, and is refused: that replica would never receive later writes.
 */
import { Failure, OK } from '../../../common/reply.ts';
import { syntaxError, textOf } from '../../resp/errors.ts';
import type { DispatcherConnection, DispatcherOptions } from './role.ts';
import type { Session, SessionCommand } from './session.ts';

const notForReplicas = new Failure(
  'ERR Piazza does not replicate with Redis: get a backup with redis-cli --rdb FILE (6.2 or later) or piazza-client backup FILE',
);
const notHere = new Failure('ERR a slave has only a part of the keys: ask the gateway for a backup');

/** The connections that have said `rdb-only 1`. */
const wantingRdb = new WeakSet<Session>();

/** `REPLCONF option value …` */
export const replconf: SessionCommand = (args, session) => {
  if (args.length % 2 === 0) return syntaxError;
  for (let at = 1; at < args.length; at += 2) {
    const option = textOf(args[at]).toLowerCase();
    if (option === 'capa') continue;
    if (option !== 'rdb-only' || textOf(args[at + 1]) !== '1') return notForReplicas;
    wantingRdb.add(session);
  }
  return OK;
};

export function sync(connection: DispatcherConnection, sendRdb: DispatcherOptions['sendRdb']): void {
  if (!wantingRdb.has(connection)) connection.reply(notForReplicas);
  else if (sendRdb === undefined) connection.reply(notHere);
  else sendRdb(connection);
}
