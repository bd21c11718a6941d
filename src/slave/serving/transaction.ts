/**
 * A transaction as one write: each command is evaluated on top of those before it, and all their effects make one log
 * entry. So every follower has either the whole transaction or nothing of it.
 */
import type { Data } from '../../redis/keyspace/data.ts';
import { changedLibraries, type Libraries } from '../../redis/scripting/libraries.ts';
import { librariesOrderIn } from '../../redis/session/functions.ts';
import type { Queued } from '../../redis/session/transactions/transaction.ts';
import { noteProgress } from '../../common/progress.ts';
import { Failure, NO_LIST, OK, type Reply } from '../../common/reply.ts';
import type { Write } from '../../redis/keyspace/write-set.ts';
import { Refusal, TOO_SLOW } from '../../redis/keyspace/refusal.ts';
import { runPart } from '../../redis/commands/part.ts';
import { repliesTo } from '../../redis/commands/reply-size.ts';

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
 * Changes the libraries for the rest of the transaction. The client's server makes the real change, and answers it
 * (L12).
 */
function change(scripts: Functions, { args }: Queued): Reply {
  const order = librariesOrderIn(args);
  const changed = order instanceof Failure ? order : changedLibraries(scripts.libraries, order.change);
  if (changed instanceof Failure) return changed;
  scripts.libraries = changed;
  return OK;
}

/** Ends the transaction after a limit. All its commands together have the time of one script (L4). */
function checkOutcome(reply: Reply, isLate: () => boolean): void {
  if (isLate()) throw TOO_SLOW;
  // Redis would have run this command, and later commands rely on that: a DEL must not follow an LRANGE that returned
  // nothing.
  if (reply instanceof Failure && reply.text.startsWith('LIMIT ')) throw new Refusal(reply);
}
