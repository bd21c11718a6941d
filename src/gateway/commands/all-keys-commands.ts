/** Commands on all keys take several requests to slaves, which the client's later commands must not overtake. */
import { Failure } from '../../common/reply.ts';
import { flushedBy } from '../../redis/commands/generic/flush-command.ts';
import { isFlush } from '../../redis/commands/generic/flush.ts';
import type { CommandSpec } from '../../redis/commands/registry.ts';
import type { ScatterGather } from '../../redis/commands/scatter-gather.ts';
import type {
  Client,
  Dispatcher,
  DispatcherConnection as Connection,
} from '../../redis/frontend/session/dispatcher.ts';
import type { Ticket } from '../../redis/resp/reply-queue.ts';
import { suspendUntilReply } from '../../redis/resp/suspension/suspended-command.ts';
import { DBSIZE } from '../scatter-gather/dbsize.ts';
import { flushOf } from '../scatter-gather/subrequests.ts';
import { type Forwarder, stopping } from './forwarder.ts';
import type { NotificationOrder } from './notification-order.ts';
import type { PendingReplies } from './pending-replies.ts';
import { runScatterGather, type ScatterGatherHost } from './scatter-gather-runner.ts';

interface AllKeysDeps<C extends Client> {
  readonly role: {
    readonly dispatcher: Dispatcher<C>;
    readonly notificationOrder: NotificationOrder;
    batchTaken(client: { readonly connection: Connection }): void;
  };
  readonly forwarder: Forwarder;
  readonly host: ScatterGatherHost;
  readonly replies: PendingReplies;
  readonly options: { readonly partitions: number; readonly allowFlush: boolean };
}

export class AllKeysCommands<C extends Client> {
  readonly #deps: AllKeysDeps<C>;

  constructor(deps: AllKeysDeps<C>) {
    this.#deps = deps;
  }

  take(client: C, spec: CommandSpec, args: readonly Buffer[]): void {
    const { role, forwarder, replies, options } = this.#deps;
    const { connection } = client;
    if (spec.name === 'dbsize') {
      const dbsize = { kind: 'dbsize', request: replies.tickets.next, bytes: DBSIZE } as const;
      forwarder.forward(connection, dbsize, (ticket) => suspendUntilReply(connection, ticket));
      // Send DBSIZE now, not at the end of the batch, so that the batch can continue if DBSIZE is refused at once.
      return role.batchTaken(client);
    }
    const { partitions, allowFlush: isAllowed } = options;
    const database = flushedBy(spec, connection.database);
    const scatterGather =
      role.dispatcher.scatterGatherOf(client, spec, args, partitions) ??
      flushOf(args, { partitions, database, isAllowed });
    if (scatterGather instanceof Failure) return connection.reply(scatterGather);
    this.run(connection, scatterGather, isFlush(spec));
  }

  run(connection: Connection, scatterGather: ScatterGather, isFlushing = false): void {
    const { role, forwarder, host } = this.#deps;
    if (forwarder.isStopping) return connection.reply(stopping);
    // The client's earlier commands go first.
    role.batchTaken({ connection });
    const onEnd = role.dispatcher.accounts.running.begin(connection.user);
    const held = suspendUntilReply(connection, connection.defer(), onEnd);
    const ticket = isFlushing ? this.#flushing(held) : held;
    runScatterGather(host, { scatterGather, client: connection.id, ticket });
  }

  /**
   * Makes sure that a flush invalidates client-side caches. With a single partition, its owner reports the flush. With
   * several partitions a flush consists of many separate deletions, so the gateway invalidates the caches itself.
   */
  #flushing(ticket: Ticket): Ticket {
    const { role, replies, options } = this.#deps;
    const isReported = options.partitions === 1;
    const ended = (): void => (isReported ? undefined : role.dispatcher.tracking.forgetAll());
    return role.notificationOrder.reported(
      { mark: undefined, reports: 1 },
      true,
      replies.flushing(ticket, ended),
    );
  }
}
