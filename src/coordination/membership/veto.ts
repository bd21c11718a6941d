/**
 * The admin command that makes a slave start or stop voting against all writes (only with `two-phase`).
 *
 *     command ─► sent to a slave ─► the slave confirms ─► OK
 *                                └─► the slave disconnects or times out ─► error
 *
 * So once the operator has the reply, the veto is in effect. It is kept only in the slave's memory, and ends with that
 * process.
 */
import type { SlaveId } from '../../common/ids.ts';
import { after } from '../../common/time.ts';
import { note, sendTo, settingsOf, type State, traitsOf } from '../state.ts';
import type { AdminCommand, AdminRefusal } from './order.ts';
import { named, type Phrase, phrase } from '../../common/text/phrase.ts';

const REPLY_MS = 2_000;

/** Sends the veto command to the slave. Returns the reason if the command is refused. */
export function orderVeto(
  state: State,
  request: number,
  { slave, isOn }: AdminCommand & { kind: 'veto' },
): Phrase | undefined {
  if (!traitsOf(state).isVotedOn)
    return `with --replication ${settingsOf(state).replication}, slaves do not vote on writes`;
  if (!state.view.slaves.has(slave)) return `there is no slave ${slave}`;
  if (!isReachable(state, slave)) return phrase`${named(slave)} cannot be reached`;
  sendTo(state, slave, { kind: 'veto', isOn });
  state.vetoes.set(request, { slave, isOn, until: after(state.now, REPLY_MS) });
  return undefined;
}

const isReachable = ({ sessions }: State, slave: SlaveId): boolean => sessions.get(slave)?.link !== undefined;

/** Handles the slave's confirmation of a veto command. */
export function onVetoing(state: State, slave: SlaveId, isOn: boolean): void {
  for (const [request, veto] of state.vetoes) {
    if (veto.slave !== slave || veto.isOn !== isOn) continue;
    answer(state, request, undefined);
    const text = isOn
      ? phrase`${named(slave)} vetoes all writes from now on`
      : phrase`${named(slave)} no longer vetoes writes`;
    note(state, 'veto', text, { slave });
  }
}

/** Fails the veto commands whose slave is unreachable or has not answered in time. Call this on each tick. */
export function giveUpVetoes(state: State): void {
  for (const [request, { slave, until }] of state.vetoes) {
    if (isReachable(state, slave) && state.now < until) continue;
    answer(state, request, `${slave} did not answer`);
  }
}

function answer(state: State, request: number, refusal: AdminRefusal): void {
  state.vetoes.delete(request);
  state.effects.push({ kind: 'order-answer', request, refusal });
}
