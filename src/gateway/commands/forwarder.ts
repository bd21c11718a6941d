/**
 * Encodes commands on keys, scripts and transactions for their slaves, and hands them to the gateway's state machine,
 * batch by batch.
 */
import { traits } from '../../common/replication.ts';
import { crossSlot } from '../../redis/resp/errors.ts';
import { needsCarrying } from '../../redis/commands/piazza/in-database.ts';
import { spansWhenNumbered } from '../../redis/commands/piazza/once.ts';
import { type CommandSpec, isLabelQuery, runOf } from '../../redis/commands/registry.ts';
import { EMPTY } from '../../common/util/empty.ts';
import type { Key } from '../../common/ids.ts';
import { fault } from '../../common/fault.ts';
import type { SequenceBuffer } from '../../common/util/sequence-buffer.ts';
import { Failure } from '../../common/reply.ts';
import type { Ticket } from '../../redis/resp/reply-queue.ts';
import type { Request } from '../../redis/resp/request.ts';
import { encodeCommand } from '../../redis/resp/writer.ts';
import { isPublish } from '../../redis/frontend/pubsub/transactions.ts';
import { isScript } from '../../redis/frontend/scripting/script-args.ts';
import {
  type Client,
  type DispatcherOptions,
  type Finish,
  type Dispatcher,
} from '../../redis/frontend/session/dispatcher.ts';
import type { OwnerStep, Queued } from '../../redis/frontend/transactions/transaction.ts';
import type { View } from '../../common/view.ts';
import { NO_SCRIPTS } from '../state.ts';
import type { Waves } from '../waves/waves.ts';
import { isOfSearch, mayStray, type Work } from '../waves/work.ts';
import type { PassingOn } from '../wrapped-commands.ts';
import { type Asker, askerWith } from '../direct/direct.ts';
import { type NotificationOrder } from './notification-order.ts';
import { type HeldWrites } from './held-writes.ts';
import {
  atOwner,
  isWrite,
  naming,
  type OnOneKey,
  type Plan,
  planOf,
  planOfStep,
  type Routed,
  routedIn,
  routeToKey,
  type Single,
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
  readonly waves: Waves;
  view(): View | undefined;
}

export const stopping = fault('CLUSTERDOWN', 'the gateway is stopping');

const NOTHING: readonly Queued[] = [];

const AS_IT_IS: PassingOn = { form: 'command', wrap: (ticket) => ticket };

const NO_WATCHES: Work['watches'] = [];

/** How a command is passed on. */
interface Sending {
  readonly wrap?: TicketWrapper | undefined;
  /** The command as a part of a job. Without it, a command that needs a round is refused. */
  readonly work?: Work | undefined;
  readonly isScript?: boolean;
  readonly isBlocking?: boolean;
}

const AS_SENT: Sending = {};

const UNMARKED = { mark: undefined, reports: 1 };

const isRead = ({ spec }: Queued): boolean => runOf(spec)?.kind === 'read';

const hasNulls = ({ splits }: CommandSpec, { context }: Asker): boolean =>
  splits === 'mget' && context.protocol === 3;

/** Whether the command has one key, and it and its reply pass the gateway as they are. */
export const isPlain = (spec: CommandSpec): boolean =>
  (spec.kind === 'read' || spec.kind === 'write') &&
  spec.onlyKey === 1 &&
  spec.blocks === undefined &&
  spec.subcommands === undefined &&
  !spec.shaped &&
  !spec.lists &&
  !isOfSearch(spec) &&
  // A sample may follow a compaction rule into another partition, and must then be given back (Y1).
  spec.group !== 'timeseries' &&
  !mayStray(spec);

export class Forwarder {
  /** Once this is set, commands are refused. */
  isStopping = false;
  readonly #deps: ForwarderDeps;
  /** The commands of the current batch, not yet passed to the state machine. */
  #routed: Routed[] = [];
  /** The same for a ring's plain commands. */
  #plain: Single[] = [];

  constructor(deps: ForwarderDeps) {
    this.#deps = deps;
  }

  /** Queues a command, which is passed on at the end of its batch. */
  forward(connection: Asker, plan: Plan | Failure, sending = AS_SENT): void {
    const { wrap, work, isScript, isBlocking } = sending;
    if (plan instanceof Failure) return connection.reply(plan);
    const lanes = plan.kind === 'round' ? undefined : plan;
    if (lanes === undefined && work === undefined) return connection.reply(crossSlot);
    const deferred = connection.defer();
    const ticket = (lanes && this.#deps.routes.get(connection.id)?.forwarded(lanes, deferred)) ?? deferred;
    const answered = wrap === undefined ? ticket : wrap(ticket);
    if (this.isStopping) return answered.answer(stopping);
    const expected = {
      mark: connection.context.mark,
      reports: reportsOf(lanes),
      isScript,
      isBlocking,
    };
    const request = this.#deps.tickets.add(
      this.#deps.notificationOrder.reported(expected, mayWrite(lanes, work), answered),
    );
    this.#queue(connection, request, lanes && routedIn(connection.context, lanes), work);
  }

  /** In a ring, commands on keys wait for their turn at their connection. */
  #queue({ id }: Asker, request: number, routed: Routed | undefined, work: Work | undefined): void {
    if (routed !== undefined && !(this.maySpan && 'write' in routed)) this.#routed.push(routed);
    else {
      const mayPass = routed !== undefined && !isWrite(routed) && !this.keepsReadsWhole;
      this.#deps.waves.add(id, { request, routed, work, mayPass });
    }
  }

  passOn(client: number): void {
    const commands = this.#routed;
    if (commands.length > 0) {
      this.#routed = [];
      this.#deps.machine.feed({ kind: 'commands', client, commands });
    }
    if (this.maySpan) this.#deps.waves.advance(client);
  }

  /** Encodes a command whose reply differs in RESP3. Slaves answer in RESP2 unless asked for RESP3. */
  shaped({ context }: Pick<Asker, 'context'>, args: Args): Buffer {
    return encodeCommand(context.protocol === 3 ? ['PIAZZA', 'THREE', ...args] : args);
  }

  /**
   * Encodes a command for its slave. A search or label query also names the user, since only the slave knows its keys
   * for the ACL check.
   */
  encodedFor(connection: Asker, spec: CommandSpec, request: Request): Request {
    const { args } = request;
    if (!isOfSearch(spec) && !isLabelQuery(spec))
      return spec.shaped ? { args, raw: this.shaped(connection, args) } : request;
    const as = inNameOf(connection.context.user, this.#deps.dispatcher.accounts.names);
    return { args, raw: this.shaped(connection, [...as, ...args]) };
  }

  command(connection: Asker, route: Route | undefined, spec: CommandSpec, request: Request): void {
    const step = route?.transactionFor({ spec, args: request.args, database: connection.context.database });
    if (step === undefined) return this.asSent(connection, spec, request);
    // The transaction has one command, and its client gets only that command's reply.
    this.#onStep(connection, step, (ticket) =>
      onlyReply(connection.context.protocol === 3 ? withNulls(ticket) : ticket, isScript(spec)),
    );
  }

  /** Forwards a command for which `isPlain` holds. Call `endPlain` after the last one that came with it. */
  plain(connection: Asker, spec: CommandSpec, command: OnOneKey): void {
    const { tickets, notificationOrder } = this.#deps;
    const routed = routeToKey(tickets.next, spec, command, {
      sharding: this.sharding,
      database: connection.context.database,
    });
    if (this.isStopping) return this.forward(connection, routed);
    tickets.add(notificationOrder.reported(UNMARKED, routed.write, connection.defer()));
    this.#plain.push(routed);
  }

  /** Passes the plain commands on. Only those that must wait, or become a job, get the records for that. */
  endPlain(connection: Asker): void {
    const plain = this.#plain;
    if (plain.length === 0) return;
    this.#plain = [];
    const { context } = connection;
    const commands = needsCarrying(context) ? plain.map((routed) => routedIn(context, routed)) : plain;
    if (this.#deps.waves.passes(connection.id, commands)) return;
    plain.forEach((routed, place) => {
      const work = this.#plainWork(connection, routed, { raw: routed.bytes, key: routed.key }, NOTHING);
      this.#queue(connection, routed.request, commands[place], work);
    });
  }

  /** How the cluster divides its keys. Until the first view arrives, the gateway's options say that. */
  get sharding(): Sharding {
    return this.#deps.view()?.settings ?? this.#deps.options;
  }

  /** With `isWhole`, a read of several partitions is not split. */
  planFor(
    { context: { database } }: Asker,
    spec: CommandSpec,
    command: Parameters<typeof planOf>[2],
    isWhole = false,
  ): Plan | Failure {
    return planOf(this.#deps.tickets.next, spec, command, { sharding: this.sharding, database, isWhole });
  }

  /** Whether commands may use keys of several partitions. */
  get maySpan(): boolean {
    return this.#deps.options.partitions > 1;
  }

  /** Followers that lag show no single instant anyway, so reads at them are neither ordered nor checked. */
  get keepsReadsWhole(): boolean {
    const view = this.#deps.view();
    const mayLag = view === undefined || !traits[view.settings.replication].isReadAnywhere;
    return this.maySpan && !(this.#deps.options.readFrom === 'any' && mayLag);
  }

  /** The user to whose rights the owner or the conductor must limit a client's scripts, if there is one. */
  #nameOf({ context: { user } }: Asker): string | undefined {
    const name = inNameOf(user, this.#deps.dispatcher.accounts.names).at(-1);
    return typeof name === 'string' ? name : name?.toString('latin1');
  }

  #plainWork(
    connection: Asker,
    routed: Single,
    { raw, key }: { readonly raw: Buffer; readonly key?: Key | undefined },
    commands: readonly Queued[],
  ): Work {
    return {
      form: 'plain',
      partition: routed.partition,
      context: connection.context,
      raw,
      isRead: !isWrite(routed),
      key,
      commands,
      scripts: NO_SCRIPTS,
      watches: NO_WATCHES,
      name: this.#nameOf(connection),
    };
  }

  /** Undefined if there is only one partition, or the command cannot be part of a job. */
  workOf(
    connection: Asker,
    form: Work['form'] | undefined,
    commands: readonly Queued[],
    more: Partial<Pick<Work, 'scripts' | 'watches' | 'raw' | 'name'>> = {},
  ): Work | undefined {
    if (form === undefined || !this.maySpan) return undefined;
    return {
      form,
      partition: undefined,
      context: connection.context,
      raw: more.raw ?? EMPTY,
      isRead: commands.every(isRead),
      key: undefined,
      commands,
      scripts: more.scripts ?? NO_SCRIPTS,
      watches: more.watches ?? NO_WATCHES,
      name: form === 'cut' ? more.name : this.#nameOf(connection),
    };
  }

  /** Forwards a command that is not split, or has the conductor run it. */
  whole(
    connection: Asker,
    { spec, args }: Queued,
    plan: Plan | Failure,
    { wrap, form, scripts = NO_SCRIPTS }: PassingOn & { readonly scripts?: Work['scripts'] },
  ): void {
    if (plan instanceof Failure) return connection.reply(plan);
    if (plan.kind === 'round' && form === undefined) return connection.reply(spansWhenNumbered);
    const work = this.workOf(
      connection,
      isOfSearch(spec) ? undefined : form,
      [{ spec, args, database: connection.context.database }],
      { scripts, raw: plan.kind === 'single' ? plan.bytes : EMPTY },
    );
    this.forward(connection, naming(scripts, plan), { wrap, work, isScript: isScript(spec) });
  }

  /** Sends a command to the owners for one that takes several steps, such as a blocking command. */
  ask(connection: Asker, spec: CommandSpec, request: Request, ticket: Ticket): void {
    const plan = this.planFor(connection, spec, this.encodedFor(connection, spec, request), true);
    if (plan instanceof Failure) return ticket.answer(plan);
    const command = { spec, args: request.args, database: connection.context.database };
    const work = plan.kind === 'round' ? this.workOf(connection, 'command', [command]) : undefined;
    const atOwners = plan.kind === 'round' ? plan : atOwner(plan);
    this.forward(askerWith(connection, ticket), atOwners, { work, isBlocking: true });
    this.passOn(connection.id);
  }

  /** Forwards a command as its client has sent it. `wrapped` changes the reply of one that goes to a round. */
  asSent(connection: Asker, spec: CommandSpec, request: Request, wrapped?: TicketWrapper): void {
    const { args, raw } = request;
    if (isScript(spec)) return this.script(connection, [], { spec, args }, AS_IT_IS);
    // A client's cache needs one report for a command, so its reads are not split.
    const isWhole = connection.context.mark !== undefined && this.keepsReadsWhole;
    const plan = this.planFor(connection, spec, this.encodedFor(connection, spec, request), isWhole);
    if (plan instanceof Failure) return connection.reply(plan);
    const work = this.#workOfCommand(
      connection,
      plan,
      { spec, args, database: connection.context.database },
      raw,
    );
    const wrap = plan.kind === 'round' ? wrapped : spec.lists ? this.#gathered(connection, plan) : undefined;
    this.forward(connection, plan, { wrap: hasNulls(spec, connection) ? withNulls : wrap, work });
  }

  #workOfCommand(connection: Asker, plan: Plan, command: Queued, raw: Buffer): Work | undefined {
    if (!this.maySpan || isOfSearch(command.spec)) return undefined;
    return plan.kind === 'single' && !mayStray(command.spec)
      ? this.#plainWork(connection, plan, { raw }, [command])
      : this.workOf(connection, 'command', [command], { raw });
  }

  /** Wraps a ticket so that a reply that comes in parts is reassembled. */
  #gathered(connection: Asker, routed: Routed): TicketWrapper {
    const { id: client, context } = connection;
    const encode = (args: Args): Buffer => this.shaped({ context }, args);
    const command = routedIn(connection.context, routed);
    return (ticket) => {
      const next = connection.nextReply;
      const isLatest = (): boolean => connection.nextReply === next;
      return this.#deps.longReplies.whole({ client, command, isLatest, encode }, ticket);
    };
  }

  transaction(connection: Asker, step: OwnerStep, finish: Finish | undefined): void {
    this.#onStep(connection, step, forTransaction(finish, connection.context.protocol));
  }

  #onStep(connection: Asker, step: OwnerStep, wrap: TicketWrapper | undefined): void {
    const named = allByName(step.kind === 'execute' ? step.commands : NOTHING, this.#deps.dispatcher.scripts);
    const { commands: done, scripts } = named;
    const work = step.kind === 'execute' ? this.#workOfExec(connection, step, named) : undefined;
    const findsKeys = done.some(({ spec }) => isScript(spec) || spec.kind === 'ring' || isOfSearch(spec));
    const as = findsKeys ? inNameOf(connection.context.user, this.#deps.dispatcher.accounts.names) : [];
    const encode =
      findsKeys || done.some(({ spec }) => spec.shaped)
        ? (args: Args): Buffer => this.shaped(connection, [...as, ...args])
        : encodeCommand;
    const told = step.kind === 'execute' ? { ...step, commands: done } : step;
    const plan = planOfStep(this.#deps.tickets.next, told, this.#deps.options.partitions, encode);
    this.forward(connection, naming(scripts, plan), {
      wrap,
      work: work && plan.kind === 'single' ? { ...work, raw: plan.bytes } : work,
    });
  }

  #workOfExec(
    connection: Asker,
    { spanned, slot, watches, commands: queued }: OwnerStep & { readonly kind: 'execute' },
    { commands, scripts }: Pick<Work, 'commands' | 'scripts'>,
  ): Work | undefined {
    if (!this.maySpan) return undefined;
    // The conductor publishes a transaction's messages itself, so they need no script.
    const own = commands.map((command, place) => {
      const sent = queued[place]?.sent;
      return sent !== undefined && isPublish(sent.spec) ? sent : command;
    });
    return this.workOf(connection, 'exec', own, {
      scripts,
      watches: spanned ?? watches.map((number) => ({ number, slot })),
    });
  }

  /** Runs or forwards a script call. `head` holds the arguments that precede the command, such as PIAZZA ONCE. */
  script(connection: Asker, head: readonly Buffer[], command: Queued, passing: PassingOn): void {
    const { scripts, clock, partitions } = this.#deps.options;
    const named = byName(command.args, this.#deps.dispatcher.scripts);
    if (named instanceof Failure) return connection.reply(named);
    const { args } = named;
    const { database, user } = connection.context;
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
    const plan = this.planFor(connection, command.spec, { args, raw, keys: place.keys });
    this.whole(connection, { spec: command.spec, args }, plan, { scripts: named.scripts, ...passing });
  }
}

const reportsOf = (routed: Routed | undefined): number =>
  routed?.kind === 'split' ? routed.parts.length : 1;

const mayWrite = (routed: Routed | undefined, work: Work | undefined): boolean =>
  routed === undefined ? work?.isRead === false : isWrite(routed);
