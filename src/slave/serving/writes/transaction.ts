/**
 * A transaction as one write: each command is evaluated on top of those before it, and all their effects make one log
 * entry. So every follower has either the whole transaction or nothing of it.
 */
import { isLimit } from '../../../common/fault.ts';
import type { Data } from '../../../redis/keyspace/data.ts';
import { changedLibraries, type Libraries } from '../../../redis/frontend/scripting/libraries.ts';
import { librariesOrderIn } from '../../../redis/frontend/session/functions.ts';
import type { Queued } from '../../../redis/frontend/transactions/transaction.ts';
import { noteProgress } from '../../../common/progress.ts';
import { Failure, NO_LIST, OK, type Reply } from '../../../common/reply.ts';
import type { Write, WriteSet } from '../../../redis/keyspace/write-set.ts';
import { CommandError, TOO_SLOW } from '../../../redis/keyspace/command-error.ts';
import { runPart } from '../../../redis/commands/part.ts';
import { repliesTo } from '../../../redis/keyspace/reply-size.ts';
import { keysOf } from '../../../redis/commands/check.ts';
import { keyIn } from '../../../common/ids.ts';
import { crossSlot } from '../../../redis/resp/errors.ts';

interface Functions {
  libraries: Libraries;
}

/** Builds a transaction's write, which does nothing unless `isUnchanged` confirms the watched keys. */
export const transactionOf =
  (commands: readonly Queued[], isUnchanged: (data: Data) => boolean, scripts: Functions): Write =>
  (_, writeSet) => {
    const isLate = writeSet.timer();
    if (!isUnchanged(writeSet)) return NO_LIST;
    const { libraries } = scripts;
    try {
      return repliesTo(commands, (command) => {
        noteProgress();
        if (writeSet.holdsAll === false) checkHeld(writeSet, command);
        const reply =
          command.spec.name === 'function' ? change(scripts, command) : runPart(writeSet, command);
        checkOutcome(reply, isLate);
        return reply;
      });
    } finally {
      scripts.libraries = libraries;
    }
  };

/**
 * Applies a FUNCTION command for the rest of this transaction only. The server that the client is connected to makes
 * the permanent change, and supplies the reply (L12).
 */
export function change(scripts: Functions, { args }: Queued): Reply {
  const order = librariesOrderIn(args);
  const changed = order instanceof Failure ? order : changedLibraries(scripts.libraries, order.change);
  if (changed instanceof Failure) return changed;
  scripts.libraries = changed;
  return OK;
}

/** Aborts the transaction if it has hit a limit. All its commands share one script time limit (L4). */
function checkOutcome(reply: Reply, isLate: () => boolean): void {
  if (isLate()) throw TOO_SLOW;
  // Abort on a Piazza-specific limit, since later commands assume that this one ran as in Redis. For example, a DEL
  // after a failed LRANGE would lose the data.
  if (reply instanceof Failure && isLimit(reply)) throw new CommandError(reply);
}

/** The gateway has chosen the partition, perhaps before it knew the slot rules. A key must never be stored elsewhere. */
function checkHeld(writeSet: WriteSet, { spec, args, database = 0 }: Queued): void {
  if (!keysOf(spec, args).every((name) => writeSet.holds(keyIn(database, name))))
    throw new CommandError(crossSlot);
}
