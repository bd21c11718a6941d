/** Fails commands at the gateway that must not be sent any more, mostly because their client has left. */
import { unreachable } from '../common/invariant.ts';
import type { Deque } from '../common/util/deque.ts';
import { giveUp } from './lane.ts';
import { forgetReaders } from './readers.ts';
import type { Forward, LinkName, State } from './state.ts';

export type Withdrawal =
  /** The client's connection has ended, or the client has hung up while it was blocked. Queued commands fail. */
  | { readonly kind: 'client-closed'; readonly client: number; readonly isStillReading?: boolean }
  /** The client may have given up its commands. None of them is sent, or sent again (E13). */
  | { readonly kind: 'client-gave-up'; readonly client: number }
  /** Fails the commands that have never been sent, as if they had timed out. */
  | { readonly kind: 'withdraw' };

export const isWithdrawal = (input: { readonly kind: string }): input is Withdrawal =>
  input.kind === 'client-closed' || input.kind === 'client-gave-up' || input.kind === 'withdraw';

export function onWithdrawal(state: State, input: Withdrawal): void {
  switch (input.kind) {
    case 'client-closed':
      return onClientClosed(state, input.client, input.isStillReading === true);
    case 'client-gave-up':
      return onClientGaveUp(state, input.client);
    case 'withdraw':
      return onWithdraw(state);
    default:
      return unreachable(input);
  }
}

function onClientClosed(state: State, client: number, isStillReading: boolean): void {
  // A closed client's commands must not pile up here, nor pop an element that nobody gets.
  sweepClient(state, client);
  const wait = state.waits.get(client);
  if (wait !== undefined) wait.isAbandoned = true;
  if (!isStillReading) forgetReaders(state, client);
}

function onClientGaveUp(state: State, client: number): void {
  sweepClient(state, client);
  for (const { inflight } of state.links.values())
    for (const forward of inflight) forward.isAbandoned ||= forward.client === client;
}

/** Whether a write that was given up is among the link's last `count` commands. */
export function hasAbandonedWrite({ links }: State, link: LinkName, count: number): boolean {
  const inflight = [...(links.get(link)?.inflight ?? [])];
  return inflight.slice(inflight.length - count).some(({ isAbandoned, write }) => isAbandoned && write);
}

function sweepClient(state: State, client: number): void {
  const isTheirs = (forward: Forward): boolean => forward.client === client;
  for (const lane of state.troubled) {
    sweep(state, lane.returned, isTheirs);
    sweep(state, lane.waiting, isTheirs);
  }
}

function onWithdraw(state: State): void {
  for (const lane of state.troubled) sweep(state, lane.waiting, () => true);
}

/** Fails the queued commands that match. The others keep their order. */
export function sweep(state: State, queue: Deque<Forward>, matches: (forward: Forward) => boolean): void {
  for (let left = queue.length; left > 0; left -= 1) {
    const forward = queue.shift();
    if (forward === undefined) return;
    if (matches(forward)) giveUp(state, forward);
    else queue.push(forward);
  }
}
