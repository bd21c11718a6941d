/**
 * Slaves that do not come back to a coordination server that has just begun.
 *
 * One that returns in the same start as before shows that the cluster has been running without us. Then whoever is missing may
 * have died meanwhile, and is dialled: a refused connection proves it, which is quicker than a failure timeout. After a start of the
 * whole cluster everybody is refused, because all are still starting.
 */
import { isFounded } from '../../common/view.ts';
import type { Registration } from '../../common/message/control.ts';
import { type State } from '../state.ts';

/** To be called before this slave has a session. */
export function lookForMissing(state: State, { slave, boot }: Registration): void {
  const known = state.view.slaves.get(slave);
  if (state.sessions.size > 0 || known?.boot.nonce !== boot.nonce) return;
  for (const record of state.view.slaves.values())
    if (record.id !== slave && record.stage !== 'dead') state.effects.push({ kind: 'probe', record });
}

/** Whether each slave is here or dead, so that nobody has to be awaited before the first plan. */
export const areAllAccountedFor = ({ view, sessions }: State): boolean =>
  isFounded(view) && [...view.slaves.values()].every(({ id, stage }) => stage === 'dead' || sessions.has(id));
