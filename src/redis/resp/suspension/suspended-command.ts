/**
 * The one way to make a client wait. While a command is suspended, its client's later commands are not dispatched.
 * A command that has deferred its reply goes on from where it was; any other is dispatched again when it resumes.
 *
 *     new ─► suspend ─► the awaited event ───────────────────────────────► resume
 *               └─► an interruption ─► the command decides whether it ends ─┘
 *
 * Invariant: a command resumes its connection at most once, so a late event cannot release a later command.
 */
import { Failure } from '../../../common/reply.ts';
import type { Clock } from '../../../common/runner.ts';
import { afterTimeout } from '../../../common/util/long-timer.ts';
import { followedBy, type Ticket } from '../reply-queue.ts';

/** What can happen to the client of a suspended command. */
export type Interruption =
  | 'deadline'
  /** The client has ended its side of the connection. Only a blocked client is read, and so gets this. */
  | 'hang-up'
  /** The server ends a blocked client's connection after the replies so far. */
  | 'closing'
  | 'closed'
  | 'user-changed'
  /** The connection is about to be closed, because its user has lost a right that it needs. */
  | 'user-revoked'
  /** The connection is about to be closed, because its user is deleted, or its provisional login is refused. */
  | 'user-deleted'
  /** All of the client's deferred commands have their replies. */
  | 'drained';

const LEAVINGS: ReadonlySet<Interruption> = new Set(['hang-up', 'closing', 'closed']);

/** A connection, as `SuspendedCommand` alone may use it. */
export interface Suspendable {
  /** The innermost suspended command: one inside EXEC hides the EXEC. */
  suspended?: SuspendedCommand | undefined;
  /** With `onEnd`, the socket is still read, and `onEnd` is called if either side ends the connection. */
  suspend(onEnd?: (hasHungUp: boolean) => void): void;
  resume(): void;
}

export const userRevoked = new Failure(
  'NOPERM the user was deleted or restricted while the command was running',
);

export class SuspendedCommand {
  /** Whether the client has disconnected during the suspension. */
  isClosed = false;
  /** Whether the connection is ending or closed, so that a blocking command must take nothing more. */
  isLeaving = false;
  /** The error, once the client's user has lost the right to run the command. No further step may touch data. */
  denial: Failure | undefined;
  #denialNow: (() => Failure | undefined) | undefined;
  readonly #client: Suspendable;
  readonly #onInterruption: ((why: Interruption) => void) | undefined;
  #stage: 'new' | 'suspended' | 'resumed' = 'new';
  #outer: SuspendedCommand | undefined;
  #cancelDeadline: (() => void) | undefined;

  constructor(client: Suspendable, onInterruption?: (why: Interruption) => void) {
    this.#client = client;
    this.#onInterruption = onInterruption;
  }

  /** Does nothing after `resume`, so work that may end at once can begin first. */
  suspend(): this {
    if (this.#enter()) this.#client.suspend();
    return this;
  }

  /** Suspends a blocking command, which must learn of a hang-up before it takes an element. */
  block(): this {
    if (this.#enter()) this.#client.suspend((hasHungUp) => this.interrupt(hasHungUp ? 'hang-up' : 'closing'));
    return this;
  }

  /** For a command of several steps: sets `denial` if `denialNow` gives one after a change of the user's rights. */
  guard(denialNow: () => Failure | undefined): this {
    this.#denialNow = denialNow;
    return this;
  }

  /** Interrupts the command with `deadline` after this time, unless it has resumed or its client has disconnected. */
  expireAfter(clock: Pick<Clock, 'after'>, ms: number): void {
    this.#cancelDeadline?.();
    if (this.#stage !== 'resumed')
      this.#cancelDeadline = afterTimeout(clock, ms, () => this.#onInterruption?.('deadline'));
  }

  resume(): void {
    const wasSuspended = this.#stage === 'suspended';
    this.#stage = 'resumed';
    this.#cancelDeadline?.();
    if (!wasSuspended) return;
    this.#client.suspended = this.#outer;
    this.#client.resume();
  }

  /** Tells the command, and the EXEC that it is part of, what has happened to their client. */
  interrupt(why: Interruption): void {
    if (this.#stage !== 'suspended') return;
    if (LEAVINGS.has(why)) this.isLeaving = true;
    if (why === 'closed') {
      this.isClosed = true;
      this.#cancelDeadline?.();
    } else if (why === 'user-changed') this.denial ??= this.#denialNow?.();
    else if (why === 'user-revoked' || why === 'user-deleted') this.denial = userRevoked;
    this.#outer?.interrupt(why);
    this.#onInterruption?.(why);
  }

  #enter(): boolean {
    if (this.#stage !== 'new') return false;
    this.#stage = 'suspended';
    this.#outer = this.#client.suspended;
    this.#client.suspended = this;
    return true;
  }
}

export const suspend = (
  client: Suspendable,
  onInterruption?: (why: Interruption) => void,
): SuspendedCommand => new SuspendedCommand(client, onInterruption).suspend();

/** Suspends a deferred command until the returned ticket has its reply. Calls `onEnd` then, or if the client has gone. */
export function suspendUntilReply(client: Suspendable, ticket: Ticket, onEnd?: () => void): Ticket {
  const command = suspend(client, (why) => {
    if (why === 'closed') onEnd?.();
  });
  return followedBy(ticket, () => {
    onEnd?.();
    command.resume();
  });
}

/** Suspends the command, and returns true, if earlier commands of its client have no reply yet. */
export function awaitsReplies(client: Suspendable & { readonly pending: number }): boolean {
  if (client.pending === 0) return false;
  const command = suspend(client, (why) => {
    if (why === 'drained') command.resume();
  });
  return true;
}
