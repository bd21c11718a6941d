/**
 * Runs admin commands that change a cluster-wide setting. Each is answered when its change is in force everywhere (S1,
 * L9).
 *
 *     command ─► the change is durable ─► sent to our gateway and to all slaves ─────► all confirm ─► OK
 *                                                                                      └─► 2 s ─► error, with names
 */
import { after } from '../../common/time.ts';
import type { SlaveId } from '../../common/ids.ts';
import { hasMember } from '../../common/view.ts';
import { traits } from '../../common/replication.ts';
import { repeatable } from '../../redis/frontend/scripting/libraries.ts';
import type { State } from '../state.ts';
import { type Shared, type SharedCommand, unconfirmedText } from '../membership/order.ts';
import { librariesText, withLibraries } from './functions.ts';
import { dumpText, withDump } from './loading.ts';
import { maxmemoryText, withEdit, withMaxmemory } from './maxmemory.ts';
import { isFirstStage, moveText, withMove } from './moves.ts';
import { SETTINGS_TEXT, withSettings } from './saved-settings.ts';
import { publish, sharedOf } from './shared-record.ts';
import { usersText, withConfigured, withUsers } from './users.ts';

const REPLY_MS = 2_000;

export function orderSetting(state: State, request: number, order: SharedCommand): void {
  const { users } = state;
  const changed = changedBy(state, order);
  if (changed === undefined || typeof changed === 'string') {
    state.effects.push({ kind: 'order-answer', request, refusal: changed });
    return;
  }
  const shared = order.kind === 'users' ? withConfigured(state, changed, order.change) : changed;
  publish(state, shared, (record) => {
    const slaves = [...state.view.slaves.values()];
    users.orders.set(request, {
      kind: order.kind,
      version: record.version,
      until: after(state.now, REPLY_MS),
      unheard: new Set(slaves.map(({ id }) => id)),
      needsDeadMembers:
        order.kind === 'move' &&
        isFirstStage(changed) &&
        traits[state.view.settings.replication].isSelfGoverned,
    });
    answerThose(state);
  });
}

/** The shared settings after the command, or why it is refused. Undefined if the change is in force already. */
function changedBy(state: State, order: SharedCommand): Shared | string | undefined {
  const shared = sharedOf(state);
  switch (order.kind) {
    case 'users':
      return withUsers(state, shared, order.change);
    case 'functions':
      return withLibraries(
        state,
        shared,
        order.isRepeatable ? repeatable(shared.libraries, order.change) : order.change,
      );
    case 'maxmemory':
      return withMaxmemory(shared, order.change);
    case 'options':
      return withEdit(state, shared, order.change);
    case 'settings':
      return withSettings(shared, order.change);
    case 'move':
      return withMove(shared, order.change);
    case 'dump':
      return withDump(state, shared, order.change);
  }
}

/** The change in words, without passwords or their hashes. */
export function changeText(order: SharedCommand): string {
  switch (order.kind) {
    case 'users':
      return usersText(order.change);
    case 'functions':
      return librariesText(order.change);
    case 'maxmemory':
      return maxmemoryText(order.change);
    case 'options':
      return `its options were edited: ${maxmemoryText(order.change)}, unless that edit was already applied`;
    case 'settings':
      return SETTINGS_TEXT;
    case 'move':
      return moveText(order.change);
    case 'dump':
      return dumpText(order.change);
  }
}

/** A slave confirms that it has applied this version of the shared settings. */
export function onUsersHeard(state: State, slave: SlaveId, version: number): void {
  for (const order of state.users.orders.values()) if (order.version <= version) order.unheard.delete(slave);
  answerThose(state);
}

/** Answers the admin commands that all slaves have confirmed, or that have timed out. Also call this on each tick. */
export function answerThose(state: State): void {
  for (const [request, { kind, unheard, until, needsDeadMembers }] of state.users.orders) {
    const silent = [...unheard].filter((id) => mustConfirm(state, id, needsDeadMembers));
    if (silent.length > 0 && state.now < until) continue;
    state.users.orders.delete(request);
    const refusal = silent.length === 0 ? undefined : unconfirmedText(kind, 'slaves', silent);
    state.effects.push({ kind: 'order-answer', request, refusal });
  }
}

function mustConfirm({ view }: State, slave: SlaveId, needsDeadMembers: boolean): boolean {
  const record = view.slaves.get(slave);
  if (record?.stage !== 'dead') return record !== undefined;
  return (
    needsDeadMembers && view.configurations.some((one) => hasMember(one, { slave, store: record.store }))
  );
}
