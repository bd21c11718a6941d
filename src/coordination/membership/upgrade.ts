/**
 * The end of an upgrade: the feature version of the cluster rises when all its servers can do what is new (`common/feature-version.ts`).
 *
 *     the last earlier program is gone ─► ten minutes, or an order ─► durable ─► announced, and the new forms are used
 *
 * Until then one can go back. From then on earlier programs are refused (`versions.ts`), and the format of the journal keeps
 * them from leading. Nobody goes back from a new cluster, so that begins with what its slaves can.
 */
import { isFounded } from '../../common/view.ts';
import type { SlaveId } from '../../common/ids.ts';
import { FEATURE_VERSION, featureVersionOf } from '../../common/feature-version.ts';
import { after } from '../../common/time.ts';
import { headChangeOf } from '../reconfiguration/results.ts';
import { note, type State } from '../state.ts';

/** For so long all servers have been upgraded. Whoever finds a fault in the new version can go back meanwhile. */
const UPGRADE_MS = 600_000;

/**
 * Who has yet to be upgraded. A slave that has not registered with this server may be of any version. In a cluster that is still
 * to be founded it has no data, and can be refused when it comes.
 */
export function laggardsOf({ view, sessions, upgrade }: State): readonly string[] {
  const isAwaited = isFounded(view);
  const isOld = (id: SlaveId): boolean =>
    (isAwaited || sessions.has(id)) && featureVersionOf(sessions.get(id)?.program) < FEATURE_VERSION;
  const slaves = [...view.slaves.values()].filter(({ id, stage }) => stage !== 'dead' && isOld(id));
  return [...slaves.map(({ id }) => id), ...upgrade.servers];
}

/** To be called in each step, before anything is planned: the first partitions are given out at the right feature version. */
export function lookForLaggards(state: State): void {
  if (state.level >= FEATURE_VERSION) return;
  const { upgrade, now } = state;
  if (laggardsOf(state).length > 0) upgrade.since = now;
  else if (state.sessions.size === 0 || now < state.planFrom) return;
  else if (upgrade.since === undefined || now >= after(upgrade.since, UPGRADE_MS)) rise(state);
}

function rise(state: State): void {
  const isNew = !isFounded(state.view);
  state.level = FEATURE_VERSION;
  state.changes.push(headChangeOf(state));
  state.continuations.push(() => {
    state.view = { ...state.view, level: FEATURE_VERSION };
    if (!isNew) note(state, 'upgraded', 'the upgrade is finished: earlier versions are refused from now on');
  });
}

/** An operator does not want to wait. The order is answered when that is durable. */
export function finishUpgrade(state: State, request: number): void {
  const laggards = laggardsOf(state);
  const isDone = state.level >= FEATURE_VERSION;
  const refusal =
    isDone || laggards.length === 0 ? undefined : `these must be upgraded first: ${laggards.join(', ')}`;
  if (!isDone && refusal === undefined) rise(state);
  state.continuations.push(() => state.effects.push({ kind: 'order-answer', request, refusal }));
}
