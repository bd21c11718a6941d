/**
 * Encodes commands on keys, scripts and transactions for their slaves, and hands them to the gateway's state machine,
 * batch by batch.
 */
import { crossSlot } from '../../redis/resp/errors.ts';
import type { CommandSpec } from '../../redis/commands/registry.ts';
import { fault } from '../../common/fault.ts';
import { type Feature, versionHas, featureVersionOf, supports } from '../../common/feature-version.ts';
import type { SequenceBuffer } from '../../common/util/sequence-buffer.ts';
import { Failure } from '../../common/reply.ts';
import type { Ticket } from '../../redis/resp/reply-queue.ts';
import type { Request } from '../../redis/resp/request.ts';
import { encodeCommand } from '../../redis/resp/writer.ts';
import { isScript } from '../../redis/frontend/scripting/script-args.ts';
import {
  type Client,
  type DispatcherConnection as Connection,
  type DispatcherOptions,
  type Finish,
  type Dispatcher,
} from '../../redis/frontend/session/dispatcher.ts';
import type { OwnerStep, Queued } from '../../redis/frontend/transactions/transaction.ts';
import type { View } from '../../common/view.ts';
import type { PassingOn } from '../wrapped-commands.ts';
import type { Asker } from '../direct/direct.ts';
import { type NotificationOrder } from './notification-order.ts';
import { type HeldWrites } from './held-writes.ts';
import {
  isWrite,
  naming,
  refusalOfEarlier,
  routeCommand,
  type Routed,
  routedIn,
  routeStep,
  type RoutingScope,
} from '../routing.ts';
import { type LongReplies } from '../long-replies.ts';
import { allByName, byName, inNameOf, type Known, placeOf } from '../scripts.ts';
import { type TicketWrapper, forTransaction, onlyReply, withNulls } from './tickets.ts';
import { type Route } from '../direct/route.ts';
import type { Sharding } from '../../common/slot.ts';

export type Args = readonly (Buffer | string)[];

interface ForwarderDeps {
  readonly options: DispatcherOptions & Sharding & { readonly isStandalone?: boolean };
  readonly dispatcher: Pick<Dispatcher<Client>, 'scripts' | 'accounts' | 'databases' | 'reserveMessages'>;
  readonly notificationOrder: NotificationOrder;
  readonly machine: HeldWrites;
  readonly tickets: SequenceBuffer<Ticket>;
  /** Each client's command path (direct or forwarded), by client id. */
  readonly routes: ReadonlyMap<number, Route>;
  readonly longReplies: LongReplies;
  view(): View | undefined;
}

export const stopping = fault('CLUSTERDOWN', 'the gateway is stopping');

const NOTHING: readonly Queued[] = [];

const AS_IT_IS: PassingOn = { split: crossSlot, wrap: (ticket) => ticket };

export class Forwarder {
  /** Once this is set, commands are refused. */
  isStopping = false;
  readonly #deps: ForwarderDeps;
  /** The commands of the current batch, not yet passed to the state machine. */
  #routed: Routed[] = [];

  constructor(deps: ForwarderDeps) {
    this.#deps = deps;
  }

  /** Whether the whole cluster supports the feature. False until the first cluster view has arrived. */
  supports(feature: Feature): boolean {
    const view = this.#deps.view();
    return view !== undefined && supports(view, feature);
  }

  /** Whether the cluster is known not to support the feature. False until the first cluster view has arrived. */
  lacks(feature: Feature): boolean {
    const view = this.#deps.view();
    return view !== undefined && !supports(view, feature);
  }

  get #scripts(): Known {
    return { scriptCache: this.#deps.dispatcher.scripts, needsTexts: this.lacks('named-scripts') };
  }

  /**
   * Queues a command, which goes to the state machine at the end of its batch. `wrap` transforms the command's reply.
   */
  forward(connection: Asker, routed: Routed | Failure, wrap?: TicketWrapper, isOfScript = false): void {
    if (routed instanceof Failure) return connection.reply(routed);
    const deferred = connection.defer();
    const ticket = this.#deps.routes.get(connection.id)?.forwarded(routed, deferred) ?? deferred;
    const answered = wrap === undefined ? ticket : wrap(ticket);
    if (this.isStopping) return answered.answer(stopping);
    const command = this.routedFor(connection, routed);
    const refusal = this.supports('large-writes') ? undefined : refusalOfEarlier(command);
    if (refusal !== undefined) return answered.answer(refusal);
    const reports = command.kind === 'split' ? command.parts.length : 1;
    this.#deps.tickets.add(
      this.#deps.notificationOrder.reported(
        { mark: connection.mark, reports, isScript: isOfScript },
        isWrite(command),
        answered,
      ),
    );
    this.#routed.push(command);
  }

  passOn(client: number): void {
    const commands = this.#routed;
    if (commands.length === 0) return;
    this.#routed = [];
    this.#deps.machine.feed({ kind: 'commands', client, commands });
  }

  routedFor({ database, isNoTouch, mark }: Asker, routed: Routed): Routed {
    return routedIn(database, routed, { isNoTouch: isNoTouch && this.supports('no-touch'), mark });
  }

  /**
   * Encodes a command whose reply differs in RESP3. Slaves answer in RESP2 unless asked for RESP3, which earlier
   * versions do not support.
   */
  shaped({ protocol }: Pick<Connection, 'protocol'>, args: Args): Buffer {
    const isAsked = protocol === 3 && versionHas(featureVersionOf(this.#deps.view()), 'resp3-replies');
    return encodeCommand(isAsked ? ['PIAZZA', 'THREE', ...args] : args);
  }

  /**
   * Encodes a command for its slave. A search also names the user, since only the slave knows an index's keys for the
   * ACL check.
   */
  encodedFor(connection: Asker, { shaped, group }: CommandSpec, request: Request): Request {
    const { args } = request;
    if (group !== 'search') return shaped ? { args, raw: this.shaped(connection, args) } : request;
    const as = inNameOf(connection.user, this.#deps.dispatcher.accounts.names);
    return { args, raw: this.shaped(connection, [...as, ...args]) };
  }

  command(connection: Asker, route: Route | undefined, spec: CommandSpec, request: Request): void {
    const step = route?.transactionFor({ spec, args: request.args, database: connection.database });
    if (step === undefined) return this.#onKeys(connection, spec, request);
    this.#onStep(connection, step, (ticket) =>
      onlyReply(connection.protocol === 3 ? withNulls(ticket) : ticket, isScript(spec)),
    );
  }

  /** How the cluster divides its keys. Until the first view arrives, the gateway's options say that. */
  get sharding(): Sharding {
    return this.#deps.view()?.settings ?? this.#deps.options;
  }

  scopeOf({ database }: Pick<Asker, 'database'>): RoutingScope {
    return { sharding: this.sharding, database };
  }

  #onKeys(connection: Asker, spec: CommandSpec, request: Request): void {
    if (isScript(spec)) return this.script(connection, [], { spec, args: request.args }, AS_IT_IS);
    const command = this.encodedFor(connection, spec, request);
    // A standalone Redis runs MGET and DEL atomically, so they are not split.
    const isWhole =
      this.#deps.options.isStandalone === true &&
      this.supports('cross-slot-commands') &&
      spec.splits !== undefined;
    const whole = isWhole ? { ...spec, splits: undefined } : spec;
    const routed = routeCommand(this.#deps.tickets.next, whole, command, this.scopeOf(connection));
    const hasNulls = spec.splits === 'mget' && connection.protocol === 3;
    const isLong = spec.lists && !(routed instanceof Failure);
    const wrap = isLong ? this.#gathered(connection, routed) : undefined;
    this.forward(connection, routed, hasNulls ? withNulls : wrap);
  }

  /** Wraps a ticket so that a reply that comes in parts is reassembled. */
  #gathered(connection: Asker, routed: Routed): TicketWrapper {
    const { id: client, protocol } = connection;
    const encode = (args: Args): Buffer => this.shaped({ protocol }, args);
    const command = this.routedFor(connection, routed);
    return (ticket) => {
      const next = connection.nextReply;
      const isLatest = (): boolean => connection.nextReply === next;
      return this.#deps.longReplies.whole({ client, command, isLatest, encode }, ticket);
    };
  }

  transaction(connection: Asker, step: OwnerStep, finish: Finish | undefined): void {
    this.#onStep(connection, step, forTransaction(finish, connection.protocol));
  }

  #onStep(connection: Asker, step: OwnerStep, wrap: TicketWrapper | undefined): void {
    const named = allByName(step.kind === 'execute' ? step.commands : NOTHING, this.#scripts);
    const { commands: done, scripts } = named;
    const findsKeys = done.some(
      ({ spec }) => isScript(spec) || spec.kind === 'ring' || spec.group === 'search',
    );
    const as = findsKeys ? inNameOf(connection.user, this.#deps.dispatcher.accounts.names) : [];
    const encode =
      findsKeys || done.some(({ spec }) => spec.shaped)
        ? (args: Args): Buffer => this.shaped(connection, [...as, ...args])
        : encodeCommand;
    const told = step.kind === 'execute' ? { ...step, commands: done } : step;
    const encoding = { encode, isPacked: this.supports('packed-transactions') };
    const routed = naming(
      scripts,
      routeStep(this.#deps.tickets.next, told, this.#deps.options.partitions, encoding),
    );
    this.forward(connection, routed, wrap);
  }

  /** Runs or forwards a script call. `head` holds the arguments that precede the command, such as PIAZZA ONCE. */
  script(connection: Asker, head: readonly Buffer[], command: Queued, { split, wrap }: PassingOn): void {
    const { scripts, clock, partitions } = this.#deps.options;
    const named = byName(command.args, this.#scripts);
    if (named instanceof Failure) return connection.reply(named);
    const { args } = named;
    const { database, user } = connection;
    const place = placeOf(command, scripts, {
      database,
      user,
      wall: clock.wall(),
      databases: this.#deps.dispatcher.databases,
      partitions,
    });
    if ('reply' in place) {
      const publish = this.#deps.dispatcher.reserveMessages(connection.id, place.messages);
      connection.reply(place.reply);
      return publish();
    }
    const raw = this.shaped(connection, [
      ...inNameOf(user, this.#deps.dispatcher.accounts.names),
      ...head,
      ...args,
    ]);
    const routed = routeCommand(
      this.#deps.tickets.next,
      command.spec,
      { args, raw, keys: place.keys },
      this.scopeOf(connection),
    );
    const isSplit = !(routed instanceof Failure) && routed.kind === 'split';
    this.forward(connection, isSplit ? split : naming(named.scripts, routed), wrap, true);
  }
}
