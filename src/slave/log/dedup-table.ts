/**
 * The dedup table and reply cache, which make retries idempotent. For each writer (a gateway or client that numbers its
 * writes), a partition keeps a dedup entry with the completed writes and their replies.
 *
 *     gateway   write 7 ──►            the link breaks            write 7 again ──►
 *     dedup entry         7 is done: OK                                             OK, not run again (E2)
 *
 * So a writer sends a write again until it knows the outcome, and the write still takes effect once. A dedup entry is a
 * part of the partition's state. Each log entry says how the dedup entries change with it (E3), and they are stored and
 * copied together with the table (E6).
 *
 * A writer's *start* number identifies its incarnation, and a higher start replaces the writer's dedup entry. A client
 * may number its writes, too (`PIAZZA ONCE`). Each such write counts as a new start of the client, so the client's
 * dedup entry holds only the last write. Clients' start numbers are higher than any gateway's.
 *
 * After a `GETDEL`, the reply is the only copy of the value. The partition also keeps such replies in a *reply cache*
 * for each gateway, until that gateway confirms them (`PIAZZA HEARD`, E10). The reply cache is stored as an extra dedup
 * entry. To drop replies, that entry is rewritten under a higher start number with only the remaining replies. So all
 * replicas drop them at the same log entry.
 *
 *     GETDEL 7, 8, 9     reply cache, start 1   7: "a"   8: "b"   9: "c"
 *     HEARD 8            reply cache, start 2   9: "c"
 *
 * Most writes are answered OK, which is not stored: a completed write without a stored reply was answered OK. This
 * file does not know what the writes do.
 *
 * Invariants
 *   1. `done` never goes back, except for a newer start of the writer.
 *   2. The numbers of the replies rise, and none is above `done`.
 *   3. A reply leaves the reply cache only when the gateway will never ask for it again: the gateway has confirmed
 *      it, has restarted, or has been silent for far longer than a client waits.
 */
import { UNTIL_MS_MAX } from '../../redis/commands/piazza/once.ts';
import { uncertain } from '../../common/fault.ts';
import { REPLY_BYTES_MAX, REPLIES_MIN } from '../../common/reply-cache-limits.ts';
import { NO_LIST, OK, type Reply, Simple } from '../../common/reply.ts';
import { decodeReply } from '../../redis/resp/scanner.ts';
import { encodeReply, weightOf } from '../../redis/resp/writer.ts';
import { laterStamp, type Stamp, stamp } from '../../common/time.ts';
import { readU48 } from '../../common/util/u48.ts';
import {
  DedupChanges,
  replyAt,
  endOfReply,
  FORGOTTEN,
  HEAD_BYTES,
  ID_BYTES,
  idAt,
  isLong,
  type Lines,
  TOO_LONG,
  type WriterId,
} from './dedup-lines.ts';

/** Identifies a write, so that a retry is recognised. */
export interface Once {
  readonly writer: WriterId;
  /** The start (incarnation) of the writer that sent the write. */
  readonly start: number;
  /** Rises with each write of the writer to this partition. */
  readonly number: number;
  /** The number of the previous write on the same link, or 0 for the writer's first write there. */
  readonly after: number;
  /** The RESP version of the request, in which the reply is kept. The default is 2. */
  readonly protocol?: 2 | 3;
}

/** Identifies the gateway process that sends writes: its id and start number. */
export type Sender = Pick<Once, 'writer' | 'start'>;

interface DedupEntry extends Lines {
  done: number;
  /** The value of `done` as of the last log entry. Used only where writes are evaluated. */
  logged: number;
  /** When this dedup entry last changed. */
  at: Stamp;
  numbers: number[];
  replies: Buffer[];
  /** What this entry's short and long replies contribute to `Kept`. */
  bytes: number;
  longBytes: number;
}

/**
 * The limit on cached replies (of up to 64 KiB each) that hold removed data, such as that of `GETDEL`. It applies per
 * gateway, and to all clients together. It equals the limit on unacknowledged log bytes, and a gateway confirms its
 * replies at a quarter of this size.
 */
const KEPT_BYTES_MAX = 16 << 20;

/**
 * The approximate cost of the replies that must be kept: clients' replies above 1 KiB, and everything in gateways'
 * reply caches.
 */
export interface Kept {
  clients: number;
  replyCaches: number;
  /** Replies above 64 KiB count in these two fields instead. */
  longClients: number;
  longReplyCaches: number;
}

export const nothingKept = (): Kept => ({ clients: 0, replyCaches: 0, longClients: 0, longReplyCaches: 0 });

/**
 * The bytes charged for each kept reply on top of its length. With `KEPT_BYTES_MAX`, this also keeps the number of
 * replies in a reply cache within the 16 bits of its encoding.
 */
const REPLY_COST = 300;

/** The maximum number of gateways with a dedup entry. In some clusters every slave runs a gateway. */
const GATEWAYS_MAX = 2_048;

/** Once a partition has this many dedup entries, it refuses numbered writes from new clients. */
const DEDUP_ENTRIES_MAX = 10_000;

/** The lowest start number of a client. */
const CLIENTS_FROM = 2 ** 47;

export const onceOfClient = ({ writer, number }: { writer: string; number: number }): Once => ({
  writer: writer as WriterId, // Eight bytes.
  start: CLIENTS_FROM + number,
  number: 1,
  after: 0,
});

/** The cost of keeping a reply of this size that holds removed data. 0 means that there is always room for it. */
export const costToKeep = (once: Once, bytes: number): number =>
  bytes <= REPLY_BYTES_MAX && isOfClient(once) ? 0 : bytes + REPLY_COST;

/** Whether a start number is a client's rather than a gateway's. Also true for reply caches. */
const isOfClient = ({ start }: Pick<Once, 'start'>): boolean => start >= CLIENTS_FROM;

/** The lowest start number of a reply cache. A client's write number has at most 13 digits, so clients stay below. */
const REPLY_CACHES_FROM = CLIENTS_FROM + 2 ** 46;

const isReplyCache = ({ start }: Pick<Once, 'start'>): boolean => start >= REPLY_CACHES_FROM;

/** The writer id of a gateway's reply cache. Ids are random, so it collides with no other. */
const replyCacheOf = (writer: WriterId): WriterId =>
  (String.fromCharCode(writer.charCodeAt(0) ^ 0xff) + writer.slice(1)) as WriterId; // Eight bytes, too.

/**
 * The writer identity under which replies to a gateway's blocked clients are numbered and cached, as if they were the
 * writes of a separate gateway (W13).
 */
export const deliveriesOf = ({
  writer,
  start,
}: Pick<Once, 'writer' | 'start'>): Pick<Once, 'writer' | 'start'> => ({
  writer: (String.fromCharCode(writer.charCodeAt(0) ^ 0x0f) + writer.slice(1)) as WriterId, // Eight bytes, too.
  start,
});

const NO_LIST_BYTES = encodeReply(NO_LIST, 2);

/** The reply to the retry of a completed write whose reply is no longer cached. */
export const LOST = uncertain('answer-lost');

/** How to treat a numbered write: run it (`new`), refuse it, or repeat its earlier `reply` (`done`). */
export type DedupDecision =
  | { readonly kind: 'new' | 'refused' }
  | { readonly kind: 'done'; readonly reply: Reply };

export const NEW: DedupDecision = { kind: 'new' };
const REFUSED: DedupDecision = { kind: 'refused' };

const NO_CHANGES = new DedupChanges([]);

export class DedupTable {
  readonly #dedupEntries = new Map<WriterId, DedupEntry>();
  /** The most recently used dedup entry. Most writes come from one gateway, the coordination server's. */
  #last: DedupEntry | undefined;
  /** The dedup entries that have changed since the last log entry. */
  #unlogged: DedupEntry[] = [];
  readonly #kept = nothingKept();

  get kept(): Readonly<Kept> {
    return this.#kept;
  }

  /**
   * Classifies a write. It is new only if its predecessor on the link was done. If the predecessor was refused, this
   * write must be refused too, or the predecessor's retry could never run (E1).
   */
  judge({ writer, start, number, after }: Once): DedupDecision {
    const dedupEntry = this.#find(writer);
    if (dedupEntry !== undefined && start < dedupEntry.start) return REFUSED;
    const done = dedupEntry?.start === start ? dedupEntry.done : 0;
    if (dedupEntry !== undefined && number <= done)
      return { kind: 'done', reply: this.#replyTo(dedupEntry, number) };
    return after > done ? REFUSED : NEW;
  }

  /**
   * Records the reply to an evaluated write, to be logged with the write's effects in the next entry. `isTaken` means
   * that the reply holds data that the write removed, and must be kept whatever its length; the caller has checked
   * that there is room.
   */
  note(once: Once, reply: Reply, at: Stamp, isTaken = false): void {
    const { writer, number, protocol = 2 } = once;
    const dedupEntry = this.#markDone(once, at);
    if (isOk(reply)) return;
    const isHere = weightOf(reply) <= REPLY_BYTES_MAX || (isTaken && isOfClient(dedupEntry));
    const isCached = isTaken && !isOfClient(dedupEntry);
    const encoded = isHere || isCached ? encodeReply(reply, protocol) : TOO_LONG;
    this.#keep(dedupEntry, number, isHere ? encoded : TOO_LONG);
    if (isCached) this.#cacheReply(writer, number, encoded, at);
  }

  /**
   * Records the reply that served a blocked client. It goes into the next log entry, and stays until the gateway
   * confirms it.
   */
  noteDelivery(once: Once, reply: Buffer, at: Stamp): void {
    this.#markDone(once, at);
    this.#cacheReply(once.writer, once.number, reply, at);
  }

  /**
   * The last completed write number of this incarnation of the writer. Undefined if a later incarnation has written.
   */
  doneBy({ writer, start }: Pick<Once, 'writer' | 'start'>): number | undefined {
    const dedupEntry = this.#find(writer);
    if (dedupEntry === undefined || dedupEntry.start < start) return 0;
    return dedupEntry.start === start ? dedupEntry.done : undefined;
  }

  /** The replies in the writer's reply cache with numbers above `heard`. */
  cachedAfter(
    { writer, start }: Pick<Once, 'writer' | 'start'>,
    heard: number,
  ): readonly { readonly number: number; readonly bytes: Buffer }[] {
    const replyCache = this.#find(writer)?.start === start ? this.#find(replyCacheOf(writer)) : undefined;
    const { numbers = [], replies = [] } = replyCache ?? {};
    return replies
      .map((bytes, place) => ({ number: numbers[place] ?? 0, bytes }))
      .filter(({ number }) => number > heard);
  }

  #markDone({ writer, start, number }: Once, at: Stamp): DedupEntry {
    const dedupEntry = this.#dedupEntryOf(writer, start, at);
    // Another replica may still hold the reply cache of the writer's previous incarnation, even if this replica does
    // not.
    if (dedupEntry.done === 0 && !isOfClient(dedupEntry)) this.#restartReplyCache(writer, at);
    this.#setDone(dedupEntry, number);
    return dedupEntry;
  }

  /**
   * Resets the reply cache for a restarted writer, whose write numbers begin anew. Without the reset, followers would
   * ignore new replies numbered below the old cache's `done`.
   */
  #restartReplyCache(writer: WriterId, at: Stamp): DedupEntry {
    const replyCache = this.#nextReplyCache(writer, at);
    this.#setDone(replyCache, 0);
    return replyCache;
  }

  /** Creates an empty reply cache, which replaces the writer's current cache at every replica. */
  #nextReplyCache(writer: WriterId, at: Stamp): DedupEntry {
    const { start = 0 } = this.#find(replyCacheOf(writer)) ?? {};
    return this.#dedupEntryOf(replyCacheOf(writer), Math.max(start + 1, replyCacheStartAt(at)), at);
  }

  #cacheReply(writer: WriterId, number: number, reply: Buffer, at: Stamp): void {
    const known = this.#find(replyCacheOf(writer));
    // In a reply cache that an earlier release has stored, `done` may still be that of the writer's previous start.
    const replyCache =
      known !== undefined && known.done < number ? known : this.#restartReplyCache(writer, at);
    replyCache.at = laterStamp(replyCache.at, at);
    this.#setDone(replyCache, number);
    this.#keep(replyCache, number, reply);
  }

  /**
   * Drops a gateway's cached replies up to `number`, which it no longer needs. Returns whether any were dropped, in
   * which case the change must be logged.
   */
  hear({ writer, start }: Pick<Once, 'writer' | 'start'>, number: number, at: Stamp): boolean {
    return this.#find(writer)?.start === start && this.#clearReplyCache(writer, number, at);
  }

  /** Whether there is room for `bytes` more of replies, to be kept until this writer confirms them. */
  canKeep({ writer, start }: Once, bytes: number): boolean {
    const isNew = this.#find(writer)?.start !== start;
    const cached = isNew ? 0 : (this.#find(replyCacheOf(writer))?.bytes ?? 0);
    return (isOfClient({ start }) ? this.#kept.clients : cached) + bytes <= KEPT_BYTES_MAX;
  }

  /** Takes the changes since the last log entry, to be written into the next. */
  takeUnlogged(): DedupChanges {
    if (this.#unlogged.length === 0) return NO_CHANGES;
    const changes = new DedupChanges(this.#unlogged.map(changeIn));
    this.#unlogged = [];
    return changes;
  }

  /** Encodes all dedup entries. */
  encode(): Buffer {
    return new DedupChanges([...this.#dedupEntries.values()]).encode();
  }

  /** Encodes all but `longDedupEntries`, which are too large to be rewritten every time. */
  encodeShort(): Buffer {
    return new DedupChanges(
      [...this.#dedupEntries.values()].filter(({ longBytes }) => longBytes === 0),
    ).encode();
  }

  /** The dedup entries with a reply above 64 KiB. Such an entry changes only when its `start` or `done` does. */
  get longDedupEntries(): readonly Lines[] {
    return [...this.#dedupEntries.values()].filter(({ longBytes }) => longBytes > 0);
  }

  /**
   * Merges encoded dedup changes, from this or another slave. They may be newer than the table's data, and duplicates
   * are harmless.
   */
  take(buffer: Buffer, from: number, to: number, at: Stamp): void {
    for (let next = from; next < to;) next = this.#takeOne(buffer, next, at);
  }

  /**
   * Like `take`, for complete dedup entries from a snapshot, which may also bring replies older than those known here.
   */
  takeWhole(buffer: Buffer, at: Stamp): void {
    for (let next = 0; next < buffer.length; next = this.#takeOne(buffer, next, at)) {
      const known = this.#find(idAt(buffer, next, undefined));
      const start = readU48(buffer, next + ID_BYTES);
      const done = readU48(buffer, next + ID_BYTES + 6);
      if (known?.start === start && known.done <= done) this.#delete(known);
    }
  }

  /** Merges the dedup entry at `from`, and returns its end offset. */
  #takeOne(buffer: Buffer, from: number, at: Stamp): number {
    const writer = idAt(buffer, from, this.#last?.writer);
    const start = readU48(buffer, from + ID_BYTES);
    const done = readU48(buffer, from + ID_BYTES + 6);
    const known = this.#find(writer);
    const dedupEntry =
      known !== undefined && start < known.start ? undefined : this.#dedupEntryOf(writer, start, at);
    let next = from + HEAD_BYTES;
    for (let left = buffer.readUInt16BE(next - 2); left > 0; left -= 1) {
      const number = readU48(buffer, next);
      const reply = replyAt(buffer, next);
      if (dedupEntry !== undefined && number > dedupEntry.done && reply.length > 0)
        this.#keep(dedupEntry, number, reply);
      next = endOfReply(buffer, next);
    }
    if (dedupEntry !== undefined && done > dedupEntry.done) dedupEntry.done = dedupEntry.logged = done;
    return next;
  }

  copy(): DedupTable {
    const copy = new DedupTable();
    const at = this.#latest();
    for (const { writer, start, done, numbers, replies } of this.#dedupEntries.values()) {
      const dedupEntry = copy.#dedupEntryOf(writer, start, at);
      dedupEntry.done = dedupEntry.logged = done;
      for (const [place, reply] of replies.entries()) copy.#keep(dedupEntry, numbers[place] ?? 0, reply);
    }
    return copy;
  }

  /**
   * Drops what can no longer be retried: the replies of gateways that have not written for `repliesMs`, and the entries
   * of clients that have not written for the longest retry deadline (O2).
   */
  forgetIdle(now: Stamp, repliesMs: number): void {
    for (const dedupEntry of this.#dedupEntries.values()) {
      const idleMs = now - dedupEntry.at;
      if (dedupEntry.done !== dedupEntry.logged) continue;
      if (!isOfClient(dedupEntry)) {
        if (idleMs > repliesMs) forget(dedupEntry, dedupEntry.numbers.length);
      } else if (isReplyCache(dedupEntry) && idleMs <= repliesMs) continue;
      else if (idleMs > UNTIL_MS_MAX) this.#delete(dedupEntry);
    }
  }

  /** Whether there is room for the dedup entry of this client. */
  hasRoomFor({ writer }: Once, now: Stamp): boolean {
    if (this.#dedupEntries.size < DEDUP_ENTRIES_MAX || this.#dedupEntries.has(writer)) return true;
    this.forgetIdle(now, Infinity);
    return this.#dedupEntries.size < DEDUP_ENTRIES_MAX;
  }

  #find(writer: WriterId): DedupEntry | undefined {
    if (this.#last?.writer === writer) return this.#last;
    const found = this.#dedupEntries.get(writer);
    if (found !== undefined) this.#last = found;
    return found;
  }

  #latest(): Stamp {
    let latest = stamp(0);
    for (const { at } of this.#dedupEntries.values()) latest = laterStamp(latest, at);
    return latest;
  }

  /** Finds or creates the dedup entry for this incarnation of the writer. A new incarnation replaces the entry (E5). */
  #dedupEntryOf(writer: WriterId, start: number, at: Stamp): DedupEntry {
    let dedupEntry = this.#find(writer);
    if (dedupEntry?.start !== start) {
      if (dedupEntry === undefined && !isOfClient({ start })) this.#makeRoom();
      if (dedupEntry !== undefined) this.#count(dedupEntry, -dedupEntry.bytes, -dedupEntry.longBytes);
      dedupEntry = {
        writer,
        start,
        done: 0,
        logged: 0,
        at,
        numbers: [],
        replies: [],
        bytes: 0,
        longBytes: 0,
      };
      this.#last = dedupEntry;
      this.#dedupEntries.set(writer, dedupEntry);
    }
    dedupEntry.at = laterStamp(dedupEntry.at, at);
    return dedupEntry;
  }

  /** Evicts the longest-idle gateway's entry if there are too many gateways. */
  #makeRoom(): void {
    if (this.#dedupEntries.size < GATEWAYS_MAX) return;
    const gateways = [...this.#dedupEntries.values()].filter((dedupEntry) => !isOfClient(dedupEntry));
    const [oldest] = gateways.sort((a, b) => a.at - b.at);
    if (oldest !== undefined && gateways.length >= GATEWAYS_MAX) this.#delete(oldest);
  }

  #delete(dedupEntry: DedupEntry): void {
    this.#count(dedupEntry, -dedupEntry.bytes, -dedupEntry.longBytes);
    this.#dedupEntries.delete(dedupEntry.writer);
    this.#last = undefined;
  }

  #setDone(dedupEntry: DedupEntry, number: number): void {
    if (dedupEntry.done === dedupEntry.logged) this.#unlogged.push(dedupEntry);
    dedupEntry.done = number;
  }

  #keep(dedupEntry: DedupEntry, number: number, reply: Buffer): void {
    dedupEntry.numbers.push(number);
    dedupEntry.replies.push(reply);
    const isCounted = isReplyCache(dedupEntry) || (isOfClient(dedupEntry) && reply.length > REPLY_BYTES_MAX);
    if (isLong(reply)) this.#count(dedupEntry, 0, reply.length + REPLY_COST);
    else if (isCounted) this.#count(dedupEntry, reply.length + REPLY_COST, 0);
    else if (dedupEntry.numbers.length > 2 * REPLIES_MIN) forget(dedupEntry, REPLIES_MIN);
  }

  #count(dedupEntry: DedupEntry, bytes: number, longBytes: number): void {
    dedupEntry.bytes += bytes;
    dedupEntry.longBytes += longBytes;
    this.#kept[isReplyCache(dedupEntry) ? 'replyCaches' : 'clients'] += bytes;
    this.#kept[isReplyCache(dedupEntry) ? 'longReplyCaches' : 'longClients'] += longBytes;
  }

  /** Restarts the gateway's reply cache with only the replies after `upTo`. Returns whether any reply was dropped. */
  #clearReplyCache(writer: WriterId, upTo: number, at: Stamp): boolean {
    const before = this.#find(replyCacheOf(writer));
    const [first] = before?.numbers ?? [];
    if (before === undefined || first === undefined || first > upTo) return false;
    const { numbers, replies, done, longBytes } = before;
    const firstLeft = placeAfter(numbers, upTo);
    // Restarting the cache writes the remaining replies to the log again. To limit that cost for long replies, wait
    // until at least as many bytes are dropped as remain.
    const left = replies.slice(firstLeft).filter(isLong);
    if (2 * left.reduce((sum, { length }) => sum + length, 0) > longBytes) return false;
    const replyCache = this.#nextReplyCache(writer, at);
    this.#setDone(replyCache, done);
    for (let place = firstLeft; place < numbers.length; place += 1)
      this.#keep(replyCache, numbers[place] ?? 0, replies[place] ?? FORGOTTEN);
    return true;
  }

  /** The cached reply to the completed write with this number. */
  #replyTo(dedupEntry: DedupEntry, number: number): Reply {
    const reply = replyIn(dedupEntry, number);
    if (reply !== LOST || isOfClient(dedupEntry)) return reply;
    const replyCache = this.#find(replyCacheOf(dedupEntry.writer));
    return replyCache?.numbers.includes(number) === true ? replyIn(replyCache, number) : LOST;
  }
}

/**
 * The start number for a new reply cache. Replicas drop an idle cache at different times, so the number comes from the
 * partition's clock, which never goes back. It thus exceeds the old cache's number on every replica.
 */
const replyCacheStartAt = (at: Stamp): number => REPLY_CACHES_FROM + Math.floor(at);

/** Replaces the first `count` replies with one `FORGOTTEN` marker, under the number of the last. */
function forget(dedupEntry: DedupEntry, count: number): void {
  if (count === 0) return;
  dedupEntry.numbers = dedupEntry.numbers.slice(count - 1);
  dedupEntry.replies = [FORGOTTEN, ...dedupEntry.replies.slice(count)];
}

/** The reply to a completed write, as far as this dedup entry knows it. */
function replyIn({ numbers, replies }: Lines, number: number): Reply {
  const place = placeAfter(numbers, number - 1);
  const bytes = replies[place];
  if (bytes === FORGOTTEN) return LOST;
  if (bytes === undefined || numbers[place] !== number) return OK;
  if (bytes === TOO_LONG) return LOST;
  return bytes.equals(NO_LIST_BYTES) ? NO_LIST : decodeReply(bytes);
}

/** The index of the first element above `number`. */
function placeAfter(numbers: readonly number[], number: number): number {
  let place = numbers.length;
  while (place > 0 && (numbers[place - 1] ?? 0) > number) place -= 1;
  return place;
}

/**
 * Compares by text, so that an OK returned by a script matches too. An OK must not be cached, because gateways never
 * confirm it.
 */
const isOk = (reply: Reply): boolean => reply instanceof Simple && reply.text === OK.text;

const NO_NUMBERS: readonly number[] = [];
const NO_REPLIES: readonly Buffer[] = [];

/** Returns a dedup entry's changes since the last log entry, and marks them as logged. */
function changeIn(dedupEntry: DedupEntry): Lines {
  const { writer, start, done, logged, numbers, replies } = dedupEntry;
  dedupEntry.logged = done;
  const first = placeAfter(numbers, logged);
  if (first === numbers.length) return { writer, start, done, numbers: NO_NUMBERS, replies: NO_REPLIES };
  return { writer, start, done, numbers: numbers.slice(first), replies: replies.slice(first) };
}
