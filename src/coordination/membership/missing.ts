/**
 * Detects dead slaves quickly after a coordination server has begun to lead.
 *
 * A slave that reconnects without having restarted shows that the cluster has been running without us. Missing slaves
 * may then have died meanwhile, and are dialled: a refused connection proves a death sooner than a failure timeout.
 * After a start of the whole cluster they are not dialled, because slaves that are still starting refuse connections,
 * too.
 */
import { isFounded } from '../../common/view.ts';
import type { Registration } from '../../common/message/control.ts';
import { type State } from '../state.ts';

/** Probes the other slaves if the first slave to register has not restarted. Call this before creating its session. */
export function lookForMissing(state: State, { slave, boot }: Registration): void {
  const known = state.view.slaves.get(slave);
  if (state.sessions.size > 0 || known?.boot.nonce !== boot.nonce) return;
  for (const record of state.view.slaves.values())
    if (record.id !== slave && record.stage !== 'dead') state.effects.push({ kind: 'probe', record });
}

/**
 * Whether every slave has registered or is dead, so that the new leader can plan partition changes without waiting for
 * more slaves.
 */
export const areAllAccountedFor = ({ view, sessions }: State): boolean =>
  isFounded(view) && [...view.slaves.values()].every(({ id, stage }) => stage === 'dead' || sessions.has(id));
