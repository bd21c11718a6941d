/** The services that a script needs from the code that runs it. */
import type { RedisVersion } from '../../common/redis-version.ts';
import type { Reply } from '../../common/reply.ts';
import type { Suspendable } from './suspension.ts';

export interface Host {
  /**
   * Runs a command for `redis.call`, and returns its reply in the given RESP version. An exception from this function
   * ends the script; `pcall` cannot catch it.
   */
  readonly call: (args: readonly Buffer[], protocol: 2 | 3) => Reply;
  /** Replaces `call` where a stepwise run can be suspended (`suspension.ts`). Only the host of such a run has it. */
  readonly callStepwise?: ((args: readonly Buffer[], protocol: 2 | 3) => Suspendable<Reply>) | undefined;
  /** Whether the script's user may run this command; `undefined` if there is no such command. */
  readonly mayCall: (args: readonly Buffer[]) => boolean | undefined;
  /** Writes a line to the server's log. `level` ranges from 0 (debug) to 3 (warning). */
  readonly log: (level: number, text: string) => void;
  /** The processor time so far, for `os.clock`. */
  readonly processorMs: () => number;
  /** The version that the `redis` table names. Defaults to that of a cluster without `--redis-version`. */
  readonly redisVersion?: RedisVersion;
  /**
   * Takes a function that undoes a change to a library's variables. If the run is discarded, the host must call these
   * functions, the last one first, before the library runs again.
   */
  readonly onUndo?: (undo: () => void) => void;
}
