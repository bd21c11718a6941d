/**
 * Delays a failover (fence) when the members that it would remove may hold the only complete copy of the data. Such a
 * delay is called a *hold*.
 *
 * The missing slaves stay members, and are sent the fence when they register again. The fence does not wait for a slave
 * that an operator has written off (`piazza-client forget`), or that has returned with another data directory.
 */
import { type Hold, HOLDS_MAX } from '../../common/message/holds.ts';
import { after } from '../../common/time.ts';
import { copyCountOf } from '../../common/failure-domains.ts';
import {
  type Configuration,
  hasMember,
  type Member,
  membersMinOf,
  sameMember,
  isSymmetric,
} from '../../common/view.ts';
import { type FenceRound, isAlive, isAvailable, settingsOf, type State } from '../state.ts';
import { unableToLearn } from './learners.ts';

/**
 * How long a fence waits for a second member's reply. After a power cut, hosts usually boot within this time of each
 * other.
 */
const SECOND_REPLY_MS = 15_000;
/**
 * The longer wait when several members of a `piazza-server` cluster are missing (F9). It allows for a slow boot, and
 * never applies after a single failure.
 */
const SLOW_BOOT_MS = 600_000;

/** Why the fence must not end with this result; undefined if it may. */
export function holdOf(state: State, round: FenceRound, result: Configuration): FenceRound['hold'] {
  const missing = removedBy(state, round, result).map(({ slave }) => slave);
  const who = { missing, present: result.members.map(({ slave }) => slave) };
  if (isAllDamaged(state, round, result)) return { reason: 'damaged', ...who };
  if (isTooFew(state, round, result)) return { reason: 'too-few', ...who };
  const leftMs = Math.ceil(doubtLeftMs(state, round, result));
  return leftMs > 0 ? { reason: 'rebooted', ...who, leftMs } : undefined;
}

/** The holds of all partitions, for the status. Identical holds are merged, with a count of their partitions. */
export function holdsOf({ fences }: State): readonly Hold[] {
  const holds = new Map<string, Hold>();
  for (const { hold } of fences.values()) {
    if (hold === undefined) continue;
    const name = [hold.reason, ...hold.missing.toSorted(), '', ...hold.present.toSorted()].join();
    holds.set(name, { ...hold, partitions: (holds.get(name)?.partitions ?? 0) + 1 });
  }
  return [...holds.values()].slice(0, HOLDS_MAX);
}

/** The members that the fence would remove, and that could return with their data. */
const removedBy = (
  { view, failedStores }: State,
  { intention }: FenceRound,
  result: Configuration,
): readonly Member[] =>
  intention.ask.filter(
    (member) =>
      !hasMember(result, member) &&
      view.slaves.get(member.slave)?.store === member.store &&
      !failedStores.has(member.store) &&
      view.slaves.get(member.slave)?.isGivenUp !== true,
  );

/** Whether the partition would have too few members to accept writes, and no spare slave could be added (F9). */
export function isTooFew(state: State, round: FenceRound, result: Configuration): boolean {
  const { intention, replies } = round;
  const left = result.members.map(({ slave }) => slave);
  const copies = copyCountOf(state.view, left);
  if (copies >= membersMinOf(settingsOf(state))) return false;
  const unable = unableToLearn(state);
  const isSpare = ({ slave, store }: Member): boolean =>
    isAvailable(state, slave) &&
    !unable.has(slave) &&
    !hasMember(result, { slave, store }) &&
    copyCountOf(state.view, [...left, slave]) > copies &&
    (replies.has(slave) || !intention.ask.some((member) => sameMember(member, { slave, store })));
  return removedBy(state, round, result).length > 0 && ![...state.sessions.values()].some(isSpare);
}

/**
 * How much longer to wait for a second member's reply, if the only reply is from a rebooted machine and others may
 * still be starting. That machine may have lost its last commit unnoticed, since damage at the end of a WAL looks like
 * an unfinished write. There is no such doubt if it has caught up with an owner since the reboot (F10).
 */
function doubtLeftMs(state: State, round: FenceRound, result: Configuration): number {
  const [only, second] = round.replies;
  const isInDoubt = only !== undefined && second === undefined && only[1].reply.hasCaughtUp !== true;
  const rebootedAt = isInDoubt ? state.sessions.get(only[0])?.rebootedAt : undefined;
  const missing = removedBy(state, round, result).length;
  if (rebootedAt === undefined || missing === 0) return 0;
  const waitMs = missing > 1 && isSymmetric(settingsOf(state)) ? SLOW_BOOT_MS : SECOND_REPLY_MS;
  return after(rebootedAt, waitMs) - state.now;
}

/**
 * Whether only damaged members would remain, while a missing member may be intact. No replica can be rebuilt from a
 * damaged member (F10).
 */
const isAllDamaged = (state: State, round: FenceRound, result: Configuration): boolean =>
  result.members.every(({ slave }) => state.sessions.get(slave)?.damaged !== undefined) &&
  removedBy(state, round, result).some(({ slave }) => !round.replies.has(slave) || !isAlive(state, slave));
