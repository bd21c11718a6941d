/**
 * A failover chooses the owner by its data alone. An owner that has no room for a search index hands over to a follower
 * that has loaded it, and all of the owner's other indexes (protocol, Q7).
 */
import type { SlaveId } from '../../common/ids.ts';
import { type IndexSummary, unloadedNamesIn } from '../../common/message/index-summary.ts';
import { note, settingsOf, type State } from '../state.ts';
import { isCopying, isFit, orderTransfer } from './transfer.ts';
import { named, phrase } from '../../common/text/phrase.ts';

/**
 * How long a follower must be the better one, since members unload a growing index at slightly different times. The
 * time doubles with each handover, or an index that barely fits would keep moving the owner.
 */
const HOLD_MS = { first: 2_000, most: 300_000 };

/** After so long without a handover, the hold starts from its first value again. */
const CALM_MS = 2 * HOLD_MS.most;

export function handOverForIndexes(state: State): void {
  const { now, lastIndexHandover: last } = state;
  const better = betterOwnerOf(state);
  state.betterOwnerSince = better === undefined ? undefined : (state.betterOwnerSince ?? now);
  if (better === undefined || state.betterOwnerSince === undefined) return;
  const isCalm = last === undefined || now - last.at > CALM_MS;
  const holdMs = isCalm ? HOLD_MS.first : Math.min(2 * last.holdMs, HOLD_MS.most);
  if (now - state.betterOwnerSince < holdMs || orderTransfer(state, better) !== undefined) return;
  note(state, 'ordered', phrase`${named(better)} is to take over, since it has more search indexes loaded`);
  state.lastIndexHandover = { at: now, holdMs };
  state.betterOwnerSince = undefined;
}

function betterOwnerOf(state: State): SlaveId | undefined {
  const [owner, ...followers] = state.view.configurations[0]?.members.map(({ slave }) => slave) ?? [];
  // No transfer begins while a replica is being copied.
  if (owner === undefined || settingsOf(state).partitions > 1 || isCopying(state)) return undefined;
  const own = state.sessions.get(owner)?.report?.indexes;
  return followers.find((slave) => {
    const { indexes, outOfSync = 0 } = state.sessions.get(slave)?.report ?? {};
    return isFit(state, slave) && outOfSync === 0 && own && indexes && hasMoreLoaded(indexes, own);
  });
}

function hasMoreLoaded(follower: IndexSummary, owner: IndexSummary): boolean {
  const { names } = unloadedNamesIn(follower);
  const lacking = unloadedNamesIn(owner).names;
  const { building, ready } = follower.counts;
  // The counts alone would differ while FT.CREATE or FT.DROPINDEX has reached only one of the two reports.
  const lacksFewer = names.length < lacking.length && names.every((name) => lacking.includes(name));
  return lacksFewer && building === 0 && ready > owner.counts.ready + owner.counts.building;
}
