/** A change of a key, for keyspace notifications and for clients that cache what they read. */
import type { Key } from './ids.ts';

export interface KeyChange {
  readonly key: Key;
  /**
   * The names that Redis gives to such changes (`set`, `expire`). Empty when a replica reports that it has the change,
   * too.
   */
  readonly events: readonly string[];
}
