/**
 * The event log: what happened in the cluster, and why.
 *
 *     added ─► with the next commit ─► durable: shown
 *
 * An event is written with the next commit of the metadata log, or on the next tick, so it delays nothing. Only durable
 * events are shown. Otherwise an event number that an operator has seen could be reused after a crash.
 *
 * Invariants
 *   1. Numbers go up by one, also across restarts of the coordination server.
 *   2. Only the newest `EVENTS_MAX` are kept, here and in the metadata log.
 */
import { invariant } from '../../common/invariant.ts';
import type { ClusterEvent } from '../../common/message/admin.ts';
import type { Change } from '../../common/store/ordered-store.ts';
import { eventChange, eventRemoval } from '../metadata-log.ts';

/** Enough events for days of a quiet cluster, or half an hour of a troubled one. They take a few hundred kilobytes. */
export const EVENTS_MAX = 1_000;

export interface Chronicle {
  /** The newest events, oldest first. */
  readonly events: ClusterEvent[];
  /** The number of the newest event. */
  last: number;
  /** The number of the last event passed to the metadata log. */
  recorded: number;
  /** The number of the last durable event. */
  durable: number;
}

export function chronicleOf(recorded: readonly ClusterEvent[]): Chronicle {
  const last = recorded.at(-1)?.number ?? 0;
  return { events: recorded.slice(-EVENTS_MAX), last, recorded: last, durable: last };
}

export function add(chronicle: Chronicle, event: Omit<ClusterEvent, 'number'>): void {
  chronicle.last += 1;
  chronicle.events.push({ number: chronicle.last, ...event });
  if (chronicle.events.length > EVENTS_MAX) chronicle.events.shift();
}

export const isBehind = ({ last, recorded }: Chronicle): boolean => recorded < last;

/** The changes that write the new events and delete the oldest. Also advances `recorded`. */
export function changesOf(chronicle: Chronicle): readonly Change[] {
  const { events, recorded, last } = chronicle;
  const fresh = events.filter(({ number }) => number > recorded);
  const outdated: Change[] = [];
  for (let number = Math.max(recorded, EVENTS_MAX) + 1; number <= last; number += 1)
    outdated.push(eventRemoval(number - EVENTS_MAX));
  chronicle.recorded = last;
  return [...outdated, ...fresh.map(eventChange)];
}

/** The durable events with a number above `since`. */
export const eventsSince = ({ events, durable }: Chronicle, since: number): readonly ClusterEvent[] =>
  events.filter(({ number }) => number > since && number <= durable);

export function checkInvariants({ events, last, recorded, durable }: Chronicle): void {
  invariant(events.length <= EVENTS_MAX, 'no more events are kept than there is room for');
  invariant(durable <= recorded && recorded <= last, 'an event is recorded, then durable');
  events.forEach(({ number }, index) =>
    invariant(number === last - events.length + 1 + index, 'events are numbered without a gap'),
  );
}
