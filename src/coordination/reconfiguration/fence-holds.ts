/**
 * When a fence has its answers, and still must not end: the members that it would remove may be all that has the data.
 *
 * They stay members, and are asked when they register again. One that an operator has forgotten, or that has come back with
 * another store, is not waited for.
 */
import { after } from '../../common/time.ts';
import { type Configuration, hasMember, type Member, sameMember, isSymmetric } from '../../common/view.ts';
import { type FenceRound, isAlive, isAvailable, settingsOf, type State } from '../state.ts';
import { unableToLearn } from './learners.ts';

/** Machines that lose power together are mostly back within this time of each other. */
const SECOND_ANSWER_MS = 15_000;
/** With F9, the wait for one of two missing members covers a slow boot, too. One death alone never causes that wait. */
const SLOW_BOOT_MS = 600_000;

export const mustStayFenced = (state: State, round: FenceRound, result: Configuration): boolean =>
  isTooFew(state, round, result) || isInDoubt(state, round, result) || isAllDamaged(state, round, result);

/** Those that would be removed, and could return with their data. */
const removedBy = (
  { view, failedStores }: State,
  { intention }: FenceRound,
  result: Configuration,
): readonly Member[] =>
  intention.ask.filter(
    (member) =>
      !hasMember(result, member) &&
      view.slaves.get(member.slave)?.store === member.store &&
      !failedStores.has(member.store),
  );

/** Whether the partition would have too few members to take writes, and nobody to add (F9). */
export function isTooFew(state: State, round: FenceRound, result: Configuration): boolean {
  const { intention, answers } = round;
  if (result.members.length >= (settingsOf(state).membersMin ?? 1)) return false;
  const unable = unableToLearn(state);
  const isSpare = ({ slave, store }: Member): boolean =>
    isAvailable(state, slave) &&
    !unable.has(slave) &&
    !hasMember(result, { slave, store }) &&
    (answers.has(slave) || !intention.ask.some((member) => sameMember(member, { slave, store })));
  return removedBy(state, round, result).length > 0 && ![...state.sessions.values()].some(isSpare);
}

/**
 * Whether the only answer is from a machine that has lost power, while other members may still be starting. Its WAL may have
 * lost its last commit, which looks like a torn write (F10).
 */
function isInDoubt(state: State, round: FenceRound, result: Configuration): boolean {
  const [only, second] = round.answers.keys();
  const session = only === undefined || second !== undefined ? undefined : state.sessions.get(only);
  if (session?.rebootedAt === undefined) return false;
  const missing = removedBy(state, round, result).length;
  const waitMs = missing > 1 && isSymmetric(settingsOf(state)) ? SLOW_BOOT_MS : SECOND_ANSWER_MS;
  return missing > 0 && state.now < after(session.rebootedAt, waitMs);
}

/** Whether only damaged members would be left, from which no other can be rebuilt, while one that is missing may be sound (F10). */
const isAllDamaged = (state: State, round: FenceRound, result: Configuration): boolean =>
  result.members.every(({ slave }) => state.sessions.get(slave)?.damaged !== undefined) &&
  removedBy(state, round, result).some(({ slave }) => !round.answers.has(slave) || !isAlive(state, slave));
