/** Notices that a suspended client has hung up. Its socket is not read during a suspension, so that must be polled for. */
import type { Suspendable } from './suspended-command.ts';

export const POLL_MS = 20;

export interface PolledClient extends Suspendable {
  readonly isClosing: boolean;
  /** Absent where there is no socket. */
  hasHungUp?(): boolean;
  closeAfterReplies(): void;
}

/**
 * Drops the waiting commands of a client that has hung up, and returns whether it has. They would pop elements for
 * nobody, or overwrite what the client has written since on another connection.
 */
export function closeIfHungUp(client: PolledClient): boolean {
  const hasHungUp = client.hasHungUp?.() === true;
  if (hasHungUp) client.closeAfterReplies();
  return hasHungUp;
}
