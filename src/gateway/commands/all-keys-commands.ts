/** Commands on all keys take several requests to slaves, which the client's later commands must not overtake. */
import { Failure } from '../../common/reply.ts';
import { flush, flushedBy } from '../../redis/commands/generic/flush-command.ts';
import { flushRefusal, isFlush } from '../../redis/commands/generic/flush.ts';
import { type CommandSpec, isLabelQuery } from '../../redis/commands/registry.ts';
import { keyCountOf, type ScatterGather } from '../../redis/commands/scatter-gather.ts';
import type {
  Client,
  Dispatcher,
  DispatcherConnection as Connection,
} from '../../redis/frontend/session/dispatcher.ts';
import type { LocalSlave } from '../../redis/frontend/session/local-slave.ts';
import { followedBy, type Ticket } from '../../redis/resp/reply-queue.ts';
import { requestOf } from '../../redis/resp/request.ts';
import { suspendUntilReply } from '../../redis/resp/suspension/suspended-command.ts';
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
  readonly options: {
    readonly partitions: number;
    readonly allowFlush: boolean;
    readonly local?: LocalSlave | undefined;
  };
}

/** Whether the conductor runs this command on all keys of a ring, so that it is of one instant (protocol, Y8). */
export const isRunInRound = (spec: CommandSpec): boolean =>
  spec.name === 'dbsize' || spec.name === 'keys' || isFlush(spec) || isLabelQuery(spec);

export class AllKeysCommands<C extends Client> {
  readonly #deps: AllKeysDeps<C>;

  constructor(deps: AllKeysDeps<C>) {
    this.#deps = deps;
  }

  take(client: C, spec: CommandSpec, args: readonly Buffer[]): void {
    const { role, forwarder, options } = this.#deps;
    const { connection } = client;
    const refusal = isFlush(spec) ? flushRefusal(args, options.allowFlush) : undefined;
    if (refusal !== undefined) return connection.reply(refusal);
    if (forwarder.maySpan && isRunInRound(spec))
      return forwarder.asSent(connection, spec, requestOf(args), this.#running(connection));
    if (isLabelQuery(spec)) return forwarder.command(connection, undefined, spec, requestOf(args));
    if (spec.name === 'dbsize') return this.run(connection, keyCountOf(connection.database));
    // The owner of a single partition does not see a flush as one command.
    if (isFlush(spec) && connection.mark !== undefined)
      role.dispatcher.tracking.ranUnreported(connection.mark);
    const { partitions } = options;
    const database = flushedBy(spec, connection.database);
    const scatterGather =
      role.dispatcher.scatterGatherOf(client, spec, args, partitions) ?? flush(partitions, database);
    if (scatterGather instanceof Failure) return connection.reply(scatterGather);
    this.run(connection, scatterGather, isFlush(spec));
  }

  /** A change of the user is answered only when such a command has ended. */
  #running({ user }: Connection): (ticket: Ticket) => Ticket {
    return (ticket) => followedBy(ticket, this.#deps.role.dispatcher.accounts.running.begin(user));
  }

  run(connection: Connection, scatterGather: ScatterGather, isFlushing = false): void {
    const { role, forwarder, host, options } = this.#deps;
    if (forwarder.isStopping) return connection.reply(stopping);
    // The client's earlier commands go first.
    role.batchTaken({ connection });
    const local = connection.pending === 0 && !isFlushing ? options.local : undefined;
    const onEnd = role.dispatcher.accounts.running.begin(connection.user);
    const held = suspendUntilReply(connection, connection.defer(), onEnd);
    const ticket = isFlushing ? this.#flushing(held) : held;
    runScatterGather(host, { scatterGather, client: connection.id, ticket, local });
  }

  /** The reply to a single partition's flush waits for the owner's report, which invalidates client-side caches. */
  #flushing(ticket: Ticket): Ticket {
    const { role, replies } = this.#deps;
    return role.notificationOrder.reported({ mark: undefined, reports: 1 }, true, replies.flushing(ticket));
  }
}
