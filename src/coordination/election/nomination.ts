/** Tells the election who could be a voter: the connected candidates, and the absent servers that keep their vote. */
import type { SlaveId } from '../../common/ids.ts';
import type { View } from '../../common/view.ts';
import type { AbsentVoters } from './absent-voters.ts';
import { candidatesOf } from './candidates.ts';
import { type ElectionContext, hasOtherServers } from './election-context.ts';

export function nominateVoters(context: ElectionContext, absent: AbsentVoters, view: View): void {
  const { options, election, callers } = context;
  const { own, votersMax, zone } = options;
  const { term, lists } = election;
  const beside = slavesBesideServers(context, absent);
  const candidates = candidatesOf(callers.all, view, { own: own.store, zone, term, lists, beside });
  const servers = callers.servers.map(([, caller]) => caller);
  const listed = options.serverPosition().servers;
  const kept = absent.keptCandidatesOf({ lists, candidates, servers, listed });
  const { failureTimeoutMs } = view.settings;
  election.nominate({ candidates: [...candidates, ...kept], votersMax, failureTimeoutMs });
}

function slavesBesideServers(
  context: ElectionContext,
  absent: AbsentVoters,
): ReadonlySet<SlaveId | undefined> {
  const others = [...context.callers.all.map(([, caller]) => caller), ...absent.callers];
  return new Set(hasOtherServers(context) ? [context.options, ...others].map(({ beside }) => beside) : []);
}
