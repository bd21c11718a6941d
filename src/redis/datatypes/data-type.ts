/**
 * Everything that a data type adds to a server. Each type declares it in `registration.ts` of its folder, and `table.ts`
 * lists the types.
 */
import type { Key } from '../../common/ids.ts';
import type { WriteSet } from '../keyspace/write-set.ts';
import type { TypeDescriptor } from './descriptor.ts';
import type { Row } from './row.ts';

export interface DataType<Name extends string = never> {
  /**
   * How values are stored, dumped and restored. Omitted by strings, and by types that are stored as another type, as a
   * geospatial index is a sorted set.
   */
  readonly descriptor?: TypeDescriptor<Name>;
  readonly commands: readonly Row[];
  /**
   * A line for each command that Valkey lacks or describes differently, in the format of
   * `commands/command-metadata.ts`. Naming a new ACL category here creates it.
   */
  readonly metadata?: string;
  readonly events: EventClass;
  /** Set for a type that Redis has in a module. */
  readonly module?: Module;
  /**
   * Called before RENAME moves a value, for a type whose values name each other's keys. It may throw a `CommandError`.
   */
  readonly beforeRename?: (from: Key, to: Key, writeSet: WriteSet) => void;
  /** Called when COPY has made a value of such a type. */
  readonly afterCopy?: (name: Key, writeSet: WriteSet) => void;
}

/** The keyspace events that one letter of `notify-keyspace-events` selects. */
export interface EventClass {
  /** One of Redis' letters. The types of all modules share `d`. */
  readonly letter: string;
  /** Matches the events' names. If several types match, the first in `table.ts` wins. */
  readonly names: RegExp;
}

export interface Module {
  /** The name in MODULE LIST. */
  readonly name: string;
  /** 20809 is 2.8.9. */
  readonly version: number;
  /** Set if the module has the version of Redis itself from Redis 8 on. `version` is then that of Redis Stack 7.4. */
  readonly hasRedisVersion?: boolean;
  /**
   * The group in the metadata of the module's commands. It is also the module's name in Valkey, and the stem of the file
   * names that `loadmodule` accepts: `json` stands for `rejson.so` and `libjson.so`.
   */
  readonly group: string;
}
