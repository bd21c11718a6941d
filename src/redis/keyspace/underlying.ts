/** The layer underneath a write set: the data of a partition, or another write set. */
import type { Key } from '../../common/ids.ts';
import type { Prng } from '../../common/util/prng.ts';
import type { DumpedKeys } from './dumped-keys.ts';
import type { Conditions } from './conditions.ts';
import type { Changed, Committed, Entry } from './entry.ts';
import type { TypeOfRecord } from './stored-type.ts';
import type { Time } from './time.ts';
import type { Failure, Reply } from '../../common/reply.ts';

export interface Underlying extends Time, Conditions {
  /** The source of randomness for commands such as SRANDMEMBER. */
  readonly random: Prng;
  /** The source of page ids, if it must not repeat where `random` does. */
  readonly pageRandom?: Prng | undefined;
  readonly typeOfRecord: TypeOfRecord;
  /** Reports that a command treated a hash field as absent because it expired at `time`. */
  noteLapse?(time: number): void;
  /** Looks up an entry, even if it has expired. */
  find(key: Key): Entry | undefined;
  /** Whether the key belongs to this partition. If omitted, every key does. */
  holds?(key: Key): boolean;
  /** Called when a script or a SORT pattern accesses a key that its command does not name. */
  stray?(): void;
  /** Starts the time limit for a command that visits many keys. The returned function says whether the time is up. */
  timer?(): () => boolean;
  /** The keys that were dumped for MIGRATE. Undefined until a call with `begins` has turned this tracking on. */
  dumpedKeys?(begins: boolean): DumpedKeys | undefined;
  /**
   * Adds this layer's changes to `changed`, except for keys that a higher layer has changed again, and returns the
   * committed keys. Omitted, or returns undefined, if the partition does not hold all keys.
   */
  below?(changed: Changed): Committed | undefined;
}

/** Runs the scripts of EVAL and its relatives. `args` begins with the command's name. */
export interface ScriptRunner<On> {
  /** With `onWrite`, the script runs as one that only reads. That function must throw, which aborts it. */
  run(args: readonly Buffer[], writeSet: On, onWrite?: () => never): Reply;
  /** The error for a script's commands that need space, and a runner that has another one. */
  readonly refusalToGrow?: Failure | undefined;
  under?(refusalToGrow: Failure): ScriptRunner<On>;
}
