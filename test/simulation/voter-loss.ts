/** Which directories a fault may destroy without losing the metadata log. */
import type { StoreId } from '../../src/common/ids.ts';
import type { Voter } from '../../src/common/metadata-log/voter.ts';
import { areMajority, compare } from '../../src/common/metadata-log/votes.ts';
import type { CoordinationProcess } from './coordination.ts';

/** Whether the metadata log outlives the loss of this voter: a majority of the others has all of it. */
export function canLose(leader: CoordinationProcess, voter: StoreId, others: readonly Voter[]): boolean {
  const { isSettled, lists } = leader.leadership.election;
  if (!leader.isUp || !isSettled || lists.length !== 1) return false;
  const { at } = leader.voter.durable;
  const left = [leader.voter, ...others].filter(({ store }) => store !== voter);
  const has = (one: StoreId): boolean =>
    left.some(({ store, durable }) => store === one && durable.isWhole && compare(durable.at, at) === 0);
  return areMajority(lists, has);
}
