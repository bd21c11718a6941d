/**
 * Sends the steps of cross-partition transactions over their own link to a slave (protocol, Y1). They bypass the lanes,
 * and are never sent again from here: a step whose outcome is not known gets UNCERTAIN.
 */
import type { Instant } from '../common/time.ts';
import { answer, lostPartition, send } from './lane.ts';
import { stayAtOwners } from './readers.ts';
import { failure } from './refusal.ts';
import type { Routed } from './routing.ts';
import { newForward, type State, stepLinkOf } from './state.ts';

/** The client id of the replies to steps. */
export const STEPS_CLIENT = -3;

export function askForSteps(
  state: State,
  { request, slave, partitions, bytes, scripts }: Routed & { readonly kind: 'steps' },
  { client, deadline, now }: { readonly client: number; readonly deadline: Instant; readonly now: Instant },
): void {
  // Like a WATCH, a step is a write without a number.
  const forward = newForward(
    { request, client: STEPS_CLIENT, write: true, isWatch: true, deadline, bytes, scripts },
    undefined,
    undefined,
  );
  state.live += 1;
  stayAtOwners(state, client, now);
  const link = slave && state.links.get(stepLinkOf(slave));
  const lost = partitions.find((partition) => state.unavailable.has(partition));
  if (link?.open === true && !state.isStopping) send(state, link, forward);
  else answer(state, forward, lost === undefined ? failure('CLUSTERDOWN') : lostPartition(lost));
}
