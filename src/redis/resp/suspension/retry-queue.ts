/**
 * Suspended commands that their owner could not begin, and that wait for its notice to be sent again.
 *
 * A notice is only a hint: it is lost with its link, and a new owner does not send it. So a command is also sent again
 * after a tenth of the time that it has waited. It is not sent while its `isPaused` holds, and ends at its deadline,
 * when its connection ends, or when its user may no longer run it.
 */
import type { Failure } from '../../../common/reply.ts';
import type { Clock } from '../../../common/runner.ts';
import { closeIfHungUp, POLL_MS, type PolledClient } from './hang-up.ts';

/** A client that hangs up is still served after a shorter wait, since it may have meant to send and forget. */
const HANG_UP_MS = 1_000;

const BACKOFF_SHARE = 0.1;

export interface Retry {
  readonly client: PolledClient;
  /** When the command arrived, or last made progress. */
  since: number;
  /** The pause that no notice shortens, for a command that is costly to send. */
  readonly pauseMsMin?: number;
  /** The longest further pause if no notice comes. */
  readonly backoffMsMax?: number;
  /** Whether CLIENT PAUSE holds the command. */
  isPaused?(): boolean;
  /** Whether its wait begins anew after CLIENT PAUSE, so that no pause can leave it half done. */
  readonly outlastsPause?: boolean;
  /** The error if the client may no longer run the command. */
  denial(): Failure | undefined;
}

interface Deadline {
  readonly ms: number;
  readonly error: Failure;
}

export class RetryQueue {
  readonly #clock: Clock;
  readonly #deadline: Deadline;
  readonly #wakers = new Set<() => void>();

  constructor(clock: Clock, deadline: Deadline) {
    this.#clock = clock;
    this.#deadline = deadline;
  }

  /** Calls `then` once, in a later turn: with the error that ends the command, or with none to send it again. */
  add(retry: Retry, then: (error: Failure | undefined) => void): void {
    const { since, pauseMsMin = 0, backoffMsMax = Infinity } = retry;
    const clock = this.#clock;
    const earliestAt = clock.now() + pauseMsMin;
    let dueAt = earliestAt + Math.min(backoffMsMax, BACKOFF_SHARE * (clock.now() - since));
    const check = (): void => {
      const isPaused = retry.isPaused?.() === true;
      if (isPaused && retry.outlastsPause === true) retry.since = clock.now();
      const error = this.#errorOf(retry) ?? (retry.client.isClosing ? this.#deadline.error : undefined);
      if (error === undefined && (clock.now() < dueAt || isPaused)) {
        cancel = clock.after(POLL_MS, check);
        return;
      }
      this.#wakers.delete(wake);
      then(error);
    };
    const wake = (): void => {
      dueAt = earliestAt;
      cancel();
      cancel = clock.after(0, check);
    };
    let cancel = clock.after(POLL_MS, check);
    this.#wakers.add(wake);
  }

  /** Like `add`, for a command that has made progress: it needs no notice, and is sent again in the next turn. */
  addReady(retry: Retry, then: (error: Failure | undefined) => void): void {
    retry.since = this.#clock.now();
    this.#clock.after(0, () =>
      retry.isPaused?.() === true ? this.add(retry, then) : then(this.#errorOf(retry)),
    );
  }

  wakeAll(): void {
    for (const wake of this.#wakers) wake();
    this.#wakers.clear();
  }

  /** The error if the command must not be sent again. */
  #errorOf(retry: Retry): Failure | undefined {
    const { client, since } = retry;
    const waitedMs = this.#clock.now() - since;
    const hasHungUp = waitedMs > HANG_UP_MS && closeIfHungUp(client);
    const isOver = hasHungUp || client.suspended?.isClosed === true || waitedMs > this.#deadline.ms;
    return isOver ? this.#deadline.error : retry.denial();
  }
}
