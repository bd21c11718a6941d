/**
 * The exceptions that abort a running command with an error reply.
 *
 * As in Redis, a command finds out only midway that a key holds the wrong type. The error is thrown rather than
 * returned, so that no command can forget to check for it. The code that runs commands (`../commands/run.ts`) catches
 * it; commands do not.
 */
import { fault, shortage } from '../../common/fault.ts';
import { Failure } from '../../common/reply.ts';
import { tooLarge, wrongType } from '../resp/errors.ts';

export class CommandError extends Error {
  override readonly name = 'CommandError';
  readonly failure: Failure;

  constructor(failure: Failure) {
    super(failure.text);
    this.failure = failure;
  }
}

export const WRONG_TYPE = new CommandError(wrongType);
export const DAMAGED = new CommandError(
  new Failure('ERR this key is damaged and cannot be read: it can be deleted or replaced', 'definite'),
);
export const TOO_LARGE = new CommandError(tooLarge);
export const TOO_LITTLE_MEMORY = new CommandError(
  fault(
    'LIMIT',
    "this server has too little memory for this value: processing it needs eight times the value's size",
  ),
);
export const ELSEWHERE = new CommandError(
  new Failure(
    "ERR a BY or GET key of SORT is not in the sorted key's partition: use the same {tag} in all keys",
  ),
);
export const SPREAD = new CommandError(
  new Failure(
    'ERR a script can list or count all keys only in a cluster with one partition (--partitions 1)',
    'definite',
  ),
);
export const NO_SEARCH = new CommandError(
  new Failure('ERR in a ring, search commands are not supported in transactions and scripts', 'definite'),
);
export const TOO_MANY_KEYS = new CommandError(
  fault(
    'LIMIT',
    'there are too many keys to look at all of them within --script-time-limit: use SCAN outside of scripts and transactions',
  ),
);
export const TOO_MUCH = new CommandError(
  fault('LIMIT', 'a command, a transaction or a script writes at most 256 MiB'),
);
export const TOO_SLOW = new CommandError(
  fault('LIMIT', 'the transaction takes more processor time than --script-time-limit allows'),
);
export const TOO_LONG = new CommandError(
  fault('LIMIT', 'BY or GET of SORT takes more processor time than --script-time-limit allows'),
);

/** Undoes a whole script, also under `pcall`, and its transaction. Their other commands may rely on the search. */
export const NOT_BUILT = new CommandError(
  shortage(
    'the index is still being built, and this script or transaction cannot wait for it: send the search or FT.INFO by itself',
  ),
);
