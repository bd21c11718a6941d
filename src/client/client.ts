/**
 * The client library: a cluster as an object with `put`, `get`, `delete` and more.
 *
 * Every call is one operation (`session.ts`). It ends within its timeout, with a reply or with one of the errors in
 * `errors.ts`. Calls may run side by side. They share one connection to each server, and take effect in any order
 * unless you await one before making the next.
 *
 * The library uses plain RESP2, so most of it works with any Redis. Two things need Piazza: cluster calls such as
 * `status`, and the idempotent retry of writes by sequence numbers (`numbering.ts`). Cluster calls also need a Piazza of
 * the library's own protocol (`handshake.ts`).
 */
import { randomBytes } from 'node:crypto';
import type { ConnectionOptions } from 'node:tls';

import { DEFAULT_USER } from '../redis/acl/user.ts';
import {
  admin,
  type ClusterEvent,
  decodeEvents,
  decodeKeyRanges,
  decodeRing,
  decodeStatus,
  decodeWhere,
  type KeyRange,
  type RingPicture,
  type Status,
  type Where,
} from '../common/message/admin.ts';
import { type Address, parseRedisAddress } from '../common/address.ts';
import { clientSettings } from '../common/config/client-settings.ts';
import type { Entry } from '../redis/resp/io/client-connection.ts';
import { SequenceBuffer } from '../common/util/sequence-buffer.ts';
import { type Prng, prng } from '../common/util/prng.ts';
import { type Reply, Simple } from '../common/reply.ts';
import { AbortedError, AnswerError, UsageError } from './errors.ts';
import type { Args } from './args.ts';
import { checkProtocol } from './handshake.ts';
import { Operation } from './io/operation.ts';
import { ConnectionPool } from './io/pool.ts';
import { SignalWatch } from './io/signal-watch.ts';
import { errorOf } from './outcome-error.ts';
import { WriteNumbering } from './numbering.ts';
import type { Outcome } from './outcome.ts';
import { codeOf, type RetryMode, type Purpose } from './retry.ts';
import { type ScanPage, scanPageOf } from './scan-page.ts';

/** The longest time that `setTimeout` accepts: 24 days, which is as good as for ever. */
const TIMEOUT_MAX_MS = 2 ** 31 - 1;

/**
 * The number of attempts for a numbered write whose deadline is refused because of clock skew. The second attempt uses
 * the time that the refusal reports. Each partition has its own clock, and these can differ widely after a host's clock
 * was wrong.
 */
const NUMBERED_TRIES = 2;

const COPIED_BYTES_MAX = 32 * 1024;

/** How `HELLO` is refused by a server that lacks it, or that wants a login first. The command itself then decides. */
const NO_GREETING = ['ERR', 'NOAUTH', 'NOPERM'];

export interface CallOptions {
  /** Ends the call with an `AbortedError`. */
  readonly signal?: AbortSignal | undefined;
  /** Milliseconds that this call may take; by default the client's timeout. */
  readonly timeoutMs?: number | undefined;
  /** The database for this call; by default 0. Only Piazza supports this option. */
  readonly database?: number | undefined;
  /**
   * If true, the call fails with `UnreachableError` once every address has failed, instead of retrying until its
   * timeout.
   */
  readonly failFast?: boolean | undefined;
}

export interface ConnectOptions extends CallOptions {
  /** Contact points, `host:port`, tried in turn: the gateway, or any slaves. */
  readonly addresses?: readonly string[] | undefined;
  /** The user to log in as; by default `default`. */
  readonly user?: string | undefined;
  readonly password?: string | Buffer | undefined;
  /** How to encrypt connections, as for `tls.connect` of Node; by default they are not encrypted. */
  readonly tls?: ConnectionOptions | undefined;
  /** If true, connecting is deferred until the first call. */
  readonly lazy?: boolean | undefined;
}

export interface PutOptions extends CallOptions {
  /** Seconds until the key expires, in steps of a millisecond. By default it never does. */
  readonly ttlSeconds?: number | undefined;
}

export interface EventsOptions extends CallOptions {
  /** Only events after this number; by default all that are kept. */
  readonly since?: number | undefined;
}

export interface ForfeitOptions extends CallOptions {
  /** Confirms that all data in the partitions may be lost for good. */
  readonly loseData: true;
}

export interface RescueOptions extends CallOptions {
  /** Confirms that the missing voters (replicas of the cluster's metadata log) will never come back. */
  readonly othersAreGone: true;
}

/** The options of a raw command. `purpose: 'read'` declares it read-only, and so always safe to retry. */
export interface CommandOptions extends CallOptions {
  readonly purpose?: Purpose | undefined;
}

/** The limits of one call, shared by all its requests. */
interface Call {
  readonly signal: AbortSignal | undefined;
  /** When the call times out, on the clock of `performance.now()`. */
  readonly deadline: number;
  readonly database: number;
  readonly failFast: boolean | undefined;
}

type Trouble = Exclude<Outcome, { readonly kind: 'answer' | 'refused' }>;

export class PiazzaClient implements AsyncDisposable {
  readonly #contacts: readonly Address[];
  readonly #timeoutMs: number;
  readonly #pool: ConnectionPool;
  // Used only for retry jitter, so any seed will do that differs between clients.
  readonly #random: Prng = prng(Math.floor(performance.timeOrigin + performance.now() * 1_000) ^ process.pid);
  readonly #numbering = new WriteNumbering(() => randomBytes(8).toString('hex'));
  readonly #underWay = new SequenceBuffer<Operation>();
  readonly #signals = new SignalWatch();
  /** How many connections had been opened at the last handshake. A later one may lead to an upgraded server. */
  #openedAtHandshake: number | undefined;
  #closed = false;

  private constructor(contacts: readonly Address[], timeoutMs: number, entry: Entry) {
    this.#contacts = contacts;
    this.#pool = new ConnectionPool(entry);
    this.#timeoutMs = timeoutMs;
  }

  /**
   * Creates a client. Unless `lazy` is set, it resolves when one of the contact points has answered.
   *
   * @throws UsageError for an invalid address; UnreachableError if no server answers in time.
   */
  static async connect(options: ConnectOptions = {}): Promise<PiazzaClient> {
    const addresses = options.addresses ?? clientSettings.connect.preset;
    if (addresses.length === 0) throw new UsageError('no address to connect to was given');
    const contacts = addresses.map(contactOf);
    const client = new PiazzaClient(
      contacts,
      timeoutOf(options.timeoutMs ?? clientSettings.timeoutMs.preset),
      { tls: options.tls, login: loginOf(options) },
    );
    if (options.lazy === true) return client;
    const trouble = await client.#greet(client.#callOf(options));
    if (trouble === undefined) return client;
    await client.close();
    throw errorOf(trouble);
  }

  /**
   * Stores a value under a key, atomically, and returns whether the key existed before.
   *
   * @throws RefusedError, UnreachableError: nothing was done. UncertainError: it may or may not have taken effect.
   */
  async put(
    key: string | Buffer,
    value: string | Buffer,
    options: PutOptions = {},
  ): Promise<'inserted' | 'updated'> {
    const expiry = options.ttlSeconds === undefined ? [] : ['PX', String(ttlMsOf(options.ttlSeconds))];
    const before = await this.command(['SET', key, value, 'GET', ...expiry], options);
    if (before === undefined) return 'inserted';
    if (Buffer.isBuffer(before)) return 'updated';
    throw strange('SET', before);
  }

  /** The value's bytes; undefined if the key does not exist. */
  async get(key: string | Buffer, options: CallOptions = {}): Promise<Buffer | undefined> {
    const value = await this.command(['GET', key], { ...options, purpose: 'read' });
    if (value === undefined) return undefined;
    if (!Buffer.isBuffer(value)) throw strange('GET', value);
    // A reply is a slice of the bytes from the socket. If it is small, a copy avoids keeping all of them in memory.
    return value.length < COPIED_BYTES_MAX ? Buffer.from(value) : value;
  }

  /** The value as UTF-8 text; invalid bytes become U+FFFD. */
  async getString(key: string | Buffer, options: CallOptions = {}): Promise<string | undefined> {
    return (await this.get(key, options))?.toString('utf8');
  }

  /** True if the key existed. */
  async delete(key: string | Buffer, options: CallOptions = {}): Promise<boolean> {
    const count = await this.command(['DEL', key], options);
    if (typeof count === 'number') return count > 0;
    throw strange('DEL', count);
  }

  /** The state of the cluster, as its coordination server sees it. */
  async status(options: CallOptions = {}): Promise<Status> {
    return this.#ask([admin.status], decodeStatus, options);
  }

  /** Where a key is stored. */
  async where(key: string | Buffer, options: CallOptions = {}): Promise<Where> {
    return this.#ask([admin.where, key], decodeWhere, options);
  }

  /** Which slave owns which slots. With `copies`, also the replicas that can serve reads. */
  async keyRanges(options: CallOptions & { readonly copies?: boolean } = {}): Promise<readonly KeyRange[]> {
    return this.#ask(
      [options.copies === true ? admin.keyRangeRead : admin.keyRange],
      decodeKeyRanges,
      options,
    );
  }

  /** The ring with its tokens, and the owner of each partition. */
  async ring(options: CallOptions = {}): Promise<RingPicture> {
    return this.#ask([admin.ring], decodeRing, options);
  }

  /** What happened in the cluster, and why, oldest first. The cluster keeps the newest thousand events. */
  async events(options: EventsOptions = {}): Promise<readonly ClusterEvent[]> {
    return this.#ask([admin.events, String(options.since ?? 0)], decodeEvents, options);
  }

  /**
   * Tells a slave to hand over all of its data and leave the cluster. Resolves as soon as the request is accepted. The
   * slave has left when `status` no longer lists it.
   * @throws RefusedError with the reason if the request is refused.
   */
  async drain(slave: string, options: CallOptions = {}): Promise<void> {
    await this.#order([admin.drain, slave], options);
  }

  /**
   * Removes a dead slave that will not return from the cluster.
   *
   * @throws RefusedError with the reason if the request is refused.
   */
  async forget(slave: string, options: CallOptions = {}): Promise<void> {
    await this.#order([admin.forget, slave], options);
  }

  /**
   * With `--replication two-phase`, makes a slave start or stop voting against all writes. The veto ends when the
   * slave's process exits.
   *
   * @throws RefusedError with the reason if the request is refused.
   */
  async veto(slave: string, isOn: boolean, options: CallOptions = {}): Promise<void> {
    await this.#order([admin.veto, slave, isOn ? 'ON' : 'OFF'], options);
  }

  /**
   * Gives up the data of lost partitions: they start again, empty.
   *
   * @throws RefusedError with the reason if the request is refused.
   */
  async forfeit(partitions: readonly number[], options: ForfeitOptions): Promise<void> {
    await this.#order([admin.forfeit, ...partitions.map(String), admin.yesLoseData], options);
  }

  /**
   * Forces a new quorum after a majority of the metadata log's replicas (voters) is lost for good. The coordination
   * server continues with the newest copy of the log that is available. The missing voters must never come back.
   *
   * @throws RefusedError with the reason if the request is refused.
   */
  async rescue(options: RescueOptions): Promise<void> {
    await this.#order([admin.rescue, admin.yesGone], options);
  }

  /**
   * One page of all keys, ordered by partition. Begin with the cursor "0". The scan is complete when "0" is returned.
   */
  async scan(cursor: string, count: number, options: CallOptions = {}): Promise<ScanPage> {
    const reply = await this.command([admin.word, admin.scan, cursor, String(count)], {
      ...options,
      purpose: 'read',
    });
    const page = scanPageOf(reply);
    if (page === undefined) throw strange(`${admin.word} ${admin.scan}`, reply);
    return page;
  }

  /**
   * Sends any command, given as its name and arguments, and returns the reply as it is. It counts as a write unless
   * `purpose` says otherwise.
   *
   * @throws RefusedError for an error reply, and the same errors as every call.
   */
  async command(given: Args, options: CommandOptions = {}): Promise<Reply> {
    if (this.#closed) throw new UsageError('the client was closed');
    if (typeof given === 'string') throw new UsageError('give a command as an array of its words');
    // The words are encoded again for each attempt, and the caller may change its array meanwhile.
    const args = [...given];
    checkArgs(args);
    if (options.signal?.aborted === true) throw new AbortedError(true);
    const { purpose = 'write' } = options;
    const call = this.#callOf(options);
    if (isClusterCommand(args)) await this.#shakeHands(call);
    const numbered = purpose === 'write' ? await this.#writeOnce(args, call) : undefined;
    const outcome = numbered ?? (await this.#run(args, purpose, call));
    if (outcome.kind === 'answer') return outcome.reply;
    throw errorOf(outcome);
  }

  #callOf({ signal, timeoutMs, database = 0, failFast }: CallOptions): Call {
    const deadline = performance.now() + timeoutOf(timeoutMs ?? this.#timeoutMs);
    return { signal, deadline, database, failFast };
  }

  async #run(
    command: Args,
    retryMode: RetryMode,
    { signal, deadline, database, failFast }: Call,
  ): Promise<Outcome> {
    if (this.#closed) return { kind: 'aborted', definite: true };
    const timeoutMs = Math.max(0, deadline - performance.now());
    const args = database === 0 ? command : [admin.word, 'IN', `${database}`, ...command];
    const deps = { contacts: this.#contacts, pool: this.#pool, random: this.#random };
    const operation = new Operation({ args, retryMode, timeoutMs, failFast }, deps);
    const number = this.#underWay.add(operation);
    const forget = signal === undefined ? undefined : this.#signals.add(signal, operation);
    const outcome = await operation.outcome;
    forget?.();
    this.#underWay.take(number);
    return outcome;
  }

  /**
   * Asks whether the server supports numbered writes, and for its current time. Returns the failure if no server has
   * answered.
   */
  async #greet(call: Call): Promise<Trouble | undefined> {
    const outcome = await this.#run([admin.word, admin.once], 'read', { ...call, database: 0 });
    // An error reply still proves that the server is reachable. It may accept other commands.
    const isReached = outcome.kind === 'answer' || outcome.kind === 'refused';
    if (isReached) this.#numbering.learn(outcome.kind === 'answer' ? outcome.reply : undefined, Date.now());
    return isReached ? undefined : outcome;
  }

  async #shakeHands(call: Call): Promise<void> {
    if (this.#openedAtHandshake === this.#pool.opened) return;
    const outcome = await this.#run(['HELLO'], 'read', { ...call, database: 0 });
    if (outcome.kind === 'refused' && NO_GREETING.includes(codeOf(outcome.text))) return;
    if (outcome.kind !== 'answer') throw errorOf(outcome);
    checkProtocol(outcome.reply);
    this.#openedAtHandshake = this.#pool.opened;
  }

  /** Sends a numbered write. Returns undefined, with nothing done, if the write cannot be numbered. */
  async #writeOnce(args: Args, call: Call): Promise<Outcome | undefined> {
    const numbering = this.#numbering;
    if (numbering.isPlain(args)) return undefined;
    const trouble = numbering.isKnown ? undefined : await this.#greet(call);
    // The write was not sent, so its outcome is known.
    if (trouble !== undefined) return 'why' in trouble ? { kind: 'unreachable', why: trouble.why } : trouble;
    for (let tries = 0; tries < NUMBERED_TRIES && !numbering.isPlain(args); tries += 1) {
      const writer = numbering.take();
      const times = { now: Date.now(), timeoutMs: call.deadline - performance.now() };
      const outcome = await this.#run(numbering.numbered(args, writer, times), 'numbered', call);
      numbering.giveBack(writer);
      const isRefused = outcome.kind === 'refused' && codeOf(outcome.text) === 'NOTONCE';
      if (!isRefused) return outcome;
      if (!numbering.mayGoOn(outcome.text, args, Date.now())) break;
    }
    return undefined;
  }

  /** Closes all connections. Calls under way end with an `AbortedError`. */
  close(): Promise<void> {
    this.#closed = true;
    for (const operation of this.#underWay) operation.abort();
    this.#pool.close();
    return Promise.resolve();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #order(args: Args, options: CallOptions): Promise<void> {
    const reply = await this.command([admin.word, ...args], {
      signal: options.signal,
      timeoutMs: options.timeoutMs,
      failFast: options.failFast,
    });
    const isTaken = reply instanceof Simple && reply.text === 'OK';
    if (!isTaken) throw strange(`${admin.word} ${String(args[0])}`, reply);
  }

  async #ask<Answer>(
    args: Args,
    decode: (text: string) => Answer | undefined,
    options: CallOptions,
  ): Promise<Answer> {
    const reply = await this.command([admin.word, ...args], { ...options, purpose: 'read' });
    const decoded = Buffer.isBuffer(reply) ? decode(reply.toString('utf8')) : undefined;
    if (decoded === undefined) throw strange(`${admin.word} ${String(args[0])}`, reply);
    return decoded;
  }
}

const isText = (arg: unknown): boolean => typeof arg === 'string' || Buffer.isBuffer(arg);

/** A command's name and subcommand. Only their beginnings are decoded, since the second word may be a long value. */
const namesOf = (args: Args): string =>
  args
    .slice(0, 2)
    .map((arg) => (typeof arg === 'string' ? arg.slice(0, 16) : arg.toString('latin1', 0, 16)))
    .join(' ');

function checkArgs(args: Args): void {
  if (args.length === 0) throw new UsageError('a command needs at least one word');
  if (!args.every(isText)) throw new UsageError('each word of a command must be a string or a Buffer');
  // SELECT would affect other calls, since all calls share the connections.
  if (/^select$/i.test(String(args[0])) && String(args[1]) !== '0')
    throw new UsageError('a client selects no database: name it with each call, in `database`');
  // Replies are matched with calls by their order.
  if (/^([ps]?(un)?subscribe|monitor|client reply)( |$)/i.test(namesOf(args)))
    throw new UsageError('this command has no single reply: use a Redis client for it');
}

const isClusterCommand = ([name = '']: Args): boolean => /^piazza$/i.test(String(name));

function loginOf({ user = DEFAULT_USER, password }: ConnectOptions): Entry['login'] {
  if (!isText(user) || !(password === undefined || isText(password)))
    throw new UsageError('`user` and `password` must be strings');
  if (password !== undefined) return { user, password };
  if (user !== DEFAULT_USER) throw new UsageError(`${user} needs a password to log in`);
  return undefined;
}

function contactOf(text: string): Address {
  const address = parseRedisAddress(text);
  if (address === undefined) throw new UsageError(`an address must be HOST:PORT, not "${text}"`);
  return address;
}

function timeoutOf(ms: number): number {
  if (!(ms > 0)) throw new UsageError(`a timeout must be a number of milliseconds above 0, not ${ms}`);
  return Math.min(ms, TIMEOUT_MAX_MS);
}

function ttlMsOf(seconds: number): number {
  const ms = Math.round(seconds * 1_000);
  if (!Number.isSafeInteger(ms) || ms < 1) {
    throw new UsageError(`a time to live must be a number of seconds, 0.001 or more, not ${seconds}`);
  }
  return ms;
}

const strange = (command: string, reply: Reply): AnswerError =>
  new AnswerError(
    `${command} was answered with ${reply === undefined ? 'nothing' : `an unexpected ${typeof reply}`}`,
  );
