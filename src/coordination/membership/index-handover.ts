/**
 * A failover chooses the owner by its data alone. If that member has no room for a search index that a follower has
 * loaded, it then hands over to the follower (protocol, Q7).
 *
 * Each owner is checked only once. Members unload a growing index at slightly different times, and following that would
 * keep moving the owner.
 */
import { partition, type SlaveId } from '../../common/ids.ts';
import { type IndexSummary, unloadedNamesIn } from '../../common/message/index-summary.ts';
import { settingsOf, type State } from '../state.ts';
import { isFit, orderTransfer } from './transfer.ts';

const ONLY = partition(0);

export function checkOwnersIndexes(state: State): void {
  if (settingsOf(state).partitions > 1 || state.closed.has(ONLY)) return;
  const [owner, ...followers] = state.view.configurations[ONLY]?.members.map(({ slave }) => slave) ?? [];
  const session = owner && state.sessions.get(owner);
  if (session?.report === undefined || session.nonce === state.checkedOwnerNonce) return;
  const fit = followers.filter((slave) => isFit(state, slave));
  if (handOverIfLacking(state, session.report.indexes, fit)) state.checkedOwnerNonce = session.nonce;
}

/** Returns false if the decision must wait for a build, a report or another transfer. */
function handOverIfLacking(
  state: State,
  own: IndexSummary | undefined,
  followers: readonly SlaveId[],
): boolean {
  const lacking = unloadedNamesIn(own).names;
  if (lacking.length === 0) return own === undefined || isBuilt(own);
  const indexesAt = (slave: SlaveId) => state.sessions.get(slave)?.report?.indexes;
  const built = followers.filter((slave) => isBuilt(indexesAt(slave)));
  const better = built.find((slave) => {
    const { names } = unloadedNamesIn(indexesAt(slave));
    return names.length < lacking.length && names.every((name) => lacking.includes(name));
  });
  return better === undefined
    ? isBuilt(own) && built.length === followers.length
    : orderTransfer(state, better) === undefined;
}

const isBuilt = (summary: IndexSummary | undefined): boolean => summary?.counts.building === 0;
