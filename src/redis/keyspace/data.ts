/**
 * A read command is a function of its arguments and `Data`. A write command gets a write set instead (`write-set.ts`).
 */
import type { CommandError } from './command-error.ts';
import type { DatabaseMap } from './database-map.ts';
import type { Key } from '../../common/ids.ts';
import type { Reply } from '../../common/reply.ts';
import { EMPTY } from '../../common/util/empty.ts';
import type { Prng } from '../../common/util/prng.ts';
import type { Stamp } from '../../common/time.ts';
import type { ReplyPart } from './reply-part.ts';
import type { LayoutCache } from './layouts.ts';
import type { Elements, Kind } from './elements.ts';
import type { EncodingLimits } from './encoding-limits.ts';
import type { AllKeys, Entry } from './entry.ts';
import type { Lookups } from './lookups.ts';
import type { Pages } from './pages/open-pages.ts';
import type { Time } from './time.ts';
import type { HintedSet, VectorHints } from './vector-hints.ts';

/** The view of the data that a read command gets. */
export interface Data extends Time {
  /**
   * Anything that expires at or before this time counts as gone. Equal to `now`, except for commands replayed during a
   * live migration from Redis.
   */
  readonly expiredUpTo: Stamp;
  /** The source of randomness for commands such as SRANDMEMBER. */
  readonly random: Prng;
  /** The string at a key. @throws CommandError if the key holds another type. */
  get(name: Key): Entry | undefined;
  /**
   * The collection at a key, or an empty collection if the key does not exist.
   * @throws CommandError if the key holds another type.
   */
  open<T extends Elements>(name: Key, kind: Kind<T>): T;
  /** The stored entry of a key of any type, to inspect it or to move it. */
  entry(name: Key): Entry | undefined;
  /**
   * Returns an entry with its whole value in one record, even if the value is stored on pages.
   * @throws CommandError if the value is too large for a reply.
   */
  whole(entry: Entry): Entry;
  /**
   * The entry of a key that is not among the command's arguments, such as one that a pattern of SORT finds.
   * @throws CommandError if the key is in another partition, by default with the error of SORT, or if the script time limit is exceeded.
   */
  beside(name: Key, elsewhere?: CommandError): Entry | undefined;
  /** Announces that each look-up will be made for each item, so that borrowed data is fetched for all of them at once. */
  rehearse<Item>(items: readonly Item[], looks: readonly ((item: Item, data: Data) => unknown)[]): void;
  /** Whether the cluster has only one partition. */
  readonly holdsAll: boolean | undefined;
  /** @throws CommandError if the keys are spread over several partitions. */
  allKeys(): AllKeys;
  /** Reports that the command treated a hash field as absent because it expired at `time` (protocol, H1). */
  noteLapse(time: number): void;
  /** The requested part of a long reply, or undefined for the whole reply. */
  readonly replyPart?: ReplyPart | undefined;
  readonly databaseMap: DatabaseMap;
  /** Tracks hits, misses and uses of keys. Undefined where they are not tracked. */
  readonly lookups?: Lookups | undefined;
  /** The stored key for a key name in the command's arguments. Unlike the name, it includes the database. */
  keyOf(name: Key): Key;
  /** The pages of large values, to which their entries point. */
  readonly pages: Pages;
  /** Redis' `proto-max-bulk-len`: no string grows beyond it. */
  readonly stringBytesMax: number;
  readonly encodingLimits: EncodingLimits;
  /** The size above which a collection is kept on pages. */
  readonly recordBytes: number;
  readonly layouts: LayoutCache | undefined;
  /** Starts the time limit for a long search. The returned function says whether the time is up. */
  timer(): () => boolean;
  /** Whether a script has called the command. */
  readonly isInScript: boolean;
  /** Runs the script command (EVAL, FCALL and the like) in `args`. `onWrite` aborts it before its first write. */
  script(args: readonly Buffer[], onWrite?: () => never): Reply;
  /** Runs a search command (`FT.*`). */
  search(args: readonly Buffer[]): Reply;
  /** The index of the vector set at this key, if it has a complete one. */
  vectorHints(name: Key, set: HintedSet): VectorHints | undefined;
}

export type Read = (args: readonly Buffer[], data: Data) => Reply;

/** An argument that must exist, because the command's arity has been checked. */
export const argument = (args: readonly Buffer[], index: number): Buffer => args[index] ?? EMPTY;
