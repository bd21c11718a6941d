/**
 * What WAIT and WAITAOF ask for. No write is acknowledged before its replicas have it, so the view alone decides their
 * replies. `frontend/blocking/replica-wait.ts` blocks a client while the view has too few replicas.
 */
import { replicasWith } from '../../../common/replication.ts';
import { Failure, type Reply } from '../../../common/reply.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import type { View } from '../../../common/view.ts';
import type { CommandSpec } from '../registry.ts';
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

export interface ReplicaDemand {
  /** 0 means no timeout. */
  readonly timeoutMs: number;
  isMetBy(view: View): boolean;
  replyIn(view: View): Reply;
}

/** The members of the partition that has the fewest, its owner included. */
function membersIn({ configurations }: View): number {
  const members = configurations.flatMap(({ epoch, members: all }) => (epoch > 0 ? [all.length] : []));
  return members.length === 0 ? 1 : Math.min(...members);
}

/**
 * The number of replicas guaranteed to have every acknowledged write, in any partition. With quorum replication more
 * replicas may have a write, but only its owner would know. So a wait ends once there are enough members.
 */
const replicasIn = (view: View): number => replicasWith(view.settings.replication, membersIn(view));

const isFlushed = ({ configurations, slaves }: View): boolean =>
  configurations.every(({ members }) =>
    members.every(({ slave }) => slaves.get(slave)?.durability === 'fsync'),
  );

export const isWait = ({ name }: CommandSpec): boolean => name === 'wait' || name === 'waitaof';

export const replicaDemandOf = (
  { name }: CommandSpec,
  args: readonly Buffer[],
  view: View,
): ReplicaDemand | Failure => (name === 'wait' ? ofWait(args) : ofWaitaof(args, view));

const replyAtOnce = (demand: ReplicaDemand | Failure, view: View): Reply =>
  demand instanceof Failure ? demand : demand.replyIn(view);

/** The replies in a transaction or script, where neither command blocks. */
export const wait = (args: readonly Buffer[], view: View): Reply => replyAtOnce(ofWait(args), view);
export const waitaof = (args: readonly Buffer[], view: View): Reply =>
  replyAtOnce(ofWaitaof(args, view), view);

/** `WAIT numreplicas timeout` */
function ofWait([, wanted = EMPTY, timeoutArg = EMPTY]: readonly Buffer[]): ReplicaDemand | Failure {
  const replicas = integerOf(wanted);
  const timeout = integerOf(timeoutArg);
  if (replicas === undefined) return notAnInteger;
  if (timeout === undefined) return notATimeout;
  if (timeout < 0) return badTimeout;
  return { timeoutMs: Number(timeout), isMetBy: (view) => membersIn(view) > replicas, replyIn: replicasIn };
}

/** `WAITAOF numlocal numreplicas timeout` */
function ofWaitaof(args: readonly Buffer[], first: View): ReplicaDemand | Failure {
  const parser = new ArgumentParser(args, 1);
  const local = parser.atLeast(0, badLocal, notAnInteger);
  if (local > 1) parser.fail(badLocal);
  const replicas = parser.atLeast(0, badReplicas);
  const timeoutMs = parser.atLeast(0, badTimeout, notATimeout);
  if (local === 1 && !isFlushed(first)) parser.fail(notFlushed);
  return parser.finish<ReplicaDemand>({
    timeoutMs,
    isMetBy: (view) => (isFlushed(view) ? membersIn(view) > replicas : local === 0 && replicas === 0),
    replyIn: (view) => (isFlushed(view) ? [1, replicasIn(view)] : [0, 0]),
  });
}
