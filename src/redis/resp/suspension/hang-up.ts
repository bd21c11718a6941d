/** Notices that a suspended client has hung up. Its socket is not read during a suspension, so that must be polled for. */
import type { Suspendable } from './suspended-command.ts';
import { WaitQueue } from './wait-queue.ts';

export const POLL_MS = 20;

export interface PolledClient extends Suspendable {
  readonly isClosing: boolean;
  /** Absent where there is no socket. */
  hasHungUp?(): boolean;
  /** Called when the client may have given up its unanswered commands. Set by a gateway. */
  onGivenUp?: (() => void) | undefined;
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

interface Timers {
  after(ms: number, then: () => void): void;
}

/** A queue for waits that may be long. The commands of a client that hangs up meanwhile never run. */
export class PolledWaitQueue {
  readonly #queue = new WaitQueue<PolledClient>();
  readonly #timers: Timers;
  #isPolling = false;

  constructor(timers: Timers) {
    this.#timers = timers;
  }

  get waiting(): Pick<WaitQueue, 'size' | 'has'> {
    return this.#queue;
  }

  add(client: PolledClient): void {
    this.#queue.add(client);
    this.#pollLater();
  }

  wakeAll(): void {
    this.#poll();
    this.#queue.wakeAll();
  }

  #poll(): void {
    for (const client of this.#queue.clients) closeIfHungUp(client);
  }

  #pollLater(): void {
    if (this.#isPolling || this.#queue.size === 0) return;
    this.#isPolling = true;
    this.#timers.after(POLL_MS, () => {
      this.#isPolling = false;
      this.#poll();
      this.#pollLater();
    });
  }
}
