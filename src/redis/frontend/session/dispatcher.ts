/**
 * The command dispatcher: receives every command of every client, in slaves and in the gateway.
 *
 *   command ─► known? ─► allowed? ─► paused? ─► subscribers ─► transaction ─► by kind ─┬─► connection, server, channels: here
 *                └─► PIAZZA …: the role                                             └─► keys, the cluster: the role
 *
 * The "role" is the slave or the gateway. What they do differently is behind the interface `RoleCommands`. Sockets,
 * time and random numbers are passed in.
 *
 * Invariants
 *   1. Each command is answered, deferred or held back before the next one of the same client is looked at.
 *   2. A command that is held back has had no effect, and is later handled again from the start.
 */
import type { Message } from '../../../common/pubsub.ts';
import { refusalOfKept } from '../client/kept-arguments.ts';
import type { Accounts } from '../../acl/accounts.ts';
import { SERVER } from '../../acl/user.ts';
import { checkCommand } from '../../commands/check.ts';
import type { ScatterGather } from '../../commands/scatter-gather.ts';
import { type CommandSpec, isKeyless, nameOf } from '../../commands/registry.ts';
import { CursorTable } from '../../keyspace/cursor-table.ts';
import { invariant } from '../../../common/invariant.ts';
import { Failure, type Reply } from '../../../common/reply.ts';
import { Migrations } from '../migrate/migrations.ts';
import { type Request, requestOf } from '../../resp/request.ts';
import { pubsubAlone } from '../pubsub/alone.ts';
import { isShared, type PubSub } from '../pubsub/pubsub.ts';
import type { Libraries } from '../scripting/libraries.ts';
import type { ScriptCache } from '../scripting/script-cache.ts';
import type { Sentinel } from '../sentinel/sentinel.ts';
import { Subscribers } from '../pubsub/subscribers.ts';
import { block } from '../blocking/blocking-command.ts';
import { takesWait } from '../blocking/replica-wait.ts';
import { ClientPause } from '../client/client-pause.ts';
import { type OtherClients, otherClientsOf } from '../client/other-clients.ts';
import { MonitorFeed } from '../client/monitor-feed.ts';
import { isUsersChange } from './acl-command.ts';
import { HotKeys } from '../hot-keys/hot-keys.ts';
import { CommandStats } from '../info/command-stats.ts';
import { dispatcherSections } from '../info/dispatcher-sections.ts';
import type { OtherReports } from '../info/other-reports.ts';
import { awaitsEarlierCommands } from '../info/reporting-commands.ts';
import { ScriptCalls } from './script-calls.ts';
import { changeBehindConfig } from '../config/config-command.ts';
import { takesSlowConfig } from '../config/slow-config.ts';
import { AclGuard } from './acl-guard.ts';
import { answerAboutScript, refusalWhileBusy } from './busy-script.ts';
import { isLibrariesChange } from './functions.ts';
import { serveScripts } from './in-scripts.ts';
import type { InfoSection } from '../info/info.ts';
import { realRequestOf } from './renamed-commands.ts';
import { listingFor } from './client-listings.ts';
import { CooldownQueue } from './cooldown-queue.ts';
import type { Client, DispatcherOptions, RoleCommands } from './role.ts';
import { keylessReply } from './server-commands.ts';
import type { Session, Standing, SessionDeps } from './session.ts';
import { sessionCommandOf } from './session-commands.ts';
import type { Settings } from '../../settings/settings.ts';
import { asQueued, type Saving } from './saving.ts';
import { isListed, isPlain, refuse, refuseCommand, takeOverBy } from '../client/dispatcher-clients.ts';
import { LatencyMonitor } from '../info/latency-monitor.ts';
import { SlowLog } from '../info/slow-log.ts';
import type { Standalone } from './standalone.ts';
import { UnknownCommands } from './unknown-commands.ts';
import { MultiCommands } from '../transactions/multi-commands.ts';
import type { Queued } from '../transactions/transaction.ts';
import type { DatasetState } from './dataset-state.ts';
import { StepwiseSearch } from '../search/stepwise-search.ts';
import { standingOf } from '../client/client-state.ts';
import { RetryQueue } from '../../resp/suspension/retry-queue.ts';
import { BUILD_DEADLINE } from '../search/build-wait.ts';
import { reviewUser } from '../client/user-review.ts';

export type { Client, DispatcherConnection, DispatcherOptions, Finish, RoleCommands } from './role.ts';

export class Dispatcher<C extends Client> implements SessionDeps {
  readonly version: string;
  readonly settings: Settings;
  readonly slowLog = new SlowLog();
  readonly latencyMonitor = new LatencyMonitor();
  readonly stats = new CommandStats();
  readonly hotKeys: HotKeys;
  readonly pause: ClientPause;
  /** The searches and transactions that wait for an index at the owner. */
  readonly indexWaiters: RetryQueue;
  readonly pubsub: PubSub;
  readonly subscribers: Subscribers;
  readonly accounts: Accounts;
  readonly dataset: DatasetState;
  readonly scripts: ScriptCache;
  readonly #role: RoleCommands<C>;
  readonly #options: DispatcherOptions;
  readonly cursorTable: CursorTable;
  readonly aclGuard: AclGuard;
  readonly #clients = new Map<number, C>();
  readonly #cooldownQueue: CooldownQueue;
  readonly #multi: MultiCommands<C>;
  readonly #others: OtherClients | undefined;
  readonly #monitorFeed: MonitorFeed;
  readonly #scriptCalls: ScriptCalls;
  readonly #migrations: Migrations<C> | undefined;
  readonly #search: StepwiseSearch<C>;
  readonly #unknown: UnknownCommands<C>;
  #commands = 0;

  constructor(role: RoleCommands<C>, options: DispatcherOptions) {
    const { version, configuration, clock, random, accounts, dataset, scripts } = options;
    this.version = version;
    this.settings = configuration;
    configuration.follow(({ percentiles, aclLogEntriesMax }) => {
      this.stats.percentiles = percentiles;
      accounts.log.entriesMax = aclLogEntriesMax;
    });
    this.accounts = accounts;
    this.dataset = dataset;
    this.scripts = scripts.scriptCache;
    this.#role = role;
    this.#options = options;
    const sharding = () => role.sharding?.();
    this.hotKeys = options.hotKeys ?? new HotKeys({ clock, random, sharding, info: () => this.info() });
    this.hotKeys.addSource(this.stats);
    this.cursorTable = new CursorTable(1 + Math.floor(random() * 2 ** 31));
    this.aclGuard = new AclGuard(accounts, dataset, clock, this);
    const stepwise = {
      clock,
      isPaused: () => this.pause.isOn,
      denialOf: this.aclGuard.denialOf.bind(this.aclGuard),
    };
    this.#migrations = options.migrating && new Migrations<C>(role, { ...stepwise, ...options.migrating });
    this.indexWaiters = new RetryQueue(clock, BUILD_DEADLINE);
    this.#search = new StepwiseSearch<C>(role, { ...stepwise, random, indexWaiters: this.indexWaiters });
    this.#unknown = new UnknownCommands({
      role,
      server: this,
      aclGuard: this.aclGuard,
      receive: (client, request) => this.#receive(client, request),
    });
    this.pause = new ClientPause(clock, scripts);
    this.#cooldownQueue = new CooldownQueue(scripts.cooldown, clock);
    this.pubsub = options.pubsub ?? pubsubAlone(clock);
    serveScripts(scripts, this, role);
    this.subscribers = new Subscribers({
      nowMs: () => clock.wall(),
      pubsub: this.pubsub,
      wantedEvents: () => configuration.wantedEvents,
      isNode: options.isNode,
      isWithheld: () => accounts.areLoginsUnchecked,
      after: (ms, then) => clock.after(ms, then),
    });
    const { monitors } = this.subscribers;
    this.#monitorFeed = new MonitorFeed({
      monitors,
      stats: this.stats,
      clock,
      databases: () => this.databases,
    });
    this.#scriptCalls = new ScriptCalls({ server: this, monitors, now: () => clock.now() });
    scripts.observerOf = (...run) => this.#scriptCalls.observerOf(...run);
    configuration.follow(({ trackedMax }) => this.tracking.limitTo(trackedMax));
    this.#others = otherClientsOf(this, options);
    this.#multi = new MultiCommands(role, options, {
      others: this.#others,
      pause: this.pause,
      indexWaiters: this.indexWaiters,
      subscribers: this.subscribers,
      answer: (client, spec, request) => this.#answer(client, spec, request),
      replyTo: (client, command) => asQueued(command.spec.name, this.#replyTo(client, command)),
    });
  }

  /** The number of commands of all kinds since the start. */
  get commandCount(): number {
    return this.#commands + (this.#options.batchedCommands?.() ?? 0);
  }

  get nowMs(): number {
    return this.#options.clock.wall();
  }

  get libraries(): Libraries {
    return this.#options.scripts.libraries;
  }

  get tracking(): Subscribers['tracking'] {
    return this.subscribers.tracking;
  }

  get blocked(): Subscribers['blocked'] {
    return this.subscribers.blocked;
  }

  get databases(): number | undefined {
    return this.#role.databases();
  }

  get hasSearch(): boolean {
    return this.#role.partitions?.() === 1 || this.#role.searchesRing?.() === true;
  }

  get clusterId(): string | undefined {
    return this.#options.migrating?.clusterId();
  }

  get standalone(): Standalone | undefined {
    return this.#role.standalone?.();
  }

  get otherReports(): OtherReports | undefined {
    return this.#others?.own.reports;
  }

  info(): readonly InfoSection[] {
    const commands = this.commandCount + this.stats.callsOfScripts;
    return this.stats.counts.shown(this.#options.info(commands, dispatcherSections(this)));
  }

  get saving(): Saving | undefined {
    return this.#options.saving;
  }

  get sentinel(): Sentinel | undefined {
    return this.#options.sentinel;
  }

  get clients(): Iterable<C> {
    return this.#clients.values();
  }

  *sessions(): Iterable<Session> {
    for (const client of this.#clients.values()) if (isListed(client)) yield client.connection;
  }

  sessionOf(id: number): Session | undefined {
    const client = this.#clients.get(id);
    return client !== undefined && isListed(client) ? client.connection : undefined;
  }

  standingOf(session: Session): Standing {
    return standingOf(session, this.#clients.get(session.id), this);
  }

  /** The scatter-gather command for SCAN, KEYS or RANDOMKEY; undefined for other commands. */
  scatterGatherOf(
    { connection }: C,
    spec: CommandSpec,
    args: readonly Buffer[],
    partitions: number,
  ): ScatterGather | Failure | undefined {
    const { random } = this.#options;
    return listingFor(connection, { spec, args }, { partitions, random, cursorTable: this.cursorTable });
  }

  /**
   * Reserves a position in the client's publish order for the pub/sub messages of a keyless script. Call this before
   * the script is answered, and call the returned function afterwards to publish the messages.
   */
  reserveMessages(id: number, messages: readonly Message[]): () => void {
    return this.subscribers.publishers.reserveFor(this.#clients.get(id)?.connection, messages);
  }

  /** The error if the client's user may not run the command now. */
  denialOf(client: C, spec: CommandSpec, args: readonly Buffer[]): Failure | undefined {
    return this.aclGuard.denialOf(client, spec, args);
  }

  isConnected(id: number): boolean {
    return this.#clients.has(id);
  }

  opened(connection: C['connection']): void {
    connection.user = this.accounts.firstUserOf(connection);
    connection.stats = this.stats;
    const client = this.#role.clientOf(connection);
    connection.onOversized = () => client.transaction.spoil();
    this.#clients.set(connection.id, client);
  }

  /** Handles a batch of commands. It stops early if the client's connection ends or is held back. */
  commands({ id }: C['connection'], requests: readonly Request[]): void {
    const client = this.#clients.get(id);
    invariant(client !== undefined, 'commands come on open connections');
    if (client.link !== undefined) return client.link.take(requests);
    if (client.connection.user !== undefined && this.#role.awaitsDisk?.(client, requests) === true) return;
    const { names } = this.accounts;
    for (const request of requests) {
      if (this.#cooldownQueue.holds(client.connection, request)) break;
      this.#commands += 1;
      if (!client.isServer) this.stats.commandsOfClients += 1;
      const real = names.areReal ? request : realRequestOf(client, request, names);
      if (real instanceof Failure) refuse(client, real);
      else this.#receive(client, real);
      if (!client.connection.isOpen) break;
    }
    this.#role.batchTaken(client);
  }

  /**
   * The client, if its reads may bypass the dispatcher: it is logged in and in no transaction, and nothing monitors,
   * tracks or pauses its reads. The fast path must check the user's permissions for each command.
   */
  passing(connection: C['connection']): C | undefined {
    const { id, user } = connection;
    if (
      !isPlain(connection) ||
      this.pause.isOn ||
      this.pubsub.scripts.areAny ||
      this.dataset.isLoading ||
      (!this.accounts.names.arePlainOnesReal && user !== SERVER) ||
      this.subscribers.noticesReads
    )
      return undefined;
    const client = this.#clients.get(id);
    return client?.transaction.isOpen === true ? undefined : client;
  }

  /** Counts reads of this client that were answered without the dispatcher. */
  passed({ connection, isServer }: C, count: number, lastCommand: string): void {
    this.#commands += count;
    if (!isServer) this.stats.commandsOfClients += count;
    connection.lastCommand = lastCommand;
  }

  slow(client: C['connection'], args: readonly Buffer[], tookMs: number): void {
    if (this.#clients.get(client.id)?.link !== undefined) return;
    const { slowLog, spikeMs } = this.settings.tuning;
    if (tookMs >= slowLog.slowMs)
      this.slowLog.note({ args, tookMs, client, nowMs: this.nowMs }, slowLog.entriesMax);
    if (tookMs >= spikeMs) this.latencyMonitor.note(args, tookMs, this.nowMs);
  }

  /** Applies changed users to connected clients. */
  usersChanged(): void {
    for (const client of this.#clients.values())
      if (!client.isServer) reviewUser(client, this.aclGuard, this.subscribers);
  }

  closed(connection: C['connection']): void {
    const client = this.#clients.get(connection.id);
    client?.link?.closed();
    this.#monitorFeed.closed(connection);
    this.subscribers.publishers.closed(connection);
    this.subscribers.forget(connection);
    connection.suspended?.interrupt('closed');
    this.#others?.own.redirects.closed(connection);
    this.aclGuard.forget(connection);
    this.#migrations?.forget(connection);
    this.#clients.delete(connection.id);
    if (client !== undefined) this.#role.closed(client);
  }

  #receive(client: C, request: Request): void {
    const { args } = request;
    const checked = checkCommand(args);
    if (checked instanceof Failure) return this.#unknown.take(client, args, checked);
    const { spec } = checked;
    if (!client.isServer && this.#stops(client, spec, args)) return;
    const other = this.#role.restated?.(client, spec, request);
    if (this.#role.mustWait?.(client, other?.spec ?? spec, args) === true) return;
    const refusal = this.#notice(client, spec, args);
    if (refusal !== undefined) refuse(client, refusal);
    else if (other === undefined) this.#run(client, spec, request);
    else this.#run(client, other.spec, other.request);
  }

  /**
   * Reports the command to tracking, MONITOR and script statistics. Returns an error if this client may not send it
   * now.
   */
  #notice(client: C, spec: CommandSpec, args: readonly Buffer[]): Failure | undefined {
    const { connection } = client;
    connection.lastCommand = nameOf(spec, args);
    if (!client.isServer)
      connection.mark = this.subscribers.markFor(connection, spec, args, client.transaction.isOpen);
    const refusal = this.subscribers.notice(connection, spec);
    if (refusal !== undefined) return refusal;
    this.#monitorFeed.notice(client, spec, args);
    this.#scriptCalls.sent(connection, spec, args);
    return undefined;
  }

  #run(client: C, spec: CommandSpec, request: Request): void {
    const refusal = this.#role.refusalOf?.(client, spec, request.args);
    if (refusal !== undefined) return refuse(client, refusal);
    if (!client.transaction.concerns(spec) || !this.#multi.queue(client, { spec, args: request.args }))
      this.#answer(client, spec, request);
  }

  /** Returns true if the command was refused or held back. */
  #stops(client: C, spec: CommandSpec, args: readonly Buffer[]): boolean {
    const denial =
      this.aclGuard.refusalOf(client, spec, args) ??
      this.aclGuard.refusalOfLogIn(client, spec, args) ??
      refusalWhileBusy(client.connection, spec, args, this) ??
      refusalOfKept(spec, args);
    if (denial !== undefined) refuseCommand(client, spec, denial);
    if (denial !== undefined || this.aclGuard.throttles(client, spec, args)) return true;
    if (this.dataset.isLoading && spec.name === 'exec') this.aclGuard.reviewQueued(client);
    return this.#holds(client, spec, args);
  }

  /** Holds the command back if it must wait. Returns whether it was held back. */
  #holds(client: C, spec: CommandSpec, args: readonly Buffer[]): boolean {
    const { connection, transaction } = client;
    if (awaitsEarlierCommands(client, { spec, args })) return true;
    if (this.pause.holds(connection, spec, args, transaction.queued) || this.#multi.holds(client, spec))
      return true;
    return this.subscribers.holds(client, spec) || this.#others?.holds(client, { spec, args }) === true;
  }

  #answer(client: C, spec: CommandSpec, request: Request): void {
    const { connection } = client;
    const { args } = request;
    switch (spec.kind) {
      case 'read':
      case 'write':
        return this.#onKeys(client, spec, request);
      case 'ring':
        return this.#role.onAllKeys(client, spec, args);
      case 'pubsub':
        this.subscribers.take(connection, spec, args);
        return this.#multi.weigh(client);
      case 'cluster':
        if (takesWait(connection, { spec, args }, this.blocked, this.#role)) return;
        return this.#settle(client, { spec, args });
      case 'server':
      case 'connection':
      // Unreachable: `#run` has already passed every command of this kind to the transaction.
      case 'transaction':
        return this.#settle(client, { spec, args });
    }
  }

  #onKeys(client: C, spec: CommandSpec, request: Request): void {
    const { args } = request;
    // A gateway blocks its own clients, so commands from a server do not block here.
    if (spec.blocks !== undefined && !client.isServer && this.#blocks(client, spec, args)) return;
    if (spec.group === 'search' && this.#role.takesSearch?.(client, spec, args) === true) return;
    if (this.#migrations?.takes(client, spec, args) === true || this.#search.takes(client, spec, args))
      return;
    if (isKeyless(spec, args)) this.#settle(client, { spec, args });
    else this.#role.onKeys(client, spec, request);
  }

  #blocks(client: C, spec: CommandSpec, args: readonly Buffer[]): boolean {
    const { database } = client.connection;
    const denial = (kept: readonly Buffer[]): Failure | undefined =>
      this.dataset.isLoading
        ? this.aclGuard.refusalOf(client, spec, kept, database)
        : this.aclGuard.denialOf(client, spec, kept, database);
    return block(client, { spec, args, denial }, this.blocked, this.#role);
  }

  /**
   * Runs a keyless command. Changes to users and function libraries go to the role, which propagates them to all
   * servers.
   */
  #settle(client: C, { spec, args }: Queued): void {
    if (answerAboutScript(client.connection, { spec, args }, this)) return;
    if (takeOverBy(client.connection, { spec, args }, this.#options)) return;
    if (isUsersChange(spec, args)) return this.#role.onUsersChange(client, args);
    const change = changeBehindConfig({ spec, args }, this.settings);
    if (change instanceof Failure) return client.connection.reply(change);
    if (change !== undefined) return this.#answer(client, change.spec, requestOf(change.args));
    if (this.#role.onLibrariesChange !== undefined && isLibrariesChange(spec, args))
      return this.#role.onLibrariesChange(client, args);
    if (takesSlowConfig(client.connection, { spec, args }, this.settings, this.#others)) return;
    const here = (): Reply => this.#replyTo(client, { spec, args });
    if (this.#others?.takes(client.connection, { spec, args }, here) === true) return;
    const reply = here();
    if (isShared(spec, args)) this.subscribers.confirm(client.connection);
    client.connection.reply(reply);
  }

  /** The reply to a command that needs no key. */
  #replyTo(client: C, { spec, args }: Queued): Reply {
    const { connection } = client;
    if (spec.kind === 'cluster') return this.#role.clusterReply(client, spec, args);
    if (spec.kind === 'pubsub') return this.subscribers.answer(connection, spec.name, args);
    const answer = sessionCommandOf(spec);
    return answer === undefined ? keylessReply(spec, args, this) : answer(args, connection, this);
  }
}
