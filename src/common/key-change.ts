/** What has happened to a key, for keyspace notifications and for clients that cache what they read. */
import type { Key } from './ids.ts';
import type { Mark } from './mark.ts';

export interface KeyChange {
  readonly key: Key;
  /**
   * The names that Redis gives to such changes (`set`, `expire`). Empty when a replica reports that it has the change,
   * too.
   */
  readonly events: readonly string[];
  /** The mark of the command that made the change, if it had one. */
  readonly by?: Mark | undefined;
}

/**
 * Reports that a marked command has run, and that its reply follows. It precedes the command's changes, and names no
 * key.
 */
export const RAN: readonly string[] = ['ran'];

/** A marked command has found nothing, and its client is blocked. It names no key. */
export const WAITS: readonly string[] = ['waits'];

/** A marked command has read the key, for a client that caches it. */
export const READ: readonly string[] = ['read'];

/** Whether the change is a `RAN`, `READ` or `WAITS` report. Reports concern only the server that made the mark. */
export const isReport = ({ events: [event] }: KeyChange): boolean =>
  event === RAN[0] || event === READ[0] || event === WAITS[0];

/** Redis counts none of these as a write: they concern consumer groups, or only say what a command has looked at. */
const NO_WRITES = /^(?:xgroup-|xsetid$|keymiss$|ran$|read$|waits$)/;

/** Whether caches must drop the key. */
export const isModification = ({ events }: KeyChange): boolean =>
  events.some((event) => !NO_WRITES.test(event));
