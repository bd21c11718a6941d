/** Slaves whose tables are damaged. */
import type { SlaveId } from '../../common/ids.ts';
import type { FromSlave } from '../../common/message/control.ts';
import type { State } from '../state.ts';

export function onDamaged(state: State, slave: SlaveId, message: FromSlave & { kind: 'damaged' }): void {
  const session = state.sessions.get(slave);
  if (session === undefined) return;
  session.damaged = { partitions: new Set(message.partitions), why: message.why };
  state.mustPlan = true;
}
