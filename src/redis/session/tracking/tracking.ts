/**
 * Client-side caching (CLIENT TRACKING): tells clients that cache what they have read when it changes.
 *
 *     GET colour ─► the client is noted for `colour` ─► the key changes ─► `invalidate colour`, once ─► no longer noted
 *
 * Clients are told before the write is answered, so that no client finds an older value in its cache after its own
 * write. A read is noted before it is answered. If its answer is still to come, it may contain the value from before
 * the change, so the client is told again after that answer. In this way, no cached value outlives the message about
 * its change. If changes may have been missed, all clients are told to forget everything.
 */
import { scaledToMemory } from '../../../common/memory-limit.ts';
import { addAll, addTo } from '../../../common/util/add-to.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import type { Key } from '../../../common/ids.ts';
import { KeyMap } from '../../../common/util/key-map.ts';
import { noteProgress } from '../../../common/progress.ts';
import { Failure, OK, Pairs, Push, type Reply } from '../../../common/reply.ts';
import { encodeReply } from '../../protocol/writer.ts';
import type { Listener } from '../../pubsub/channels.ts';
import { keysOf } from '../../commands/check.ts';
import { syntaxError } from '../../commands/errors.ts';
import type { CommandSpec } from '../../commands/registry.ts';
import { isWord } from '../../commands/parse/word.ts';
import { isScript } from '../../scripting/script-words.ts';
import { overlapWith, type TrackingOptions, trackingOptionsOf } from './tracking-options.ts';

/**
 * The largest number of tracked keys. Beyond it, all clients are told to forget everything, and tracking starts again.
 */
export const TRACKED_MAX = 1_000_000;

/** The same for their bytes. */
const TRACKED_BYTES_MAX = 256 << 20;

/** The channel for clients that use RESP2. They subscribe to it on a second connection. */
const CHANNEL = '__redis__:invalidate';

/** A client's connection. */
interface Client extends Listener {
  readonly id: number;
  /** It is sent nothing more. */
  readonly isClosing: boolean;
}

/** A client of another machine that gets the messages (`redirects.ts`). */
export interface RemoteTarget {
  readonly id: number;
  /** Undefined: all keys. */
  invalidate(names: Reply): void;
}

interface Follower extends TrackingOptions {
  readonly client: Client;
  /** The connection that gets the messages; undefined if it has closed. */
  target: Client | RemoteTarget | undefined;
  /** CLIENT CACHING applies to the next command, or to the transaction that begins with it. */
  isNextSpecial: boolean;
  /** The keys that a transaction reads, until its end. */
  gathered: Key[] | undefined;
  /** The number of the last answer that may contain a value for the client's cache. */
  lastRead: number;
}

export class Tracking {
  remoteTargetOf: (id: number) => RemoteTarget | undefined = () => undefined;
  /** By the client's id. */
  readonly #followers = new Map<number, Follower>();
  /** Those of them that are told of all keys with their prefixes. */
  readonly #broadcast = new Set<Follower>();
  /** Those of them whose messages go to another connection, by its id. */
  readonly #byTarget = new Map<number, Set<Follower>>();
  /** The ids of the clients to tell when a key changes. Ids of clients that no longer track are ignored. */
  #readers = new KeyMap<Set<number>>();
  /** Of those keys. */
  #bytes = 0;
  /** How many ids these are. */
  #noted = 0;
  readonly #isListening: (client: Client, channel: string) => boolean;

  constructor(isListening: (client: Client, channel: string) => boolean) {
    this.#isListening = isListening;
  }

  /** Whether any client wants to know about changes. */
  get isFollowed(): boolean {
    return this.#followers.size > 0;
  }

  /** The number of clients that use tracking. */
  get followers(): number {
    return this.#followers.size;
  }

  /** For INFO: the tracked keys, those who have read them, and the beginnings of keys that clients want to hear of. */
  get totals(): { readonly keys: number; readonly items: number; readonly prefixes: number } {
    const prefixes = new Set([...this.#followers.values()].flatMap((follower) => follower.prefixes));
    return { keys: this.#readers.size, items: this.#noted, prefixes: prefixes.size };
  }

  /** Whether this client is told of keys that it has not read. */
  isToldOfAll({ id }: Client): boolean {
    return this.#followers.get(id)?.mode === 'bcast';
  }

  /** Called for each command before it runs. */
  notice(client: Client, spec: CommandSpec, args: readonly Buffer[]): void {
    const follower = this.#followers.get(client.id);
    if (follower === undefined || spec.name === 'client') return;
    // What a script reads is known only when it has run: until then it counts as all the keys that its command names.
    const mayRead = spec.kind === 'read' || isScript(spec);
    if (mayRead || spec.name === 'exec') follower.lastRead = client.nextAnswer;
    if (follower.mode === 'bcast') return;
    if (spec.name === 'multi') {
      follower.gathered = [];
      return;
    }
    const keys = mayRead && isNoted(follower) ? keysOf(spec, args) : [];
    for (const key of readNow(follower, spec, keys)) this.#note(client.id, key);
  }

  #note(id: number, key: Key): void {
    let readers = this.#readers.get(key);
    if (readers?.has(id) === true) return;
    if (readers === undefined) {
      if (
        this.#readers.size >= scaledToMemory(TRACKED_MAX) ||
        this.#bytes >= scaledToMemory(TRACKED_BYTES_MAX)
      )
        this.forgetAll();
      this.#bytes += key.length;
      this.#readers.set(key, (readers = new Set()));
    }
    readers.add(id);
    this.#noted += 1;
  }

  /**
   * Tells the clients that these keys have changed or are gone. `isForReaders`: also those who have read them through this
   * process, and not only those who want to hear of all keys.
   */
  changed(keys: Iterable<Key>, isForReaders = true): void {
    const told = new Map<Follower, Key[]>();
    for (const key of keys) {
      noteProgress();
      const readers = (isForReaders ? this.#readers.get(key) : undefined) ?? NOBODY;
      for (const id of readers) {
        const follower = this.#followers.get(id);
        // Who has gone over to `bcast` is told of keys with its prefixes only.
        if (follower !== undefined && follower.mode !== 'bcast') addTo(told, follower, key);
      }
      if (isForReaders) this.#drop(key, readers);
      for (const follower of this.#broadcast)
        if (follower.prefixes.some((prefix) => key.startsWith(prefix))) addTo(told, follower, key);
    }
    for (const [follower, names] of told) this.#tellOf(follower, names);
  }

  #tellOf(follower: Follower, keys: readonly Key[]): void {
    for (const message of messagesOf(follower, keys)) {
      const names = Array.from(new Set(message), (key) => Buffer.from(key, 'latin1'));
      this.#tell(follower, names);
    }
  }

  #drop(key: Key, readers: ReadonlySet<number>): void {
    this.#noted -= readers.size;
    if (this.#readers.delete(key)) this.#bytes -= key.length;
  }

  /** For when changes may have been missed: tells all clients to forget everything. */
  forgetAll(): void {
    this.#clear();
    for (const follower of this.#followers.values()) this.#tell(follower, undefined);
  }

  #clear(): void {
    this.#readers = new KeyMap();
    this.#bytes = 0;
    this.#noted = 0;
  }

  #tell(follower: Follower, names: Reply): void {
    const { client, target, lastRead } = follower;
    if (target === undefined) return;
    if ('invalidate' in target) return target.invalidate(names);
    if (target.isClosing) return lose(follower);
    // If the messages go to another connection, they cannot be put after an answer on this one.
    this.invalidate(target, names, target === client ? lastRead : NOWHERE);
  }

  /** Sends the message about these keys, and again after the answer `behind`. */
  invalidate(target: Client, names: Reply, behind = NOWHERE): void {
    const { protocol } = target;
    if (protocol === 3) target.pushFirst(encodeReply(new Push([INVALIDATE, names]), protocol), behind);
    else if (this.#isListening(target, CHANNEL))
      target.pushFirst(encodeReply(new Push([MESSAGE, Buffer.from(CHANNEL), names]), protocol), behind);
  }

  /** For a connection that has closed or was reset. */
  forget(client: Client): void {
    this.#remove(client);
    // While nobody wants to know, no change is noted here, so what was read would stay for ever.
    if (this.#followers.size === 0) this.#clear();
    this.loseTarget(client.id);
  }

  /** This client gets no more messages for others. */
  loseTarget(id: number): void {
    for (const follower of this.#byTarget.get(id) ?? []) if (follower.target !== undefined) lose(follower);
    this.#byTarget.delete(id);
  }

  #add(follower: Follower): void {
    const { client, mode, redirect } = follower;
    this.#remove(client);
    this.#followers.set(client.id, follower);
    if (mode === 'bcast') this.#broadcast.add(follower);
    if (redirect !== 0)
      this.#byTarget.set(redirect, (this.#byTarget.get(redirect) ?? new Set()).add(follower));
  }

  #remove({ id }: Client): void {
    const follower = this.#followers.get(id);
    if (follower === undefined) return;
    this.#followers.delete(id);
    this.#broadcast.delete(follower);
    this.#byTarget.get(follower.redirect)?.delete(follower);
  }

  /** `CLIENT TRACKING ON | OFF …`. `sessionOf` gives this machine's client with an id, for REDIRECT. */
  follow(args: readonly Buffer[], client: Client, sessionOf: (id: number) => Client | undefined): Reply {
    const find = (id: number): Follower['target'] => sessionOf(id) ?? this.remoteTargetOf(id);
    const [, , word = EMPTY, ...words] = args;
    const options = trackingOptionsOf(words, (id) => find(id) !== undefined);
    if (options instanceof Failure) return options;
    if (isWord(word, 'off')) this.#remove(client);
    else if (!isWord(word, 'on')) return syntaxError;
    else return this.#begin(client, options, options.redirect === 0 ? client : find(options.redirect));
    return OK;
  }

  #begin(client: Client, options: TrackingOptions, target: Follower['target']): Reply {
    const before = this.#followers.get(client.id);
    const failure = before && clashOf(before, options);
    if (failure !== undefined) return failure;
    const { mode } = options;
    const known = before?.prefixes ?? [];
    // Without a prefix, the client is told of all keys.
    const given = mode === 'bcast' && options.prefixes.length === 0 ? [''] : options.prefixes;
    this.#add({
      client,
      target,
      isNextSpecial: false,
      gathered: undefined,
      ...options,
      lastRead: client.nextAnswer,
      prefixes: [...new Set([...known, ...given])],
    });
    return OK;
  }

  /** `CLIENT CACHING YES | NO` */
  choose([, , word = EMPTY]: readonly Buffer[], { id }: Client): Reply {
    const follower = this.#followers.get(id);
    if (follower === undefined) return noTracking;
    const isYes = isWord(word, 'yes');
    if (!isYes && !isWord(word, 'no')) return syntaxError;
    if (follower.mode !== (isYes ? 'optin' : 'optout')) return isYes ? onlyIn : onlyOut;
    follower.isNextSpecial = true;
    return OK;
  }

  /** `CLIENT GETREDIR` */
  redirectionOf({ id }: Client): number {
    return this.#followers.get(id)?.redirect ?? -1;
  }

  /** The flags for CLIENT LIST. */
  marksOf({ id }: Client): string {
    const follower = this.#followers.get(id);
    if (follower === undefined) return '';
    return `t${follower.target === undefined ? 'R' : ''}${follower.mode === 'bcast' ? 'B' : ''}`;
  }

  /** `CLIENT TRACKINGINFO` */
  describe({ id }: Client): Reply {
    const follower = this.#followers.get(id);
    return new Pairs([
      ['flags', flagsOf(follower).map((flag) => Buffer.from(flag))],
      ['redirect', follower?.redirect ?? -1],
      ['prefixes', (follower?.prefixes ?? []).map((prefix) => Buffer.from(prefix, 'latin1'))],
    ]);
  }
}

/** The keys of each message. As in Redis, each prefix has its own. */
function messagesOf({ prefixes }: Follower, keys: readonly Key[]): Iterable<readonly Key[]> {
  if (prefixes.length <= 1) return [keys];
  const byPrefix = new Map<string | undefined, Key[]>();
  for (const key of keys) {
    noteProgress();
    const prefix = prefixes.find((one) => key.startsWith(one));
    addTo(byPrefix, prefix, key);
  }
  return byPrefix.values();
}

/** The connection that got the messages is gone, so the client must hear that it hears nothing any more. */
function lose(follower: Follower): void {
  const { client, redirect } = follower;
  follower.target = undefined;
  if (client.protocol === 3) client.push(encodeReply(new Push([BROKEN, redirect]), client.protocol));
}

/**
 * The keys whose values the client gets with the answer to this command. In a transaction, all of them come with the
 * answer to EXEC.
 */
function readNow(follower: Follower, { name }: CommandSpec, keys: readonly Key[]): readonly Key[] {
  const { gathered } = follower;
  if (gathered !== undefined && name !== 'exec' && name !== 'discard') {
    addAll(gathered, keys);
    return [];
  }
  follower.gathered = undefined;
  follower.isNextSpecial = false;
  return name === 'exec' ? (gathered ?? []) : keys;
}

const isNoted = ({ mode, isNextSpecial }: Follower): boolean =>
  mode === 'all' || (mode === 'optin') === isNextSpecial;

/** An error if these options contradict those that the client has given before. */
function clashOf(before: Follower, { mode, prefixes }: TrackingOptions): Failure | undefined {
  if ((before.mode === 'bcast') !== (mode === 'bcast')) return otherBroadcast;
  const modes = [before.mode, mode];
  if (modes.includes('optin') && modes.includes('optout')) return otherChoice;
  return overlapWith(before.prefixes, prefixes);
}

function flagsOf(follower: Follower | undefined): readonly string[] {
  if (follower === undefined) return ['off'];
  const { mode, isNoLoop, isNextSpecial, target } = follower;
  return [
    'on',
    ...(mode === 'all' ? [] : [mode]),
    ...(isNextSpecial ? [mode === 'optin' ? 'caching-yes' : 'caching-no'] : []),
    ...(isNoLoop ? ['noloop'] : []),
    ...(target === undefined ? ['broken_redirect'] : []),
  ];
}

const NOBODY: ReadonlySet<number> = new Set();

/** No answer has this number. */
const NOWHERE = -1;

const INVALIDATE = Buffer.from('invalidate');
const MESSAGE = Buffer.from('message');
const BROKEN = Buffer.from('tracking-redir-broken');

const ANEW = 'before disabling tracking for this client, and then re-enabling it with a different mode.';
const otherBroadcast = new Failure(`ERR You can't switch BCAST mode on/off ${ANEW}`);
const otherChoice = new Failure(`ERR You can't switch OPTIN/OPTOUT mode ${ANEW}`);
const noTracking = new Failure(
  'ERR CLIENT CACHING can be called only when the client is in tracking mode with OPTIN or OPTOUT mode enabled',
);
const onlyIn = new Failure('ERR CLIENT CACHING YES is only valid when tracking is enabled in OPTIN mode.');
const onlyOut = new Failure('ERR CLIENT CACHING NO is only valid when tracking is enabled in OPTOUT mode.');
