/** What a write set lies on: the data of a partition, or another write set. */
import type { Key } from '../../common/ids.ts';
import type { Prng } from '../../common/util/prng.ts';
import type { DumpedKeys } from '../migrate/dumped-keys.ts';
import type { Conditions } from './conditions.ts';
import type { Changed, Committed, Entry } from './entry.ts';
import type { Time } from './time.ts';

export interface Underlying extends Time, Conditions {
  /** For commands whose answer is left to chance. */
  readonly random: Prng;
  /** A command has taken a field for gone that expired at this time. */
  noteLapse?(time: number): void;
  /** Also finds what has expired. */
  find(key: Key): Entry | undefined;
  /** Whether the key is in the partition of this data. Left out: every key is. */
  holds?(key: Key): boolean;
  /** A script or a pattern asks for a key that its command does not name. */
  stray?(): void;
  /** For a command that comes upon many keys: from now on it says whether they take too long. */
  timer?(): () => boolean;
  /** The owner keeps these from the first MIGRATE on, which asks with `begins`. */
  dumpedKeys?(begins: boolean): DumpedKeys | undefined;
  /** Adds what it has changed, unless that has changed again above it. Undefined, or left out: it has only some of all keys. */
  below?(changed: Changed): Committed | undefined;
}
