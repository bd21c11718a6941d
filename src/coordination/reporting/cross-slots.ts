/**
 * Logs CROSSSLOT errors as events, to tell operators that an application needs cross-partition transactions.
 *
 * Any client can cause this event, so it is rate-limited to keep it from flooding the event log. The limit counts the
 * events in that log, and so also holds across changes of leader.
 */
import { type CrossSlot, withoutPorts } from '../../common/message/cross-slot.ts';
import { note, type State } from '../state.ts';

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;

const EACH_HOUR_MAX = 10;
const EACH_DAY_MAX = 30;

export function noteCrossSlot(state: State, { command, client }: CrossSlot): void {
  const brief = `${command} of ${client}`;
  const text =
    `CROSSSLOT: ${brief} was refused, because its keys, or those of its transaction, are in different partitions. ` +
    'Give keys that are used together the same {tag}, or connect the client to a gateway, which takes any keys together';
  const today = state.chronicle.events.filter(
    ({ kind, at }) => kind === 'cross-slot' && state.wall - at < DAY_MS,
  );
  const lately = today.filter(({ at }) => state.wall - at < HOUR_MS);
  if (today.length >= EACH_DAY_MAX || lately.length >= EACH_HOUR_MAX) return;
  if (today.some((event) => withoutPorts(event.text) === withoutPorts(text))) return;
  note(state, 'cross-slot', text, { level: 'warn', brief });
}
