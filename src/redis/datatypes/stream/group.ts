/**
 * A consumer group of a stream. The object caches nothing but the group's name, so it is never out of date.
 *
 * Invariant (see `layout.ts` for the kinds of rows): each pending id has a `pending` row, which names its consumer, and
 * an `owned` row, which indexes the id by that consumer. The consumer has a `consumer` row. After XNACK the id has no
 * consumer, and its `owned` row indexes it by its position in the queue of released ids (its turn).
 */
import { invariant } from '../../../common/invariant.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { type Id, ID_MAX, ID_MIN } from './id.ts';
import {
  type Activity,
  type Consumer,
  decodeActivity,
  decodeDelivery,
  decodePosition,
  deliveredAtIn,
  type Delivery,
  encodeActivity,
  encodeDelivery,
  encodePosition,
  idIn,
  isDeliveredTo,
  keyOf,
  nackedDelivery,
  nackedPrefixOf,
  namesIn,
  ownedKeyOf,
  type Pending,
  type Position,
  ROW,
  type StreamRow,
  turnIn,
  withId,
} from './layout.ts';
import { firstOf, type Range, sizeOf, type SortedRows } from '../sorted-rows.ts';

/** A range of pending ids, including both ends. Without `consumer`, it covers all consumers. */
export interface Selection {
  readonly start?: Id;
  readonly end?: Id;
  readonly consumer?: Buffer | undefined;
}

const ROWS_AT_ONCE = 4_096;

/** The cost of looking up one row, as a number of scanned rows. */
const ROWS_A_SEARCH = 16;

/** Whether scanning all pending ids is faster than looking up each id of one consumer. */
export const isDense = (owned: Range, all: Range): boolean => sizeOf(owned) * ROWS_A_SEARCH >= sizeOf(all);

export class Group {
  readonly name: Buffer;
  readonly #rows: SortedRows;
  readonly #pendingPrefix: Buffer;

  constructor(rows: SortedRows, name: Buffer) {
    this.name = name;
    this.#rows = rows;
    this.#pendingPrefix = keyOf(ROW.pending, name);
  }

  get position(): Position {
    return decodePosition(this.#existing(keyOf(ROW.group, this.name)));
  }

  /** Stores how far the group has read, and creates the group if it does not exist. */
  setPosition(position: Position): void {
    this.#rows.put(keyOf(ROW.group, this.name), encodePosition(position));
  }

  destroy(): void {
    for (const kind of [ROW.owned, ROW.pending, ROW.consumer, ROW.group])
      this.#rows.cut(this.#rows.rangeOf(keyOf(kind, this.name)));
  }

  get consumerCount(): number {
    return sizeOf(this.#rows.rangeOf(keyOf(ROW.consumer, this.name)));
  }

  /** The consumers, sorted by name. */
  get consumers(): readonly Consumer[] {
    const rows = this.#rows.slice(this.#rows.rangeOf(keyOf(ROW.consumer, this.name)));
    return rows.map(([key, value]) => ({ name: namesIn(key, 2)[1] ?? EMPTY, ...decodeActivity(value) }));
  }

  /** When a consumer was last seen and last active, or undefined if the consumer does not exist. */
  activityOf(consumer: Buffer): Activity | undefined {
    const value = this.#rows.get(keyOf(ROW.consumer, this.name, consumer));
    return value && decodeActivity(value);
  }

  /** Stores a consumer's activity times, and creates the consumer if it does not exist. */
  setActivity(consumer: Buffer, activity: Activity): void {
    this.#rows.put(keyOf(ROW.consumer, this.name, consumer), encodeActivity(activity));
  }

  /** Deletes a consumer and its pending ids. Returns the number of those ids. */
  deleteConsumer(consumer: Buffer): number {
    const owned = this.pendingRange({ consumer });
    if (isDense(owned, this.pendingRange()))
      for (const run of this.#runsOf(consumer).reverse()) this.#rows.cut(run);
    else
      for (const [key] of this.#rows.slice(owned)) this.#rows.delete(withId(this.#pendingPrefix, idIn(key)));
    this.#rows.cut(this.pendingRange({ consumer }));
    this.#rows.delete(keyOf(ROW.consumer, this.name, consumer));
    return sizeOf(owned);
  }

  /** The ranges of consecutive `pending` rows that belong to this consumer. */
  #runsOf(consumer: Buffer): Range[] {
    const runs: { from: number; to: number }[] = [];
    this.#rows.pages.visit(this.pendingRange(), (page, from, to, before) => {
      for (let place = from; place < to; place += 1) {
        if (!isDeliveredTo(page.valueAt(place), consumer)) continue;
        const last = runs.at(-1);
        if (last?.to === before + place) last.to += 1;
        else runs.push({ from: before + place, to: before + place + 1 });
      }
      return true;
    });
    return runs;
  }

  /** The consumers that have pending ids, in the order of their names, and how many each has. */
  *pendingCounts(): Iterable<readonly [consumer: Buffer, count: number]> {
    const owned = this.#rows.rangeOf(keyOf(ROW.owned, this.name));
    const nacked = this.#nackedRange();
    const behindNacked = (place: number): number => (place === nacked.from ? nacked.to : place);
    for (let from = behindNacked(owned.from); from < owned.to;) {
      const key = this.#rows.keyAt(from);
      const to = this.#rows.placeBehind(withId(key.subarray(0, -ID_MAX.length), ID_MAX));
      yield [namesIn(key, 2)[1] ?? EMPTY, to - from];
      from = behindNacked(to);
    }
  }

  /** How many pending ids have no consumer. */
  get nackedCount(): number {
    return sizeOf(this.#nackedRange());
  }

  #nackedRange(): Range {
    return this.#rows.rangeOf(nackedPrefixOf(this.name));
  }

  /** The range of rows of the selected pending ids, for `pendingIn`. Any change to the stream invalidates it. */
  pendingRange({ start = ID_MIN, end = ID_MAX, consumer }: Selection = {}): Range {
    const prefix = consumer === undefined ? this.#pendingPrefix : keyOf(ROW.owned, this.name, consumer);
    return {
      from: this.#rows.placeOf(withId(prefix, start)),
      to: this.#rows.placeBehind(withId(prefix, end)),
    };
  }

  /** The encoded delivery for a row from `pendingRange`. */
  deliveryIn([key, value]: StreamRow): Buffer {
    return key[0] === ROW.pending ? value : this.#existing(withId(this.#pendingPrefix, idIn(key)));
  }

  pendingIn(row: StreamRow): Pending {
    return { id: idIn(row[0]), ...decodeDelivery(this.deliveryIn(row)) };
  }

  /** The pending entries that were last delivered at or before `time`, the oldest first. Scans all pending ids. */
  deliveredBy(time: number): readonly Pending[] {
    const found: Pending[] = [];
    for (
      let range = this.pendingRange();
      sizeOf(range) > 0;
      range = { from: range.from + ROWS_AT_ONCE, to: range.to }
    )
      for (const row of this.#rows.slice(firstOf(range, ROWS_AT_ONCE)))
        if (deliveredAtIn(row[1]) <= time) found.push(this.pendingIn(row));
    return found.sort((one, other) =>
      one.deliveredAt === other.deliveredAt
        ? (one.turn ?? 0) - (other.turn ?? 0)
        : one.deliveredAt - other.deliveredAt,
    );
  }

  /** The latest delivery of an id, or undefined if the id is not pending. */
  deliveryOf(id: Id): Delivery | undefined {
    const value = this.#rows.get(withId(this.#pendingPrefix, id));
    return value && decodeDelivery(value);
  }

  /** Makes an id pending for the delivery's consumer, and takes it from any previous consumer. */
  deliver(id: Id, delivery: Delivery): void {
    const before = this.deliveryOf(id);
    this.#rows.put(withId(this.#pendingPrefix, id), encodeDelivery(delivery));
    if (before?.consumer.equals(delivery.consumer) === true && before.turn === delivery.turn) return;
    if (before !== undefined) this.#rows.delete(ownedKeyOf(this.name, before, id));
    this.#rows.put(ownedKeyOf(this.name, delivery, id), EMPTY);
  }

  /** Makes an id pending without a consumer (XNACK). It is queued after all ids that were given back earlier. */
  nack(id: Id, count: bigint): void {
    const { from, to } = this.#nackedRange();
    this.deliver(id, nackedDelivery(count, from < to ? turnIn(this.#rows.keyAt(to - 1)) + 1 : 0));
  }

  /** Returns whether the id was pending. */
  acknowledge(id: Id): boolean {
    const delivery = this.deliveryOf(id);
    if (delivery === undefined) return false;
    this.#rows.delete(withId(this.#pendingPrefix, id));
    this.#rows.delete(ownedKeyOf(this.name, delivery, id));
    return true;
  }

  #existing(key: Buffer): Buffer {
    const value = this.#rows.get(key);
    invariant(value !== undefined, 'a group has all its rows');
    return value;
  }
}
