/**
 * Encodes commands on keys, scripts and transactions for their slaves, and hands them to the gateway's state machine,
 * batch by batch.
 */
import { traits } from '../../common/replication.ts';
import { crossSlot } from '../../redis/resp/errors.ts';
import type { CommandSpec } from '../../redis/commands/registry.ts';
import { fault } from '../../common/fault.ts';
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
import { NO_SCRIPTS } from '../state.ts';
import { type Job, mayStray } from '../transactions/job.ts';
import type { PassingOn } from '../wrapped-commands.ts';
import type { Asker } from '../direct/direct.ts';
import type { CrossPartition } from './cross-partition.ts';
import { type NotificationOrder } from './notification-order.ts';
import { type HeldWrites } from './held-writes.ts';
import {
  atOwner,
  isWrite,
  naming,
  type OnOneKey,
  routeCommand,
  type Routed,
  routedIn,
  routeStep,
  routeToKey,
  type RoutingScope,
} from '../routing.ts';
import { type LongReplies } from '../long-replies.ts';
import { allByName, byName, inNameOf, placeOf } from '../scripts.ts';
import { type TicketWrapper, forTransaction, onlyReply, withNulls } from './tickets.ts';
import { type Route } from '../direct/route.ts';
import type { Sharding } from '../../common/slot.ts';

export type Args = readonly (Buffer | string)[];

interface ForwarderDeps {
  readonly options: DispatcherOptions & Sharding & { readonly readFrom?: 'owner' | 'any' | undefined };
  readonly dispatcher: Pick<Dispatcher<Client>, 'scripts' | 'accounts' | 'databases' | 'reserveMessages'>;
  readonly notificationOrder: NotificationOrder;
  readonly machine: HeldWrites;
  readonly tickets: SequenceBuffer<Ticket>;
  /** Each client's command path (direct or forwarded), by client id. */
  readonly routes: ReadonlyMap<number, Route>;
  readonly longReplies: LongReplies;
  readonly crossPartition: CrossPartition;
  view(): View | undefined;
}

export const stopping = fault('CLUSTERDOWN', 'the gateway is stopping');

const NOTHING: readonly Queued[] = [];

const AS_IT_IS: PassingOn = { split: crossSlot, form: 'command', wrap: (ticket) => ticket };

const NO_WATCHES: Job['watches'] = [];

const hasNulls = ({ splits }: CommandSpec, { protocol }: Asker): boolean =>
  splits === 'mget' && protocol === 3;

/** Whether the owner checks the user's rights to indexes for this command. */
const isOfSearch = ({ name, group }: CommandSpec): boolean => group === 'search' || name === 'ft._addhash';

/** Whether the command has one key, and it and its reply pass the gateway as they are. */
export const isPlain = (spec: CommandSpec): boolean =>
  (spec.kind === 'read' || spec.kind === 'write') &&
  spec.onlyKey === 1 &&
  spec.blocks === undefined &&
  spec.subcommands === undefined &&
  !spec.shaped &&
  !spec.lists &&
  !isOfSearch(spec) &&
  !mayStray(spec);

export class Forwarder {
  /** Once this is set, commands are refused. */
  isStopping = false;
  readonly #deps: ForwarderDeps;
  /** The commands of the current batch, not yet passed to the state machine. */
  #routed: Routed[] = [];

  constructor(deps: ForwarderDeps) {
    this.#deps = deps;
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
    return routedIn(database, routed, { isNoTouch, mark });
  }

  /** Encodes a command whose reply differs in RESP3. Slaves answer in RESP2 unless asked for RESP3. */
  shaped({ protocol }: Pick<Connection, 'protocol'>, args: Args): Buffer {
    return encodeCommand(protocol === 3 ? ['PIAZZA', 'THREE', ...args] : args);
  }

  /**
   * Encodes a command for its slave. A search also names the user, since only the slave knows an index's keys for the
   * ACL check.
   */
  encodedFor(connection: Asker, spec: CommandSpec, request: Request): Request {
    const { args } = request;
    if (!isOfSearch(spec)) return spec.shaped ? { args, raw: this.shaped(connection, args) } : request;
    const as = inNameOf(connection.user, this.#deps.dispatcher.accounts.names);
    return { args, raw: this.shaped(connection, [...as, ...args]) };
  }

  command(connection: Asker, route: Route | undefined, spec: CommandSpec, request: Request): void {
    const step = route?.transactionFor({ spec, args: request.args, database: connection.database });
    if (step === undefined) return this.#onKeys(connection, spec, request);
    // The transaction has one command, and its client gets only that command's reply.
    this.#onStep(connection, step, (ticket) =>
      onlyReply(connection.protocol === 3 ? withNulls(ticket) : ticket, isScript(spec)),
    );
  }

  /** Forwards a command for which `isPlain` holds. */
  plain(connection: Asker, spec: CommandSpec, command: OnOneKey): void {
    this.forward(connection, routeToKey(this.#deps.tickets.next, spec, command, this.scopeOf(connection)));
  }

  /** How the cluster divides its keys. Until the first view arrives, the gateway's options say that. */
  get sharding(): Sharding {
    return this.#deps.view()?.settings ?? this.#deps.options;
  }

  scopeOf({ database }: Pick<Asker, 'database'>, isWhole = false): RoutingScope {
    return { sharding: this.sharding, database, isWhole };
  }

  /** Whether commands may use keys of several partitions. */
  get maySpan(): boolean {
    return this.#deps.options.partitions > 1;
  }

  /** Followers that lag show no single instant anyway, so MGET and the like stay split for them. */
  get keepsReadsWhole(): boolean {
    const view = this.#deps.view();
    const mayLag = view === undefined || !traits[view.settings.replication].isReadAnywhere;
    return this.maySpan && !(this.#deps.options.readFrom === 'any' && mayLag);
  }

  #jobOf(
    connection: Asker,
    work: Pick<Job, 'commands' | 'form'> & Partial<Pick<Job, 'scripts' | 'watches'>>,
  ): Job {
    const { id: client, protocol, user, isNoTouch, mark } = connection;
    const { commands, form, scripts = NO_SCRIPTS, watches = NO_WATCHES } = work;
    const as = inNameOf(user, this.#deps.dispatcher.accounts.names);
    return { client, commands, scripts, watches, form, protocol, as, isNoTouch, mark };
  }

  /** The job for one command, if the command needs one or may turn out to. */
  #jobFor(
    connection: Asker,
    { spec, args }: Queued,
    routed: Routed | Failure,
    more: { readonly form: PassingOn['form']; readonly scripts?: Job['scripts'] },
  ): Job | undefined {
    const { form, scripts = NO_SCRIPTS } = more;
    if (form === undefined || !(routed === crossSlot || mayStray(spec)) || !this.maySpan) return undefined;
    return this.#jobOf(connection, {
      commands: [{ spec, args, database: connection.database }],
      form,
      scripts,
    });
  }

  /** Runs a cross-partition transaction. Each of its steps is reported, so its reply waits for all reports (M11). */
  #span(job: Job, ticket: Ticket): void {
    if (this.isStopping) return ticket.answer(stopping);
    const { crossPartition, notificationOrder, tickets } = this.#deps;
    const reported =
      job.mark === undefined
        ? ticket
        : notificationOrder.reported({ mark: job.mark, reports: 1 }, false, ticket);
    crossPartition.order.began(job);
    crossPartition.run(
      tickets.add(notificationOrder.reported({ mark: undefined, reports: 1 }, true, reported)),
      job,
    );
  }

  /** Forwards a command that is not split, or runs it as a cross-partition transaction. */
  whole(
    connection: Asker,
    command: Queued,
    routed: Routed | Failure,
    passing: PassingOn & { readonly scripts?: Job['scripts'] },
  ): void {
    const { split, wrap, scripts = NO_SCRIPTS } = passing;
    const job = this.#jobFor(connection, command, routed, passing);
    if (routed === crossSlot && job !== undefined) return this.#span(job, wrap(connection.defer()));
    const isSplit =
      routed instanceof Failure ? routed === crossSlot && this.maySpan : routed.kind === 'split';
    this.forward(connection, isSplit ? split : naming(scripts, routed, job), wrap, isScript(command.spec));
  }

  /** Sends a command to the owners for one that takes several steps, such as a blocking command. */
  ask(connection: Asker, spec: CommandSpec, request: Request, ticket: Ticket): void {
    const { tickets, notificationOrder, routes, machine } = this.#deps;
    const routed = routeCommand(
      tickets.next,
      spec,
      this.encodedFor(connection, spec, request),
      this.scopeOf(connection),
    );
    const job =
      routed === crossSlot
        ? this.#jobFor(connection, { spec, args: request.args }, routed, AS_IT_IS)
        : undefined;
    const expected = { mark: connection.mark, reports: 1, isBlocking: true } as const;
    // A reported attempt would hold a blocked client's invalidations back until its reply (M10). So attempts go
    // unmarked, and a read that finds something flushes the client's cache instead (M11).
    if (job !== undefined) {
      const isRead = spec.kind === 'read' && spec.blocks !== undefined;
      return this.#span(
        { ...job, mark: undefined },
        isRead ? notificationOrder.reported(expected, false, ticket) : ticket,
      );
    }
    if (routed instanceof Failure) return ticket.answer(routed);
    if (this.isStopping) return ticket.answer(stopping);
    tickets.add(
      notificationOrder.reported(
        expected,
        isWrite(routed),
        routes.get(connection.id)?.forwarded(routed, ticket) ?? ticket,
      ),
    );
    machine.feed({
      kind: 'commands',
      client: connection.id,
      commands: [this.routedFor(connection, atOwner(routed))],
    });
  }

  #onKeys(connection: Asker, spec: CommandSpec, request: Request): void {
    if (isScript(spec)) return this.script(connection, [], { spec, args: request.args }, AS_IT_IS);
    const command = this.encodedFor(connection, spec, request);
    const scope = this.scopeOf(connection, this.#isWhole(spec));
    const routed = routeCommand(this.#deps.tickets.next, spec, command, scope);
    const job =
      routed === crossSlot || mayStray(spec)
        ? this.#jobFor(connection, { spec, args: request.args }, routed, AS_IT_IS)
        : undefined;
    if (job !== undefined && routed === crossSlot) {
      const ticket = connection.defer();
      return this.#span(job, hasNulls(spec, connection) ? withNulls(ticket) : ticket);
    }
    const isLong = spec.lists && !(routed instanceof Failure);
    const wrap = isLong ? this.#gathered(connection, routed) : undefined;
    this.forward(
      connection,
      job === undefined ? routed : naming(NO_SCRIPTS, routed, job),
      hasNulls(spec, connection) ? withNulls : wrap,
    );
  }

  /** Whether a command that could be split, such as MGET, must take effect at one instant. */
  #isWhole({ splits, kind }: CommandSpec): boolean {
    return splits !== undefined && kind === 'read' && this.keepsReadsWhole;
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
    const named = allByName(step.kind === 'execute' ? step.commands : NOTHING, this.#deps.dispatcher.scripts);
    const { commands: done, scripts } = named;
    const job = step.kind === 'execute' ? this.#jobForExec(connection, step, named) : undefined;
    if (job !== undefined && 'spanned' in step)
      return this.#span(job, (wrap ?? AS_IT_IS.wrap)(connection.defer()));
    const findsKeys = done.some(({ spec }) => isScript(spec) || spec.kind === 'ring' || isOfSearch(spec));
    const as = findsKeys ? inNameOf(connection.user, this.#deps.dispatcher.accounts.names) : [];
    const encode =
      findsKeys || done.some(({ spec }) => spec.shaped)
        ? (args: Args): Buffer => this.shaped(connection, [...as, ...args])
        : encodeCommand;
    const told = step.kind === 'execute' ? { ...step, commands: done } : step;
    const routed = naming(
      scripts,
      routeStep(this.#deps.tickets.next, told, this.#deps.options.partitions, encode),
      job,
    );
    this.forward(connection, routed, wrap);
  }

  #jobForExec(
    connection: Asker,
    { spanned, slot, watches }: OwnerStep & { readonly kind: 'execute' },
    { commands, scripts }: Pick<Job, 'commands' | 'scripts'>,
  ): Job | undefined {
    if (spanned === undefined && !(this.maySpan && commands.some(({ spec }) => mayStray(spec))))
      return undefined;
    return this.#jobOf(connection, {
      commands,
      scripts,
      form: 'exec',
      watches: spanned ?? watches.map((number) => ({ number, slot })),
    });
  }

  /** Runs or forwards a script call. `head` holds the arguments that precede the command, such as PIAZZA ONCE. */
  script(connection: Asker, head: readonly Buffer[], command: Queued, passing: PassingOn): void {
    const { scripts, clock, partitions } = this.#deps.options;
    const named = byName(command.args, this.#deps.dispatcher.scripts);
    if (named instanceof Failure) return connection.reply(named);
    const { args } = named;
    const { database, user } = connection;
    const place = placeOf(command, scripts, {
      database,
      user,
      wall: clock.wall(),
      databases: this.#deps.dispatcher.databases,
      settings: this.#deps.view()?.settings ?? { partitions },
      maySpan: this.maySpan,
      isNumbered: passing.form === undefined,
    });
    if ('reply' in place) {
      const publish = this.#deps.dispatcher.reserveMessages(connection.id, place.messages);
      connection.reply(place.reply);
      return publish();
    }
    const raw = this.shaped(connection, [
      ...inNameOf(user, this.#deps.dispatcher.accounts.names),
      ...place.prefix,
      ...head,
      ...args,
    ]);
    const routed = routeCommand(
      this.#deps.tickets.next,
      command.spec,
      { args, raw, keys: place.keys },
      this.scopeOf(connection),
    );
    this.whole(connection, { spec: command.spec, args }, routed, { scripts: named.scripts, ...passing });
  }
}
