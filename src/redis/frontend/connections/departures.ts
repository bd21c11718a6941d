/**
 * Keeps a new connection behind the commands of clients that have sent them and hung up (E13). Otherwise a program that
 * sends, closes and connects again would overtake its own writes.
 *
 * A *departure* is such a client, until its commands are answered. A new connection that hangs up as well waits only
 * until they are dispatched, which orders the writes. So clients that send and close still share their commits.
 */
import type { Clock } from '../../../common/runner.ts';
import { Deque } from '../../../common/util/deque.ts';

/** How long a departure holds new connections back. A failover is over by then, or has failed the commands. */
export const DEPARTURE_MS_MAX = 3_000;

export class Departures {
  readonly #clock: Pick<Clock, 'after'>;
  readonly #undispatched = new Barrier();
  readonly #unanswered = new Barrier();
  readonly #cancelTimers = new Map<object, () => void>();
  /** The function that resumes each connection that waits. */
  readonly #newcomers = new Map<object, () => void>();

  constructor(clock: Pick<Clock, 'after'>) {
    this.#clock = clock;
  }

  get areAny(): boolean {
    return this.#cancelTimers.size > 0;
  }

  add(client: object): void {
    if (this.#newcomers.has(client)) this.#undispatched.wait(() => this.#resume(client));
    this.#undispatched.add(client);
    this.#unanswered.add(client);
    this.#cancelTimers.set(
      client,
      this.#clock.after(DEPARTURE_MS_MAX, () => this.remove(client)),
    );
  }

  /** The client has no more commands to dispatch. */
  noteDispatched(client: object): void {
    this.#undispatched.remove(client);
  }

  remove(client: object): void {
    this.#cancelTimers.get(client)?.();
    this.#cancelTimers.delete(client);
    this.#undispatched.remove(client);
    this.#unanswered.remove(client);
  }

  /** Returns whether the client must wait for the present departures. If so, `resume` is called when they are over. */
  holds(client: object, resume: () => void): boolean {
    if (!this.areAny || this.#cancelTimers.has(client)) return false;
    this.#newcomers.set(client, resume);
    this.#unanswered.wait(() => this.#resume(client));
    return true;
  }

  #resume(client: object): void {
    const resume = this.#newcomers.get(client);
    this.#newcomers.delete(client);
    resume?.();
  }
}

/** Lets each waiter go on when the members that were there before it have left. */
class Barrier {
  /** The members' numbers, in rising order. */
  readonly #members = new Map<object, number>();
  readonly #waiters = new Deque<{ readonly behind: number; readonly resume: () => void }>();
  #count = 0;

  add(member: object): void {
    this.#members.set(member, (this.#count += 1));
  }

  remove(member: object): void {
    if (this.#members.delete(member)) this.#release();
  }

  wait(resume: () => void): void {
    this.#waiters.push({ behind: this.#count, resume });
    this.#release();
  }

  #release(): void {
    const [first = Infinity] = this.#members.values();
    while ((this.#waiters.at(0)?.behind ?? Infinity) < first) this.#waiters.shift()?.resume();
  }
}
