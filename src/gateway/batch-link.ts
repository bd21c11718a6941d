/**
 * Sends batches to the conductor, over a link of their own (protocol, Y2). They bypass the lanes, and are never sent
 * again from here: a batch whose fate is not known gets UNCERTAIN.
 */
import type { Instant } from '../common/time.ts';
import { ownerOf } from '../common/view.ts';
import { CONDUCTING } from '../redis/rounds/records.ts';
import { answer, lostPartition, send } from './lane.ts';
import { stayAtOwners } from './readers.ts';
import { failure } from './refusal.ts';
import type { Routed } from './routing.ts';
import { batchLinkOf, newForward, OWN_REQUESTS, type State } from './state.ts';

export function sendBatch(
  state: State,
  { request, bytes, scripts, clients }: Routed & { readonly kind: 'batch' },
  { deadline, now }: { readonly deadline: Instant; readonly now: Instant },
): void {
  // Like a WATCH, a batch is a write without a number in a lane.
  const forward = newForward(
    { request, client: OWN_REQUESTS, write: true, isWatch: true, deadline, bytes, scripts },
    undefined,
    undefined,
  );
  state.live += 1;
  for (const client of clients) stayAtOwners(state, client, now);
  const conductor = state.view && ownerOf(state.view, CONDUCTING);
  const link = conductor && state.links.get(batchLinkOf(conductor.slave));
  if (state.unavailable.has(CONDUCTING)) answer(state, forward, lostPartition(CONDUCTING));
  else if (link?.open === true && !state.isStopping) send(state, link, forward);
  else answer(state, forward, failure('CLUSTERDOWN', 'no slave can answer for partition 0 right now'));
}
