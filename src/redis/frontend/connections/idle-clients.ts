/**
 * Finds the clients that have been idle for longer than Redis' `timeout`. The check is periodic, so it costs commands
 * nothing.
 *
 * As in Redis, a client is not idle while it waits for a reply, for messages, or for the output of MONITOR.
 */
import type { User } from '../../keyspace/rights.ts';
import { SERVER } from '../../acl/user.ts';

export interface Observed {
  readonly user: User | undefined;
  readonly subscriptions: number;
  readonly lastCommand: string;
  /** Commands without a reply yet, blocking ones among them. */
  readonly pending: number;
  readonly isSuspended: boolean;
  readonly commandCount: number;
  readonly inputBytes: number;
  readonly outputBytes: number;
}

export class IdleClients<Client extends Observed> {
  /** For each client, a snapshot of its activity counters, and when they last changed. */
  readonly #seen = new WeakMap<Client, { readonly progress: string; readonly atMs: number }>();

  among(clients: Iterable<Client>, nowMs: number, timeoutMs: number): readonly Client[] {
    return [...clients].filter((client) => nowMs - this.#activeAtMsOf(client, nowMs) > timeoutMs);
  }

  #activeAtMsOf(client: Client, nowMs: number): number {
    const progress = `${client.commandCount} ${client.inputBytes} ${client.outputBytes}`;
    const seen = this.#seen.get(client);
    if (seen?.progress === progress && !isWaiting(client)) return seen.atMs;
    this.#seen.set(client, { progress, atMs: nowMs });
    return nowMs;
  }
}

const isWaiting = ({ user, subscriptions, lastCommand, pending, isSuspended }: Observed): boolean =>
  user === SERVER || subscriptions > 0 || lastCommand === 'monitor' || pending > 0 || isSuspended;
