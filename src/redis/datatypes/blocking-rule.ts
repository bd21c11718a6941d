/**
 * How a command blocks, and which clients a change of a key wakes. This is declared in the command table:
 *
 *     write('blpop', blpop, '…', { blocks: { timeout: (args) => timeoutOf(args.at(-1)), type: 'list', wakes: 'first', isWokenBy } })
 *
 * The command's function never blocks: it answers nil if there is nothing. The partition's owner then runs it again
 * whenever one of its keys may be ready (`slave/serving/requests`). For keys of several partitions, each owner
 * wakes the client instead, and its gateway runs the command (`frontend/blocking/spanning-wait.ts`).
 */
import { MODIFIED } from '../../common/key-change.ts';
import type { Key } from '../../common/ids.ts';
import type { Failure, Reply } from '../../common/reply.ts';

type Args = readonly Buffer[];

/** Sends a helper command to the owner, in the client's database and after the client's earlier commands. */
export type Query = (name: string, args: Args, hear: (reply: Reply) => void) => void;

export interface BlockingRule {
  /**
   * The timeout in milliseconds (0 for none), or the error to reply with. Undefined if this call does not block, like
   * XREAD without BLOCK.
   */
  readonly timeout: (args: Args) => number | Failure | undefined;
  /** Selects the keys on which the command blocks. By default, all its keys. */
  readonly keys?: (keys: readonly Key[]) => readonly Key[];
  /** A key is ready only if it has this type, as TYPE names it. */
  readonly type: string;
  /** The command also runs again if the key is gone, or has another type. */
  readonly endsWithKey?: true;
  /**
   * Which clients a change wakes. `first`: the command consumes data, so clients are served in order of arrival. `all`:
   * every client retries.
   */
  readonly wakes: 'first' | 'all';
  /**
   * With `first`, clients with the same queue name compete for a key's elements. By default, all commands of a data
   * type share a queue.
   */
  readonly queue?: (args: Args) => string;
  /** Whether a key may be ready after these keyspace events. The same for all commands of a queue. */
  readonly isWokenBy: (events: readonly string[]) => boolean;
  /** If time alone can make a key ready: how often the command runs again. */
  readonly retryMs?: (args: Args) => number | undefined;
  /** Resolves arguments whose meaning changes over time, such as `$` in XREAD. Runs before the first attempt. */
  readonly resolve?: (args: Args, query: Query, then: (resolved: Args | Failure) => void) => void;
  /** A blocking command that finds something if this one does at some of its keys, given by their places among them. */
  readonly part: (args: Args, places: readonly number[]) => Args;
}

/** The keyspace events that never add elements to a key. */
const ADDS_NOTHING: ReadonlySet<string> = new Set(
  `del expired expire persist rename_from move_from lpop rpop lrem lset ltrim
   zpopmin zpopmax zrem zremrangebyrank zremrangebyscore zremrangebylex`.split(/\s+/),
);

export const mayAddElements = (events: readonly string[]): boolean =>
  !events.every((event) => event === MODIFIED || ADDS_NOTHING.has(event));

/**
 * The result of one attempt to run the command at the key's owner (primary). `answer`: an element, or an error for the
 * client. `nothing`: no element yet. `refused`: nothing was done, and a later attempt may succeed.
 */
export type Finding = 'answer' | 'nothing' | 'refused';
