/**
 * How a command blocks, and whom a change of a key wakes. A command's row says it, and nothing else knows the command:
 *
 *     write('blpop', blpop, '…', { blocks: { timeout: (args) => timeoutOf(args.at(-1)), type: 'list', wakes: 'first', isWokenBy } })
 *
 * The command's function never blocks: it answers nil if there is nothing. The owner then runs it again whenever one of its keys
 * may be ready (`slave/serving/blocking`). `retry`, `probe` and `onWrongType` are only for `retrying-clients.ts`.
 */
import type { Key } from '../../common/ids.ts';
import type { Failure, Reply } from '../../common/reply.ts';
import type { Finding } from './request.ts';

type Args = readonly Buffer[];

/** Sends another command to the owner, in the client's database and behind all that the client has sent. */
export type Query = (name: string, args: Args, hear: (reply: Reply) => void) => void;

export interface BlockingRule {
  /** In milliseconds; 0: for ever. Undefined: this call does not block, as XREAD without BLOCK. An error is the reply. */
  readonly timeout: (args: Args) => number | Failure | undefined;
  /** Those of its keys on which it blocks. By default, all. */
  readonly keys?: (keys: readonly Key[]) => readonly Key[];
  /** A key is ready only if it has this type. */
  readonly type: 'list' | 'zset' | 'stream';
  /** The command also runs again if the key is gone, or has another type. */
  readonly endsWithKey?: true;
  /** `first`: it takes what it finds, so clients are served in the order in which they came. `all`: each is asked for. */
  readonly wakes: 'first' | 'all';
  /** With `first`, clients with the same queue compete for the same elements of a key. By default, all of one type. */
  readonly queue?: (args: Args) => string;
  /** Whether a key may be ready after these keyspace events. The same for all commands of a queue. */
  readonly isWokenBy: (events: readonly string[]) => boolean;
  /** If time alone can make a key ready: how often the command runs again. */
  readonly retryMs?: (args: Args) => number | undefined;
  /** Replaces arguments whose meaning would change while the client is blocked, as `$` in XREAD. It runs before the first attempt. */
  readonly resolve?: (args: Args, query: Query, then: (resolved: Args | Failure) => void) => void;
  /** The command that is sent when this key may be ready. By default, the same again. */
  readonly retry?: (args: Args, ready: Key) => Args;
  /**
   * Finds out whether there is nothing for the command, and takes nothing; undefined if the owner did not say. With it, a new
   * client does not overtake blocked ones. Without it, every new client makes an attempt.
   */
  readonly probe?: (keys: readonly Key[], query: Query, hear: (isEmpty: boolean | undefined) => void) => void;
  /** A retry has met WRONGTYPE. With `other-type` the client stays blocked. By default, the error is its reply. */
  readonly onWrongType?: (keys: readonly Key[], query: Query, hear: (finding: Finding) => void) => void;
}
