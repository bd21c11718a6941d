/**
 * Keeps notifications of changed keys in order with command replies, although slaves send the two on different links.
 */
import type { SlaveId } from '../../common/ids.ts';
import { type KeyChange, RAN } from '../../common/key-change.ts';
import type { CommandSpec } from '../../redis/commands/registry.ts';
import type { Ticket } from '../../redis/resp/reply-queue.ts';
import { asksForChanges, type Subscribers } from '../../redis/frontend/pubsub/subscribers.ts';
import type { DispatcherConnection } from '../../redis/frontend/session/dispatcher.ts';
import type { Origin } from '../../redis/frontend/tracking/tracking.ts';
import type { ChangeSource } from './gateway-host.ts';
import { type Expected, ReportedReplies } from './reported-replies.ts';
import { SuspendedCommand } from '../../redis/resp/suspension/suspended-command.ts';

export class NotificationOrder {
  readonly #changes: ChangeSource;
  readonly #subscribers: Subscribers;
  readonly #replies: ReportedReplies;
  readonly #catchUp: (then: () => void) => boolean;
  /** Clients that have already waited for pending change reports, so that their next batch need not wait again. */
  readonly #caughtUp = new WeakSet<object>();

  /** `onlySource` returns the slave that runs all commands, if a single slave does. */
  constructor(changes: ChangeSource, subscribers: Subscribers, onlySource: () => SlaveId | undefined) {
    this.#changes = changes;
    this.#subscribers = subscribers;
    this.#catchUp = (then) => changes.catchUp(onlySource(), then);
    this.#replies = new ReportedReplies({
      catchUp: this.#catchUp,
      unreported: (mark) => subscribers.tracking.unreported(mark),
    });
  }

  changed(changes: readonly KeyChange[], origin: Origin): void {
    this.#subscribers.changed(changes, origin);
    for (const { events, by } of changes)
      if (by !== undefined && events[0] === RAN[0]) this.#replies.reported(by);
  }

  /**
   * Pauses a client that subscribes to key changes, until slaves report changes and all earlier reports have arrived. A
   * subscribed client's PING also waits for those reports. Returns whether the client was paused.
   */
  holds(connection: DispatcherConnection, spec: CommandSpec, args: readonly Buffer[]): boolean {
    const isAsking = asksForChanges(spec, args);
    if (!isAsking && !(spec.name === 'ping' && this.#subscribers.hearsOfChanges(connection))) return false;
    if (this.#caughtUp.has(connection)) return false;
    const command = new SuspendedCommand(connection);
    const goOn = (): void => {
      this.#caughtUp.add(connection);
      command.resume();
    };
    const isReady = isAsking && !this.#changes.isListening ? this.#changes.listen(goOn) : this.#catchUp(goOn);
    if (!isReady) command.suspend();
    return !isReady;
  }

  batchTaken(connection: object): void {
    this.#caughtUp.delete(connection);
  }

  /**
   * Delays a forwarded command's reply until the slave's change report for that command has arrived. A write without a
   * tag to match it with its report (`common/mark.ts`) waits for all pending reports instead.
   */
  reported(expected: Expected, isWrite: boolean, ticket: Ticket): Ticket {
    const isHeld = expected.mark !== undefined || (isWrite && this.#subscribers.tracking.isFollowed);
    return isHeld ? this.#replies.holding(expected, ticket) : ticket;
  }
}
