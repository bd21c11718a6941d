/**
 * Everything that clients receive without asking: messages of channels, changes of keys and, after MONITOR, the
 * commands of other clients.
 *
 *     every command ─► notice ─► clients that monitor               SUBSCRIBE, PUBLISH, PUBSUB, MONITOR … ─► take
 *     every change  ─► changed ─► keyspace notifications, and clients that cache what they read (`tracking.ts`)
 *
 * The gateway and each slave have one. A published message is for the clients of all processes, so it goes to `passOn`,
 * and messages from other processes arrive through `deliver`. Changes need only be reported while `wantsChanges` is
 * true.
 */
import { mayHear } from '../users/permission.ts';
import type { User } from '../users/rights.ts';
import { EMPTY } from '../../common/empty.ts';
import { databaseOf, keyBytes, nameOf } from '../../common/ids.ts';
import type { KeyChange } from '../../common/key-change.ts';
import { type Failure, OK, Push, type Reply, Simple } from '../../common/reply.ts';
import { encodeReply } from '../protocol/writer.ts';
import { Channels, isAboutKeys, keyeventOf, keyspaceOf, type Listening, type Message } from './channels.ts';
import { echoing } from '../commands/errors.ts';
import { isWanted } from './event-classes.ts';
import { matchesExactly } from '../commands/glob.ts';
import type { InfoSection } from './info.ts';
import { monitorLine } from './monitor-line.ts';
import type { CommandSpec } from '../commands/registry.ts';
import { isWord } from '../commands/word.ts';
import type { Clock } from '../../common/runner.ts';
import type { Session, Standing } from './session.ts';
import { Tracking } from './tracking.ts';
import { Waits } from './waits.ts';

/** A client's connection, to which messages can be sent. */
export interface Spectator extends Session {
  reply(reply: Reply): void;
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
  ...['ping', 'quit', 'reset'],
]);

/** The largest number of subscriptions of one connection. */
const SUBSCRIPTIONS_MAX = 65_536;

interface Around {
  /** Milliseconds since 1970. */
  readonly nowMs: () => number;
  /** Sends a message to the clients of other processes. */
  readonly passOn: (message: Message) => void;
  /** The setting `notify-keyspace-events` of this process. */
  readonly wantedEvents: () => string;
  readonly after: Clock['after'];
}

export class Audience {
  readonly #channels = new Channels();
  readonly tracking = new Tracking((client, channel) =>
    this.#channels.namesOf(client, 'channel').has(channel),
  );
  readonly waits: Waits;
  readonly #monitors = new Set<Session>();
  readonly #around: Around;

  constructor(around: Around) {
    this.#around = around;
    this.waits = new Waits(around);
  }

  /** Whether any client of this process wants to know about changes of keys. */
  get wantsChanges(): boolean {
    return this.tracking.isFollowed || this.#channels.keyEvents > 0 || this.waits.size > 0;
  }

  /** Whether any client of this process wants to know of reads: it monitors them, or tracks what it has read. */
  get noticesReads(): boolean {
    return this.#monitors.size > 0 || this.tracking.isFollowed;
  }

  /** Called for every command before it runs. Returns an error if this client may not send the command now. */
  notice(client: Spectator, spec: CommandSpec, args: readonly Buffer[]): Failure | undefined {
    // A client that resets itself is not shown its own RESET any more.
    if (spec.name === 'reset') this.forget(client);
    if (this.#monitors.size > 0) this.#show(client, spec, args);
    if (client.subscriptions > 0 && client.protocol === 2 && !SAID_BY_LISTENERS.has(spec.name))
      return echoing(
        `ERR Can't execute '${spec.name}': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this context`,
      );
    if (this.tracking.isFollowed) this.tracking.notice(client, spec, args);
    return undefined;
  }

  /** Runs and answers a command of the kind `pubsub`. */
  take(client: Spectator, { name }: CommandSpec, args: readonly Buffer[]): void {
    const [joining, leaving] = [JOINING[name], LEAVING[name]];
    if (joining !== undefined) this.#join(client, joining, args);
    else if (leaving !== undefined) this.#leave(client, leaving, args);
    else client.reply(this.answer(client, name, args));
  }

  /** Sends a message to the clients of this process, and returns to how many. */
  deliver(message: Message): number {
    return this.#channels.deliver(message);
  }

  /**
   * Reports changes of keys. `areCopiesRead`: clients of this process may read at copies. Otherwise what a copy reports does not
   * concern those who have read the key here: the owner has told of it already, and they may have read it again.
   */
  changed(changes: readonly KeyChange[], areCopiesRead = true): void {
    this.waits.changed(changes);
    if (this.tracking.isFollowed) {
      const fromCopies = areCopiesRead ? [] : changes.filter(({ events }) => events.length === 0);
      const others = fromCopies.length === 0 ? changes : changes.filter(({ events }) => events.length > 0);
      this.tracking.changed(others.map(({ key }) => nameOf(key)));
      this.tracking.changed(
        fromCopies.map(({ key }) => nameOf(key)),
        false,
      );
    }
    if (this.#channels.keyEvents === 0) return;
    const wanted = this.#around.wantedEvents();
    for (const { key, events } of changes) {
      const name = keyBytes(key);
      const [toKeyspace, toKeyevent] = [keyspaceOf(databaseOf(key)), keyeventOf(databaseOf(key))];
      for (const event of events.filter((each) => isWanted(wanted, each)).map((word) => Buffer.from(word))) {
        if (wanted.includes('K'))
          this.deliver({ isShard: false, channel: Buffer.concat([toKeyspace, name]), payload: event });
        if (wanted.includes('E'))
          this.deliver({ isShard: false, channel: Buffer.concat([toKeyevent, event]), payload: name });
      }
    }
  }

  /** Changes may have been missed. */
  missed(): void {
    this.tracking.forgetAll();
    this.waits.wakeAll();
  }

  /** Whether the user may receive all that this client receives without asking. */
  isFit(client: Spectator, user: User): boolean {
    if (user.mayDoAll) return true;
    const hears = (kind: Listening): boolean =>
      [...this.#channels.namesOf(client, kind)].every((name) => mayHear(user, name, kind === 'pattern'));
    const seesAll = this.#monitors.has(client) || this.tracking.isToldOfAll(client);
    return !seesAll && hears('channel') && hears('pattern') && hears('shard');
  }

  /** The sections for INFO. */
  info(): readonly InfoSection[] {
    const countOf = (kind: Listening): number => this.#channels.sizeOf(kind);
    const { keys, items, prefixes } = this.tracking.totals;
    return [
      [
        'Clients',
        [
          ['tracking_clients', this.tracking.followers],
          ['blocked_clients', this.waits.size],
        ],
      ],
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

  standingOf(client: Session): Omit<Standing, 'queued' | 'queuedBytes' | 'keptBytes'> {
    const countOf = (kind: Listening): number => this.#channels.namesOf(client, kind).size;
    return {
      ...{ channels: countOf('channel'), patterns: countOf('pattern'), shardChannels: countOf('shard') },
      isMonitor: this.#monitors.has(client),
      isWaiting: this.waits.isWaiting(client),
      tracking: this.tracking.marksOf(client),
      redirect: this.tracking.redirectionOf(client),
    };
  }

  /** The bytes that the names of a client's channels take. */
  weightOf(client: Spectator): number {
    return client.subscriptions === 0 ? 0 : this.#channels.weightOf(client);
  }

  /** For a connection that has closed or was reset. */
  forget(client: Spectator): void {
    this.tracking.forget(client);
    if (client.subscriptions > 0) this.#channels.forget(client);
    this.#monitors.delete(client);
  }

  #join(client: Spectator, kind: Listening, [word = EMPTY, ...names]: readonly Buffer[]): void {
    if (client.subscriptions + names.length > SUBSCRIPTIONS_MAX) return client.reply(tooMany);
    const answers = names.map((name) => {
      this.#channels.join(client, kind, name.toString('latin1'));
      return this.#confirmation(client, kind, [word, name]);
    });
    client.replyRaw(Buffer.concat(answers));
  }

  #leave(client: Spectator, kind: Listening, [word = EMPTY, ...given]: readonly Buffer[]): void {
    const meant =
      given.length > 0
        ? given
        : Array.from(this.#channels.namesOf(client, kind), (name) => Buffer.from(name, 'latin1'));
    const names: readonly (Buffer | undefined)[] = meant.length > 0 ? meant : [undefined];
    const answers = names.map((name) => {
      if (name !== undefined) this.#channels.leave(client, kind, name.toString('latin1'));
      return this.#confirmation(client, kind, [word, name]);
    });
    client.replyRaw(Buffer.concat(answers));
  }

  /**
   * The confirmation for one name, with the number of subscriptions that remain. Channels and patterns are counted
   * together, shard channels separately.
   */
  #confirmation(
    client: Spectator,
    kind: Listening,
    [word, name]: readonly [Buffer, Buffer | undefined],
  ): Buffer {
    const countOf = (what: Listening): number => this.#channels.namesOf(client, what).size;
    const count = kind === 'shard' ? countOf('shard') : countOf('channel') + countOf('pattern');
    const said = Buffer.from(word.toString('latin1').toLowerCase());
    return encodeReply(new Push([said, name, count]), client.protocol);
  }

  /** Runs a command with a single reply: PUBLISH, SPUBLISH, PUBSUB or MONITOR. */
  answer(client: Spectator, name: string, args: readonly Buffer[]): Reply {
    if (name === 'pubsub') return this.#look(args);
    if (name === 'monitor') {
      this.#monitors.add(client);
      return OK;
    }
    const [, channel = EMPTY, payload = EMPTY] = args;
    return this.publish({ isShard: name === 'spublish', channel, payload });
  }

  /** Returns how many clients of this process hear it. */
  publish(message: Message): number {
    this.#around.passOn(message);
    return this.#channels.deliver(message);
  }

  /** `PUBSUB …`: only about the clients of this process, as in a Redis Cluster. */
  #look([, word = EMPTY, ...rest]: readonly Buffer[]): Reply {
    const subcommand = word.toString('latin1').toLowerCase();
    const kind = subcommand.startsWith('shard') ? 'shard' : 'channel';
    switch (subcommand) {
      case 'channels':
      case 'shardchannels': {
        const pattern = (rest[0] ?? Buffer.from('*')).toString('latin1');
        const names = this.#channels.names(kind).filter((name) => matchesExactly(pattern, name));
        return names.map((name) => Buffer.from(name, 'latin1'));
      }
      case 'numsub':
      case 'shardnumsub':
        return rest.flatMap((name) => [name, this.#channels.countOf(kind, name.toString('latin1'))]);
      case 'numpat':
        return this.#channels.sizeOf('pattern');
      default:
        return help;
    }
  }

  #show(client: Spectator, spec: CommandSpec, args: readonly Buffer[]): void {
    const line = monitorLine({ spec, args, client, nowMs: this.#around.nowMs() });
    if (line === undefined) return;
    const bytes = encodeReply(new Simple(line), 2);
    for (const monitor of this.#monitors) monitor.push(bytes);
  }
}

/** Whether the client will hear of changed keys, or waits for them. These must be on their way before it is answered. */
export function asksForChanges({ name, waits }: CommandSpec, args: readonly Buffer[]): boolean {
  if (waits) return true;
  if (name === 'client') return isWord(args[1] ?? EMPTY, 'tracking') && isWord(args[2] ?? EMPTY, 'on');
  const kind = name === 'subscribe' || name === 'psubscribe' ? JOINING[name] : undefined;
  return kind !== undefined && args.slice(1).some((word) => isAboutKeys(kind, word.toString('latin1')));
}

const tooMany = echoing(
  `LIMIT a connection can subscribe to at most ${SUBSCRIPTIONS_MAX} channels and patterns`,
);

const help: Reply = [
  'PUBSUB <subcommand> [<arg> [value] [opt] ...]. Subcommands are:',
  'CHANNELS [<pattern>]',
  "    Return the currently active channels matching a <pattern> (default: '*').",
  'NUMPAT',
  '    Return number of subscriptions to patterns.',
  'NUMSUB [<channel> ...]',
  '    Return the number of subscribers for the specified channels, excluding',
  '    pattern subscriptions(default: no channels).',
  'SHARDCHANNELS [<pattern>]',
  "    Return the currently active shard level channels matching a <pattern> (default: '*').",
  'SHARDNUMSUB [<shardchannel> ...]',
  '    Return the number of subscribers for the specified shard level channel(s)',
  'HELP',
  '    Prints this help.',
].map((line) => new Simple(line));
