/**
 * The commands that only a slave answers; `redis/session/front-desk.ts` does the rest.
 *
 *     commands on keys          ─► `data-commands.ts`; the port for reads refuses writes, with the owner's address
 *     SCAN, DBSIZE, FLUSHALL …  ─► for the partitions that this slave owns
 *     PIAZZA …                  ─► what the gateway says to slaves; clients are told to ask the gateway
 *
 * If the cluster has a secret, gateways show that they know it, and nobody else is heard with these words:
 *
 *     READER                                  this connection is a gateway's, for reads that a copy may answer
 *     GATEWAY id start HEARD                  this connection is a gateway's (E1); the last word: it will send HEARD
 *     RESUME partition number                 the refusals end, and everything comes again, in order (`link-order.ts`)
 *     AGAIN number                            the next command was sent before, with this number
 *     HEARD partition number                  the gateway has the answers to its writes up to this number (E10)
 *     TRANSACT slot …, WATCH number key …     MULTI … EXEC as one command; and the keys that it watches
 *     SCANPART partition after count          a page of keys and values
 *     KEYSPART partition slot count pattern   a page of keys; `TYPE type` may follow
 *     DATABASES partition                     in which databases it has keys
 *     SNAPSHOT word partition …               what partitions held at one moment (`snapshots.ts`)
 *     SCRIPT name text                        commands behind this one name the script (`link-scripts.ts`)
 *     AS user command …                       a command with scripts, which may do what this user may
 *     RELAY, DELIVER, CHANGES ON|OFF          relayed messages, and which keys change
 *
 * It does not know who may answer for a partition.
 */
import { supports } from '../../../common/level.ts';
import { checkCommand } from '../../../redis/commands/check.ts';
import { tellsOwners, viewCommand } from '../../../redis/commands/cluster/cluster-commands.ts';
import { databasesOf } from '../../../redis/commands/database.ts';
import { flushRefusal, isFlush } from '../../../redis/types/generic/flush.ts';
import { flushedBy, refusalToQueueFlush } from '../../../redis/commands/errand.ts';
import { noView, textOf } from '../../../redis/commands/errors.ts';
import { partitionIn } from '../../../redis/commands/parse/place-words.ts';
import type { CommandSpec } from '../../../redis/commands/registry.ts';
import { numberedWriteIn } from '../../../redis/commands/piazza/once.ts';
import { tracedSpecOf } from '../../../redis/commands/piazza/traced.ts';
import { isWord } from '../../../redis/commands/parse/word.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { fault } from '../../../common/fault.ts';
import { SERVER } from '../../../redis/users/user.ts';
import { notHere } from '../../../redis/users/change.ts';
import { type Partition, type Slot, SLOTS } from '../../../common/ids.ts';
import type { KeyChange } from '../../../common/key-change.ts';
import { Failure, OK, type Reply, Simple } from '../../../common/reply.ts';
import type { Input, Output } from '../../../common/wire/in-place.ts';
import type { Ticket } from '../../../redis/protocol/answer-queue.ts';
import type { Request } from '../../../redis/protocol/request.ts';
import { encodeReply } from '../../../redis/protocol/writer.ts';
import {
  type DeskConnection,
  type DeskOptions,
  type Finish,
  FrontDesk,
  type RoleCommands,
} from '../../../redis/session/front-desk.ts';
import type { Answering } from '../../../redis/session/local-slave.ts';
import { wordsOfChanges } from '../../../redis/pubsub/relayed.ts';
import type { OwnerStep } from '../../../redis/session/transactions/transaction.ts';
import { slotsOf } from '../../../common/slot.ts';
import type { Instant } from '../../../common/time.ts';
import { readableOf } from '../../control/registration.ts';
import { onceOfClient } from '../../log/done-writes.ts';
import type { SnapshotWish, State } from '../../state.ts';
import { Client, nobody } from '../client.ts';
import { DataCommands, type DataHost } from '../data-commands.ts';
import { flushOwned, KEYS_MAX, runAlone } from './errands.ts';
import {
  badGreeting,
  badNumber,
  type Greeting,
  greetingOf,
  isForServers,
  numberIn,
  senderIn,
} from './greeting.ts';
import { type ChangeLibraries, passOnLibrariesChange } from './libraries-change.ts';
import { LinkOrder } from '../link-order.ts';
import { LocalClients } from '../local-clients.ts';
import { forgetUnread } from '../long-answers.ts';
import { PlainReads } from '../fast-path/plain-reads.ts';
import { PlainWrites } from '../fast-path/plain-writes.ts';
import { deliverRelayed, Relays } from './relays.ts';
import { ScriptMessages } from '../script-messages.ts';
import { countInSlot, countOwned } from '../scan.ts';
import type { Fingerprint } from '../transaction.ts';
import { Snapshots } from '../backup/snapshots.ts';
import { Transactions } from '../transactions.ts';
import { lookOf } from './whole-partitions.ts';

export interface Host extends DataHost {
  /** Whether the machine reports which keys change, and what it is to do for a snapshot. */
  feed(
    input:
      | { readonly kind: 'news'; readonly isWanted: boolean }
      | { readonly kind: 'snapshot'; readonly wish: SnapshotWish },
  ): void;
}

export interface SlaveOptions extends DeskOptions {
  /** Whether FLUSHALL deletes all keys that this slave owns. Otherwise it is refused. */
  readonly allowFlush: boolean;
  /** Whether this slave hears nobody of its cluster. Others may own everything by now. */
  isAlone(): boolean;
  readonly printOf: Fingerprint;
  readonly changeLibraries: ChangeLibraries;
}

const cutOff = fault('CLUSTERDOWN', 'this slave is cut off from the cluster: ask another one');
export const askTheGateway = new Failure(
  'ERR slaves do not support this command: send it to the gateway, on the coordination server',
);
const forServers = new Failure(
  'ERR only servers of this cluster may send this: they connect with the secret of --secret-file',
);
const noFlush = new Failure(
  'ERR this would delete every key that this slave owns: to allow it, start the slave with --allow-flush yes',
);

type Connection = DeskConnection &
  Answering & {
    /** Whether a server of the cluster is at the other end, as far as that can be known. */
    readonly isFromServer: boolean;
  };

/** A connection from whose input commands can be taken. */
interface Taking {
  /** Announces a command that was taken. It is the next one to be answered or deferred. */
  accept(args: readonly Buffer[], size: number): void;
}

type SlaveClient = Client<Connection>;

export class SlaveCommands implements RoleCommands<SlaveClient> {
  readonly desk: FrontDesk<SlaveClient>;
  readonly data: DataCommands;
  readonly snapshots: Snapshots;
  readonly relays = new Relays();
  readonly local: LocalClients;
  readonly #host: Host;
  readonly #state: State;
  readonly #options: SlaveOptions;
  readonly #transactions: Transactions;
  readonly #plainReads: PlainReads;
  readonly #plainWrites: PlainWrites;
  /** Links on which changed keys are reported. */
  readonly #listeners = new Set<Connection>();
  #isListening = false;
  #readable = '';

  /** What gateways, other servers and tools ask, by the word behind `PIAZZA`. */
  readonly #hearing = new Map<string, (client: SlaveClient, rest: readonly Buffer[]) => void>([
    ['again', (client, rest) => client.connection.reply(this.#repeat(client, rest))],
    ['as', (client, rest) => this.#as(client, rest)],
    ['changes', ({ connection }, rest) => connection.reply(this.#tellChanges(connection, rest))],
    ['deliver', ({ connection }, rest) => connection.reply(deliverRelayed(rest, this.desk.pubsub))],
    ['heard', (client, rest) => client.connection.reply(this.#hear(client, rest))],
    ['once', (client, rest) => this.#once(client, rest)],
    ['part', ({ connection }, rest) => connection.reply(this.data.partFor(rest))],
    ['resume', (client, rest) => client.connection.reply(this.#resume(client, rest))],
    ['script', ({ connection, scripts }, rest) => connection.reply(scripts.hear(rest))],
    ['snapshot', ({ connection }, rest) => this.snapshots.take(connection, rest)],
    ['three', (client, rest) => this.#inThree(client, rest)],
    ['trace', (client, rest) => this.#trace(client, rest)],
    ['transact', (client, rest) => this.#transact(client, rest)],
    ['watch', (client, rest) => this.#transactions.watch(client, rest)],
  ]);

  constructor(host: Host, options: SlaveOptions) {
    this.#host = host;
    this.#state = host.state;
    this.#options = options;
    this.desk = new FrontDesk(this, options);
    this.data = new DataCommands(host);
    this.data.messages = new ScriptMessages(this.desk.pubsub);
    this.#plainReads = new PlainReads(host, this.desk.figures);
    this.#plainWrites = new PlainWrites(host.state);
    this.snapshots = new Snapshots({
      state: host.state,
      wish: (wish) => host.atTurnEnd(() => host.feed({ kind: 'snapshot', wish })),
      tellUse: (now) => this.data.tellUse(now),
      whenSure: (then) => this.data.whenSure(then),
      commandCount: () => this.desk.commandCount,
      now: () => host.now(),
      wall: () => host.wall(),
      isAwake: () => host.isAwake(),
    });
    this.#transactions = new Transactions(host.state, this.data, options.printOf);
    this.local = new LocalClients({
      host,
      data: this.data,
      transactions: this.#transactions,
      allowFlush: options.allowFlush,
      listen: () => this.#listen(),
    });
  }

  clientOf(connection: Connection): SlaveClient {
    const client = new Client(connection, () => this.#state.view?.settings.partitions ?? SLOTS);
    client.mayFlush = this.#options.allowFlush;
    return client;
  }

  databases(): number | undefined {
    const { view } = this.#state;
    return view && databasesOf(view);
  }

  batchTaken(): void {
    this.#listen();
  }

  /** Answers plain reads from the bytes in which they came, as far as nothing else is to be considered. */
  answerInPlace(connection: Connection, input: Input, output: Output): number {
    const client = this.desk.passing(connection);
    if (client === undefined || !this.data.isFreeFor(client)) return 0;
    const count = this.#plainReads.answer(input, output, connection.protocol);
    if (count === 0) return 0;
    this.data.tellUse(this.#host.now());
    this.desk.passed(client, count, this.#plainReads.lastCommand);
    return count;
  }

  /** Takes a plain write from the bytes in which it came, if nothing else is to be considered. */
  takeInPlace(connection: Connection & Taking, input: Input): boolean {
    const client = this.desk.passing(connection);
    if (client === undefined || connection.isForReads) return false;
    const start = input.at;
    const write = this.#plainWrites.next(input);
    if (write === undefined) return false;
    connection.accept(write.args, input.at - start);
    this.desk.passed(client, 1, 'set');
    this.data.write(client, write);
    return true;
  }

  closed({ connection }: SlaveClient): void {
    this.relays.closed(connection);
    this.#listeners.delete(connection);
    this.snapshots.closed(connection);
    this.#listen();
  }

  /** Tells clients and gateways which keys have changed here. */
  news(changes: readonly KeyChange[]): void {
    this.desk.audience.changed(changes);
    if (this.#listeners.size === 0) return;
    const bytes = encodeReply(wordsOfChanges(changes), 2);
    for (const listener of this.#listeners) listener.push(bytes);
  }

  /**
   * To be called from time to time. When this slave may no longer answer for a partition, its keys change elsewhere. So
   * clients must forget what they have read of them here.
   */
  review(): void {
    this.snapshots.review();
    forgetUnread(this.#state, this.#host.now());
    const { tracking, waits } = this.desk;
    if (!tracking.isFollowed && waits.size === 0) return;
    const readable = readableOf(this.#state, this.#host.now());
    if (readable !== this.#readable) this.desk.audience.missed();
    this.#readable = readable;
  }

  /** Makes the machine report which keys change, while anybody wants to know. */
  #listen(): void {
    const isWanted = this.#listeners.size > 0 || this.desk.audience.wantsChanges || this.local.wantsChanges;
    if (isWanted === this.#isListening) return;
    this.#isListening = isWanted;
    this.#host.feed({ kind: 'news', isWanted });
  }

  /** At the port for reads even the owner refuses writes, so that clients learn where to send them. */
  refusalOf(client: SlaveClient, spec: CommandSpec, args: readonly Buffer[]): Failure | undefined {
    const { connection, transaction, mayFlush } = client;
    if (transaction.isOpen && isFlush(spec)) return refusalToQueueFlush(spec, this.#state.view, mayFlush);
    return connection.isForReads && spec.kind === 'write' ? this.data.writeRefusalOf(spec, args) : undefined;
  }

  refusalToQueue(slot: Slot): Failure | undefined {
    return this.#transactions.refusalOf(slot, this.#host.now());
  }

  onKeys(client: SlaveClient, spec: CommandSpec, { args }: Request): void {
    this.data.take(client, spec, args);
  }

  ask(client: SlaveClient, spec: CommandSpec, { args }: Request, ticket: Ticket): void {
    const { database, protocol, user } = client.connection;
    const answer = (reply: Reply): void => ticket.answer(reply);
    const asker = new Client({
      ...nobody,
      database,
      protocol,
      user,
      reply: answer,
      defer: () => ticket,
    });
    this.data.behindAll(client, () => this.data.take(asker, spec, args));
  }

  /** Answers for the keys that this slave owns. */
  onAllKeys(client: SlaveClient, spec: CommandSpec, args: readonly Buffer[]): void {
    if (isFlush(spec)) return this.#flush(client, spec, args);
    // Now, since the client may have selected another database when it is answered.
    const answer = this.#answerFor(client, spec, args);
    this.data.replyForAll(client, (since) => answer(this.#host.now(), since));
  }

  #answerFor(
    client: SlaveClient,
    spec: CommandSpec,
    args: readonly Buffer[],
  ): (now: Instant, since: Instant) => Reply {
    const { database } = client.connection;
    if (spec.name === 'dbsize') return (now, since) => countOwned(this.#state, database, now, since);
    const { view } = this.#state;
    if (view === undefined) return () => noView;
    const ring = {
      partitions: view.settings.partitions,
      hasStringsOnly: !supports(view, 'collections'),
      keysMax: KEYS_MAX,
    };
    const errand = this.desk.errandOf(client, spec, args, ring) ?? askTheGateway;
    return (now, since) => (errand instanceof Failure ? errand : runAlone(this.#state, errand, now, since));
  }

  /** Begins when the client's earlier commands are done. Its later ones wait until this one is done. */
  #flush(client: SlaveClient, spec: CommandSpec, args: readonly Buffer[]): void {
    const { connection } = client;
    const { view } = this.#state;
    const refusal = flushRefusal(args, this.#options.allowFlush, noFlush);
    if (refusal !== undefined || view === undefined) return connection.reply(refusal ?? noView);
    const ticket = connection.defer();
    connection.holdBack();
    const { partitions } = view.settings;
    const database = flushedBy(spec, connection.database, databasesOf(view));
    const around = { state: this.#state, data: this.data, now: () => this.#host.now() };
    const begin = (since: Instant): void =>
      flushOwned({ since, ...around }, { partitions, database }, (reply) => {
        ticket.answer(reply);
        connection.letGo();
      });
    this.data.behindAll(client, (since) => this.#host.atTurnEnd(() => begin(since)));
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

  clusterReply({ connection }: SlaveClient, spec: CommandSpec, args: readonly Buffer[]): Reply {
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
    return viewCommand(spec, args, {
      view,
      answerer: { kind: 'slave', id: config.self.slave, isForReads },
      countKeysInSlot: (slot) => countInSlot(this.#state, slot, database),
    });
  }

  onPiazza(client: SlaveClient, word: Buffer, [, , ...rest]: readonly Buffer[]): void {
    const { connection } = client;
    if (!connection.isFromServer && isForServers(word)) return connection.reply(forServers);
    const greeting = greetingOf(word);
    if (greeting !== undefined) return this.#greet(client, greeting, rest);
    const name = word.toString('latin1').toLowerCase();
    const hear = this.#hearing.get(name);
    if (hear === undefined) this.#look(client, name, rest);
    else hear(client, rest);
  }

  /** Answers with what a look at a whole partition finds. */
  #look(client: SlaveClient, name: string, args: readonly Buffer[]): void {
    const { connection } = client;
    const found = lookOf(this.#state, { name, args, database: connection.database }) ?? askTheGateway;
    if (found instanceof Failure) return connection.reply(found);
    const { look, ...place } = found;
    this.data.ask(client, { args, keys: [], run: { kind: 'look', look }, grows: false, ...place });
  }

  /** The gateway sends these to the main port. */
  #transact(client: SlaveClient, words: readonly Buffer[]): void {
    if (client.connection.isForReads) client.connection.reply(askTheGateway);
    else this.#transactions.transact(client, words);
  }

  /** `PIAZZA THREE command …`: the client of the gateway speaks RESP3, and this answer looks different there. */
  #inThree(client: SlaveClient, words: readonly Buffer[]): void {
    // The place for the answer remembers it.
    client.connection.protocol = 3;
    this.#carry(client, words);
    client.connection.protocol = 2;
  }

  /** `PIAZZA AS user command …`: the scripts in it may do only what this user may. */
  #as(client: SlaveClient, [name = EMPTY, ...words]: readonly Buffer[]): void {
    const { connection } = client;
    const user = this.desk.accounts.users.get(name.toString('latin1'));
    if (user === undefined) return connection.reply(nobodyKnown);
    connection.user = user;
    this.#carry(client, words);
    connection.user = SERVER;
  }

  #carry(client: SlaveClient, words: readonly Buffer[]): void {
    const [name = EMPTY, word = EMPTY] = words;
    const checked = isWord(name, 'piazza') ? undefined : checkCommand(words);
    if (checked instanceof Failure) client.connection.reply(checked);
    else if (checked === undefined) this.onPiazza(client, word, words);
    else this.data.take(client, checked.spec, words);
  }

  /** `PIAZZA TRACE command …`: does the command, and says where its time went. */
  #trace(client: SlaveClient, args: readonly Buffer[]): void {
    const spec = tracedSpecOf(args);
    const refusal = spec instanceof Failure ? spec : this.refusalOf(client, spec, args);
    if (spec instanceof Failure || refusal !== undefined) client.connection.reply(refusal);
    else this.data.take(client, spec, args, { isTraced: true });
  }

  /** `PIAZZA ONCE writer number until command …`, or without arguments: the time by which `until` counts. */
  #once(client: SlaveClient, words: readonly Buffer[]): void {
    if (words.length === 0) return client.connection.reply(this.#host.wall());
    const write = numberedWriteIn(words);
    const refusal = write instanceof Failure ? write : this.refusalOf(client, write.spec, write.args);
    if (write instanceof Failure || refusal !== undefined) return client.connection.reply(refusal);
    const { spec, args, until } = write;
    this.data.take(client, spec, args, { own: { once: onceOfClient(write), until } });
  }

  #greet(client: SlaveClient, greeting: Greeting, rest: readonly Buffer[]): void {
    const sender = greeting === 'gateway' ? senderIn(rest) : undefined;
    if (greeting === 'gateway' && sender === undefined) return client.connection.reply(badGreeting);
    client.isServer = true;
    client.takesParts = rest.some((one) => isWord(one, 'parts'));
    client.mayFlush = rest.some((one) => isWord(one, 'flush'));
    client.connection.user = SERVER;
    if (client.connection.open !== undefined) client.connection.open.isForMany = true;
    if (sender !== undefined && this.#state.config.self.store.startsWith(textOf(rest[0])))
      client.watches = this.local.watches;
    if (sender !== undefined) client.order ??= new LinkOrder(sender);
    else if (greeting === 'reader') client.connection.readOnly = true;
    else this.relays.opened(client.connection, rest);
    client.connection.reply(OK);
  }

  #tellChanges(connection: Connection, [word = EMPTY]: readonly Buffer[]): Reply {
    const isWanted = isWord(word, 'on');
    if (isWanted) this.#listeners.add(connection);
    else this.#listeners.delete(connection);
    return new Simple(isWanted ? 'ON' : 'OFF');
  }

  /** `PIAZZA RESUME partition number`: the gateway's next write there has a higher number than this. */
  #resume({ order, connection }: SlaveClient, [index, number]: readonly Buffer[]): Reply {
    const partition = this.#partitionOf(index);
    if (partition instanceof Failure) return partition;
    const from = numberIn(number);
    if (from === undefined) return badNumber;
    order?.lane(partition).resume(connection.nextAnswer, from);
    return OK;
  }

  /** `PIAZZA AGAIN number`: the next command on this connection is a write that was sent before, with this number. */
  #repeat({ order, connection }: SlaveClient, [number]: readonly Buffer[]): Reply {
    const before = numberIn(number);
    if (before === undefined) return badNumber;
    order?.repeats(connection.nextAnswer + 1, before);
    return OK;
  }

  /**
   * `PIAZZA HEARD partition number`: the gateway has the answers to its writes up to this number. Nobody waits for what
   * comes of it. So it cannot be refused, and it does not count in the order of the link.
   */
  #hear({ order }: SlaveClient, [index, number]: readonly Buffer[]): Reply {
    const partition = this.#partitionOf(index);
    if (partition instanceof Failure) return partition;
    const upTo = numberIn(number);
    if (upTo === undefined || order === undefined) return badNumber;
    const { first: slot } = slotsOf(partition, this.#state.view?.settings.partitions ?? 1);
    const run = { kind: 'write', write: () => OK } as const;
    const heard = { by: order.sender, upTo };
    this.data.write(new Client(nobody), { partition, slot, keys: [], args: [], run, grows: false, heard });
    return OK;
  }

  #partitionOf(bytes: Buffer | undefined): Partition | Failure {
    return partitionIn(bytes, this.#state.view?.settings.partitions);
  }
}

const nobodyKnown = new Failure('NOPERM there is no such user any more');
