/** REPLICAOF and SLAVEOF. The cluster assigns roles itself, so these commands succeed only if they change nothing. */
import { Failure, OK, Simple } from '../../../common/reply.ts';
import { textOf } from '../../resp/errors.ts';
import { integerOf } from '../../resp/parse/integer.ts';
import { isKeyword } from '../../resp/parse/keyword.ts';
import { argument } from '../../keyspace/data.ts';
import type { SessionCommand } from './session.ts';

const PORT_MAX = 65_535;

const CONNECTED = new Simple('OK Already connected to specified master');

const badPort = new Failure('ERR Invalid master port');
const staysReplica = new Failure(
  'ERR a read port is always a replica: send writes to the main port of any machine',
);
const noReplication = new Failure(
  'ERR Piazza does not replicate with Redis: copy data with piazza-client backup and restore, or move-in and move-out',
);

export const replicaof: SessionCommand = (args, { isForReads }, { standalone }) => {
  const host = argument(args, 1);
  const arg = argument(args, 2);
  if (isKeyword(host, 'no') && isKeyword(arg, 'one')) return isForReads ? staysReplica : OK;
  const port = integerOf(arg);
  if (port === undefined || port < 0 || port > PORT_MAX) return badPort;
  const master = isForReads ? standalone?.master : undefined;
  const isMaster = master?.port === port && master.host.toLowerCase() === textOf(host).toLowerCase();
  return isMaster ? CONNECTED : noReplication;
};
