/**
 * Everything that is pushed to clients: pub/sub messages, keyspace notifications, cache invalidations and MONITOR
 * output. The main entry points are the methods `notice`, `take` and `changed`:
 *
 *     every command ─► notice ─► clients that track                 SUBSCRIBE, PUBLISH, PUBSUB, MONITOR … ─► take
 *     every change  ─► changed ─► keyspace notifications, and clients that cache what they read (`tracking.ts`)
 *
 * Each dispatcher has one `Subscribers` object. Subscriptions and messages are cluster-wide, so they go through
 * `pubsub/pubsub.ts`. Key changes need to be reported only while `wantsChanges` is true.
 */
import type { Key } from '../../../common/ids.ts';
import type { Listening, Message } from '../../../common/pubsub.ts';
import { isSwap } from '../../keyspace/database-map.ts';
import { mayHear } from '../../acl/permission.ts';
import type { User } from '../../keyspace/rights.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { INHERITED, isLoss, isReport, type KeyChange } from '../../../common/key-change.ts';
import type { Mark } from '../../../common/mark.ts';
import { noteProgress } from '../../../common/progress.ts';
import {
  hasRoom,
  MEASURED_BYTES,
  memoryFailure,
  memoryOfArguments,
  refusalToKeep,
} from '../../../common/memory/drawing.ts';
import { type Failure, isList, OK, Push, type Reply } from '../../../common/reply.ts';
import { encodeReply } from '../../resp/writer.ts';
import { Channels, isAboutKeys } from './channels.ts';
import { echoing } from '../../resp/errors.ts';
import type { Subscriber } from './early-subscription.ts';
import { messagesOf } from './event-messages.ts';
import type { InfoSection } from '../info/info.ts';
import { Monitors } from '../client/monitors.ts';
import type { CommandSpec } from '../../commands/registry.ts';
import { isKeyword } from '../../resp/parse/keyword.ts';
import type { Gap } from '../../mesh/mesh.ts';
import { type Publisher, Publishers } from './publishers.ts';
import type { PubSub, SubscriberSet } from './pubsub.ts';
import { isPublish, mayPublishAtOwner, messageIn, messagesIn } from './transactions.ts';
import type { Clock } from '../../../common/runner.ts';
import { pubsubReply } from './pubsub-command.ts';
import type { Session, Standing } from '../session/session.ts';
import { HERE, Tracking } from '../tracking/tracking.ts';
import { replyOfAll, type Queued, type Transaction } from '../transactions/transaction.ts';
import { BlockedClients } from '../blocking/blocked-clients.ts';

/** A client's connection, to which messages can be sent. */
export interface Spectator extends Session, Publisher {
  /** Answers with messages. They are sent even if the client has turned off replies (CLIENT REPLY). */
  replyRaw(bytes: Buffer): void;
}

const JOINING: Readonly<Record<string, Listening>> = {
  subscribe: 'channel',
  psubscribe: 'pattern',
  ssubscribe: 'shard',
};

const LEAVING: Readonly<Record<string, Listening>> = {
  unsubscribe: 'channel',
  punsubscribe: 'pattern',
  sunsubscribe: 'shard',
};

/** In RESP2, clients cannot tell a reply from a message. So these are the only commands that a subscriber may send. */
const SAID_BY_LISTENERS: ReadonlySet<string> = new Set([
  ...Object.keys(JOINING),
  ...Object.keys(LEAVING),
  'ping',
  'quit',
  'reset',
]);

/** Making and confirming subscriptions takes this many times the memory of the command's arguments. */
const JOINING_TIMES = 6;

/** Until `notify-keyspace-events` is set, all events are sent, but to fewer subscribers (`Channels.deliver`). */
const UNSET_EVENTS = 'AKE';

interface SubscribersDeps {
  /** Milliseconds since 1970. */
  readonly nowMs: () => number;
  readonly pubsub: PubSub;
  /** This process's `notify-keyspace-events`; undefined if it is not set. */
  readonly wantedEvents: () => string | undefined;
  /**
   * Whether delivery is suspended, because this server does not know the ACL users yet, and so has not verified logins.
   * A subscriber that misses a message meanwhile is disconnected.
   */
  readonly isWithheld?: () => boolean;
  /** Whether PUBSUB counts only the subscribers at the client's own port, as a node of a Redis Cluster does. */
  readonly isNode?: boolean | undefined;
  readonly after: Clock['after'];
}

export class Subscribers implements SubscriberSet {
  readonly #channels = new Channels<Subscriber>((kind, name, change) =>
    this.#deps.pubsub.mesh.count(kind, name, change),
  );
  readonly tracking = new Tracking();
  readonly publishers: Publishers;
  readonly blocked: BlockedClients;
  readonly monitors: Monitors;
  readonly #deps: SubscribersDeps;

  constructor(deps: SubscribersDeps) {
    this.#deps = deps;
    this.blocked = new BlockedClients(deps);
    this.monitors = new Monitors(deps.pubsub);
    this.publishers = new Publishers(deps.pubsub);
    deps.pubsub.dispatchers.add(this);
  }

  /** Whether any client of this process wants to know about changes of keys. */
  get wantsChanges(): boolean {
    return this.tracking.isFollowed || this.#channels.keyEvents > 0;
  }

  /** Whether reads must be reported: for MONITOR, for client-side caching, or for `keymiss` notifications. */
  get noticesReads(): boolean {
    return (
      this.monitors.areAny || this.tracking.isFollowed || this.#deps.wantedEvents()?.includes('m') === true
    );
  }

  /** Whether this client may be sent invalidations or keyspace notifications. */
  hearsOfChanges(client: Spectator): boolean {
    return (
      this.tracking.trackingClients.isTold(client) ||
      (client.subscriptions > 0 && this.#channels.keyEvents > 0)
    );
  }

  /**
   * Called before each command of a client runs. While client-side caching is in use, returns the id ("mark") under
   * which the command's reads and changes are reported, if it needs one.
   */
  markFor(
    client: Spectator,
    spec: CommandSpec,
    args: readonly Buffer[],
    isInTransaction: boolean,
  ): Mark | undefined {
    if (!this.tracking.isFollowed) return undefined;
    if (!isInTransaction) this.tracking.trackingClients.get(client.id)?.leaveTransaction();
    return this.tracking.notice(client, spec, args);
  }

  /** Called for every command before it runs. Returns an error if this client may not send the command now. */
  notice(client: Spectator, spec: CommandSpec): Failure | undefined {
    // Forget the client first, so that a monitor does not see its own RESET.
    if (spec.name === 'reset') this.forget(client);
    if (client.subscriptions > 0 && client.protocol === 2 && !SAID_BY_LISTENERS.has(spec.name))
      return echoing(
        `ERR Can't execute '${spec.name}': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this context`,
      );
    return undefined;
  }

  /** Runs and answers a command of the kind `pubsub`. */
  take(client: Spectator, spec: CommandSpec, args: readonly Buffer[]): void {
    const joining = JOINING[spec.name];
    const leaving = LEAVING[spec.name];
    if (joining !== undefined) this.#join(client, joining, args);
    else if (leaving !== undefined) this.#leave(client, leaving, args);
    else if (isPublish(spec)) this.publishers.publish(client, messageIn(spec, args));
    else client.reply(this.answer(client, spec.name, args));
  }

  /** Holds the client back if this command must wait for other servers, or for the client's own messages. */
  holds(
    {
      connection: client,
      transaction,
    }: { readonly connection: Spectator; readonly transaction: Transaction },
    spec: CommandSpec,
  ): boolean {
    const { publishers } = this;
    if (publishers.isIdle) return false;
    if (spec.name === 'exec') return publishers.holds(client, mayPublishAtOwner(transaction.queued));
    if (transaction.isOpen || (spec.kind !== 'pubsub' && spec.group !== 'scripting')) return false;
    return publishers.holds(client, !isPublish(spec));
  }

  /**
   * Returns the function that completes a transaction's reply and publishes its messages. `answer` runs the keyless
   * commands other than PUBLISH. Call this before EXEC is answered or deferred.
   */
  finishOf(
    client: Spectator,
    all: readonly Queued[],
    answer: (command: Queued) => Reply,
  ): (theirs: Reply) => Reply {
    const own = messagesIn(all);
    if (own.length === 0) return (theirs) => replyOfAll(all, theirs, answer);
    const publish = this.publishers.reserve(client, own);
    const { pubsub } = this.#deps;
    return (theirs) => {
      const reply = replyOfAll(all, theirs, (one) =>
        isPublish(one.spec) ? pubsub.receiversOf(messageIn(one.spec, one.args)) : answer(one),
      );
      publish(isList(theirs));
      return reply;
    };
  }

  /**
   * Announces the messages that this server publishes once an owner has run their transaction (M5). Call the returned
   * function after they are published, or when they never will be.
   */
  announce(all: readonly Queued[]): (mayBeMissed: boolean) => void {
    const { mesh } = this.#deps.pubsub;
    const messages = messagesIn(all);
    const settle = mesh.announce(messages);
    mesh.flush();
    return (mayBeMissed) => {
      if (mayBeMissed) mesh.missed(messages);
      settle();
    };
  }

  /** Delays the client's next reply until all reachable servers have acknowledged everything sent so far. */
  confirm(client: Spectator): void {
    const receipt = this.#deps.pubsub.mesh.confirm();
    if (!receipt.isDone) receipt.whenDone(client.withhold(0));
  }

  /**
   * Subscribes `early`, a stand-in for a client whose transaction contains a subscription that has not run yet. Does
   * nothing if the client is already subscribed to this name.
   */
  joinEarly(client: Spectator, early: Subscriber, kind: Listening, name: string): void {
    if (!this.#channels.namesOf(client, kind).has(name)) this.#channels.join(early, kind, name);
  }

  endEarly(early: Subscriber): void {
    this.#channels.forget(early);
  }

  cutOff(gap: Gap): number {
    const clients = this.#listenersIn(gap);
    for (const client of clients) {
      this.#channels.forget(client);
      client.closeAfterReplies();
    }
    return clients.length;
  }

  #listenersIn(gap: Gap): readonly Subscriber[] {
    if (gap.kind === 'after') return this.#channels.listenersAfter(gap.number);
    if (gap.kind !== 'events') return this.#channels.listenersOf(gap.kind, gap.name);
    const set = this.#deps.wantedEvents();
    return set === '' ? [] : this.#channels.listenersOfEvents(set === undefined);
  }

  /** Sends a message to this dispatcher's subscribers, and returns the number of deliveries. */
  deliver(message: Message, unasked?: Key): number {
    if (this.#deps.isWithheld?.() !== true) return this.#channels.deliver(message, unasked);
    this.cutOff({ kind: message.isShard ? 'shard' : 'channel', name: message.channel.toString('latin1') });
    return 0;
  }

  /** Handles the key changes that a slave reports. */
  changed(all: readonly KeyChange[], origin = HERE): void {
    if (this.tracking.isFollowed) this.tracking.changed(all, origin);
    if (this.#channels.keyEvents > 0)
      this.#notify(all.filter((change) => !isSwap(change) && !isReport(change)));
  }

  #notify(changes: readonly KeyChange[]): void {
    const set = this.#deps.wantedEvents();
    for (const change of changes) {
      noteProgress();
      const unasked = set === undefined ? change.key : undefined;
      if (isLoss(change)) this.#deps.pubsub.cutOff({ kind: 'events' }, [this]);
      else if (change.events[0] !== INHERITED[0])
        for (const message of messagesOf(change, set ?? UNSET_EVENTS)) this.deliver(message, unasked);
    }
  }

  /** Invalidates all client caches, because changes may have been missed. */
  missed(): void {
    this.tracking.forgetAll();
  }

  /** Whether the user is permitted to receive all the push messages that this client gets. */
  isFit(client: Spectator, user: User): boolean {
    if (user.mayDoAll) return true;
    const hears = (kind: Listening): boolean =>
      [...this.#channels.namesOf(client, kind)].every((name) => mayHear(user, name, kind === 'pattern'));
    const seesAll =
      this.monitors.has(client) || this.tracking.trackingClients.get(client.id)?.mode === 'bcast';
    return !seesAll && hears('channel') && hears('pattern') && hears('shard');
  }

  /** The sections for INFO. */
  info(): readonly InfoSection[] {
    const countOf = (kind: Listening): number => this.#channels.sizeOf(kind);
    const { keys, items, prefixes } = this.tracking.totals;
    return [
      [
        'Stats',
        [
          ['pubsub_channels', countOf('channel')],
          ['pubsub_patterns', countOf('pattern')],
          ['pubsubshard_channels', countOf('shard')],
          ['tracking_total_keys', keys],
          ['tracking_total_items', items],
          ['tracking_total_prefixes', prefixes],
        ],
      ],
    ];
  }

  standingOf(client: Session): Omit<Standing, 'queued' | 'queuedBytes' | 'keptBytes' | 'watched'> {
    const countOf = (kind: Listening): number => this.#channels.namesOf(client, kind).size;
    return {
      channels: countOf('channel'),
      patterns: countOf('pattern'),
      shardChannels: countOf('shard'),
      isMonitor: this.monitors.has(client),
      isWaiting: this.blocked.isWaiting(client),
      tracking: this.tracking.trackingClients.get(client.id)?.letters ?? '',
      redirect: this.tracking.trackingClients.redirectionOf(client),
    };
  }

  /** The bytes that the names of a client's channels take. */
  weightOf(client: Spectator): number {
    return client.subscriptions === 0 ? 0 : this.#channels.weightOf(client);
  }

  /** The error if the memory has no room for these subscriptions. */
  refusalToJoin(client: Spectator, names: readonly Buffer[]): Failure | undefined {
    const { bytes } = memoryOfArguments(names);
    if (bytes >= MEASURED_BYTES && !hasRoom(0, JOINING_TIMES * bytes)) return memoryFailure();
    return refusalToKeep(this.weightOf(client) + bytes);
  }

  /** Ends the subscriptions, tracking and monitoring of a connection that has closed or was reset. */
  forget(client: Spectator): void {
    this.tracking.trackingClients.forget(client);
    if (client.subscriptions > 0) this.#channels.forget(client);
    this.monitors.delete(client);
  }

  #join(client: Spectator, kind: Listening, [arg = EMPTY, ...names]: readonly Buffer[]): void {
    const shortage = this.refusalToJoin(client, names);
    if (shortage !== undefined) return client.reply(shortage);
    const replies = names.map((name) => {
      this.#channels.join(client, kind, name.toString('latin1'));
      return this.#confirmation(client, kind, [arg, name]);
    });
    this.confirm(client);
    client.replyRaw(Buffer.concat(replies));
  }

  #leave(client: Spectator, kind: Listening, [arg = EMPTY, ...given]: readonly Buffer[]): void {
    const meant =
      given.length > 0
        ? given
        : Array.from(this.#channels.namesOf(client, kind), (name) => Buffer.from(name, 'latin1'));
    const names: readonly (Buffer | undefined)[] = meant.length > 0 ? meant : [undefined];
    const replies = names.map((name) => {
      if (name !== undefined) this.#channels.leave(client, kind, name.toString('latin1'));
      return this.#confirmation(client, kind, [arg, name]);
    });
    this.confirm(client);
    client.replyRaw(Buffer.concat(replies));
  }

  /**
   * The confirmation for one name, with the number of subscriptions that remain. Channels and patterns are counted
   * together, shard channels separately.
   */
  #confirmation(
    client: Spectator,
    kind: Listening,
    [arg, name]: readonly [Buffer, Buffer | undefined],
  ): Buffer {
    const countOf = (what: Listening): number => this.#channels.namesOf(client, what).size;
    const count = kind === 'shard' ? countOf('shard') : countOf('channel') + countOf('pattern');
    const said = Buffer.from(arg.toString('latin1').toLowerCase());
    return encodeReply(new Push([said, name, count]), client.protocol);
  }

  /** Runs PUBSUB or MONITOR. */
  answer(client: Spectator, name: string, args: readonly Buffer[]): Reply {
    const { isNode = false, pubsub } = this.#deps;
    if (name === 'pubsub')
      return pubsubReply(args, isNode ? this.#channels.countsAt(client.isForReads) : pubsub);
    this.monitors.add(client);
    if (this.monitors.isShared) this.confirm(client);
    return OK;
  }
}

/** Whether the command subscribes to key changes. If so, change reporting must be on before it is answered. */
export function asksForChanges({ name }: CommandSpec, args: readonly Buffer[]): boolean {
  if (name === 'client') return isKeyword(args[1] ?? EMPTY, 'tracking') && isKeyword(args[2] ?? EMPTY, 'on');
  const kind = name === 'subscribe' || name === 'psubscribe' ? JOINING[name] : undefined;
  return kind !== undefined && args.slice(1).some((arg) => isAboutKeys(kind, arg.toString('latin1')));
}
