/**
 * Slaves that do not come back to a coordination server that has just begun.
 *
 * A slave that reconnects without having restarted shows that the cluster has been running without us. Missing slaves
 * may then have died meanwhile, and are dialled: a refused connection proves a death sooner than a failure timeout.
 * After a start of the whole cluster they are not dialled, because slaves that are still starting refuse connections,
 * too.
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
