/**
 * Reads a large stream with XINFO, XPENDING and XRANGE, and converts it to Piazza's rows
 * (`redis/datatypes/stream/layout.ts`). The first part holds everything except the entries, so all pending ids are in
 * memory at once.
 */
import { type Key, keyBytes } from '../../common/ids.ts';
import { Failure, isList, type Reply } from '../../common/reply.ts';
import { addAll } from '../../common/util/add-to.ts';
import { checksum } from '../../common/util/checksum.ts';
import { ID_MIN, type Id, idAfter, idText, parseId } from '../../redis/datatypes/stream/id.ts';
import {
  decodeDelivery,
  encodeActivity,
  encodeDelivery,
  encodeFields,
  encodeHead,
  encodePosition,
  ENTRIES,
  HEAD_KEY,
  keyOf,
  nackedDelivery,
  NEVER_ACTIVE,
  ROW,
  type StreamRow,
  UNKNOWN,
  withId,
} from '../../redis/datatypes/stream/layout.ts';
import { FIRST_SETTINGS } from '../../redis/datatypes/stream/producer-layout.ts';
import { streamType } from '../../redis/datatypes/stream/type.ts';
import type { Part } from '../parts.ts';
import { type RemoteDatabase, strange, textsOf } from './database.ts';
import { elementsPerPage } from './pages.ts';
import { refusalOf, type RemoteServer } from './server.ts';

const PENDING_PER_PAGE = 4_096;

/**
 * The idle time that XPENDING shows for an id released by XNACK. No command shows the order in which such ids were
 * released.
 */
const NACKED_IDLE = -1;

/** The errors which mean that the key or a group was deleted, or the key changed its type, between two commands. */
const GONE = /^(NOGROUP|WRONGTYPE|ERR no such key)/;

export interface PagedStream {
  readonly pages: AsyncIterable<Part>;
  /** A checksum that detects changes to the consumer groups, which Redis' client tracking does not report. */
  readonly groupsChecksum: number;
}

type Facts = ReadonlyMap<string, Reply>;

/**
 * Starts reading a stream in pages. Returns undefined if it must be read with DUMP instead: it has state for idempotent
 * XADD (its "producers"), or XINFO is refused.
 */
export async function pagedStreamOf(
  database: RemoteDatabase,
  key: Key,
  { bytes, nowMs }: { readonly bytes: number; readonly nowMs: number },
): Promise<PagedStream | undefined> {
  const reader = new StreamPages(database.serverOf(key), keyBytes(key), nowMs);
  const about = await reader.about();
  if (about === undefined || hasProducers(about)) return undefined;
  const rows = [reader.headOf(about)];
  await reader.addGroups(rows);
  return { pages: reader.pages(rows, about, bytes), groupsChecksum: rows.reduce(checksumWith, 0) };
}

function hasProducers(about: Facts): boolean {
  const { seconds, messagesMax } = FIRST_SETTINGS;
  const usual = { 'idmp-duration': seconds, 'idmp-maxsize': messagesMax, 'iids-added': 0, 'iids-tracked': 0 };
  return Object.entries(usual).some(([name, value]) => (about.get(name) ?? value) !== value);
}

/** Adds a row to a checksum, without its timestamps: servers report only idle times, so no two readings would agree. */
function checksumWith(before: number, [key, value]: StreamRow): number {
  const sum = checksum(key, before);
  if (key[0] === ROW.consumer) return sum;
  return checksum(
    key[0] === ROW.pending ? encodeDelivery({ ...decodeDelivery(value), deliveredAt: 0 }) : value,
    sum,
  );
}

const partOf = (rows: readonly StreamRow[]): Part => ({ type: streamType, texts: rows.flat(), scores: [] });

class StreamPages {
  readonly #server: RemoteServer;
  readonly #key: Buffer;
  readonly #nowMs: number;

  constructor(server: RemoteServer, key: Buffer, nowMs: number) {
    this.#server = server;
    this.#key = key;
    this.#nowMs = Math.floor(nowMs);
  }

  async about(): Promise<Facts | undefined> {
    const reply = await this.#server.ask(['XINFO', 'STREAM', this.#key]);
    return reply instanceof Failure ? undefined : this.#factsIn(reply);
  }

  /** The stream's header row. Redis 6.2 reports neither `entries-added` nor `max-deleted-entry-id`. */
  headOf(about: Facts): StreamRow {
    const length = this.#countIn(about.get('length'));
    const head = {
      lastId: this.#idIn(about.get('last-generated-id')),
      maxDeletedId: this.#idIn(about.get('max-deleted-entry-id') ?? idText(ID_MIN)),
      removed: about.has('entries-added') ? this.#countIn(about.get('entries-added')) - length : 0n,
    };
    return [HEAD_KEY, encodeHead(head)];
  }

  async addGroups(rows: StreamRow[]): Promise<void> {
    for (const reply of await this.#list('XINFO', 'GROUPS', this.#key)) {
      const group = this.#factsIn(reply);
      const name = this.#textIn(group.get('name'));
      const read = group.get('entries-read');
      const position = {
        lastId: this.#idIn(group.get('last-delivered-id')),
        entriesRead: read === undefined ? UNKNOWN : this.#countIn(read),
      };
      rows.push([keyOf(ROW.group, name), encodePosition(position)]);
      addAll(rows, await this.#membersOf(name));
    }
  }

  /**
   * Yields `first`, then the entries. Entries added after the XINFO reply `about` are left out, since the header row
   * does not count them.
   */
  async *pages(first: readonly StreamRow[], about: Facts, bytes: number): AsyncGenerator<Part> {
    yield partOf(first);
    const count = elementsPerPage(Number(about.get('length')), bytes);
    const last = this.#textIn(about.get('last-generated-id'));
    const read = (from: Buffer) => this.#list('XRANGE', this.#key, from, last, 'COUNT', `${count}`);
    for await (const page of this.#byId(read, count))
      yield partOf(
        page.map(([id, fields]) => [
          withId(ENTRIES, this.#idIn(id)),
          encodeFields(textsOf(fields, this.#server)),
        ]),
      );
  }

  /**
   * The rows of a group's consumers, and then of its pending ids. The ids of a consumer that was created meanwhile are
   * left out.
   */
  async #membersOf(group: Buffer): Promise<readonly StreamRow[]> {
    const rows: StreamRow[] = [];
    const names = new Set<string>();
    for (const reply of await this.#list('XINFO', 'CONSUMERS', this.#key, group)) {
      const consumer = this.#factsIn(reply);
      const name = this.#textIn(consumer.get('name'));
      const seenAt = this.#timeBefore(consumer.get('idle'));
      // Redis reports `inactive` since 7.2.
      const inactive = consumer.get('inactive') ?? consumer.get('idle');
      const activeAt = inactive === NEVER_ACTIVE ? NEVER_ACTIVE : this.#timeBefore(inactive);
      names.add(name.toString('latin1'));
      rows.push([keyOf(ROW.consumer, group, name), encodeActivity({ seenAt, activeAt })]);
    }
    const prefix = keyOf(ROW.pending, group);
    const read = (from: Buffer) => this.#list('XPENDING', this.#key, group, from, '+', `${PENDING_PER_PAGE}`);
    for await (const page of this.#byId(read, PENDING_PER_PAGE))
      for (const [id, owner, idleMs, count] of page) {
        const consumer = this.#textIn(owner);
        const delivery =
          idleMs === NACKED_IDLE
            ? nackedDelivery(this.#countIn(count), 0)
            : { consumer, deliveredAt: this.#timeBefore(idleMs), count: this.#countIn(count) };
        if (idleMs === NACKED_IDLE || names.has(consumer.toString('latin1')))
          rows.push([withId(prefix, this.#idIn(id)), encodeDelivery(delivery)]);
      }
    return rows;
  }

  /** Pages through a range command whose items each begin with an id. */
  async *#byId(
    read: (from: Buffer) => Promise<readonly Reply[]>,
    count: number,
  ): AsyncGenerator<readonly (readonly Reply[])[]> {
    for (let from: Id | undefined = ID_MIN; from !== undefined;) {
      const page: readonly Reply[] = await read(idText(from));
      if (!page.every(isList)) throw strange(this.#server);
      if (page.length > 0) yield page;
      from = page.length < count ? undefined : idAfter(this.#idIn(page.at(-1)?.[0]));
    }
  }

  /**
   * Returns an empty list if the key or group has gone meanwhile. The caller is notified of that change, and reads the
   * key again.
   */
  async #list(...args: readonly (string | Buffer)[]): Promise<readonly Reply[]> {
    const reply = await this.#server.ask(args);
    if (isList(reply)) return reply;
    if (!(reply instanceof Failure)) throw strange(this.#server);
    if (GONE.test(reply.text)) return [];
    throw refusalOf(this.#server.endpoint, String(args[0]), reply.text);
  }

  #factsIn(reply: Reply): Facts {
    if (!isList(reply)) throw strange(this.#server);
    return new Map(
      reply.flatMap((name, at) => (at % 2 === 0 ? [[this.#textIn(name).toString(), reply[at + 1]]] : [])),
    );
  }

  #timeBefore(idleMs: Reply): number {
    return this.#nowMs - Number(this.#countIn(idleMs));
  }

  #idIn(reply: Reply): Id {
    const id = parseId(this.#textIn(reply));
    if (id instanceof Failure) throw strange(this.#server);
    return id;
  }

  #countIn(reply: Reply): bigint {
    if (typeof reply !== 'number' && typeof reply !== 'bigint') throw strange(this.#server);
    return BigInt(reply);
  }

  #textIn(reply: Reply): Buffer {
    if (!Buffer.isBuffer(reply)) throw strange(this.#server);
    return reply;
  }
}
