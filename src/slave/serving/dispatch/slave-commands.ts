/**
 * The commands that only a slave answers; `redis/frontend/session/dispatcher.ts` does the rest.
 *
 *     commands on keys          ─► `data-commands.ts`; the port for reads refuses writes, with the owner's address
 *     SCAN, DBSIZE, FLUSHALL …  ─► for the partitions that this slave owns
 *     PIAZZA …                  ─► `piazza-commands.ts`
 *
 * This file does not decide whether the slave may serve a partition.
 */
import type { View } from '../../../common/view.ts';
import { isScript } from '../../../redis/frontend/scripting/script-args.ts';
import { writeRefusalOf } from '../commands/read-port.ts';
import { tellsOwners, viewCommand } from '../../../redis/commands/cluster/cluster-commands.ts';
import { keysOf } from '../../../redis/commands/check.ts';
import { databasesOf } from '../../../redis/keyspace/database.ts';
import { flushRefusal, isFlush } from '../../../redis/commands/generic/flush.ts';
import { flushedBy, refusalToQueueFlush } from '../../../redis/commands/generic/flush-command.ts';
import { noView } from '../../../redis/resp/errors.ts';
import { type CommandSpec, isLabelQuery } from '../../../redis/commands/registry.ts';
import { askTheGateway, fault } from '../../../common/fault.ts';
import { notHere } from '../../../redis/acl/change.ts';
import { keysIn, type SlaveId, type Slot, SLOTS, type Key } from '../../../common/ids.ts';
import { isTold, type KeyChange } from '../../../common/key-change.ts';
import { Failure, type Reply } from '../../../common/reply.ts';
import type { Input, Output } from '../../../common/wire/in-place.ts';
import type { Ticket } from '../../../redis/resp/reply-queue.ts';
import type { Request } from '../../../redis/resp/request.ts';
import {
  type DispatcherOptions,
  type Finish,
  Dispatcher,
  type RoleCommands,
} from '../../../redis/frontend/session/dispatcher.ts';
import type { NotificationRequest } from '../../replication/key-changes.ts';
import { Rounds } from '../conductor/rounds.ts';
import { ChangeListeners } from '../notifications/change-listeners.ts';
import type { Asking } from '../../../redis/frontend/session/role.ts';
import type { OwnerStep } from '../../../redis/frontend/transactions/transaction.ts';
import type { Instant } from '../../../common/time.ts';
import { readableOf } from '../../control/registration.ts';
import { CatalogNotices, wakeIndexWaiters } from './search-notices.ts';
import { storedSearchSettingsOf } from '../indexes/indexing.ts';
import type { CheckpointRequest, State } from '../../state.ts';
import { Client, nobody } from '../links/client.ts';
import { unlessDamaged } from '../guards/damage-replies.ts';
import { DataCommands, type DataHost } from '../commands/data-commands.ts';
import { flushOwned, lookAtOwned } from './scatter-gather.ts';
import { type ChangeLibraries, passOnLibrariesChange } from './libraries-change.ts';
import { keysAskedBy } from '../scans/keys-listing.ts';
import { LocalClients } from '../commands/local-clients.ts';
import { forgetUnread } from '../reads/long-replies.ts';
import { ColdCommands } from '../prefetch/cold-commands.ts';
import { prefetchScan } from '../prefetch/cold-scans.ts';
import { prefetchCounts } from '../prefetch/cold-counts.ts';
import { prefetch, readsReplaced } from '../prefetch/cold-keys.ts';
import { prefetchPages } from '../prefetch/cold-pages.ts';
import { PlainReads } from '../commands/plain-reads.ts';
import { PlainWrites } from '../commands/plain-writes.ts';
import { type Connection, SlavePiazzaCommands, type SlaveClient } from './piazza-commands.ts';
import { ScriptMessages } from '../notifications/script-messages.ts';
import { countOwned } from '../scans/scan.ts';
import { BlockingCommands } from '../commands/blocking-commands.ts';
import { GatewayWaiters } from '../commands/gateway-waiters.ts';
import { firstReplyOf, type Command, type Wait } from '../../../redis/frontend/blocking/wait.ts';
import { ArchiveReads } from '../backup/archive-reads.ts';
import type { SnapshotHost } from '../backup/open-snapshot.ts';
import { Snapshots } from '../backup/snapshots.ts';
import { noteMinCopies } from '../writes/replicas-to-write.ts';
import { Transactions } from '../commands/transactions.ts';
import type { Sharding } from '../../../common/slot.ts';
import { countInSlot, keysInSlot } from '../scans/slot-keys.ts';
import { suspend, suspendUntilReply } from '../../../redis/resp/suspension/suspended-command.ts';

/** A slave of a ring knows only some of the series, and must not answer with those alone. */
const labelsNeedGateway = new Failure(
  'ERR a query by labels covers all partitions: send it to the gateway of this ring',
  'unsupported',
);

export interface Host extends DataHost {
  /** Tells the state machine whether to report changed keys, what to checkpoint, or what to send for a round. */
  feed(
    input:
      | NotificationRequest
      | CheckpointRequest
      | { readonly kind: 'round'; readonly to: SlaveId; readonly bytes: Buffer },
  ): void;
}

export interface SlaveOptions extends DispatcherOptions {
  /** Whether FLUSHALL deletes all keys that this slave owns. Otherwise it is refused. */
  readonly allowFlush: boolean;
  /** Whether this slave has lost contact with the whole cluster. Its partitions may have new owners by now. */
  isAlone(): boolean;
  readonly changeLibraries: ChangeLibraries;
}

const cutOff = fault('CLUSTERDOWN', 'this slave is cut off from the cluster: ask another one');
/** A connection whose input buffer the fast path can consume directly. */
interface Taking {
  /** Registers a command that the fast path has consumed, as the next one to be answered or deferred. */
  accept(args: readonly Buffer[], size: number): void;
}

/** A stand-in client for a single command, whose reply goes to `ticket`. */
const askerFor = ({ connection: { context } }: SlaveClient, ticket: Ticket): Client =>
  new Client({ ...nobody, context, reply: (reply) => ticket.answer(reply), defer: () => ticket });

export class SlaveCommands implements RoleCommands<SlaveClient> {
  readonly dispatcher: Dispatcher<SlaveClient>;
  readonly data: DataCommands;
  readonly snapshots: Snapshots;
  readonly archive: ArchiveReads;
  readonly local: LocalClients;
  readonly waiters: GatewayWaiters;
  readonly rounds: Rounds;
  readonly #blocking: BlockingCommands;
  readonly #host: Host;
  readonly #state: State;
  readonly #options: SlaveOptions;
  readonly #transactions: Transactions;
  readonly #cold: ColdCommands;
  readonly #plainReads: PlainReads;
  readonly #plainWrites: PlainWrites;
  readonly #catalogNotices = new CatalogNotices();
  readonly #listeners = new ChangeListeners();
  #notificationRequest: NotificationRequest = { kind: 'notifications', wanted: 'none' };
  #readable = '';
  readonly #piazza: SlavePiazzaCommands;

  constructor(host: Host, options: SlaveOptions) {
    this.#host = host;
    this.#state = host.state;
    this.#options = options;
    this.dispatcher = new Dispatcher(this, { ...options, batchedCommands: () => host.state.roundCommands });
    this.dispatcher.settings.follow((tuning) => {
      host.state.encodingLimits = tuning.encodingLimits;
      host.state.configured = tuning.configured;
      host.state.host.replicasToWrite = tuning.replicasToWrite;
      noteMinCopies(host.state);
    });
    this.dispatcher.settings.storedSearch = () => storedSearchSettingsOf(host.state);
    this.data = new DataCommands(host, options);
    this.data.messages = new ScriptMessages(this.dispatcher.pubsub);
    this.#plainReads = new PlainReads(host, this.dispatcher.stats);
    this.#plainWrites = new PlainWrites(host.state);
    const backupHost: SnapshotHost = {
      state: host.state,
      checkpoint: (partitions) => host.atTurnEnd(() => host.feed({ kind: 'checkpoint', partitions })),
      tellUse: (now) => this.data.tellUse(now),
      whenSure: (then) => this.data.whenSure(then),
      commandCount: () => this.count,
      now: () => host.now(),
      wall: () => host.wall(),
      isAwake: () => host.isAwake(),
    };
    this.snapshots = new Snapshots(backupHost);
    this.archive = new ArchiveReads(backupHost);
    this.#transactions = new Transactions(host.state, this.data);
    this.rounds = new Rounds({
      host,
      clock: options.clock,
      data: this.data,
      transactions: this.#transactions,
      send: (to, bytes) => host.feed({ kind: 'round', to, bytes }),
      userNamed: (name) => this.dispatcher.accounts.users.get(name),
      tellGateways: (changes) => this.#tellGateways(changes),
    });
    this.#blocking = new BlockingCommands(host, this.data, options.clock);
    this.waiters = new GatewayWaiters(host, this.data, this.#blocking, options.clock);
    this.#cold = new ColdCommands({
      isCold: () => host.state.host.tables.isCold,
      prefetch: (key) => prefetch(host.state, key),
      prefetchPages: (command) => prefetchPages(host.state, command),
      prefetchScan: (scan) => prefetchScan(host.state, scan),
      prefetchCounts: () => prefetchCounts(host.state),
      readsReplaced: () => readsReplaced(host.state),
      now: () => host.now(),
      after: (ms, then) => options.clock.after(ms, then),
      atTurnEnd: (then) => host.atTurnEnd(then),
    });
    this.local = new LocalClients({
      host,
      blocking: this.#blocking,
      cold: this.#cold,
      data: this.data,
      transactions: this.#transactions,
      allowFlush: options.allowFlush,
      listen: () => this.#listen(),
    });
    this.#piazza = new SlavePiazzaCommands(host, this, {
      transactions: this.#transactions,
      rounds: this.rounds,
      listeners: this.#listeners,
    });
    host.state.onIndexed = () => host.atTurnEnd(() => wakeIndexWaiters(this.dispatcher));
    this.data.onNotifications = (changes) => this.notifications(changes);
    this.dispatcher.tracking.host = { name: () => 'slave', listen: () => this.#listen() };
    options.configuration.follow(() => this.#listen());
  }

  clientOf(connection: Connection): SlaveClient {
    const client = new Client(connection, () => this.#state.view?.settings ?? { partitions: SLOTS });
    client.mayFlush = this.#options.allowFlush;
    return client;
  }

  get view(): View | undefined {
    return this.#state.view;
  }

  databases(): number | undefined {
    const { view } = this.#state;
    return view && databasesOf(view);
  }

  sharding(): Sharding | undefined {
    return this.#state.view?.settings;
  }

  partitions(): number | undefined {
    return this.#state.view?.settings.partitions;
  }

  awaitsDisk({ connection }: SlaveClient, requests: readonly Request[]): boolean {
    return this.#cold.holds(connection, requests);
  }

  batchTaken(client: SlaveClient): void {
    this.waiters.heard(client);
    this.#listen();
  }

  /** Answers plain reads straight from the input buffer, if the connection's state allows the fast path. */
  answerInPlace(connection: Connection, input: Input, output: Output): number {
    const client = this.dispatcher.passing(connection);
    if (client === undefined || !this.data.isFreeFor(client)) return 0;
    const count = this.#plainReads.answer(input, output, connection, client.isServer);
    if (count === 0) return 0;
    this.data.tellUse(this.#host.now());
    this.dispatcher.passed(client, count, this.#plainReads.lastCommand);
    return count;
  }

  /** Submits a plain write straight from the input buffer, if the connection's state allows the fast path. */
  takeInPlace(connection: Connection & Taking, input: Input): boolean {
    const client = this.dispatcher.passing(connection);
    if (client === undefined || connection.isForReads) return false;
    const start = input.at;
    const write = this.#plainWrites.next(input, connection.context, client.isServer);
    if (write === undefined) return false;
    connection.accept(write.args, input.at - start);
    this.dispatcher.passed(client, 1, 'set');
    this.data.write(client, write);
    return true;
  }

  closed(client: SlaveClient): void {
    const { connection, watches } = client;
    if (watches !== this.local.watches) watches.close();
    this.waiters.closed(client);
    this.#transactions.closed(client);
    this.#listeners.closed(connection);
    this.snapshots.closed(connection);
    this.#listen();
  }

  /** Tells clients and gateways which keys have changed here. */
  notifications(changes: readonly KeyChange[]): void {
    this.dispatcher.subscribers.changed(changes);
    this.#tellGateways(changes.some(isTold) ? changes.filter((change) => !isTold(change)) : changes);
  }

  #tellGateways(changes: readonly KeyChange[]): void {
    this.#listeners.tell(changes);
    if (this.local.wantsChanges) this.local.onChanges(changes);
  }

  /**
   * Periodic cleanup. Also invalidates client-side caches when the set of readable partitions changes, since this slave
   * does not see changes to a partition that it has lost.
   */
  review(): void {
    // A read that bypassed the state machine may have found damaged data. Only the state machine reports damage, so
    // feed it an empty input.
    if (this.#state.host.damage?.isTold === false)
      this.#host.feedSoon(() => ({ kind: 'requests', requests: [] }));
    this.snapshots.review();
    this.archive.review();
    this.rounds.review();
    this.#catalogNotices.review(this.#state, this.dispatcher.clients, this.#host.now());
    forgetUnread(this.#state, this.#host.now());
    if (!this.dispatcher.tracking.isFollowed) return;
    const readable = readableOf(this.#state, this.#host.now());
    if (readable !== this.#readable) this.dispatcher.subscribers.missed();
    this.#readable = readable;
  }

  /** Turns the state machine's key change notifications on or off, depending on whether there are listeners. */
  #listen(): void {
    const isAll =
      this.#listeners.wantAll || this.dispatcher.subscribers.wantsChanges || this.local.wantsChanges;
    const wanted = isAll ? 'all' : 'none';
    const events = wanted === 'none' ? undefined : this.dispatcher.settings.wantedEvents;
    if (wanted === this.#notificationRequest.wanted && events === this.#notificationRequest.events) return;
    this.#notificationRequest = { kind: 'notifications', wanted, events };
    this.#host.feed(this.#notificationRequest);
  }

  /**
   * Holds back a possibly large read until the client's earlier commands are done
   * (`redis/frontend/connections/large-keys.ts`).
   */
  mustWait(client: SlaveClient, spec: CommandSpec, args: readonly Buffer[]): boolean {
    const { connection, pending } = client;
    const { largeKeys } = this.data;
    if (largeKeys.isEmpty || pending.total === 0 || spec.kind !== 'read') return false;
    if (!largeKeys.hasAny(keysIn(connection.database, keysOf(spec, args)))) return false;
    const command = suspend(connection);
    client.afterwards.push(() => command.resume());
    return true;
  }

  /** The read-only port refuses writes even at the owner, so that clients learn the port for writes. */
  refusalOf(client: SlaveClient, spec: CommandSpec, args: readonly Buffer[]): Failure | undefined {
    const { connection, transaction, mayFlush } = client;
    if (transaction.isOpen && isFlush(spec)) return refusalToQueueFlush(spec, this.#state.view, mayFlush);
    return connection.isForReads && spec.kind === 'write' && (transaction.isOpen || !isScript(spec))
      ? writeRefusalOf(this.#state, spec, args, connection.database)
      : undefined;
  }

  refusalToQueue(slot: Slot, keys: readonly Key[]): Failure | undefined {
    return this.#transactions.refusalOf(slot, keys, this.#host.now());
  }

  onKeys(client: SlaveClient, spec: CommandSpec, { args }: Request): void {
    this.data.take(client, spec, args);
  }

  ask(client: SlaveClient, spec: CommandSpec, { args }: Request, ticket: Ticket): void {
    const asker = askerFor(client, ticket);
    this.data.behindAll(client, () => this.data.take(asker, spec, args));
  }

  wait(client: SlaveClient, command: Command, wait: Wait): () => void {
    const asker = askerFor(client, firstReplyOf(wait));
    return this.#blocking.wait(asker, command, wait, (send) => this.data.behindAll(client, send));
  }

  /** Runs a whole-keyspace command on the partitions that this slave owns. */
  onAllKeys(client: SlaveClient, spec: CommandSpec, args: readonly Buffer[]): void {
    if (isFlush(spec)) return this.#flush(client, spec, args);
    if (isLabelQuery(spec)) return this.#queryByLabels(client, spec, args);
    if (spec.name !== 'dbsize') return this.#look(client, spec, args);
    // Capture the database now, since the client may select another before the reply is built.
    const { database } = client.connection;
    this.data.replyForAll(client, (since) =>
      unlessDamaged(this.#state, undefined, () => countOwned(this.#state, database, this.#host.now(), since)),
    );
  }

  #queryByLabels(client: SlaveClient, spec: CommandSpec, args: readonly Buffer[]): void {
    if ((this.#state.view?.settings.partitions ?? 1) > 1) client.connection.reply(labelsNeedGateway);
    else this.data.take(client, spec, args);
  }

  #look(client: SlaveClient, spec: CommandSpec, args: readonly Buffer[]): void {
    const { connection } = client;
    const { view } = this.#state;
    if (view === undefined) return connection.reply(noView);
    const scatterGather = this.dispatcher.scatterGatherOf(client, spec, args, view.settings.partitions);
    if (scatterGather === undefined || scatterGather instanceof Failure)
      return connection.reply(scatterGather ?? askTheGateway);
    const now = (): Instant => this.#host.now();
    const keys = spec.name === 'keys' ? keysAskedBy(connection, args, view.settings.partitions) : undefined;
    const deps = { state: this.#state, data: this.data, cold: this.#cold, scatterGather, keys, now };
    lookAtOwned(client, deps, this.dispatcher.accounts.running.begin(connection.user));
  }

  /** Runs FLUSHALL or FLUSHDB after the client's earlier commands. Later commands wait until it is done. */
  #flush(client: SlaveClient, spec: CommandSpec, args: readonly Buffer[]): void {
    const { connection } = client;
    const { view } = this.#state;
    const refusal = flushRefusal(args, this.#options.allowFlush);
    if (refusal !== undefined || view === undefined) return connection.reply(refusal ?? noView);
    const onEnd = this.dispatcher.accounts.running.begin(connection.user);
    const ticket = suspendUntilReply(connection, connection.defer(), onEnd);
    const { partitions } = view.settings;
    const database = flushedBy(spec, connection.database);
    const deps = { state: this.#state, data: this.data, now: () => this.#host.now() };
    const begin = (since: Instant): void =>
      flushOwned({ since, ...deps }, { partitions, database }, (reply) => ticket.answer(reply));
    this.data.behindAll(client, (since) => this.#host.atTurnEnd(() => begin(since)));
  }

  /** The number of commands that clients have sent. */
  get count(): number {
    return this.dispatcher.commandCount + this.local.commandCount;
  }

  /** Calls `confirm` once the commands have ended that began with rights which their users have lost (S1). */
  confirmUsers(confirm: () => void): void {
    this.dispatcher.accounts.running.whenCurrent(confirm);
  }

  onUsersChange({ connection }: SlaveClient): void {
    connection.reply(notHere);
  }

  onLibrariesChange({ connection }: SlaveClient, args: readonly Buffer[]): void {
    passOnLibrariesChange(connection, args, this.#options.changeLibraries);
  }

  onTransaction(client: SlaveClient, step: OwnerStep, finish: Finish | undefined): void {
    this.#transactions.take(client, step, finish);
  }

  clusterReply({ connection }: Asking, spec: CommandSpec, args: readonly Buffer[]): Reply {
    return this.clusterReplyTo(connection, spec, args);
  }

  clusterReplyTo(
    { isForReads, database }: Pick<Connection, 'isForReads' | 'database'>,
    spec: CommandSpec,
    args: readonly Buffer[],
  ): Reply {
    const { view, config } = this.#state;
    if (view === undefined) return noView;
    if (tellsOwners(spec, args) && this.#options.isAlone()) return cutOff;
    return unlessDamaged(this.#state, undefined, () =>
      viewCommand(spec, args, {
        view,
        answerer: { kind: 'slave', id: config.self.slave, isForReads },
        database,
        countKeysInSlot: (slot) => countInSlot(this.#state, slot, database),
        keysInSlot: (slot, count) => keysInSlot(this.#state, slot, database, count),
      }),
    );
  }

  onPiazza(client: SlaveClient, arg: Buffer, args: readonly Buffer[]): void {
    this.#piazza.take(client, arg, args);
  }
}
