/**
 * Channels: the subscriptions of this process's clients, and the messages that they receive.
 *
 *     SUBSCRIBE news  ─► by name                     PUBLISH news …    ─► subscribers of `news`, and of patterns
 *     PSUBSCRIBE ne*  ─► by pattern                                       that match it
 *     SSUBSCRIBE news ─► by name, separately         SPUBLISH news …   ─► subscribers of the shard channel `news`
 *
 * A message goes once to those who are subscribed now, and is not stored. This file does not know how messages reach
 * other processes.
 *
 * Invariants
 *   1. A listener is recorded here exactly as long as it has a subscription.
 *   2. Its `subscriptions` is the number of names and patterns to which it is subscribed.
 *   3. `keyEvents` is the number of subscriptions that may receive notifications about keys.
 */
import { type Key, nameOf } from '../../../common/ids.ts';
import { noteProgress } from '../../../common/progress.ts';
import { type Listening, KINDS, type Message } from '../../../common/pubsub.ts';
import { Push } from '../../../common/reply.ts';
import { KeyMap } from '../../../common/util/key-map.ts';
import { TextSet } from '../../../common/util/text-set.ts';
import { encodeReply } from '../../resp/writer.ts';
import { matcherOf, matchesExactly } from '../../../common/glob/glob.ts';
import { mayHearOf, maySee, type User } from '../../keyspace/rights.ts';
import { PatternMap } from '../../../common/glob/pattern-map.ts';
import { Subscriptions } from '../../mesh/subscriptions.ts';
import type { SubscriberCounts } from './pubsub-command.ts';

export interface Listener {
  protocol: 2 | 3;
  user: User | undefined;
  subscriptions: number;
  /** Whether the client connected to a read port. */
  readonly isForReads: boolean;
  /**
   * Sends bytes that answer no command, after all replies so far, including those that are still to come. They must be
   * encoded for the listener's protocol.
   */
  push(bytes: Buffer): void;
  /** The number of the next reply. While a command is being handled, this is the reply to that command. */
  readonly nextReply: number;
  /**
   * Sends a push message at once, ahead of the pending replies and before any other client is answered. If answer
   * number `behind` is still pending, the message is sent a second time after it.
   */
  pushFirst(bytes: Buffer, behind: number): void;
}

/** One listener's subscribed names, as latin1. `last` is the sequence number of its latest subscription. */
type Names = Record<Listening, TextSet> & { weight: number; last: number };

/** Called when a name gains or loses a subscriber. Returns the sequence number of that change. */
type Counting = (kind: Listening, name: string, change: 1 | -1) => number;

/** The memory that a subscription takes besides its name. */
const SUBSCRIPTION_BYTES = 256;

const weightOf = (name: string): number => SUBSCRIPTION_BYTES + name.length;

const NOTHING = new TextSet();

/** The beginnings of the channels for changes of keys: `__keyspace@0__:colour`, `__keyevent@0__:set`. */
const KEYSPACE = '__keyspace@';
const KEYEVENT = '__keyevent@';

/** What a pattern must begin with to get events while `notify-keyspace-events` is not set. */
const UNASKED = '__key';

/** With those, the beginning of the channels for the fields of hashes (`event-messages.ts`). */
const BEGINNINGS = [KEYSPACE, KEYEVENT, '__subkey'];

/** The prefixes of a database's keyspace and keyevent channels. */
export const keyspaceOf = (database: number): Buffer => Buffer.from(`${KEYSPACE}${database}__:`);
export const keyeventOf = (database: number): Buffer => Buffer.from(`${KEYEVENT}${database}__:`);

/**
 * Longer patterns are not examined but assumed to match changes of keys. At worst, changes are reported that nobody
 * needs.
 */
const PATTERN_MAX = 64;

/** Whether a subscription to this name or pattern may receive changes of keys. */
export function isAboutKeys(kind: Listening, name: string): boolean {
  if (kind === 'shard') return false;
  if (kind === 'channel') return BEGINNINGS.some((start) => name.startsWith(start));
  return name.length > PATTERN_MAX || BEGINNINGS.some((start) => matchesBeginning(name, start));
}

/** Whether the pattern can match a text that starts with `start`, in which case a prefix of it matches `start`. */
function matchesBeginning(pattern: string, start: string): boolean {
  for (let end = 1; end <= pattern.length; end += 1)
    if (matchesExactly(pattern.slice(0, end), start)) return true;
  return false;
}

export class Channels<L extends Listener = Listener> {
  readonly #listeners = {
    channel: new KeyMap<Set<L>, string>(),
    pattern: new PatternMap<Set<L>>(),
    shard: new KeyMap<Set<L>, string>(),
  };
  readonly #names = new Map<Listener, Names & { readonly listener: L }>();
  readonly #atReadPort = new Subscriptions();
  readonly #count: Counting;
  keyEvents = 0;

  constructor(count: Counting) {
    this.#count = count;
  }

  join(listener: L, kind: Listening, name: string): void {
    noteProgress();
    const none = {
      channel: new TextSet(),
      pattern: new TextSet(),
      shard: new TextSet(),
      listener,
      weight: 0,
      last: 0,
    };
    const names = this.#names.get(listener) ?? none;
    if (names[kind].has(name)) return;
    names[kind].add(name);
    names.weight += weightOf(name);
    names.last = this.#count(kind, name, 1);
    listener.subscriptions += 1;
    if (listener.isForReads) this.#atReadPort.set(kind, name, this.#atReadPort.countOf(kind, name) + 1);
    if (isAboutKeys(kind, name)) this.keyEvents += 1;
    this.#names.set(listener, names);
    const others = this.#listeners[kind].get(name);
    if (others === undefined) this.#listeners[kind].set(name, new Set([listener]));
    else others.add(listener);
  }

  leave(listener: L, kind: Listening, name: string): void {
    noteProgress();
    const names = this.#names.get(listener);
    if (names?.[kind].delete(name) !== true) return;
    names.weight -= weightOf(name);
    this.#count(kind, name, -1);
    listener.subscriptions -= 1;
    if (listener.isForReads) this.#atReadPort.set(kind, name, this.#atReadPort.countOf(kind, name) - 1);
    if (isAboutKeys(kind, name)) this.keyEvents -= 1;
    if (listener.subscriptions === 0) this.#names.delete(listener);
    const others = this.#listeners[kind].get(name);
    others?.delete(listener);
    if (others?.size === 0) this.#listeners[kind].delete(name);
  }

  /** Removes all subscriptions of a listener. */
  forget(listener: L): void {
    for (const kind of KINDS)
      for (const name of [...this.namesOf(listener, kind)]) this.leave(listener, kind, name);
  }

  namesOf(listener: Listener, kind: Listening): Omit<TextSet, 'add' | 'delete'> {
    return this.#names.get(listener)?.[kind] ?? NOTHING;
  }

  /** The memory that a listener's subscriptions take. */
  weightOf(listener: L): number {
    return this.#names.get(listener)?.weight ?? 0;
  }

  /** How many names of this kind have a subscriber. */
  sizeOf(kind: Listening): number {
    return this.#listeners[kind].size;
  }

  /** The subscribers at the read port, or those at the other ports. Cluster clients take the two for separate nodes. */
  countsAt(isForReads: boolean): SubscriberCounts {
    const countOf = (kind: Listening, name: string): number => {
      const readers = this.#atReadPort.countOf(kind, name);
      return isForReads ? readers : (this.#listeners[kind].get(name)?.size ?? 0) - readers;
    };
    const namesOf = (kind: Listening, pattern = '*'): readonly string[] => {
      const all = kind === 'pattern' ? this.#listeners.pattern.all : this.#listeners[kind];
      return [...all.keys()].filter((name) => countOf(kind, name) > 0).filter(matcherOf(pattern));
    };
    return { countOf, namesOf };
  }

  /** The listeners that get this channel's messages, by name or by pattern. */
  listenersOf(kind: 'channel' | 'shard', name: string): readonly L[] {
    const patterns = kind === 'shard' ? [] : this.#listeners.pattern.matching(name);
    const byPattern = patterns.flatMap(([, all]) => [...all]);
    return [...new Set([...(this.#listeners[kind].get(name) ?? []), ...byPattern])];
  }

  /** The listeners that may get keyspace events. `areUnasked`: `notify-keyspace-events` is not set, as in `deliver`. */
  listenersOfEvents(areUnasked: boolean): readonly L[] {
    const hears = (kind: Listening, names: Names): boolean =>
      [...names[kind]].some((name) => (!areUnasked || name.startsWith(UNASKED)) && isAboutKeys(kind, name));
    return [...this.#names.values()].flatMap((names) =>
      hears('channel', names) || hears('pattern', names) ? [names.listener] : [],
    );
  }

  /** The listeners whose latest subscription has a sequence number above `number`. */
  listenersAfter(number: number): readonly L[] {
    return [...this.#names.values()].flatMap(({ listener, last }) => (last > number ? [listener] : []));
  }

  /**
   * Delivers a message, and returns the number of deliveries. A client subscribed both by name and by pattern gets it
   * twice. `unasked` is the key of a notification that `notify-keyspace-events` has not asked for. Such a notification
   * goes only to users who may read the key, and only to patterns that literally begin with `__key`.
   */
  deliver({ isShard, channel, payload }: Message, unasked?: Key): number {
    const name = channel.toString('latin1');
    if (isShard) return send(this.#listeners.shard.get(name), ['smessage', channel, payload]);
    const mayHear = filterOf(name, unasked);
    const literalMin = unasked === undefined ? 0 : UNASKED.length;
    let count = send(this.#listeners.channel.get(name), ['message', channel, payload], mayHear);
    for (const [pattern, listeners] of this.#listeners.pattern.matching(name, literalMin))
      count += send(listeners, ['pmessage', Buffer.from(pattern, 'latin1'), channel, payload], mayHear);
    return count;
  }
}

const NOTIFICATION = /^__(?:(?:sub)?key(?:space|event)|subkeyspace(?:item|event))@(\d+)__:/;

type UserFilter = (user: User) => boolean;

/** Who may get a keyspace notification: users with access to its database. Undefined for any other channel. */
function filterOf(channel: string, unasked: Key | undefined): UserFilter | undefined {
  const digits = channel.startsWith('__') ? NOTIFICATION.exec(channel)?.[1] : undefined;
  if (digits === undefined) return undefined;
  const database = Number(digits);
  return (user) =>
    unasked === undefined ? mayHearOf(user, database) : maySee(user, nameOf(unasked), database);
}

/** Pushes a message to the listeners that may hear it. */
function send(
  listeners: ReadonlySet<Listener> | undefined,
  [arg, ...parts]: readonly [string, ...Buffer[]],
  mayHear?: UserFilter,
): number {
  if (listeners === undefined) return 0;
  const push = new Push([Buffer.from(arg), ...parts]);
  const encoded: Partial<Record<2 | 3, Buffer>> = {};
  for (const listener of listeners) {
    const { protocol, user } = listener;
    if (user !== undefined && mayHear?.(user) === false) continue;
    listener.push((encoded[protocol] ??= encodeReply(push, protocol)));
  }
  return listeners.size;
}
