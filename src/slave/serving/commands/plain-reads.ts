/**
 * The fast path for plain reads: GET, MGET, EXISTS and PING, answered straight from the input buffer.
 *
 *     *2 $3 GET $n key ─► leases valid? ─► read cache ─► output ─► next command … ─► still valid? ─► send or retract
 *
 * The fast path stops at any other command, incomplete input, an expired key, a large or cold value, a missing
 * permission, or a partition that this slave may not serve now. The dispatcher handles the commands from there on. The
 * caller checks that the connection's state allows the fast path (`SlaveCommands.answerInPlace`).
 *
 * Invariant: every reply is identical to what `data-commands.ts` would send.
 */
import { isPast, NEVER } from '../../../redis/keyspace/time.ts';
import { SHORT_KEY_BYTES_MAX } from '../../../common/limits.ts';
import { commands } from '../../../redis/commands/registry.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { type Key, keyIn, type Slot } from '../../../common/ids.ts';
import type { Input, Output } from '../../../common/wire/in-place.ts';
import type { PlainSession } from '../../../redis/frontend/session/local-slave.ts';
import { type CommandStats, placeOf } from '../../../redis/frontend/info/command-stats.ts';
import { putBytes } from '../../../common/util/short-copy.ts';
import { partitionOf, slotOfKey, UNSHARDED } from '../../../common/slot.ts';
import { FOREVER, type Instant, instant } from '../../../common/time.ts';
import type { KeyUses } from '../../owner-state/key-uses.ts';
import { usesOf } from '../reads/owners-uses.ts';
import { committedLockOf } from '../../replication/locks.ts';
import { isAuthority, type Replica } from '../../replication/replica.ts';
import type { State } from '../../state.ts';
import { REPLY_BYTES_MAX, NONE } from '../../tables/read-cache.ts';
import { lookup } from '../../tables/tables.ts';
import type { DataHost } from '../commands/data-commands.ts';
import { ownersTime } from '../reads/committed-reads.ts';
import { prefetch } from '../prefetch/cold-keys.ts';
import { ArgsInPlace } from '../../../redis/commands/args-in-place.ts';
import { PlainRights } from './plain-rights.ts';
import { noteBroken } from '../../replication/table-damage.ts';
import { mayHaveRule } from '../../../common/slot-rules.ts';

/** The output space needed for an array header, or for a reply without a value. */
const SHORT_BYTES = 16;

const ascii = (text: string): Buffer => Buffer.from(text, 'latin1');

const GET = ascii('get');
const MGET = ascii('mget');
const EXISTS = ascii('exists');
const PING = ascii('ping');

/** The indexes of these commands in the command table and in the statistics. */
const AT = { get: placeOf([GET]), mget: placeOf([MGET]), exists: placeOf([EXISTS]), ping: placeOf([PING]) };

const PONG = ascii('+PONG\r\n');
const YES = ascii(':1\r\n');
const NO = ascii(':0\r\n');
const NULL2 = ascii('$-1\r\n');
const NULL3 = ascii('_\r\n');

export class PlainReads {
  readonly #host: DataHost;
  readonly #state: State;
  /**
   * Command statistics. If a reply is retracted because a lease has just expired, the command runs again on the normal
   * path, and so counts twice.
   */
  readonly #stats: CommandStats;
  /** Which command was answered last, and which is being answered. */
  #last = AT.get;
  #current = AT.get;
  #output: Buffer = EMPTY;
  /** Where the next reply is written. */
  #at = 0;
  #nothing = NULL2;
  readonly #args = new ArgsInPlace();
  readonly #rights = new PlainRights({ reads: true, writes: false });
  /** The client's database, by the number that it has selected and by the number under which it is stored. */
  #selected = 0;
  #stored = 0;
  /** The slot of the current command's keys. */
  #slot: Slot | undefined;
  /** The key usage statistics of the current command's partition. */
  #uses: KeyUses | undefined;
  #sharding = UNSHARDED;
  #now: Instant = instant(0);
  /** Until when this slave may answer for all partitions that it has read. */
  #until: Instant = FOREVER;

  constructor(host: DataHost, stats: CommandStats) {
    this.#host = host;
    this.#stats = stats;
    this.#state = host.state;
  }

  /** The name of the last command that was answered. */
  get lastCommand(): string {
    return commands[this.#last]?.name ?? '';
  }

  /** Answers commands up to the first that the fast path cannot handle. Returns how many were answered. */
  answer(input: Input, output: Output, session: PlainSession, isFromServer = false): number {
    const { view, host } = this.#state;
    // In protocols with strong reads at followers, a read may have to ask other members first.
    if (view === undefined || host.protocol.strongReads !== undefined) return 0;
    this.#sharding = view.settings;
    this.#nothing = session.protocol === 3 ? NULL3 : NULL2;
    this.#args.open(input, isFromServer);
    this.#output = output.buffer;
    this.#at = output.at;
    this.#now = this.#host.now();
    this.#until = FOREVER;
    let count = 0;
    let end = input.at;
    for (let next = this.#command(end, session); next > 0; next = this.#command(end, session)) {
      end = next;
      count += 1;
    }
    // The leases must have held throughout these reads (P4, P5). The slave's state machine has not run meanwhile, so
    // they can only have ended by expiring.
    if (count === 0) return 0;
    const now = this.#host.now();
    if (now >= this.#until || !this.#host.isAwake()) return 0;
    // Charge the whole time to the last command, since pipelined commands are usually of one kind.
    this.#stats.addTime(this.#last, now - this.#now, count);
    this.#stats.sampleIfRead(this.#last, now - this.#now, count);
    input.at = end;
    output.at = this.#at;
    return count;
  }

  /**
   * A key's partition is known only from its cache entry, and finding that needs the stored database. So `#stored` is
   * a guess, which `#lookUp` corrects.
   */
  #select(database: number): void {
    if (database !== this.#selected) this.#selected = this.#stored = database;
  }

  /** Answers the command at this offset. Returns the offset after it, or 0 if the fast path cannot answer it. */
  #command(at: number, session: PlainSession): number {
    const start = this.#at;
    const stats = this.#stats;
    const { host } = this.#state;
    const { hits, misses } = host;
    const args = this.#args;
    const count = args.count(at);
    const keys = count === 0 ? 0 : args.arg(args.from);
    this.#slot = undefined;
    this.#select(args.database ?? session.database);
    const name = keys === 0 ? undefined : this.#nameOf(count);
    const next = name !== undefined && this.#rights.mayRun(session, name) ? this.#run(name, count, keys) : 0;
    if (next > 0) stats.addCall((this.#last = this.#current));
    else {
      this.#at = start;
      host.hits = hits;
      host.misses = misses;
    }
    return next;
  }

  /** The command name just parsed, if the command is a plain read with `count` arguments. */
  #nameOf(count: number): keyof typeof AT | undefined {
    const args = this.#args;
    if (count === 2 && args.is(GET)) return 'get';
    if (count > 1 && args.is(MGET)) return 'mget';
    if (count === 1 && args.database === undefined && args.is(PING)) return 'ping';
    return count === 2 && args.is(EXISTS) ? 'exists' : undefined;
  }

  #run(name: keyof typeof AT, count: number, keys: number): number {
    if (name === 'get') {
      this.#current = AT.get;
      return this.#value(keys);
    }
    if (name === 'mget') return this.#values(keys, count - 1);
    return name === 'ping' ? this.#pong(keys) : this.#exists(keys);
  }

  #pong(next: number): number {
    this.#current = AT.ping;
    return this.#put(PONG, next);
  }

  #exists(at: number): number {
    this.#current = AT.exists;
    const next = this.#args.arg(at);
    const entry = next === 0 ? NONE : this.#find();
    return entry === NONE ? 0 : this.#put(this.#hasFound(entry) ? YES : NO, next);
  }

  #values(first: number, count: number): number {
    this.#current = AT.mget;
    let next = this.#put(ascii(`*${count}\r\n`), first);
    for (let index = 0; index < count && next > 0; index += 1) next = this.#value(next);
    return next;
  }

  /** Answers with the value of the key at this offset. */
  #value(at: number): number {
    const next = this.#args.arg(at);
    if (next === 0) return 0;
    const entry = this.#find();
    if (entry === NONE) return 0;
    if (!this.#hasFound(entry)) return this.#put(this.#nothing, next);
    if (this.#output.length - this.#at < REPLY_BYTES_MAX) return 0;
    this.#uses?.touchAt(this.#args, this.#stored, this.#now);
    this.#at = this.#state.host.cache.copyReply(entry, this.#output, this.#at);
    return next;
  }

  /** Whether the cache entry says that the key exists. Counts a hit or a miss. */
  #hasFound(entry: number): boolean {
    const { host } = this.#state;
    const isFound = !host.cache.isAbsent(entry);
    if (isFound) host.hits += 1;
    else host.misses += 1;
    return isFound;
  }

  /** The cache entry for the key just parsed, or `NONE` if the fast path cannot serve it. */
  #find(): number {
    const args = this.#args;
    return args.to - args.from <= SHORT_KEY_BYTES_MAX && this.#rights.mayUse(args) ? this.#lookUp() : NONE;
  }

  #lookUp(): number {
    const { bytes, from, to } = this.#args;
    const { cache } = this.#state.host;
    const entry = cache.find(bytes, from, to, this.#stored);
    const name = entry === NONE ? this.#name() : undefined;
    const replica = this.#replicaFor(name === undefined ? this.#slotOf(entry) : this.#slotOfName(name));
    const stored = replica?.table.databaseMap?.stored(this.#selected);
    if (replica === undefined || stored === undefined) return NONE;
    if (stored !== this.#stored) {
      this.#stored = stored;
      return this.#lookUp();
    }
    return this.#isLocked(replica, name) ? NONE : this.#found(entry, replica, name);
  }

  #isLocked(replica: Replica, name: Key | undefined): boolean {
    return committedLockOf(replica)?.covers(keyIn(this.#stored, name ?? this.#name())) === true;
  }

  #found(entry: number, replica: Replica, name: Key | undefined): number {
    const isCached = entry !== NONE && this.#state.host.cache.isOf(entry, replica.table);
    return isCached ? this.#checked(entry, replica) : this.#load(name ?? this.#name(), replica);
  }

  /** The key just parsed. */
  #name(): Key {
    const { bytes, from, to } = this.#args;
    return bytes.toString('latin1', from, to) as Key; // Any bytes can be a key.
  }

  #slotOfName(name: Key): Slot {
    return slotOfKey(name, this.#sharding, this.#selected);
  }

  /** The slot of the key just parsed. The slot in its cache entry ignores the slot rules. */
  #slotOf(entry: number): Slot {
    const { bytes, from } = this.#args;
    const { together } = this.#sharding;
    return together !== undefined && mayHaveRule(bytes, from, together, this.#selected)
      ? this.#slotOfName(this.#name())
      : this.#state.host.cache.slotOf(entry);
  }

  #checked(entry: number, replica: Replica): number {
    const expiresAt = this.#state.host.cache.expiryOf(entry);
    if (expiresAt === NEVER) return entry;
    const time = ownersTime(replica, { now: this.#now, wall: this.#host.wall() });
    return isPast(expiresAt, time) ? NONE : entry;
  }

  #load(name: Key, replica: Replica): number {
    const { cache, tables } = this.#state.host;
    if (tables.isCold && prefetch(this.#state, keyIn(this.#selected, name)) !== undefined) return NONE;
    const key = keyIn(this.#stored, name);
    try {
      const entry = cache.keep(replica.table, key, lookup(tables, replica.table, key));
      return entry === NONE ? NONE : this.#checked(entry, replica);
    } catch (error) {
      noteBroken(this.#state.host, replica.table, error);
      return NONE;
    }
  }

  /**
   * The replica that answers for the slot. Undefined if this slave may not answer, or an earlier key has another slot.
   */
  #replicaFor(slot: Slot): Replica | undefined {
    this.#slot ??= slot;
    const replica = this.#state.replicas[partitionOf(slot, this.#sharding.partitions)];
    if (replica === undefined || slot !== this.#slot || !isAuthority(replica, this.#now)) return undefined;
    if (replica.table.isDamaged) return undefined;
    this.#uses = usesOf(this.#state, replica, this.#now);
    if (replica.authorityUntil < this.#until) this.#until = replica.authorityUntil;
    return replica;
  }

  /** Writes a short reply. Returns `next`, or 0 if there is no room. */
  #put(reply: Buffer, next: number): number {
    if (this.#output.length - this.#at < SHORT_BYTES) return 0;
    this.#at = putBytes(this.#output, this.#at, reply);
    return next;
  }
}
