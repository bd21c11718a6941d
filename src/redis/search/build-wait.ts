/** How a client's server waits for the owner to build a search index (protocol, Q10 and Q12). */
import { fault } from '../../common/fault.ts';
import type { Clock } from '../../common/runner.ts';
import type { BlockingClient } from '../blocking/blocking-command.ts';

/** How long a command waits for its index to be ready, and how often it polls meanwhile. */
const WAIT_MS_MAX = 120_000;
export const POLL_MS = 20;

/** A client that hangs up is still served after a shorter wait, since it may have meant to send and forget. */
const HANG_UP_MS = 1_000;

/** The pause between two attempts at a transaction grows with the time so far, and with the cost of sending it. */
const PAUSE_SHARE = 0.1;
const PAUSE_MS_PER_COMMAND = 0.01;

export const notReady = fault('TRYAGAIN', 'the index is still being built, or busy with other long queries');

/**
 * Whether to stop waiting. If the client has hung up, its later commands are dropped, as behind a blocking command:
 * they would overwrite what it has written since on another connection.
 */
export function givesUp(client: BlockingClient, waitedMs: number): boolean {
  const hasLeft = waitedMs > HANG_UP_MS && client.hasHungUp?.() === true;
  if (hasLeft) client.closeAfterReplies();
  return hasLeft || waitedMs > WAIT_MS_MAX;
}

export interface WaitDeps {
  readonly connection: BlockingClient & { readonly isClosing: boolean };
  readonly clock: Clock;
  /** Whether CLIENT PAUSE holds the transaction. */
  isPaused(): boolean;
}

/** Pauses a transaction of so many commands, first tried at `since`. Tells `then` whether to try it again. */
export function pauseTransaction(
  deps: WaitDeps,
  { since, commands }: { readonly since: number; readonly commands: number },
  then: (goesOn: boolean) => void,
): void {
  const { connection, clock } = deps;
  const dueAt = clock.now() + PAUSE_SHARE * (clock.now() - since) + PAUSE_MS_PER_COMMAND * commands;
  const poll = (): void => {
    if (connection.isClosing || givesUp(connection, clock.now() - since)) then(false);
    else if (clock.now() < dueAt || deps.isPaused()) clock.after(POLL_MS, poll);
    else then(true);
  };
  clock.after(POLL_MS, poll);
}
