/**
 * Finishes an upgrade: the cluster's feature version rises when all its servers support the new one
 * (`common/feature-version.ts`).
 *
 *     all are upgraded ─► ten minutes, or an admin command ─► slaves store the format ─► durable ─► announced
 *
 * Slaves store the new format number first, because a log entry in the new format may reach a follower before the
 * announcement does. If the follower were killed then, an earlier version would open its directory, and report it as
 * damaged.
 *
 * A downgrade is possible until the format is stored. From then on older versions are refused (`versions.ts`), and
 * cannot lead because they reject the metadata log's format. A new cluster needs no downgrade period, so it starts at
 * once with the feature version that its slaves support.
 */
import { isFounded } from '../../common/view.ts';
import type { SlaveId } from '../../common/ids.ts';
import { FEATURE_VERSION, featureVersionOf } from '../../common/feature-version.ts';
import type { Status } from '../../common/message/admin.ts';
import { after } from '../../common/time.ts';
import { headChangeOf } from '../reconfiguration/results.ts';
import { note, sendTo, type State } from '../state.ts';
import { dropProvisionalRules } from '../settings/slot-rules.ts';

/** The upgrade finishes when all servers have run the new version for this long. Until then operators can downgrade. */
const UPGRADE_MS = 600_000;

/**
 * How long the admin command waits for slaves to store the new format. After that, its reply names the slow slaves, and
 * the upgrade keeps waiting for them.
 */
const REPLY_MS = 3_000;

/**
 * The slaves and servers that still need upgrading. A slave that has not registered here counts as old, since its
 * version is unknown. Before the cluster is founded such a slave is ignored: it has no data, and can be refused later.
 */
function laggardsOf({ view, sessions, upgrade }: State): readonly string[] {
  const isAwaited = isFounded(view);
  const isOld = (id: SlaveId): boolean =>
    (isAwaited || sessions.has(id)) && featureVersionOf(sessions.get(id)?.program) < FEATURE_VERSION;
  const slaves = [...view.slaves.values()].filter(({ id, stage }) => stage !== 'dead' && isOld(id));
  return [...slaves.map(({ id }) => id), ...upgrade.servers];
}

export function upgradeStatusOf(state: State): Pick<Status, 'upgrading' | 'isUpgradeFinal'> {
  // A previous leader may already have told slaves to store the new format.
  const isUpgradeFinal = [...state.sessions.values()].some(
    ({ nextFormat, program }) =>
      nextFormat !== undefined || (program?.format ?? 1) > Math.max(1, state.level),
  );
  return { upgrading: laggardsOf(state), ...(isUpgradeFinal && { isUpgradeFinal }) };
}

/**
 * Finishes the upgrade when it is due and no old server is left. Call this in each step of the coordinator before
 * partitions are assigned, so that a new cluster starts with the right feature version.
 */
export function lookForLaggards(state: State): void {
  if (state.level >= FEATURE_VERSION) return;
  const { upgrade, now } = state;
  const laggards = laggardsOf(state);
  if (laggards.length > 0 || isFounded(state.view)) dropProvisionalRules(state);
  if (laggards.length > 0) {
    upgrade.since = now;
    upgrade.isFinishing = false;
    return answerOrders(state, `these must be upgraded first: ${laggards.join(', ')}`);
  }
  upgrade.isFinishing ||= isDue(state);
  if (upgrade.isFinishing) riseWhenStored(state);
}

const isDue = ({ sessions, now, planFrom, upgrade: { since } }: State): boolean =>
  sessions.size > 0 && now >= planFrom && (since === undefined || now >= after(since, UPGRADE_MS));

function riseWhenStored(state: State): void {
  const awaited = [...state.sessions.values()].filter(
    ({ program, nextFormat }) => program?.format !== undefined && nextFormat !== 'stored',
  );
  if (awaited.length === 0 || !isFounded(state.view)) {
    rise(state);
    return answerOrders(state, undefined);
  }
  for (const session of awaited.filter(
    ({ isWelcome, nextFormat }) => isWelcome && nextFormat === undefined,
  )) {
    session.nextFormat = 'asked';
    sendTo(state, session.slave, { kind: 'store-format', format: FEATURE_VERSION });
  }
  const names = awaited.map(({ slave }) => slave).join(', ');
  answerOrders(state, `the upgrade finishes when these have stored the new format: ${names}`, state.now);
}

export function onFormatStored({ sessions }: State, slave: SlaveId): void {
  const session = sessions.get(slave);
  if (session?.nextFormat === 'asked') session.nextFormat = 'stored';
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

/** Finishes the upgrade now, for an admin command, which is answered when the new feature version is durable. */
export function finishUpgrade(state: State, request: number): void {
  state.upgrade.orders.set(request, after(state.now, REPLY_MS));
  if (state.level >= FEATURE_VERSION) answerOrders(state, undefined);
  else state.upgrade.isFinishing = true;
}

/** Answers the pending admin commands whose deadline is at most `latest`, as soon as this step is durable. */
function answerOrders(state: State, refusal: string | undefined, latest = Infinity): void {
  for (const [request, deadline] of state.upgrade.orders) {
    if (deadline > latest) continue;
    state.upgrade.orders.delete(request);
    state.continuations.push(() => state.effects.push({ kind: 'order-answer', request, refusal }));
  }
}
