/** WAIT and WAITAOF. Both answer at once, since no write is acknowledged before its replicas have it. */
import { replicasWith } from '../../../common/replication.ts';
import { Failure, type Reply } from '../../../common/reply.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import type { View } from '../../../common/view.ts';
import { notAnInteger } from '../../resp/errors.ts';
import { ArgumentParser } from '../../resp/parse/argument-parser.ts';
import { integerOf } from '../../resp/parse/integer.ts';

const badTimeout = new Failure('ERR timeout is negative');
const notATimeout = new Failure('ERR timeout is not an integer or out of range');
const badLocal = new Failure('ERR value is out of range, value must between 0 and 1');
const badReplicas = new Failure('ERR value is out of range, must be positive');
const notFlushed = new Failure(
  'ERR WAITAOF cannot be used when numlocal is set unless all slaves have --durability fsync',
);

/**
 * The number of replicas guaranteed to have every acknowledged write, in any partition. With quorum replication more
 * replicas may have a write, but only its owner would know.
 */
function replicasIn(view: View): number {
  const members = view.configurations.flatMap(({ epoch, members: all }) => (epoch > 0 ? [all.length] : []));
  return members.length === 0 ? 0 : replicasWith(view.settings.replication, Math.min(...members));
}

export function wait([, wanted = EMPTY, timeoutArg = EMPTY]: readonly Buffer[], view: View): Reply {
  const copies = integerOf(wanted);
  const timeout = integerOf(timeoutArg);
  if (copies === undefined) return notAnInteger;
  if (timeout === undefined) return notATimeout;
  return timeout < 0 ? badTimeout : replicasIn(view);
}

/** `WAITAOF numlocal numreplicas timeout` */
export function waitaof(args: readonly Buffer[], view: View): Reply {
  const parser = new ArgumentParser(args, 1);
  const local = parser.atLeast(0, badLocal, notAnInteger);
  if (local > 1) parser.fail(badLocal);
  parser.atLeast(0, badReplicas);
  parser.atLeast(0, badTimeout, notATimeout);
  const isFlushed = view.configurations.every(({ members }) =>
    members.every(({ slave }) => view.slaves.get(slave)?.durability === 'fsync'),
  );
  if (!isFlushed && local === 1) parser.fail(notFlushed);
  return parser.finish(isFlushed ? [1, replicasIn(view)] : [0, 0]);
}
