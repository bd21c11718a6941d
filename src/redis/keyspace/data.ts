/** A command that only reads: a function of its arguments and the data. One that writes gets a write set (`write-set.ts`). */
import type { DatabaseMap } from './database-map.ts';
import type { Key } from '../../common/ids.ts';
import type { Reply } from '../../common/reply.ts';
import { EMPTY } from '../../common/util/empty.ts';
import type { Prng } from '../../common/util/prng.ts';
import type { Stamp } from '../../common/time.ts';
import type { AnswerPart } from '../types/answer-part.ts';
import type { LayoutCache } from '../types/json/document/layouts.ts';
import type { Elements, Kind } from './elements.ts';
import type { EncodingLimits } from './encoding-limits.ts';
import type { AllKeys, Entry } from './entry.ts';
import type { Lookups } from './lookups.ts';
import type { Pages } from './pages/open-pages.ts';
import type { Time } from './time.ts';

/** What a command that only reads needs. */
export interface Data extends Time {
  /** What expires then or earlier is gone. It is `now`, except for the commands of a move. */
  readonly expiredUpTo: Stamp;
  /** For commands whose answer is left to chance. */
  readonly random: Prng;
  /**
   * The string there.
   * @throws Refusal if it is something else.
   */
  get(name: Key): Entry | undefined;
  /**
   * The collection there; an empty one if there is nothing.
   * @throws Refusal if it is something else.
   */
  open<T extends Elements>(name: Key, kind: Kind<T>): T;
  /** Whatever is there, to look at it or to move it. */
  entry(name: Key): Entry | undefined;
  /**
   * Such an entry with all elements of a collection, in one record.
   * @throws Refusal if no answer could hold them.
   */
  whole(entry: Entry): Entry;
  /**
   * Whatever is at a key that the command does not name, but comes upon.
   * @throws Refusal if the key is in another partition, or if its script has taken too long.
   */
  beside(name: Key): Entry | undefined;
  /** @throws Refusal if they are in several partitions. */
  allKeys(): AllKeys;
  /** It has taken a field for gone that expired at this time (protocol, H1). */
  noteLapse(time: number): void;
  /** Which part of a long answer is wanted. Undefined: all of it. */
  readonly answerPart?: AnswerPart | undefined;
  readonly databaseMap: DatabaseMap;
  /** Undefined where nobody asks which keys are used. */
  readonly lookups?: Lookups | undefined;
  /** The stored key that a command means by this name. */
  keyOf(name: Key): Key;
  /** Those to which an entry leads. */
  readonly pages: Pages;
  /** Redis' `proto-max-bulk-len`: no string grows beyond it. */
  readonly stringBytesMax: number;
  readonly encodingLimits: EncodingLimits;
  /** From which size on a collection is kept on pages. */
  readonly recordBytes: number;
  readonly layouts: LayoutCache | undefined;
  /** Starts the time that a long search may take. The function says whether that is over. */
  timer(): () => boolean;
  /** Whether a script has called the command. */
  readonly isInScript: boolean;
  /** Runs a script that `args` call. */
  script(args: readonly Buffer[]): Reply;
  /** Runs a command of search. */
  search(args: readonly Buffer[]): Reply;
}

export type Read = (args: readonly Buffer[], data: Data) => Reply;

/** An argument that must exist, because the command's arity has been checked. */
export const argument = (args: readonly Buffer[], index: number): Buffer => args[index] ?? EMPTY;
