/**
 * A change of a key, as reported for keyspace notifications and client-side caching. The same records also report on
 * "marked" commands: commands that a server has tagged so that it can recognize their effects (`mark.ts`).
 */
import { type Key, key as keyOf } from './ids.ts';
import type { Mark } from './mark.ts';
import { EMPTY } from './util/empty.ts';

export interface KeyChange {
  readonly key: Key;
  /**
   * Redis' keyspace event names for the change (`set`, `expire`). Empty if a follower reports that it has applied the
   * change.
   */
  readonly events: readonly string[];
  /** The mark of the command that made the change, if it had one. */
  readonly by?: Mark | undefined;
  /** The change is part of a round, whose conductor has reported it to the gateways (Y6). */
  readonly isTold?: true;
}

export const isTold = (change: KeyChange): boolean => change.isTold === true;

/**
 * A pseudo-event without a key: a marked command has run, and its reply follows. The event precedes the command's
 * changes.
 */
export const RAN: readonly string[] = ['ran'];

/** A pseudo-event without a key: a marked blocking command has found nothing, so its client is blocked. */
export const WAITS: readonly string[] = ['waits'];

/** A pseudo-event: a marked command has read the key, for a client that uses client-side caching. */
export const READ: readonly string[] = ['read'];

/** A pseudo-event: the key was changed by an entry of an earlier owner, which alone knows the real events (M12). */
export const INHERITED: readonly string[] = ['inherited'];

/** A pseudo-event: the key was modified in a way that has no keyspace event, as by XACK. */
export const MODIFIED = 'modified';

/** Stands for keyspace events that will never be reported, although their writes may take effect (M12). */
export const LOST_EVENTS: KeyChange = { key: keyOf(EMPTY), events: ['lost'] };

export const isLoss = ({ events: [event] }: KeyChange): boolean => event === LOST_EVENTS.events[0];

/** Whether the change is a `RAN`, `READ` or `WAITS` report. Reports concern only the server that made the mark. */
export const isReport = ({ events: [event] }: KeyChange): boolean =>
  event === RAN[0] || event === READ[0] || event === WAITS[0];

/** The events that are no modifications: reports of reads and losses. */
const NO_WRITES = /^(?:keymiss|ran|read|waits|lost)$/;

/** Whether caches must drop the key. */
export const isModification = ({ events }: KeyChange): boolean =>
  events.some((event) => !NO_WRITES.test(event));

/** A pseudo-event that begins with this has the hash fields of the event before it, in base64 and between commas. */
const FIELDS = '#';

/**
 * The limit for the messages about one event's fields, if each field gets its own. Beyond it, only the key is
 * reported, so that one command cannot flood the links and the subscribers.
 */
const FIELD_MESSAGES_BYTES_MAX = 16 << 20;
const MESSAGE_BYTES = 64;

export const FIELDS_MAX = FIELD_MESSAGES_BYTES_MAX / MESSAGE_BYTES;

/** The change, with these fields behind each of its events that `fieldsOf` knows. */
export const withFields = (
  change: KeyChange,
  fieldsOf: (event: string) => readonly Buffer[] | undefined,
): KeyChange => ({
  ...change,
  events: change.events.flatMap((event) => [event, ...fieldsEventOf(change.key, fieldsOf(event) ?? [])]),
});

function fieldsEventOf(key: Key, fields: readonly Buffer[]): readonly string[] {
  const bytes = fields.reduce((sum, { length }) => sum + MESSAGE_BYTES + key.length + length, 0);
  if (bytes === 0 || bytes > FIELD_MESSAGES_BYTES_MAX) return [];
  return [FIELDS + fields.map((field) => field.toString('base64')).join()];
}

export const isFieldsEvent = (event: string): boolean => event.startsWith(FIELDS);

export const fieldsIn = (event: string): readonly Buffer[] =>
  event
    .slice(FIELDS.length)
    .split(',')
    .map((text) => Buffer.from(text, 'base64'));
