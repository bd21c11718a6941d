/** Converts between a stream's stored rows (`../layout.ts`) and plain objects, for dumps and exports. */
import { noteWork } from '../../../../common/memory/drawing.ts';
import { EMPTY } from '../../../../common/util/empty.ts';
import { type RecordContents, PAIRS } from '../../../keyspace/record.ts';
import { withSpare } from '../../../../common/limits.ts';
import type { ItemCollector } from '../../../rdb/values/items.ts';
import { rowsOf } from '../../sorted-rows.ts';
import { higherOf, type Id, ID_MIN, isBelow } from '../id.ts';
import { plausible, type Summary } from '../lag.ts';
import {
  type Consumer,
  decodeActivity,
  decodeDelivery,
  decodeHead,
  decodePosition,
  encodeActivity,
  encodeDelivery,
  encodeFields,
  encodeHead,
  encodePosition,
  ENTRIES,
  FIRST_HEAD,
  HEAD_KEY,
  idIn,
  isNacked,
  keyOf,
  NAME_BYTES_MAX,
  namesIn,
  NEVER_ACTIVE,
  ownedKeyOf,
  type Pending,
  type Position,
  ROW,
  type StreamRow,
  withId,
} from '../layout.ts';
import {
  areInBounds,
  decodeSettings,
  encodeSettings,
  isProducerRow,
  messageKey,
  orderKey,
  PRODUCER_ROW,
  type ProducerSettings,
  type Remembered,
  rememberedAt,
  SETTINGS_KEY,
} from '../producer-layout.ts';
import { bytesOfElement, countWhile, PackedElements } from '../../../keyspace/packed.ts';

/** The highest `entriesAdded`, as for XSETID. A higher count is capped in a dump, so that the dump can be restored. */
const ADDED_MAX = 2n ** 63n - 1n;

const atMost = (added: bigint): bigint => (added > ADDED_MAX ? ADDED_MAX : added);

/**
 * Clamps a time to the safe integers, the most that a dump may hold. A time from RESTORE may already be at that limit,
 * and converting it between the partition's clock and the wall clock could push it beyond.
 */
const exact = (time: number): number =>
  Math.max(-Number.MAX_SAFE_INTEGER, Math.min(time, Number.MAX_SAFE_INTEGER));

export interface WholeGroup extends Position {
  readonly name: Buffer;
  readonly consumers: Consumer[];
  /** The pending entries, sorted by id. */
  readonly pending: Pending[];
}

export interface WholeProducers extends ProducerSettings {
  /** The messages that are kept for deduplication, grouped by producer, oldest first. */
  readonly messages: Remembered[];
}

export interface WholeStream {
  /** The deduplication state, or undefined if the stream never had idempotent producers. */
  readonly producers: WholeProducers | undefined;
  readonly summary: Summary;
  readonly entries: readonly StreamRow[];
  readonly groups: readonly WholeGroup[];
}

/** Whether a stream has idempotent producers. If so, their settings are its second row. */
export const hasProducers = (record: Buffer): boolean => {
  const rows = PackedElements.of(record, PAIRS);
  return rows !== undefined && rows.size > 1 && rows.isAt(1, SETTINGS_KEY);
};

/** Whether any pending id has no consumer, after XNACK. */
export function hasNacked(record: Buffer): boolean {
  const rows = PackedElements.of(record, PAIRS);
  if (rows === undefined) return false;
  const placeOf = (kind: number): number =>
    countWhile(rows.size, (place) => rows.compareAt(place, Buffer.of(kind)) < 0);
  for (let place = placeOf(ROW.pending), end = placeOf(ROW.owned); place < end; place += 1)
    if (isNacked(rows.valueAt(place))) return true;
  return false;
}

export function wholeStreamOf(contents: RecordContents): WholeStream {
  const outline = new StreamOutline();
  const entries = outline.add(contents);
  const { summary, groups, producers } = outline;
  return { summary, entries, groups, producers };
}

/** Everything in a stream except its entries, collected from the stream's parts in order. */
export class StreamOutline implements Omit<WholeStream, 'entries'> {
  readonly #ofProducers: StreamRow[] = [];
  readonly #groups = new Map<string, WholeGroup>();
  #head = FIRST_HEAD;
  #length = 0;
  #firstId = ID_MIN;
  #topId = ID_MIN;

  get summary(): Summary {
    const { lastId, maxDeletedId, removed } = this.#head;
    return {
      length: this.#length,
      firstId: this.#firstId,
      lastId: higherOf(lastId, this.#topId),
      maxDeletedId,
      entriesAdded: atMost(removed + BigInt(this.#length)),
    };
  }

  get groups(): readonly WholeGroup[] {
    const { summary } = this;
    return Array.from(this.#groups.values(), (group) => ({ ...group, ...plausible(summary, group) }));
  }

  get producers(): WholeProducers | undefined {
    return producersIn(this.#ofProducers);
  }

  /** Adds the next part of the stream, and returns the entries in that part. */
  add(part: RecordContents): readonly StreamRow[] {
    const entries: StreamRow[] = [];
    for (const row of rowsOf(part)) {
      noteWork();
      const [key, value] = row;
      if (key[0] === ROW.entry) entries.push(row);
      else if (isProducerRow(key)) this.#ofProducers.push(row);
      else if (key[0] === ROW.head) this.#head = decodeHead(value);
      else if (key[0] !== ROW.owned) addToGroups(this.#groups, row);
    }
    if (this.#length === 0) this.#firstId = idIn(entries[0]?.[0] ?? ID_MIN);
    this.#topId = idIn(entries.at(-1)?.[0] ?? this.#topId);
    this.#length += entries.length;
    return entries;
  }
}

function producersIn(rows: readonly StreamRow[]): WholeProducers | undefined {
  const settings = rows.find(([key]) => key.equals(SETTINGS_KEY))?.[1];
  const ordered = rows.filter(([key]) => key[1] === PRODUCER_ROW.order);
  return settings && { messages: ordered.map(([key]) => rememberedAt(key)), ...decodeSettings(settings) };
}

function addToGroups(groups: Map<string, WholeGroup>, [key, value]: StreamRow): void {
  const [name = EMPTY, consumer = EMPTY] = namesIn(key, key[0] === ROW.consumer ? 2 : 1);
  const known = name.toString('latin1');
  if (key[0] === ROW.group) groups.set(known, { name, consumers: [], pending: [], ...decodePosition(value) });
  else if (key[0] === ROW.consumer) {
    const { seenAt, activeAt } = decodeActivity(value);
    groups.get(known)?.consumers.push({ name: consumer, seenAt: exact(seenAt), activeAt: exact(activeAt) });
  } else {
    const delivery = decodeDelivery(value);
    const deliveredAt = delivery.turn === undefined ? exact(delivery.deliveredAt) : delivery.deliveredAt;
    groups.get(known)?.pending.push({ id: idIn(key), ...delivery, deliveredAt });
  }
}

/** The value of a row, with `ms` added to its times. */
export function shiftedValue([key, value]: StreamRow, ms: number): Buffer {
  if (ms === 0) return value;
  if (key[0] === ROW.pending) {
    const delivery = decodeDelivery(value);
    return encodeDelivery({ ...delivery, deliveredAt: delivery.deliveredAt + ms });
  }
  if (key[0] !== ROW.consumer) return value;
  const { seenAt, activeAt } = decodeActivity(value);
  return encodeActivity({
    seenAt: seenAt + ms,
    activeAt: activeAt === NEVER_ACTIVE ? activeAt : activeAt + ms,
  });
}

/**
 * Builds the rows of a restored or imported stream: first its entries, then its head (last id and counters), then its
 * groups and producers. Each method validates its input, and returns a description of the first flaw. If an invalid
 * stream were stored, it would later break an invariant on every replica that becomes the primary.
 */
export class StreamBuilder {
  length = 0;
  firstId = ID_MIN;
  readonly #items: ItemCollector;
  readonly #groups = new Set<string>();
  #topId = ID_MIN;

  constructor(items: ItemCollector) {
    this.#items = items;
  }

  addEntry(id: Id, fields: readonly Buffer[]): string | undefined {
    if (!isBelow(this.#topId, id)) return 'ids that are not in ascending order';
    if (fields.length === 0 || fields.length % 2 === 1) return 'a field without a value';
    if (this.length === 0) this.firstId = id;
    this.length += 1;
    this.#topId = id;
    if (bytesOfElement(fields) > withSpare(this.#items.room)) this.#items.giveUp();
    else this.#add(withId(ENTRIES, id), encodeFields(fields));
    return undefined;
  }

  setHead({ lastId, maxDeletedId, entriesAdded }: Omit<Summary, 'length' | 'firstId'>): string | undefined {
    if (isBelow(lastId, this.#topId)) return 'an entry above its last id';
    const added = BigInt.asUintN(64, entriesAdded);
    if (added > ADDED_MAX) return 'more added entries than can be counted';
    const removed = added - BigInt(this.length);
    if (removed < 0n) return 'more entries than were added';
    this.#add(HEAD_KEY, encodeHead({ lastId, maxDeletedId, removed }));
    return undefined;
  }

  addGroup(group: WholeGroup): string | undefined {
    const { name, consumers, pending } = group;
    const flaw = this.#groups.has(name.toString('latin1')) ? 'the same group twice' : flawOf(group);
    if (flaw !== undefined) return flaw;
    this.#groups.add(name.toString('latin1'));
    if ([group, ...consumers].some((one) => one.name.length > NAME_BYTES_MAX)) this.#items.giveUp();
    this.#add(keyOf(ROW.group, name), encodePosition(group));
    for (const consumer of consumers)
      this.#add(keyOf(ROW.consumer, name, consumer.name), encodeActivity(consumer));
    const prefix = keyOf(ROW.pending, name);
    for (const one of pending) {
      if (this.#items.isOver) break;
      this.#add(withId(prefix, one.id), encodeDelivery(one));
      this.#add(ownedKeyOf(name, one, one.id), EMPTY);
    }
    return undefined;
  }

  setProducers(producers: WholeProducers): string | undefined {
    if (!areInBounds(producers)) return 'settings for producers that are out of range';
    this.#add(SETTINGS_KEY, encodeSettings(producers));
    const known = new Set<string>();
    for (const message of producers.messages) {
      noteWork();
      const lengths = [message.producer.length, message.name.length];
      if (Math.max(...lengths) > NAME_BYTES_MAX) this.#items.giveUp();
      if (this.#items.isOver) break;
      const key = messageKey(message);
      if (lengths.includes(0)) return 'a producer or a message without a name';
      if (known.has(key.toString('latin1'))) return 'the same message twice';
      known.add(key.toString('latin1'));
      this.#add(key, message.id);
      this.#add(orderKey(message), EMPTY);
    }
    return undefined;
  }

  #add(key: Buffer, value: Buffer): void {
    this.#items.add(key);
    this.#items.add(value);
  }
}

function flawOf({ consumers, pending }: WholeGroup): string | undefined {
  const names = new Set(consumers.map(({ name }) => name.toString('latin1')));
  if (names.size < consumers.length) return 'the same consumer twice';
  let before: Id | undefined;
  for (const { id, consumer, turn } of pending) {
    noteWork();
    if (before !== undefined && !isBelow(before, id)) return 'pending ids that are not in ascending order';
    if (turn === undefined && !names.has(consumer.toString('latin1')))
      return 'a pending id without a consumer';
    before = id;
  }
  return undefined;
}
