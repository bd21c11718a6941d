/** A suspended command that reads or writes in several steps, and so must notice when its user loses the right to. */
import { Failure } from '../../../common/reply.ts';
import { type Interruption, type Suspendable, SuspendedCommand } from './suspended-command.ts';

const userRevoked = new Failure('NOPERM the user was deleted or restricted while the command was running');

export class GuardedCommand extends SuspendedCommand {
  /** The error, once the client's user has lost the right to run the command. No further step may touch data. */
  denial: Failure | undefined;
  readonly #denialNow: () => Failure | undefined;

  constructor(client: Suspendable, denialNow: () => Failure | undefined) {
    super(client);
    this.#denialNow = denialNow;
  }

  override interrupt(why: Interruption): void {
    super.interrupt(why);
    if (why === 'user-changed') this.denial ??= this.#denialNow();
    else if (why === 'user-revoked') this.denial = userRevoked;
  }
}
